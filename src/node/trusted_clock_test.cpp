// When node time follows the system clock, and what its steps apply to.

#include "node/trusted_clock.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class TrustedClockTest : public ::testing::Test {
 protected:
  static constexpr WallMillis day = 24 * 3600 * 1000;
  static constexpr WallMillis month = 30 * day;

  /// How far a peer's node time and system clock are from the real time.
  struct PeerErrors {
    WallMillis time = 0;
    WallMillis system = 0;
  };

  Now system() const { return {mono, real + error}; }
  WallMillis now() const { return clock->base().at(system()).wall; }
  void start(std::string_view image = {}) { clock.emplace(image, system(), Logger()); }
  void restart(WallMillis downtime, WallMillis new_error) {
    const std::string image = clock->image(system());
    real += downtime;
    error = new_error;
    mono = TimePoint(Duration(777));
    start(image);
  }
  /// Reviews once a second, and returns the steps.
  std::vector<TimeStep> run(int seconds) {
    std::vector<TimeStep> steps;
    for (int i = 0; i < seconds; ++i) {
      mono += Duration(1000);
      real += 1000;
      evidence.peers.clear();
      for (const PeerErrors& peer : peers)
        evidence.peers.push_back({real + peer.time - now(), real + peer.system - now()});
      if (const auto step = clock->review(evidence, system())) steps.push_back(*step);
    }
    return steps;
  }
  void start_in_cluster_of_three() {
    evidence.members = 3;
    peers = {{}, {}};
    start();
    run(1);
  }
  WallMillis age_of(WallMillis stamp) const { return clock->time().now_for(stamp, now()) - stamp; }

  TimePoint mono{Duration(5000)};
  WallMillis real = 1'800'000'000'000;
  WallMillis error = 0;
  std::vector<PeerErrors> peers;
  ClockEvidence evidence;
  std::optional<TrustedClock> clock;
};

