#pragma once
// One client's permissions, compiled from the rules that apply to it.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/intrusive_ptr.hpp"
#include "broker/acl/acl_rule.hpp"
#include "broker/acl/acl_source.hpp"
#include "broker/acl/topic_match.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::broker {

struct alignas(4) AclDecision {
  bool allowed = false;
  bool matched = true;  ///< false: no rule matches, so acl_nomatch has decided
  AclSource source = no_acl_source;
};

/// Consecutive entries of a CompiledAcl that apply to a client.
struct AclRun {
  const AclEntry* begin = nullptr;
  const AclEntry* end = nullptr;
  AclSource source = no_acl_source;
  bool has_receive_rules = false;  ///< of its layer

  friend bool operator==(const AclRun&, const AclRun&) = default;
};
using AclSelection = std::vector<AclRun>;

/// A client's identity is fixed while it is connected, so only the topic is left to check for each PUBLISH.
/// If few entries concern an action, they are copied with the client's names filled in, which makes the check
/// cheapest. Longer lists are read in their CompiledAcl, so a connection's memory does not grow with the
/// rules. Immutable. Thread rule: one owner (its worker).
class ClientAcl {
 public:
  static constexpr std::size_t copied_entries_max = 16;

  /// The arguments are those of make().
  static AclSelection select(std::span<const AclRulesPtr> layers, const AclClient& client,
                             std::span<const AclSource> sources);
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

  /// False: it also serves other clients with the same AclSelection.
  bool is_personal() const { return is_personal_; }

  void add_ref() { ++references_; }
  void release() {
    if (--references_ == 0) delete this;
  }

 private:
  enum class Use : std::uint8_t { publish, publish_system, subscribe, receive };
  struct Copy {
    AclTopic where;
    bool allow = false;
    std::uint8_t qos = every_qos;
    std::optional<bool> retain{};
    AclSource source = no_acl_source;
  };
  /// The entries for one use, up to the first that matches every topic.
  struct Side {
    std::vector<Copy> copies{};
    AclDecision otherwise{.allowed = true};
    Use use = Use::publish;
    bool is_constant = true;  ///< `otherwise` decides on every topic
    bool is_shared = false;   ///< there are too many entries to copy
  };
  struct Shared;
  using Reachable = std::vector<std::pair<const AclEntry*, AclSource>>;

  ClientAcl();
  ~ClientAcl();
  static bool concerns(const AclEntry& entry, const AclRun& run, Use use);
  static std::optional<bool> retain_of(const AclEntry& entry, Use use) {
    return use == Use::publish || use == Use::publish_system ? entry.retain : std::nullopt;
  }
  /// The entries that can decide. One that matches every request ends them, and becomes `otherwise`.
  static Reachable reachable(const AclSelection& selection, Use use, AclDecision& otherwise);
  Side prepare(const AclSelection& selection, const AclClient& client, Use use, bool otherwise);
  AclDecision may(const Side& side, std::string_view topic, AclFlags flags) const {
    return side.is_constant ? side.otherwise : search(side, topic, flags);
  }
  AclDecision search(const Side& side, std::string_view topic, AclFlags flags) const;
  AclDecision search_shared(const Side& side, std::string_view topic, AclFlags flags) const;

  std::uint32_t references_ = 1;
  bool receive_at_subscribe_ = false;
  bool is_personal_ = false;
  Side publish_;
  Side publish_system_{.otherwise = {.allowed = false}};
  Side subscribe_;
  std::unique_ptr<Side> receive_;         ///< nullptr: no layer has such rules
  std::unique_ptr<const Shared> shared_;  ///< nullptr: the copies suffice
};

using ClientAclPtr = IntrusivePtr<ClientAcl>;

}  // namespace meshmq::broker
