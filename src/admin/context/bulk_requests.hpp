#pragma once
// Many asynchronous requests of one caller, such as publishes or kicks, as a job of the control thread.

#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

#include "base/jobs.hpp"

namespace meshmq::admin {

/// Starts requests in slices, and only while few enough are in flight. Thread rule: the control thread.
class BulkRequests : public std::enable_shared_from_this<BulkRequests> {
 public:
  static constexpr std::size_t in_flight_max = 1000;
  static constexpr std::size_t in_flight_bytes_max = 8 << 20;

  /// Checks one item or starts one request. Returns false if there was nothing left to do.
  using Next = std::function<bool(BulkRequests&, Now)>;
  using Done = std::function<void()>;

  /// `done` is called when all requests have finished, perhaps before this returns.
  static void run(Jobs& jobs, std::string_view kind, Next next, Done done, Now now);

  /// Counts a request that holds `bytes`. Call the result once, when the request has finished.
  Done begin(std::size_t bytes = 0);

 private:
  Jobs::Step step();
  bool run_slice(Budget& budget, Now now);
  void resume();
  bool has_room() const { return in_flight_ < in_flight_max && in_flight_bytes_ < in_flight_bytes_max; }

  Jobs* jobs_ = nullptr;
  std::string_view kind_;
  Next next_;
  Done done_;
  std::size_t in_flight_ = 0;
  std::size_t in_flight_bytes_ = 0;
  std::size_t uncharged_bytes_ = 0;
  bool has_job_ = true;
  bool has_more_ = true;
};

}  // namespace meshmq::admin
