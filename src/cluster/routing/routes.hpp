#pragma once
// The read and write interfaces of a node's route table.

#include <cstddef>
#include <functional>
#include <span>
#include <string_view>

#include "base/cursor.hpp"
#include "base/packed_map.hpp"
#include "cluster/routing/first_filters.hpp"
#include "cluster/routing/group_table.hpp"
#include "cluster/routing/route_match.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::cluster {

/// Read side, used by every worker on every PUBLISH. Hot path: no lock, no allocation.
class RouteReader {
 public:
  virtual ~RouteReader() = default;
  /// Adds to `out` every live destination with a filter that matches `topic`, every matching group, and the
  /// matching destinations that were live and are now unreachable.
  virtual void match(std::string_view topic, RouteMatch& out) const = 0;
  /// Like match(), for a caller that routes nothing by the result, so no commit waits for the end of its
  /// turn.
  virtual void peek(std::string_view topic, RouteMatch& out) const { match(topic, out); }
  /// Adds the group with this name, `$share/<group>/<filter>`, if it has a live destination. Returns whether
  /// it has any, live or not.
  virtual bool match_group(std::string_view group, RouteMatch& out) const = 0;
};

/// A filter with its destinations, live or not. Valid until the table changes.
struct RouteRow {
  std::string_view filter;
  const SlotSet& slots;
  std::span<const GroupTable::Group> groups;
};

/// Where a scan continues. It is valid in every table with the same seed and history.
struct RoutePosition {
  PackedMap::Position topics;
  PackedMap::Position common_filters;
  std::size_t filters = 0;
};

/// Write side, used by the control thread only. Changes are seen by readers after commit(), all at once.
class RouteWriter {
 public:
  virtual ~RouteWriter() = default;
  /// Both return whether anything changed. Adding a route twice, or removing a missing one, is not an error.
  virtual bool add(std::string_view filter, Slot slot) = 0;
  virtual bool remove(std::string_view filter, Slot slot) = 0;
  /// Every filter with all its slots, live or not, uncommitted changes included. No order is promised.
  virtual void for_each(
      const std::function<void(std::string_view filter, const SlotSet& slots)>& visit) const = 0;
  /// Every filter that has slots or groups, in slices and in no order.
  Cursor<RouteRow> rows() const {
    return {[this, at = RoutePosition()](Budget& budget, const Cursor<RouteRow>::Visit& visit) mutable {
      return scan(at, budget, visit);
    }};
  }
  virtual bool scan(RoutePosition& at, Budget& budget, const Cursor<RouteRow>::Visit& visit) const = 0;
  /// The same for the filters that have groups. `next` starts at 0.
  virtual bool scan_shared(std::size_t& next, Budget& budget, const Cursor<RouteRow>::Visit& visit) const = 0;
  /// A cache, which listings refill.
  virtual FirstFilters& first_filters() const = 0;
  virtual RouteRow find(std::string_view filter) const = 0;
  /// Every distinct set of slots with the number of filters that have it: a handful for millions of routes.
  /// The same follows for groups.
  /// The broker's internal topics, which begin with `$` and NUL, are not counted.
  virtual void for_each_set(
      const std::function<void(const SlotSet& slots, std::size_t filters)>& visit) const = 0;
  /// The slots of one filter; empty if it has no route.
  virtual SlotSet slots_of(std::string_view filter) const = 0;
  /// As RouteReader::match(), uncommitted changes included.
  virtual void match(std::string_view topic, RouteMatch& out) const = 0;
  /// Sets a destination's member counts for a shared group; a total of 0 removes them. Returns whether
  /// anything changed. A name that is not `$share/<group>/<filter>` changes nothing.
  virtual bool set_group(std::string_view group, const GroupSlot& slot) = 0;
  virtual topic::GroupWeight group_weight(std::string_view group, Slot slot) const = 0;
  /// Every group with each of its destinations, live or not, uncommitted changes included.
  virtual void for_each_group(
      const std::function<void(std::string_view group, const GroupSlot& slot)>& visit) const = 0;
  /// A destination that is not live keeps its rows. Matches report it as `away`, or not at all if it was
  /// never live.
  virtual void set_live(Slot slot, bool live) = 0;
  /// When it returns, every match that starts from now on sees the changes, and no match still uses the old
  /// state.
  virtual void commit() = 0;
  /// A hint that these filters are about to change. In a large table, a change mostly waits for memory.
  virtual void prefetch_rows(std::span<const std::string_view> filters) const = 0;
  /// How many filters are worth prefetching at once.
  static constexpr std::size_t prefetch_batch = 32;
};

}  // namespace meshmq::cluster
