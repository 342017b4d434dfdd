#pragma once
// Counts and logs violations of the invariants in docs/internals/sessions.md.

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include "base/log.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// The node keeps running, because a crash would harm more clients. Thread rule: one owner.
class InvariantWatch final : public ControlPart {
 public:
  /// For the workers too. The simulator checks after every event.
  static constexpr Duration interval = std::chrono::seconds(10);

  InvariantWatch(std::function<std::string_view()> check, Logger log) : check_(std::move(check)), log_(log) {}

  void handle(const InvariantViolated& m, Now) {
    ++violations_;
    if (std::exchange(logged_, m.what) != m.what)
      log_.error("Internal inconsistency, please report it as a bug: {}", m.what);
  }
  void tick(Now now) override {
    if (now.mono < next_check_) return;
    next_check_ = now.mono + interval;
    if (const std::string_view what = check_(); !what.empty()) handle({what}, now);
  }
  std::uint64_t violations() const { return violations_; }

 private:
  std::function<std::string_view()> check_;
  const Logger log_;
  TimePoint next_check_{};
  std::string_view logged_;
  std::uint64_t violations_ = 0;
};

}  // namespace meshmq::node
