#pragma once
// Messages of shared groups that wait for offline, slow, hung or suspended members.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/delivery/shared_groups.hpp"
#include "broker/journal/session_journal.hpp"
#include "broker/session/session_registry.hpp"

namespace meshmq::broker {

/// The worker that has them offers them, and a worker with an idle connected member requests them. So nothing
/// is taken from a member unless another can do the work. Each offer yields at most one portion, so a backlog
/// floods no client. Thread rule: one owner.
class StrandedMessages {
 public:
  static constexpr PageSize portion{256, 1024 * 1024};
  /// Without Config::shared_ack_timeout, a member is reported after this.
  static constexpr Duration stalled_after = std::chrono::seconds(30);

  StrandedMessages(const Config& config, SessionRegistry& sessions, SharedGroups& groups,
                   SessionJournal& journal, Router& router)
      : config_(config), sessions_(sessions), groups_(groups), journal_(journal), router_(router) {}

  /// The member may hold messages of the group.
  void watch(SharedGroup& group, const Session& member);
  /// The same for a session whose subscription is suspended, and which has therefore left the group.
  void watch_suspended(std::string_view group, const Session& session);
  /// If so, this worker may have no route for the group.
  bool has_suspended(std::string_view group) const;
  /// Returns the hung members that have lost their messages. The caller must disconnect them at once.
  [[nodiscard]] std::vector<ConnId> tick(Now now);
  /// Inspects the next groups, and returns those with stranded messages.
  std::vector<std::string> take_offers(bool may_offer = true);
  bool wants(std::string_view group);
  /// Hands the next portion to Router::redispatch(), if the group was offered since the last one.
  void give_back(std::string_view group, Now now);
  /// By group, the client ID of a connected member that has stopped acknowledging.
  const std::map<std::string, std::string>& stalled() const { return stalled_; }

 private:
  struct Watch {
    bool offered = false;
    bool offline_queues = false;        ///< they may have messages of the group
    std::set<std::string> suspended{};  ///< client IDs
  };
  /// What the members hold, in ascending urgency.
  enum class Holding : std::uint8_t { nothing, messages, stranded };

  Holding inspect(SharedGroup& group, const Watch& watch);
  Holding holding_of(const GroupMember& member, const Watch& watch) const;
  bool is_slow(Session& member) const;
  bool is_dead(const Session& member) const;
  bool is_hung(const GroupMember& member) const;
  /// Returns whether the queue may have more.
  bool pass_on_queued(Session& member, std::string_view group, PageSize& room);
  void pass_on_sent(Session& member, std::string_view group, PageSize& room);
  /// nullptr: the session has left this worker, or is a member again.
  Session* find_suspended(std::string_view client_id, std::string_view group) const;
  Holding inspect_suspended(std::string_view group, Watch& watch) const;
  void give_back_suspended(std::string_view group, Watch& watch, PageSize& room);
  /// Returns whether the session may have more.
  bool pass_on_suspended(Session& session, std::string_view group, PageSize& room);
  void pass_on_withheld(Session& session, std::string_view group, PageSize& room);
  void pass_on(Session& member, const Outgoing& outgoing);

  const Config& config_;
  SessionRegistry& sessions_;
  SharedGroups& groups_;
  SessionJournal& journal_;
  Router& router_;
  Now now_{};  ///< at most a tick old
  std::map<std::string, Watch, std::less<>> watched_;
  std::string last_inspected_;
  std::set<std::string> wanted_;  ///< groups that have had an idle member since the last tick
  std::map<std::string, std::string> stalled_;
};

}  // namespace meshmq::broker
