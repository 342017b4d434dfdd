#pragma once
// One client's view of topics: mountpoint, aliases and delivery filter.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/short_string.hpp"
#include "broker/session/outgoing_aliases.hpp"
#include "mqtt/utf8.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

struct Session;

/// Checks each message before it goes to a client (acl_filter_delivery).
class DeliveryFilter {
 public:
  virtual ~DeliveryFilter() = default;
  /// `topic` is without the mountpoint.
  virtual bool allows(const Session& session, std::string_view topic) = 0;
  /// Whether it applies the whole ACL, so that SUBSCRIBE needs no check.
  virtual bool applies_acl() const { return true; }
  /// Whether correcting a rule undoes a denial, so that queued messages are worth withholding.
  virtual bool is_reversible() const { return true; }
};

/// zone.*.mountpoint is prefixed to the client's topics and filters, and hidden from it. Belongs to a
/// connection; most have no view.
struct TopicView {
  std::string mountpoint;  ///< of this client; empty: none
  std::optional<OutgoingAliases> aliases;
  std::unique_ptr<DeliveryFilter> filter{};
  topic::Attributes attributes{};  ///< of the client, for rule events that outlast its connection

  bool filters_out(const Session& session, std::string_view topic) const {
    return filter && !filter->allows(session, topic.substr(hidden(topic)));
  }
  /// Bytes of the topic that the client does not see.
  std::uint16_t hidden(std::string_view topic) const {
    return static_cast<std::uint16_t>(topic.starts_with(mountpoint) ? mountpoint.size() : 0);
  }
};

/// Substitutes the client's names (topic/placeholders.hpp). Fails if a name would make the result a filter or
/// a system topic.
std::optional<std::string> expand_mountpoint(std::string_view pattern, std::string_view client_id,
                                             std::string_view username,
                                             topic::AttributesView attributes = {});

/// The topic or filter below the mountpoint; nothing if that is too long.
inline std::optional<ShortView> mounted(std::string_view mountpoint, std::string_view topic,
                                        std::string& storage) {
  return ShortView::of(mountpoint.empty() ? topic
                                          : std::string_view(storage.assign(mountpoint).append(topic)));
}

}  // namespace meshmq::broker
