#pragma once
// The single-threaded route table: topics and filters -> slots. The shell keeps two of them for its readers.

#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "base/packed_map.hpp"
#include "cluster/routing/group_table.hpp"
#include "cluster/routing/routes.hpp"
#include "cluster/routing/slot_set_pool.hpp"
#include "topic/packed_filters.hpp"
#include "topic/topic_table.hpp"

namespace meshmq::cluster {

/// Pure. Thread rule: one owner, or many readers while nobody writes. commit() does nothing: every change is
/// seen at once. Hot path: match() takes no lock and allocates only while `out` grows.
class RouteTable final : public RouteReader, public RouteWriter {
 public:
  /// `seed` keys the hashes, because clients choose the filters. Outside tests it is a secret of the process.
  explicit RouteTable(std::uint64_t seed = 0) : topics_(seed), common_filters_(seed), filters_(seed) {}
  /// Two tables that receive the same changes share the memory of their packed rows: see PackedMap.
  void share_with(const RouteTable& twin) {
    topics_.share_with(twin.topics_);
    common_filters_.share_with(twin.common_filters_);
    first_ = twin.first_;
  }

  void match(std::string_view topic, RouteMatch& out) const override;
  bool match_group(std::string_view group, RouteMatch& out) const override;

  bool add(std::string_view filter, Slot slot) override;
  bool remove(std::string_view filter, Slot slot) override;
  void for_each(const std::function<void(std::string_view, const SlotSet&)>& visit) const override;
  bool scan(RoutePosition& at, Budget& budget, const Cursor<RouteRow>::Visit& visit) const override;
  bool scan_shared(std::size_t& next, Budget& budget, const Cursor<RouteRow>::Visit& visit) const override;
  FirstFilters& first_filters() const override { return *first_; }
  RouteRow find(std::string_view filter) const override;
  void for_each_set(const std::function<void(const SlotSet&, std::size_t)>& visit) const override;
  SlotSet slots_of(std::string_view filter) const override;
  bool set_group(std::string_view group, const GroupSlot& slot) override;
  topic::GroupWeight group_weight(std::string_view group, Slot slot) const override;
  void for_each_group(
      const std::function<void(std::string_view group, const GroupSlot& slot)>& visit) const override;
  void set_live(Slot slot, bool live) override;
  void commit() override {}
  void prefetch_rows(std::span<const std::string_view> filters) const override;

  /// Distinct filters.
  std::size_t size() const { return topics_.size() + common_filters_.size() + filters_.size(); }

 private:
  struct Row {
    SlotSetId slots = 0;
    GroupListId groups = 0;
    bool empty() const { return slots == 0 && groups == 0; }
  };

  static Row unpack(std::string_view value);
  /// An empty row means that there is none, in both functions.
  Row row_of(std::string_view filter) const;
  void store(std::string_view filter, Row row);
  /// As store(), for a filter that is known to have no row.
  void insert(std::string_view filter, Row row);

  PackedMap topics_;
  topic::PackedFilters common_filters_;
  topic::TopicTable<Row> filters_;  ///< other wildcards, and topics that are too long to be packed
  std::set<std::string> internal_;  ///< those that for_each_set() leaves out
  SlotSetPool sets_;
  GroupTable groups_;
  SlotSet live_;
  SlotSet away_;  ///< slots that were live and are unreachable
  bool some_away_ = false;
  std::shared_ptr<FirstFilters> first_ = std::make_shared<FirstFilters>();
};

}  // namespace meshmq::cluster
