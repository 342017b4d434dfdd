#pragma once
// Finds the retained messages for SUBSCRIBE requests.

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "node/contract/jobs.hpp"
#include "node/contract/messages.hpp"
#include "node/retained/retained_store.hpp"

namespace meshmq::node {

/// A cheap request is answered at once. Others run as one job per connection, so a client delays only its
/// own requests, which are answered in order. Thread rule: one owner.
class RetainedLookups {
 public:
  /// The work that a request may do before it becomes a job.
  static constexpr std::size_t immediate_units = 64;
  /// How many messages a request may find beyond the size of the table, through overlapping filters. Also how
  /// many all unfinished lookups may hold before the large ones run one at a time. Above node.memory_mark,
  /// both limits are `small_result`.
  static constexpr std::size_t surplus_max = 1'000'000;
  static constexpr std::size_t small_result = 1000;

  /// One list for each filter.
  using Found = std::vector<std::vector<mqtt::MessagePtr>>;
  using Reply = std::function<void(SubscribeRequest&, Found)>;

  RetainedLookups(RetainedStore& store, Jobs& jobs, Reply reply, std::function<bool()> lacks_memory,
                  Logger log);
  RetainedLookups(const RetainedLookups&) = delete;
  RetainedLookups& operator=(const RetainedLookups&) = delete;

  /// Announces a request that look_up() will get, so that it can be abandoned before then.
  void expect(const SubscribeRequest& request) { ++clients_[{request.worker, request.connection}].expected; }
  /// Returns the units of work done.
  std::size_t look_up(SubscribeRequest request, Now now);
  /// The connection's requests are answered without retained messages.
  void abandon(const SubscriberGone& gone, Now now);

 private:
  using Key = std::pair<WorkerIndex, std::uint64_t>;
  struct Lookup {
    SubscribeRequest request;
    Found found{};
    std::optional<Cursor<mqtt::MessagePtr>> cursor{};  ///< of the last list in `found`
    std::size_t count = 0;
    std::uint64_t since = 0;  ///< replacements_ when the first message was found
  };
  struct Client {
    std::size_t expected = 0;
    bool gone = false;
    std::list<Lookup> lookups{};
  };

  void schedule(Key key);
  /// True: the client needs no further slice, or is paused.
  bool serve(Key key, Budget& budget, Now now);
  bool must_pause(Key key, const Lookup& lookup);
  bool advance(Lookup& lookup, Budget& budget, Now now);
  void open_next_filter(Lookup& lookup, Now now) const;
  void finish(Key key, Lookup& lookup);
  /// An old value must not follow a newer one that the client received while the lookup ran.
  void refresh(Lookup& lookup) const;
  std::size_t surplus() const { return lacks_memory_() ? small_result : surplus_max; }

  const RetainedStore& store_;
  Jobs& jobs_;
  const Reply reply_;
  const std::function<bool()> lacks_memory_;
  const Logger log_;
  std::map<Key, Client> clients_;
  std::size_t held_ = 0;           ///< messages in unfinished lookups
  std::optional<Key> privileged_;  ///< the lookup that `paused_` wait for
  std::vector<Key> paused_;
  /// When the message at an address was last replaced. Recorded only while messages are held, and bounded by
  /// the allocator's reuse of addresses.
  boost::unordered_flat_map<const mqtt::Message*, std::uint64_t> replaced_;
  std::uint64_t replacements_ = 0;
};

}  // namespace meshmq::node
