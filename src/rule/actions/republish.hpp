#pragma once
// The action that publishes a result as a new message.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "mqtt/message.hpp"
#include "rule/actions/field_template.hpp"
#include "rule/contract/types.hpp"
#include "rule/sql/template.hpp"
#include "topic/reserved.hpp"

namespace meshmq::rule {

struct Republished {
  std::string topic{};
  std::string payload{};
  std::string properties{};  ///< encoded as in mqtt::MessageParts
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
  std::uint32_t expiry_s = mqtt::Message::no_expiry;
  bool direct = false;  ///< no rule sees the message
};

/// Sets the properties and the expiry from an object like the column `pub_props`. Invalid values are left
/// out.
Result<void> set_publish_properties(Republished& out, const Value& properties);

/// Immutable, and shared by all workers.
class Republish {
 public:
  /// The params of EMQ X 4.3 (`target_topic`, ...) or the args of EMQX 5 (`topic`, ...). QoS, retain and
  /// direct_dispatch are listed as strings, because they can be placeholders; they also take numbers and
  /// booleans.
  static const ActionType& type(Dialect dialect);
  /// Takes the names of either dialect, applies the defaults, and refuses unknown members.
  static Result<std::shared_ptr<const Republish>> compile(const Value& params, Dialect dialect);

  /// Overwrites `out` and reuses its memory. An invalid topic, or one with a wildcard, is an error.
  Result<void> render(const ActionInput& input, Republished& out) const;
  /// Those that the topic's template names.
  topic::ReservedPrefixes reserved() const { return reserved_; }
  /// Of all its templates. An empty payload appears as `${.}`.
  std::vector<Template::Segment> segments() const;
  /// It puts values into JSON strings, and escape_json has been left unset.
  bool may_break_json() const { return may_break_json_; }

 private:
  Result<void> configure(const Value& params);
  Result<void> configure_escaping(std::string_view setting, std::string_view payload);
  Result<void> render_flags(const ActionInput& input, Republished& out) const;
  Result<void> render_properties(const ActionInput& input, Republished& out) const;

  Dialect dialect_ = Dialect::v4;
  Template topic_;
  topic::ReservedPrefixes reserved_;
  Template payload_;
  std::optional<FieldTemplate> escaped_payload_;
  bool may_break_json_ = false;
  Template qos_;
  Template retain_;
  Template direct_;
  Template user_properties_;
  std::vector<std::pair<mqtt::PropertyId, Template>> properties_;
};

}  // namespace meshmq::rule
