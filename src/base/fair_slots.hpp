#pragma once
// A bounded number of connection slots, shared fairly among source addresses.

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace meshmq {

/// The key that identifies one source: an IPv4 address, or the /64 prefix of an IPv6 one. Takes 4 or 16
/// bytes.
inline std::string_view share_of(std::string_view raw_address) {
  constexpr std::string_view mapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  if (raw_address.size() != 16) return raw_address;
  return raw_address.starts_with(mapped) ? raw_address.substr(12) : raw_address.substr(0, 8);
}

/// Counts the items of each source. Thread rule: one owner.
class Shares {
 public:
  void add(const std::string& who) {
    Share& share = take_out(who);
    ++share.count;
    share.changed = ++clock_;
    ranks_.insert(rank(who, share));
  }
  void remove(const std::string& who) {
    Share& share = take_out(who);
    if (--share.count == 0) {
      shares_.erase(who);
    } else {
      ranks_.insert(rank(who, share));
    }
  }
  std::size_t of(const std::string& who) const {
    const auto found = shares_.find(who);
    return found == shares_.end() ? 0 : found->second.count;
  }
  /// The source with the most items; among equals, the one idle for longest. Returns nullptr if there are no
  /// items.
  const std::string* greatest() const {
    return ranks_.empty() ? nullptr : &std::get<std::string>(*ranks_.rbegin());
  }

 private:
  struct Share {
    std::size_t count = 0;
    std::uint64_t changed = 0;
  };
  using Rank = std::tuple<std::size_t, std::uint64_t, std::string>;
  static Rank rank(const std::string& who, const Share& share) {
    return {share.count, UINT64_MAX - share.changed, who};
  }
  Share& take_out(const std::string& who) {
    Share& share = shares_[who];
    ranks_.erase(rank(who, share));
    return share;
  }

  std::map<std::string, Share> shares_;
  std::set<Rank> ranks_;
  std::uint64_t clock_ = 0;
};

/// An idle connection keeps its slot until another needs it: then the source with the most idle connections
/// loses its oldest. Active connections stay, unless one source holds every slot.
/// Thread rule: one owner.
template <class Id>
class FairSlots {
 public:
  explicit FairSlots(std::size_t places) : places_(places) {}

  struct Verdict {
    bool admitted = true;
    std::optional<Id> leaves{};  ///< evicted: the caller closes it
  };
  /// Gives a slot to a new, still idle connection. `scarce`: another resource has run out before the slots.
  Verdict take(const Id& id, std::string_view who, bool scarce = false) {
    Verdict verdict;
    const std::string whose(who);
    if (entries_.size() >= places_ || scarce) {
      verdict.leaves = yield(whose);
      verdict.admitted = verdict.leaves || entries_.size() < places_;
    }
    if (verdict.admitted) put(id, {.who = whose});
    return verdict;
  }
  /// Marks the holder of a slot as active or idle.
  void set_served(const Id& id, bool served) {
    const auto found = entries_.find(id);
    if (found == entries_.end() || found->second.served == served) return;
    Entry entry = found->second;
    leave(id);
    entry.served = served;
    put(id, std::move(entry));
  }
  void leave(const Id& id) {
    const auto found = entries_.find(id);
    if (found == entries_.end()) return;
    const Entry& entry = found->second;
    Group& group = groups_[entry.served ? 1 : 0];
    group.shares.remove(entry.who);
    group.order.erase({entry.who, entry.since});
    entries_.erase(found);
  }
  /// Evicts the idle connection that is first in line.
  std::optional<Id> yield_silent() { return take_oldest(groups_[0]); }
  std::size_t size() const { return entries_.size(); }
  /// Changes the number of slots; this affects only new connections.
  void set_places(std::size_t places) { places_ = places; }

 private:
  struct Entry {
    std::string who;
    bool served = false;
    std::uint64_t since = 0;
  };
  struct Group {
    Shares shares;
    std::map<std::pair<std::string, std::uint64_t>, Id> order;
  };

  void put(const Id& id, Entry entry) {
    entry.since = ++clock_;
    Group& group = groups_[entry.served ? 1 : 0];
    group.shares.add(entry.who);
    group.order.emplace(std::pair(entry.who, entry.since), id);
    entries_.emplace(id, std::move(entry));
  }
  std::optional<Id> yield(const std::string& newcomer) {
    if (auto silent = yield_silent()) return silent;
    const Shares& served = groups_[1].shares;
    const std::string* greatest = served.greatest();
    if (greatest == nullptr || served.of(*greatest) <= served.of(newcomer) + 1) return std::nullopt;
    return take_oldest(groups_[1]);
  }
  std::optional<Id> take_oldest(Group& group) {
    const std::string* greatest = group.shares.greatest();
    if (greatest == nullptr) return std::nullopt;
    const Id id = group.order.lower_bound({*greatest, 0})->second;
    leave(id);
    return id;
  }

  std::size_t places_;
  std::map<Id, Entry> entries_;
  Group groups_[2];  ///< idle, active
  std::uint64_t clock_ = 0;
};

}  // namespace meshmq
