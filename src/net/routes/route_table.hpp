#pragma once
// The node's route table, written by the control thread and read by every worker without a lock
// ("left-right").

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/routing/route_table.hpp"
#include "cluster/routing/routes.hpp"

namespace meshmq::net {

class SharedRouteTable;

/// One worker's read access to the table. From the first match after enter() until leave(), the copy that it
/// reads is not written. The owner announces itself once per batch of events, not per message, and must never
/// block in between, because commit() waits for it. Outside a batch, match() announces itself for that one
/// call.
/// Thread rule: one worker each.
class alignas(128) SharedRouteReader final : public cluster::RouteReader {
 public:
  explicit SharedRouteReader(const SharedRouteTable& table) : table_(table) {}
  SharedRouteReader(const SharedRouteReader&) = delete;
  SharedRouteReader& operator=(const SharedRouteReader&) = delete;

  void enter() const { in_batch_ = true; }
  void leave() const;
  /// Whether a commit() waits for this reader; for use within a long batch. Costs one load.
  bool awaited() const;
  /// Lets a waiting commit() proceed. Earlier match results must have been handed on.
  void refresh() const;

  void match(std::string_view topic, cluster::RouteMatch& out) const override;
  void peek(std::string_view topic, cluster::RouteMatch& out) const override;
  bool match_group(std::string_view group, cluster::RouteMatch& out) const override;

 private:
  friend class SharedRouteTable;

  void announce() const;
  void withdraw() const;
  /// `stays`: the announcement lasts beyond this call.
  template <class Read>
  void read(bool stays, Read&& read) const;

  const SharedRouteTable& table_;
  mutable bool in_batch_ = false;
  mutable const cluster::RouteTable* copy_ = nullptr;  ///< while it is announced
  mutable std::atomic<std::uint64_t> announced_{0};    ///< epoch of the announcement; 0: none
};

/// Two copies of one table. Changes go to the copy that nobody reads and to a list; commit() shows that copy
/// to the readers, waits until the last batch on the other one has ended, and repeats the list there. Thread
/// rule: all of RouteWriter belongs to the control thread; each reader to its worker. Memory: packed rows
/// once, the trie twice.
class SharedRouteTable final : public cluster::RouteWriter {
 public:
  /// Readers are numbered from 0 and live as long as the table.
  /// `seed`: as for cluster::RouteTable.
  explicit SharedRouteTable(std::size_t readers, std::uint64_t seed = 0);
  ~SharedRouteTable() override;

  const SharedRouteReader& reader(std::size_t index) const { return *readers_[index]; }
  std::size_t readers() const { return readers_.size(); }

  bool add(std::string_view filter, cluster::Slot slot) override;
  bool remove(std::string_view filter, cluster::Slot slot) override;
  void for_each(const std::function<void(std::string_view, const cluster::SlotSet&)>& visit) const override;
  bool scan(cluster::RoutePosition& at, Budget& budget,
            const Cursor<cluster::RouteRow>::Visit& visit) const override {
    return unread().scan(at, budget, visit);
  }
  cluster::RouteRow find(std::string_view filter) const override { return unread().find(filter); }
  void for_each_set(const std::function<void(const cluster::SlotSet&, std::size_t)>& visit) const override;
  cluster::SlotSet slots_of(std::string_view filter) const override;
  void match(std::string_view topic, cluster::RouteMatch& out) const override;
  bool set_group(std::string_view group, const cluster::GroupSlot& slot) override;
  topic::GroupWeight group_weight(std::string_view group, cluster::Slot slot) const override;
  void for_each_group(
      const std::function<void(std::string_view, const cluster::GroupSlot&)>& visit) const override;
  bool scan_shared(std::size_t& next, Budget& budget,
                   const Cursor<cluster::RouteRow>::Visit& visit) const override {
    return unread().scan_shared(next, budget, visit);
  }
  cluster::FirstFilters& first_filters() const override { return unread().first_filters(); }
  void set_live(cluster::Slot slot, bool live) override;
  /// Waits for batches that are under way, at most as long as the longest one takes.
  void commit() override;
  void prefetch_rows(std::span<const std::string_view> filters) const override;

 private:
  friend class SharedRouteReader;

  enum class Kind : std::uint8_t { add, remove, group, live, not_live };
  /// A change that the other copy has yet to see; its filter lies in filters_.
  struct Change {
    Kind kind;
    std::uint32_t filter_size;
    cluster::GroupSlot slot;  ///< weight and rank for groups only
  };

  cluster::RouteTable& unread() { return copies_[1 - published_]; }
  const cluster::RouteTable& unread() const { return copies_[1 - published_]; }
  void record(Kind kind, std::string_view filter, const cluster::GroupSlot& slot);
  void wait_for_readers(std::uint64_t epoch) const;
  /// Prefetches a batch of changes, from the one with this index and offset in filters_.
  void prefetch_changes(std::size_t first, std::size_t at) const;
  void repeat_changes();

  std::array<cluster::RouteTable, 2> copies_;
  std::vector<std::unique_ptr<SharedRouteReader>> readers_;
  std::size_t published_ = 0;  ///< index of the copy that readers see
  std::vector<Change> changes_;
  std::string filters_;

  alignas(128) std::atomic<const cluster::RouteTable*> current_;
  std::atomic<std::uint64_t> epoch_{1};
};

}  // namespace meshmq::net
