#pragma once
// What becomes of a record that was not written: docs/adr/0038-lasting-refusals.md.

#include <cstdint>

#include "rule/contract/record.hpp"

namespace meshmq::node {

/// What is known about such a record, as a set of bits.
using FailureFacts = std::uint32_t;

namespace fact {
inline constexpr FailureFacts qos0 = 1U << 0;
inline constexpr FailureFacts has_fallback = 1U << 1;
/// Its action is deleted, so no correction can reach it.
inline constexpr FailureFacts orphan = 1U << 2;
/// An operator has asked to set it aside.
inline constexpr FailureFacts skipped = 1U << 3;
/// Its fallback, or the dead letters, cannot take it now.
inline constexpr FailureFacts no_room = 1U << 4;
inline constexpr FailureFacts first_failure = 1U << 5;
/// Similar records have just been set aside, and this one has been tried at least twice.
inline constexpr FailureFacts known_fault = 1U << 6;
/// It has failed before and after another record was written, and nothing points to an outage since.
inline constexpr FailureFacts others_succeed = 1U << 7;
/// Others have been succeeding for as long as an unclear error is retried.
inline constexpr FailureFacts past_patience = 1U << 8;
inline constexpr FailureFacts past_reject_after = 1U << 9;
inline constexpr FailureFacts past_give_up_after = 1U << 10;
}  // namespace fact

enum class Remedy : std::uint8_t {
  repeat,          ///< write its batch again, which BatchDivision makes smaller if the refusal lasts
  compare,         ///< retry it alone, and try other keys meanwhile
  park,            ///< return its key's records to the lane until the next retry
  set_aside_soon,  ///< without another attempt, unless everything turns out to fail
  set_aside,
  drop,
};

/// `outcome` is `overloaded` only if that was reported for the record itself.
Remedy remedy_for(rule::Outcome outcome, FailureFacts facts);

}  // namespace meshmq::node
