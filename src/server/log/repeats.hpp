#pragma once
// Rate limiting of log lines that unauthenticated peers can cause: each peer is named, and repeats are
// counted.

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"

namespace meshmq::server {

/// Lines that differ only in their peer are of one kind. For each kind, each peer is logged once in ten
/// minutes, within `kind_bytes_max` in total and `peer_bytes_max` per address. Suppressed lines are counted
/// and reported once a minute. Limit: `kinds_max` kinds.
/// Thread rule: one owner.
class Repeats {
 public:
  static constexpr Duration memory = std::chrono::minutes(10);
  static constexpr Duration count_interval = std::chrono::minutes(1);
  static constexpr std::size_t kind_bytes_max = 64 * 1024;
  static constexpr std::size_t peer_bytes_max = 16 * 1024;
  static constexpr std::size_t kinds_max = 256;

  /// Whether the line is to be written.
  bool is_new(LogLevel level, std::string_view text, const LogContext& about, TimePoint now);
  /// Reports the suppressed lines that are not yet reported; with `all`, even before a minute has passed.
  using Tell = std::function<void(LogLevel, const std::string& text)>;
  void tell(TimePoint now, bool all, const Tell& tell);

 private:
  struct Kind {
    TimePoint since{};
    TimePoint told{};
    std::set<std::string> named{};
    std::size_t bytes = 0;
    std::map<std::string, std::size_t> peer_bytes{};
    std::size_t left_out = 0;
    LogLevel level = LogLevel::warning;
    std::string last{};  ///< of those that were left out
  };

  std::map<std::string, Kind> kinds_;
};

}  // namespace meshmq::server
