#include "broker/session/access_state.hpp"

#include <gtest/gtest.h>

#include <string_view>
#include <vector>

namespace meshmq::broker {
namespace {

/// Local rights, enforced, revocation pending, lost subscription (x), unjudged, paused.
constexpr std::string_view access_letters = "lerxup";

AccessState access_state_with(unsigned bits) {
  AccessState state;
  state.restore(static_cast<std::uint8_t>(bits));
  if ((bits & 16U) != 0) state.apply(AccessEvent::verdicts_outdated);
  if ((bits & 32U) != 0) state.apply(AccessEvent::check_requested);
  return state;
}

unsigned access_bits_of(const AccessState& state) {
  return state.stored() | (state.is_unjudged() ? 16U : 0U) | (state.is_paused() ? 32U : 0U);
}

unsigned access_bits_of(std::string_view letters) {
  unsigned bits = 0;
  for (const char letter : letters) bits |= 1U << access_letters.find(letter);
  return bits;
}

TEST(AccessStateTest, EveryEventInEveryState) {
  struct Row {
    AccessEvent event;
    std::string_view gains{}, loses{}, needs{}, blocked_by{};
  };
  using enum AccessEvent;
  const std::vector<Row> rows = {{local_rights_received, "l"}, {other_rights_received, "", "l"},
                                 {enforcement_applied, "e"},   {enforcement_lifted, "", "e"},
                                 {resumed, "u", "", "r"},      {resumed_by_other, "rxu"},
                                 {verdicts_outdated, "u"},     {subscriptions_judged, "", "u"},
                                 {subscription_lost, "x"},     {messages_checked, "", "x", "", "u"},
                                 {revocation_deferred, "r"},   {revocation_ended, "", "r"},
                                 {check_requested, "p"},       {check_ended, "", "p", "", "u"},
                                 {disconnected, "", "p"}};
  for (const Row& row : rows) {
    for (unsigned before = 0; before < 64; ++before) {
      const bool applies =
          (~before & access_bits_of(row.needs)) == 0 && (before & access_bits_of(row.blocked_by)) == 0;
      const unsigned after =
          applies ? (before | access_bits_of(row.gains)) & ~access_bits_of(row.loses) : before;
      AccessState state = access_state_with(before);
      EXPECT_EQ(state.apply(row.event), after != before);
      EXPECT_EQ(access_bits_of(state), after) << static_cast<int>(row.event) << " in state " << before;
    }
  }
}

TEST(AccessStateTest, StoresTheBitsOfVersion05) {
  EXPECT_TRUE(access_state_with(1).has_local_rights());
  EXPECT_FALSE(access_state_with(1).needs_storing());
  EXPECT_TRUE(access_state_with(2).needs_storing());
  EXPECT_TRUE(access_state_with(4).has_pending_revocation());
  EXPECT_TRUE(access_state_with(8).has_lost_subscription());
  EXPECT_EQ(access_state_with(63).stored(), 15);
  AccessState from_later_version;
  from_later_version.restore(0xF0);
  EXPECT_EQ(access_bits_of(from_later_version), 0U);
}

TEST(AccessStateTest, ADeferredRevocationBlocksDeliveriesAfterARestart) {
  AccessState reviewed;
  reviewed.apply(AccessEvent::revocation_deferred);
  AccessState state;
  state.restore(reviewed.stored());
  for (const AccessEvent event :
       {AccessEvent::resumed, AccessEvent::check_requested, AccessEvent::check_ended})
    state.apply(event);
  EXPECT_TRUE(state.is_paused());
  state.apply(AccessEvent::subscriptions_judged);
  state.apply(AccessEvent::check_ended);
  EXPECT_FALSE(state.is_paused());
}

}  // namespace
}  // namespace meshmq::broker
