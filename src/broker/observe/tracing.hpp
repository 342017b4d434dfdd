#pragma once
// Traces that operators have started: a log of events for certain clients, topics or addresses.

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"

namespace meshmq::broker {

/// These values are used on the wire and on disk.
enum class TraceKind : std::uint8_t { client_id = 1, topic = 2, ip_address = 3 };

struct Trace {
  std::string name;
  TraceKind kind = TraceKind::client_id;
  std::string value;  ///< a client id, a topic filter or an address
  LogLevel level = LogLevel::debug;

  bool wants(const LogContext& about) const;
  friend bool operator==(const Trace&, const Trace&) = default;
};
using TracesPtr = std::shared_ptr<const std::vector<Trace>>;

/// Hot path: callers check on() first. Lines contain the sizes of payloads, never payloads. Thread rule: one
/// owner.
class Tracing {
 public:
  explicit Tracing(Logger log) : log_(log) {}

  bool on() const { return traces_ != nullptr; }
  /// nullptr or empty: no traces.
  void set(TracesPtr traces) { traces_ = traces == nullptr || traces->empty() ? nullptr : std::move(traces); }

  /// Writes one line to each matching trace.
  template <class... Args>
  void write(LogLevel level, const LogContext& about, fmt::format_string<Args...> format,
             Args&&... args) const {
    if (traces_ == nullptr || !anybody_wants(level, about)) return;
    put(level, about, fmt::format(format, std::forward<Args>(args)...));
  }

 private:
  bool anybody_wants(LogLevel level, const LogContext& about) const;
  void put(LogLevel level, const LogContext& about, std::string_view text) const;

  Logger log_;
  TracesPtr traces_;
};

}  // namespace meshmq::broker
