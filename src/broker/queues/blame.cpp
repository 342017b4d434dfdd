#include "broker/queues/blame.hpp"

#include <algorithm>

namespace meshmq::broker {

namespace {

Duration redispatch_delay(const DeclaredQueue& queue, unsigned failures) {
  constexpr Duration delay_max = std::chrono::seconds(30);
  const Duration doubled = queue.redispatch_interval * (1 << (std::clamp(failures, 1U, 16U) - 1));
  return std::max(queue.redispatch_interval, std::min(doubled, delay_max));
}

}  // namespace

Blame blame(const DeclaredQueue& queue, Attempts& attempts, LeaseOutcome outcome) {
  using enum LeaseOutcome;
  if (outcome == unsent || outcome == denied) --attempts.deliveries;
  if (outcome == denied) {
    attempts.last_failure = static_cast<unsigned>(denied);
    return {false, denial_delay};
  }
  if (outcome < lost) return {};
  const bool is_clean = outcome == left || outcome == left_alone;
  if (is_clean && attempts.deliveries <= clean_returns_max + attempts.failures) return {};
  const bool is_last =
      queue.deliveries_max != 0 && attempts.failures + std::uint64_t{1} >= queue.deliveries_max;
  const bool had_company = outcome == lost || outcome == left;
  // Most connections break for a fault of their own.
  if (outcome == lost && !attempts.excused) {
    attempts.excused = true;
    attempts.suspect = attempts.suspect || is_last;
    return {};
  }
  const bool was_suspect = attempts.suspect;
  attempts.suspect = outcome != rejected && outcome != discarded && outcome != undeliverable;
  attempts.last_failure = static_cast<unsigned>(outcome) & 63U;
  if (!had_company || !is_last) ++attempts.failures;
  if (had_company && !was_suspect) return {};
  const bool is_final = outcome == discarded && !queue.holds_dead_letters;
  return {is_final || (is_last && !had_company), redispatch_delay(queue, attempts.failures)};
}

std::string_view failure_reason(const Attempts& attempts) {
  using enum LeaseOutcome;
  const auto outcome = static_cast<LeaseOutcome>(attempts.last_failure);
  if (outcome == rejected || outcome == discarded) return "rejected";
  if (outcome == denied) return "not_authorized";
  if (outcome == timeout) return "timeout";
  return outcome == undeliverable ? "undeliverable" : "disconnected";
}

}  // namespace meshmq::broker
