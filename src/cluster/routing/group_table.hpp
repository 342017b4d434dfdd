#pragma once
// The shared groups of a route table: filter -> its groups -> their destinations.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <map>
#include "cluster/routing/route_match.hpp"

namespace meshmq::cluster {

/// The groups of one filter; 0: none.
using GroupListId = std::uint32_t;

/// Groups are rare compared with ordinary routes, so a route carries only a list id. A list exists while it
/// has a group, and a group while it has a destination. Thread rule: as the route table that owns it.
class GroupTable {
 public:
  struct Group {
    std::string name;
    std::vector<GroupSlot> slots;  ///< by rank, then slot
  };

  const std::vector<Group>& groups_of(GroupListId list) const { return lists_[list]; }
  /// All ids are below this.
  std::size_t id_limit() const { return lists_.size(); }
  /// Sets the group's member counts for `slot.slot`; a total of 0 removes them. Returns the list's new id.
  GroupListId set(GroupListId list, std::string_view name, const GroupSlot& slot);
  /// The group's entry for a slot; nullptr if there is none.
  const GroupSlot* find(GroupListId list, std::string_view name, Slot slot) const;

  /// Appends all groups of the list, with their live destinations.
  void match(GroupListId list, const SlotSet& live, RouteMatch& out) const;
  /// Appends one named group, with its live destinations. Returns whether it exists.
  bool match(GroupListId list, std::string_view name, const SlotSet& live, RouteMatch& out) const;

  /// The number of groups for each distinct list of destinations.
  const std::map<std::vector<Slot>, std::size_t>& counts() const { return counts_; }
  /// visit(name, GroupSlot) for every destination of every group.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const List& list : lists_) {
      for (const Group& group : list) {
        for (const GroupSlot& slot : group.slots) visit(std::string_view(group.name), slot);
      }
    }
  }

 private:
  using List = std::vector<Group>;

  /// So many groups of a filter are searched one by one; later ones are in `positions_`.
  static constexpr std::size_t unindexed = 8;

  /// The size of the list if it has no such group.
  std::size_t position_of(const List& list, std::string_view name) const;
  void remove(List& list, std::size_t position);
  void count(const Group& group, bool add);
  static void set_slot(Group& group, const GroupSlot& slot);
  static void append(const Group& group, const SlotSet& live, RouteMatch& out);

  std::vector<List> lists_{1};
  std::map<std::string, std::size_t, std::less<>> positions_;
  std::vector<GroupListId> free_;
  std::map<std::vector<Slot>, std::size_t> counts_;
};

}  // namespace meshmq::cluster
