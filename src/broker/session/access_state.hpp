#pragma once
// How far a session has been checked against the access policy, and the transitions of that state.

#include <cstdint>

namespace meshmq::broker {

enum class AccessEvent : std::uint8_t {
  local_rights_received,  ///< the client's rights follow from its names and its address alone
  other_rights_received,  ///< they also depend on a backend or a certificate
  enforcement_applied,    ///< a login or a review under auth.revocation = enforce
  enforcement_lifted,     ///< a login without it
  resumed,                ///< by the same user in the same zone
  resumed_by_other,       ///< by another user, or in another zone
  verdicts_outdated,      ///< the subscriptions may have been authorized by another policy
  subscriptions_judged,   ///< no active subscription of the connected client is undecided
  subscription_lost,
  messages_checked,  ///< a resumption has checked all messages, including those on disk
  revocation_deferred,
  revocation_ended,
  check_requested,  ///< for a connected client
  check_ended,
  disconnected,
};

/// The access state of one session. It changes only by the events in transition_for(); SessionChecks explains
/// how they follow each other. It is inline, so that a constant event costs one or two instructions.
class AccessState {
 public:
  /// The policy can be evaluated for this session while its client is offline.
  bool has_local_rights() const { return has(local_rights); }
  /// The next complete check of the connected client removes denied subscriptions for good.
  bool has_pending_revocation() const { return has(revocation); }
  /// The next resumption must also check the messages in flight.
  bool has_lost_subscription() const { return has(lost); }
  /// Nothing may be delivered until every active subscription has been judged.
  bool is_unjudged() const { return has(unjudged); }
  /// Deliveries to the connected client wait for a check.
  bool is_paused() const { return has(paused); }

  /// Most sessions have nothing that must survive a restart or a move.
  bool needs_storing() const { return has(enforced | revocation | lost); }
  std::uint8_t stored() const { return static_cast<std::uint8_t>(bits_ & stored_bits); }
  void restore(std::uint8_t bits) {
    bits_ = static_cast<std::uint8_t>((bits_ & ~stored_bits) | (bits & stored_bits));
  }

  /// True: the state has changed.
  bool apply(AccessEvent event) {
    const Transition row = transition_for(event);
    const std::uint8_t before = bits_;
    if ((bits_ & row.only_if) == row.only_if && !has(row.unless))
      bits_ = static_cast<std::uint8_t>((bits_ | row.sets) & ~row.clears);
    return bits_ != before;
  }

 private:
  // The values of the first four are stored.
  static constexpr unsigned local_rights = 1;
  static constexpr unsigned enforced = 2;
  static constexpr unsigned revocation = 4;
  static constexpr unsigned lost = 8;
  static constexpr unsigned unjudged = 16;
  static constexpr unsigned paused = 32;
  static constexpr unsigned stored_bits = local_rights | enforced | revocation | lost;

  struct Transition {
    unsigned only_if = 0;
    unsigned unless = 0;
    unsigned sets = 0;
    unsigned clears = 0;
  };
  static constexpr Transition transition_for(AccessEvent event) {
    // clang-format off
    switch (event) {
      case AccessEvent::local_rights_received: return {.sets = local_rights};
      case AccessEvent::other_rights_received: return {.clears = local_rights};
      case AccessEvent::enforcement_applied:   return {.sets = enforced};
      case AccessEvent::enforcement_lifted:    return {.clears = enforced};
      case AccessEvent::resumed:               return {.only_if = revocation, .sets = unjudged};
      case AccessEvent::resumed_by_other:      return {.sets = revocation | lost | unjudged};
      case AccessEvent::verdicts_outdated:     return {.sets = unjudged};
      case AccessEvent::subscriptions_judged:  return {.clears = unjudged};
      case AccessEvent::subscription_lost:     return {.sets = lost};
      case AccessEvent::messages_checked:      return {.unless = unjudged, .clears = lost};
      case AccessEvent::revocation_deferred:   return {.sets = revocation};
      case AccessEvent::revocation_ended:      return {.clears = revocation};
      case AccessEvent::check_requested:       return {.sets = paused};
      case AccessEvent::check_ended:           return {.unless = unjudged, .clears = paused};
      case AccessEvent::disconnected:          return {.clears = paused};
    }
    // clang-format on
    return {};
  }
  bool has(unsigned any_of) const { return (bits_ & any_of) != 0; }

  std::uint8_t bits_ = 0;
};

}  // namespace meshmq::broker
