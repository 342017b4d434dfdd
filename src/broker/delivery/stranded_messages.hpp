#pragma once
// Messages of shared groups that wait for offline or slow members.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <deque>
#include <optional>
#include <set>
#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/delivery/shared_groups.hpp"
#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

/// The worker that has them offers them, and a worker with an idle connected member requests them. Each offer
/// yields at most one portion, so a backlog floods no client. Thread rule: one owner.
class StrandedMessages {
 public:
  static constexpr std::size_t portion_messages = 256;
  static constexpr std::size_t portion_bytes = 1024 * 1024;
  static constexpr std::size_t offers_max = 64;
  /// A connected member is slow if its next QoS 1 message is this old.
  static constexpr Duration slow_after = std::chrono::seconds(2);
  /// How long QoS 1 messages in flight wait for their member to reconnect.
  static constexpr Duration reconnect_wait = std::chrono::seconds(30);

  StrandedMessages(const Config& config, SharedGroups& groups, SessionJournal& journal, Router& router)
      : config_(config), groups_(groups), journal_(journal), router_(router) {}

  /// An offline member of this group may have some.
  void note(std::string_view group);
  /// A connected member has a queue, or an offline one has messages in flight. They may become stranded.
  void watch(SharedGroup& group);
  void tick(Now now);
  /// The groups whose turn it is to be offered.
  std::vector<std::string> take_offers();
  bool wants(std::string_view group);
  /// Hands the next portion to Router::redispatch(), if the group was offered since the last one.
  void give_back(std::string_view group, Now now);

 private:
  /// The time until the member's watched messages are stranded; nothing if it has none.
  std::optional<Duration> time_left(Session& member, std::string_view group, Now now) const;
  void give_back_overdue(const SharedGroup& group, Now now);
  void pass_on(Session& member, const Outgoing& outgoing, Now now);

  const Config& config_;
  SharedGroups& groups_;
  SessionJournal& journal_;
  Router& router_;
  std::map<std::string, bool, std::less<>> offered_;  ///< by group
  std::string last_offer_;
  TimePoint now_{};  ///< of the last tick
  std::deque<GroupNamePtr> watched_;
  std::set<std::string, std::less<>> overdue_;  ///< those of `offered_` that tick() has found
};

}  // namespace meshmq::broker
