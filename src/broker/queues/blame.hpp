#pragma once
// What the end of a lease says about its message.

#include "broker/contract/parking.hpp"
#include "broker/contract/queue_catalog.hpp"
#include "broker/queues/lease_signals.hpp"

namespace meshmq::broker {

/// A clean disconnect is no failure until a message has returned this often without one. The limit is for
/// workers that send DISCONNECT when a job makes them exit.
inline constexpr std::uint32_t clean_returns_max = 10;
/// Nothing announces that a right has returned, so a denied message is offered again after this time.
inline constexpr Duration denial_delay = std::chrono::seconds(2);

struct Blame {
  bool is_dead = false;
  Duration delay{0};
};

/// Updates the history of a message that was not acknowledged. It can die only on a connection that held
/// nothing else, and ends at most `deliveries_max` + 1 connections, besides `clean_returns_max`.
Blame blame(const DeclaredQueue& queue, Attempts& attempts, LeaseOutcome outcome);
/// Of the last failure; a literal.
std::string_view failure_reason(const Attempts& attempts);

}  // namespace meshmq::broker
