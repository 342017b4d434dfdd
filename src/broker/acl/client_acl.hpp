#pragma once
// One client's permissions, compiled from the rules that apply to it.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/intrusive_ptr.hpp"
#include "broker/acl/acl_rule.hpp"
#include "broker/acl/acl_source.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::broker {

/// `filter` is the rule's; `topic` is the client's topic name or SUBSCRIBE filter. Unlike in a subscription,
/// a leading `+` or `#` in a rule also matches topics that begin with `$`. An allow rule must cover the whole
/// requested filter (`a/+` does not allow `a/#`); a deny rule also matches a wider one (`a/+` denies `a/#`).
bool acl_filter_takes(std::string_view filter, std::string_view topic, bool allow);
/// Whether the topics that it matches may depend on the client.
bool has_placeholder(const AclTopic& topic);

struct alignas(4) AclDecision {
  bool allowed = false;
  bool matched = true;  ///< false: no rule matches, so acl_nomatch has decided
  AclSource source = no_acl_source;
};

/// A client's identity is fixed while it is connected, so only the topic is left to check for each PUBLISH.
/// Most clients share a few instances. Immutable. Thread rule: one owner (its worker).
class ClientAcl {
 public:
  /// `layers` are evaluated in order; `otherwise` applies if no rule matches (acl_nomatch). `sources`
  /// is empty, or has the source of each layer.
  static IntrusivePtr<ClientAcl> make(std::span<const AclRulesPtr> layers, const AclClient& client,
                                      bool otherwise, std::span<const AclSource> sources = {});
  /// Allows everything: for superusers, and zones without ACL.
  static IntrusivePtr<ClientAcl> all();
  /// Whether the rule decides on this topic, unless an earlier one does.
  static bool decides(const AclRule& rule, const AclClient& client, AclAction action, std::string_view topic,
                      AclFlags flags);

  /// `$SYS/...` is reserved for the nodes: a rule must name it explicitly to allow it.
  AclDecision decide_publish(std::string_view topic, AclFlags flags) const {
    return topic::is_system(topic) ? search(publish_system_, topic, flags) : may(publish_, topic, flags);
  }
  AclDecision decide_subscribe(std::string_view filter, AclFlags flags) const {
    const AclDecision decision = may(subscribe_, filter, flags);
    return receive_at_subscribe_ && decision.allowed ? may(*receive_, filter, flags) : decision;
  }
  /// Whether each message needs may_receive().
  bool checks_deliveries() const { return receive_ && !receive_at_subscribe_; }
  /// For a filter: whether it may receive everything that the filter matches.
  bool may_receive(std::string_view topic) const {
    return !checks_deliveries() || may(*receive_, topic, {}).allowed;
  }
  /// Checks the right to receive for whole filters instead of messages. Call it before the first decision.
  void check_receive_at_subscribe() { receive_at_subscribe_ = receive_ != nullptr; }
  /// Whether a rule of a mosquitto plugin names this `$share/GROUP/FILTER` with its prefix.
  bool names_group(std::string_view name) const;
  bool may_publish(std::string_view topic, AclFlags flags = {}) const {
    return decide_publish(topic, flags).allowed;
  }
  bool may_subscribe(std::string_view filter, AclFlags flags = {}) const {
    return decide_subscribe(filter, flags).allowed;
  }

  void add_ref() { ++references_; }
  void release() {
    if (--references_ == 0) delete this;
  }

 private:
  struct Entry {
    std::string filter;
    bool exact = false;
    bool allow = false;
    std::uint8_t qos = every_qos;
    std::optional<bool> retain{};
    AclSource source = no_acl_source;

    bool applies_to(AclFlags flags) const;
    bool takes(std::string_view topic) const;
  };
  /// The entries for one action, up to the first that matches every topic.
  struct Side {
    std::vector<Entry> entries;
    AclDecision otherwise{.allowed = true};
  };

  ClientAcl() = default;
  /// The topics that a Side is used for.
  enum class Topics : std::uint8_t { all, system };
  static Side make_side(std::span<const AclRulesPtr> layers, std::span<const AclSource> sources,
                        const AclClient& client, AclAction action, bool otherwise,
                        Topics topics = Topics::all);
  /// Removes trailing entries that only repeat their source's rule for all topics after them.
  static void drop_idle_entries(Side& side);
  static AclDecision may(const Side& side, std::string_view topic, AclFlags flags) {
    return side.entries.empty() ? side.otherwise : search(side, topic, flags);
  }
  static AclDecision search(const Side& side, std::string_view topic, AclFlags flags);

  std::uint32_t references_ = 1;
  bool receive_at_subscribe_ = false;
  Side publish_;
  Side publish_system_{.entries = {}, .otherwise = {.allowed = false}};
  Side subscribe_;
  std::unique_ptr<Side> receive_;  ///< nullptr: no layer has such rules
};

using ClientAclPtr = IntrusivePtr<ClientAcl>;

}  // namespace meshmq::broker
