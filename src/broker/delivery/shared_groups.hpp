#pragma once
// Shared subscriptions of one worker: group -> members ([MQTT5 4.8.2]).

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/hash.hpp"
#include "broker/contract/messages/group_name.hpp"
#include "broker/contract/messages/shared_pick.hpp"
#include "broker/contract/queues/ack_timer.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "broker/session/session.hpp"
#include "topic/sharded_slots.hpp"

namespace meshmq::broker {

struct GroupMember {
  Session* session;
  SubscriptionOptions options;
  std::uint32_t position;  ///< in Session::shared
  std::uint32_t id;        ///< unique within the group while it lives
  AckTimer ack_timer{};    ///< see StrandedMessages
};

/// One group with its members on this worker. Invariant: members [0, online) are connected and members
/// [online, present) are not, so that a choice among either is one step. The others are moving to or from
/// another node, or ending: they keep the group alive, but get no messages.
struct SharedGroup {
  GroupNamePtr name;
  std::vector<GroupMember> members;
  std::uint32_t online = 0;
  std::uint32_t present = 0;
  std::uint32_t last_id = 0;
  std::uint32_t epoch = 0;  ///< in which its members were last sorted
  bool watched = false;     ///< see StrandedMessages::watch()

  GroupWeight weight() const { return {online, static_cast<std::uint32_t>(members.size())}; }
  std::span<GroupMember> present_members() { return std::span(members).first(present); }
};

/// Keeps both sides of every membership in step: the group's list and the session's. Groups are named by
/// `$share/<group>/<filter>`, whichever way they were asked for. Thread rule: one owner.
class SharedGroups {
 public:
  /// `seed` keys the hash: clients choose the names.
  explicit SharedGroups(std::uint64_t seed) : seed_(seed) {}
  ~SharedGroups();
  SharedGroups(const SharedGroups&) = delete;
  SharedGroups& operator=(const SharedGroups&) = delete;

  struct Joined {
    SharedGroup& group;
    bool is_new;  ///< otherwise only the options have been replaced
  };
  Joined join(Session& session, std::string_view name, SubscriptionOptions options);
  /// The weight of what remains, or nothing if the session was no member.
  std::optional<GroupWeight> leave(Session& session, std::string_view name);
  /// Ends the session's memberships, or `count` of them; calls changed(name, weight) for each.
  template <class Changed>
  void leave_all(Session& session, Changed&& changed, std::size_t count = SIZE_MAX) {
    for (; session.shared && count > 0; --count) {
      const GroupNamePtr name = session.shared->back().group->name;
      changed(name->text(), *leave(session, name->text()));
    }
  }
  /// Passes all memberships on. `to` must have none, and neither session is Session::listed.
  static void hand_over(Session& from, Session& to);

  /// After Session::online or Session::moving has changed; calls changed(name, weight) for each group.
  template <class Changed>
  void update_online(Session& session, Changed&& changed) {
    if (!session.shared) return;
    for (const SharedRef ref : std::vector<SharedRef>(*session.shared)) {
      place(*ref.group, ref.index, state_of(session));
      changed(ref.group->name->text(), ref.group->weight());
    }
  }
  /// The same for a member of very many groups, in constant time: from now on, find() sorts each group before
  /// it returns it.
  void invalidate() { ++epoch_; }
  /// invalidate(), and leaves the session's groups to update_next().
  void update_later(Session& session);
  /// Updates and visits one group, for one member. False: none was left.
  bool update_next(const std::function<void(SharedGroup&, const Session&)>& visit);

  /// In no order.
  template <class Visit>
  void for_each(Visit&& visit) const {
    groups_.for_each([&](SharedGroup* group) { visit(*group); });
  }
  SharedGroup* find(std::string_view name);
  bool contains(const Session& session, std::string_view name) {
    return options_of(session, name) != nullptr;
  }
  /// nullptr: the session is no member.
  const SubscriptionOptions* options_of(const Session& session, std::string_view name);
  /// Memberships of present members.
  std::size_t size() const { return size_; }
  /// Those added less those removed while their sessions were Session::listed.
  std::ptrdiff_t listed_balance() const { return listed_balance_; }

 private:
  using Groups = topic::ShardedSlots<SharedGroup*>;
  enum class MemberState : std::uint8_t { online, offline, absent };
  struct Outdated {
    Session* session;
    std::size_t left;  ///< so many of its groups, counted from the first
  };

  std::uint64_t key_of(std::string_view name) const { return Groups::to_key(hash_bytes(name, seed_)); }
  /// Returns the group's weight, and destroys the group if that is 0.
  GroupWeight drop_if_empty(SharedGroup& group);
  static void swap(SharedGroup& group, std::uint32_t a, std::uint32_t b);
  static MemberState state_of(const Session& session);
  /// Moves a member into the range for that state.
  void place(SharedGroup& group, std::uint32_t index, MemberState state);
  void sort(SharedGroup& group);
  void cancel_update(const Session& session);
  static std::uint32_t* index_in(const Session& session, const SharedGroup& group);

  const std::uint64_t seed_;
  Groups groups_;  ///< owns them
  std::deque<Outdated> outdated_;
  std::uint32_t epoch_ = 0;
  std::size_t size_ = 0;
  std::ptrdiff_t listed_balance_ = 0;
};

}  // namespace meshmq::broker
