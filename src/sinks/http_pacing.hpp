#pragma once
// How much to send to an HTTP server, and when.

#include <cstddef>
#include <string>

#include "base/time.hpp"

namespace meshmq::sinks {

/// The pause that a Retry-After header asks for, in seconds or as a date (RFC 9110); 0 if it is neither.
Duration retry_after(const std::string& header, WallMillis now);

/// The bytes of records in one request. Over a slow link a full batch would time out for ever.
class RequestSize {
 public:
  /// Common proxies refuse larger bodies.
  static constexpr std::size_t bytes_max = 1 << 20;

  explicit RequestSize(Duration timeout) : timeout_(timeout) {}

  std::size_t limit() const { return limit_; }
  /// A request with this many bytes has been answered, or given up, after `time`.
  void note(std::size_t bytes, Duration time, bool answered);

 private:
  Duration timeout_;
  std::size_t limit_ = bytes_max;
};

}  // namespace meshmq::sinks
