#pragma once
// The progress of one batch at an HTTP destination.

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "sinks/http_destination.hpp"
#include "sinks/narrowing.hpp"
#include "sinks/suspect_keys.hpp"

namespace meshmq::sinks {

inline std::uint64_t ordering_key_of(const rule::Record& record) {
  return record.order.value_or(hash_bytes(record.key));
}

struct HttpJob {
  BatchPtr batch{};
  Destination::Written done{};
  std::chrono::steady_clock::time_point deadline{};
  rule::BatchResult result{};
  std::size_t open_sequences = 1;
  std::size_t failures = 0;
  bool abandoned = false;
  bool has_met_outage = false;
  bool narrows = false;          ///< a request that fails is divided, to find the record that is the cause
  bool separates_keys = false;   ///< the job follows a timeout, which one of its keys may have caused
  bool has_one_request = false;  ///< all keys share each request
  Duration detach_after = Batch::detach_after;
  std::chrono::steady_clock::time_point active_at{};  ///< when the job was made, or last began a request
  std::vector<bool> running{};                        ///< by record: its sequence is open
  std::size_t reported_sequences = 0;  ///< `open_sequences` at the last interim result; 0 before the first

  bool may_keep_together() const { return !separates_keys && !batch->was_parked; }
};

/// Records of a batch that must be sent one after the other: those of one key, or of one group.
struct HttpSequence {
  std::shared_ptr<HttpJob> job{};
  bool shares_requests = false;
  std::vector<const rule::Record*> records{};
  std::size_t first = 0;  ///< the records before it are settled
  Narrowing narrowing{};
  unsigned paced_requests = 0;
  unsigned paced_repeats = 0;              ///< how often the current request was repeated
  std::size_t named = 0;                   ///< so many of the next records were named by an error
  const rule::Record* repeated = nullptr;  ///< the skippable record that has had its second attempt
  bool is_repetition = false;              ///< the records were one request before, and must be one again
  bool has_timed_out = false;              ///< the last request has timed out

  std::size_t index_of(const rule::Record* record) const {
    return static_cast<std::size_t>(record - job->batch->records.data());
  }
  std::size_t bytes_of(HttpProtocol::Records some) const {
    std::size_t bytes = 0;
    for (const rule::Record* record : some) bytes += job->batch->messages[index_of(record)]->payload().size();
    return bytes;
  }

  /// Sets whether the lane must offer these records again together, if the job ends now.
  void keep_together(HttpProtocol::Records some, bool is_kept) const {
    if (some.size() < 2 || !job->may_keep_together()) return;
    job->result.kept_together.resize(job->running.size());
    for (const rule::Record* record : some) job->result.kept_together[index_of(record)] = is_kept;
  }
  void end_repetition(HttpProtocol::Records some) {
    if (std::exchange(is_repetition, false)) keep_together(some, false);
  }

  /// Moves these records of the last request to the front. Returns whether there are any.
  bool single_out(const std::vector<std::size_t>& positions) {
    const auto at = [this](std::size_t position) {
      return records.begin() + static_cast<std::ptrdiff_t>(first + position);
    };
    for (const std::size_t position : positions) std::rotate(at(named++), at(position), at(position + 1));
    return named != 0;
  }
  void pass(std::size_t count) {
    first += count;
    named -= std::min(named, count);
  }

  /// The records of the next request. Suspects come last, and share requests only with each other.
  HttpProtocol::Records next(std::size_t request_bytes_max, const SuspectKeys& suspects) {
    const auto rest = std::span(records).subspan(first);
    if (is_repetition) return rest;
    if (!shares_requests || named != 0) return rest.first(1);
    const auto is_healthy = [&](const auto* record) { return !suspects.contains(*record); };
    const auto healthy =
        static_cast<std::size_t>(std::stable_partition(rest.begin(), rest.end(), is_healthy) - rest.begin());
    const std::size_t limit = narrowing.next(healthy == 0 ? rest.size() : healthy);
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < limit; ++count) {
      bytes += job->batch->messages[index_of(records[first + count])]->payload().size();
      if (count > 0 && bytes > request_bytes_max) break;
    }
    return std::span(records).subspan(first, count);
  }
};
using HttpSequencePtr = std::shared_ptr<HttpSequence>;

}  // namespace meshmq::sinks