TEST_F(TrustedClockTest, SmallCorrectionsAreFollowedAtOnce) {
  start_in_cluster_of_three();
  error = 300;
  EXPECT_EQ(now(), real + 300);
  EXPECT_TRUE(run(1).empty());
  error = 20'300;
  const auto steps = run(60);
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_TRUE(steps[0].is_small);
  EXPECT_EQ(steps[0].by, 20'000);
  EXPECT_EQ(clock->doubt(), "");
}

TEST_F(TrustedClockTest, AJumpThatThePeersDoNotShareIsIgnoredEvenBeforeTheReview) {
  start_in_cluster_of_three();
  for (const WallMillis jump : {month, -month}) {
    error = jump;
    EXPECT_EQ(now(), real);
    EXPECT_TRUE(run(3600).empty());
    EXPECT_EQ(now(), real);
    EXPECT_NE(clock->doubt(), "");
    EXPECT_EQ(clock->time().now_for_credentials(now()), real + std::max<WallMillis>(jump, 0));
    error = 0;
    EXPECT_TRUE(run(1).empty());
    EXPECT_EQ(clock->doubt(), "");
  }
}

TEST_F(TrustedClockTest, AnIsolatedMemberIsNoMajority) {
  start_in_cluster_of_three();
  peers.clear();
  error = month;
  EXPECT_TRUE(run(3600).empty());
  EXPECT_EQ(now(), real);
}

TEST_F(TrustedClockTest, AJumpOfTheMajorityIsFollowedOnceSteadyAndAgesNothing) {
  start_in_cluster_of_three();
  run(600);
  const WallMillis stamp = now();
  error = peers[0].system = month;
  EXPECT_TRUE(run(9).empty());
  const auto steps = run(11);
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_EQ(steps[0].rows_from, any_time);
  EXPECT_EQ(now(), real + month);
  EXPECT_EQ(age_of(stamp), 20'000);
  EXPECT_EQ(age_of(now() - 1000), 1000);
}

TEST_F(TrustedClockTest, AnOutvotedNodeTakesTheTimeOfTheMajority) {
  error = month;
  start_in_cluster_of_three();
  EXPECT_EQ(now(), real);
  EXPECT_NE(clock->doubt(), "");
}

TEST_F(TrustedClockTest, DelayedReportsOutvoteNobody) {
  start_in_cluster_of_three();
  peers = {{-90'000, -90'000}, {-90'000, -90'000}};
  EXPECT_TRUE(run(20).empty());
}

TEST_F(TrustedClockTest, OfTwoNodesTheOneThatJoinsTakesTheOthersTime) {
  for (const bool joins : {true, false}) {
    error = month;
    evidence = {};
    peers.clear();
    start();
    run(1);
    evidence.members = 2;
    evidence.cluster += joins ? 1 : 0;
    peers = {{}};
    run(100);
    EXPECT_EQ(now(), joins ? real : real + month);
  }
}

TEST_F(TrustedClockTest, AMemberCountsOnlyTheDowntimeThatAPeerConfirms) {
  start_in_cluster_of_three();
  for (const WallMillis at_start : {WallMillis{0}, month, -month}) {
    const WallMillis stopped_at = now();
    restart(day, at_start);
    evidence.serves = false;
    peers.clear();
    EXPECT_TRUE(run(5).empty());
    EXPECT_EQ(now(), stopped_at + 5001);
    peers = {{}};
    const auto steps = run(1);
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps[0].from, stopped_at + 1);
    EXPECT_EQ(now(), real);
    EXPECT_TRUE(clock->time().periods.empty()) << "messages from its downtime have their real age";
    EXPECT_EQ(clock->doubt().empty(), at_start == 0);
  }
}

TEST_F(TrustedClockTest, APeerWhoseClockIsAheadDoesNotAddDowntime) {
  start_in_cluster_of_three();
  restart(day, 0);
  evidence.serves = false;
  peers = {{-day, month}};
  run(1);
  EXPECT_EQ(now(), real);
}

TEST_F(TrustedClockTest, AMemberThatServesAloneCountsALongDowntimeOnlyOnceItIsConfirmed) {
  enum class End : std::uint8_t { peer, timeout, correction, restart };
  for (const End end : {End::peer, End::timeout, End::correction, End::restart}) {
    for (const WallMillis at_start : {WallMillis{0}, month}) {
      error = 0;
      start_in_cluster_of_three();
      const WallMillis stamp = now();
      restart(day, at_start);
      peers.clear();
      ASSERT_TRUE(run(60).at(0).defers_downtime);
      EXPECT_EQ(now(), real + at_start);
      EXPECT_EQ(age_of(stamp), 60'001);
      EXPECT_NE(clock->doubt(), "");
      if (end == End::restart) restart(0, 0);
      if (end == End::peer || end == End::restart) peers = {{}};
      if (end == End::correction) error = 0;
      ASSERT_EQ(run(900).size(), 1U);
      EXPECT_EQ(now(), end == End::timeout ? real + at_start : real);
      EXPECT_EQ(age_of(stamp), now() - stamp);
    }
  }
}

TEST_F(TrustedClockTest, AStandaloneNodeWithARightClockNeedsNoStep) {
  start();
  run(1);
  restart(month, 0);
  EXPECT_EQ(now(), real);
  EXPECT_TRUE(run(60).empty());
}

TEST_F(TrustedClockTest, AfterAStartInThePastOnlyOlderDataCountTheDowntime) {
  for (const bool set_while_stopped : {false, true}) {
    start();
    run(1);
    const WallMillis older = now();
    restart(10 * day, -real);
    run(3600);
    EXPECT_EQ(age_of(older), 3'600'001);
    EXPECT_NE(clock->doubt(), "");
    const WallMillis newer = now();
    if (set_while_stopped) restart(0, 0);
    error = 0;
    run(1);
    restart(0, 0);
    EXPECT_EQ(now(), real);
    EXPECT_EQ(age_of(older), real - older);
    EXPECT_LE(std::abs(age_of(newer) - 1000), 1);
  }
}

TEST_F(TrustedClockTest, AFirstStartInThePastAgesNothingEvenIfTheNodeStopsInDoubt) {
  for (const bool stops : {false, true}) {
    error = -month;
    start();
    run(1);
    const WallMillis stamp = now();
    error = 0;
    run(3);
    if (stops) restart(0, 0);
    run(17);
    EXPECT_EQ(now(), real);
    EXPECT_LE(std::abs(age_of(stamp) - 20'000), 1);
  }
}

TEST_F(TrustedClockTest, AClockThatStaysBehindThePreviousRunIsFollowedInTheEnd) {
  error = day;
  start();
  run(1);
  restart(0, 0);
  EXPECT_TRUE(run(890).empty());
  EXPECT_EQ(run(20).size(), 1U);
  EXPECT_EQ(now(), real);
  EXPECT_EQ(clock->doubt(), "");
}

TEST_F(TrustedClockTest, AStepThatIsUndoneExtendsNothing) {
  start();
  run(600);
  const WallMillis stamp = now();
  error = month;
  run(20);
  error = 0;
  run(20);
  EXPECT_EQ(now(), real);
  EXPECT_EQ(age_of(stamp), 40'000);
}

TEST_F(TrustedClockTest, KeepsALimitedNumberOfPeriods) {
  start();
  for (std::size_t i = 0; i <= TrustedClock::periods_max; ++i) {
    error += day;
    ASSERT_EQ(run(12).size(), 1U);
  }
  restart(0, error);
  EXPECT_EQ(clock->time().periods.size(), TrustedClock::periods_max);
}

TEST_F(TrustedClockTest, ADamagedImageIsIgnoredAndALongerFileIsRead) {
  start();
  const std::string image = clock->image(system());
  error = -month;
  for (std::size_t i = 0; i < image.size(); ++i) {
    std::string damaged = image;
    damaged[i] = static_cast<char>(damaged[i] ^ 1);
    start(damaged);
    EXPECT_EQ(now(), real - month);
  }
  start(image + "the end of a longer image");
  EXPECT_EQ(now(), real + 1);
}

}  // namespace
}  // namespace meshmq::node
