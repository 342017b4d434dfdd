#pragma once
// What connections need of the readers of streams.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/contract/ports/admission.hpp"
#include "broker/delivery/subscription_table.hpp"

namespace meshmq::broker {

struct Channel;

class StreamSubscriptions {
 public:
  struct Outcome {
    mqtt::ReasonCode code{};  ///< for SUBACK
    std::string_view text{};  ///< the reason for a refusal, as a literal
    std::uint64_t reader = 0;
  };
  struct Reading {
    std::string subscription;
    bool is_allowed = false;
  };

  virtual ~StreamSubscriptions() = default;

  /// The names that the ACL must allow for a subscription. The list is empty if the filter is invalid, and
  /// absent if the subscription is an ordinary one.
  virtual std::optional<std::vector<std::string>> acl_subjects(Session& session,
                                                               std::string_view subscription) = 0;
  /// Appends the ACL subjects of all readers of the connection.
  virtual void add_acl_subjects(const Channel& channel, std::vector<TopicUse>& to) = 0;

  /// Must precede each subscription that a client requests, in case it names a deleted stream.
  virtual void note_request(Session& session, std::string_view subscription) = 0;
  /// Adds a reader for a subscription whose acl_subjects() were allowed. Unless the reader is refused,
  /// confirm() must follow.
  virtual Outcome subscribe(Channel& channel, std::string_view subscription, SubscriptionOptions options,
                            mqtt::UserProperties properties) = 0;
  /// Whether the stream has yet to respond. If so, `retry` is called on the response or when the reader ends.
  virtual bool awaits_stream(std::uint64_t reader, std::function<void(Now)> retry) = 0;
  /// SUBACK is about to be sent. Returns the refusal, if any; otherwise messages may follow.
  virtual std::optional<Outcome> confirm(std::uint64_t reader) = 0;
  /// Removes a reader. Returns false if the connection has none with this subscription.
  virtual bool unsubscribe(const Channel& channel, std::string_view subscription) = 0;

  /// The connection's reader whose filter matches the topic, for `trace explain`.
  virtual std::optional<Reading> reading(Channel& channel, std::string_view topic) = 0;
};

}  // namespace meshmq::broker
