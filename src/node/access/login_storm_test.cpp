#include <gtest/gtest.h>

#include "node/access/auth_chain.hpp"
#include "node/access/password_checks.hpp"

namespace meshmq::node {
namespace {

using namespace std::chrono_literals;

class LoginStormTest : public ::testing::Test {
 protected:
  using Ids = std::set<AuthQuestionId>;

  AuthQuestionId log_in(const std::string& name, const std::string& address = "10.0.0.1",
                        const std::string& password = "pw", const std::string& account = "hash") {
    const AuthQuestionId id(++last_id);
    const auto skip = [this, id](PasswordChecks::Skipped why) {
      (why == PasswordChecks::Skipped::busy ? busy : verified).insert(id);
    };
    checks.submit(id, {.username = name, .password = password, .address = address, .since = now}, account,
                  {[this, id] { running.push_back(id); }, skip});
    report();
    return id;
  }
  AuthQuestionId finish(bool fits = true) {
    const AuthQuestionId id = running.at(0);
    running.pop_front();
    checks.finished(id, fits);
    report();
    return id;
  }
  void report() {
    while (checks.report_skipped()) continue;
  }
  void occupy_threads() {
    log_in("first", "10.9.9.1");
    log_in("second", "10.9.9.2");
  }
  static std::string address_of(int device) {
    return "10.1." + std::to_string(device / 250) + "." + std::to_string(device % 250);
  }
  /// Hashes take 50 ms, and clients arrive five times as fast. None returns, as behind a load balancer.
  /// Returns how many of 600 hashes finish before their client leaves.
  int useful_hashes(Duration timeout, bool one_address) {
    std::map<AuthQuestionId, TimePoint> present;
    int useful = 0;
    for (int device = 1; device <= 3000; ++device) {
      now += 10ms;
      present[log_in(std::to_string(last_id), address_of(one_address ? 0 : device))] = now;
      while (now - present.begin()->second >= timeout) checks.cancel(present.extract(present.begin()).key());
      if (device % 5 == 0) useful += static_cast<int>(present.erase(finish()));
    }
    for (const auto& [id, since] : present) checks.cancel(id);
    return useful;
  }

  Config config;
  TimePoint now{1h};
  PasswordChecks checks{config, "secret", now};
  std::uint64_t last_id = 0;
  std::deque<AuthQuestionId> running;
  Ids busy;
  Ids verified;
};

TEST_F(LoginStormTest, HashesAdmitSomebodyWhateverTheClientsTimeout) {
  for (const Duration timeout : {10s, 5s, 2s, 1s}) {
    for (const bool one_address : {false, true})
      EXPECT_GE(useful_hashes(timeout, one_address), 570) << timeout.count() << ' ' << one_address;
  }
}

TEST_F(LoginStormTest, NewGuessesDoNotOvertakeOldLoginsOfOtherAddresses) {
  Ids fleet;
  for (int device = 0; device < 50; ++device)
    fleet.insert(log_in(std::to_string(device), address_of(device)));
  now += 6s;
  for (int hashes = 0; hashes < 51; ++hashes) {
    log_in("ann", "10.6.6.6", "guess");
    fleet.erase(finish(fleet.contains(running.front())));
  }
  EXPECT_EQ(fleet.size(), 0U);
}

TEST_F(LoginStormTest, ACheckThatCannotFinishIsNotStarted) {
  occupy_threads();
  const AuthQuestionId late = log_in("late");
  now += 9s;
  finish();
  EXPECT_EQ(running.size(), 1U);
  const AuthQuestionId fresh = log_in("fresh");
  EXPECT_EQ(running.back(), fresh);
  now += 1s;
  checks.tick();
  report();
  EXPECT_EQ(busy, Ids{late});
}

TEST_F(LoginStormTest, AnAbandonedResultServesRetriesForAMinute) {
  occupy_threads();
  checks.cancel(running.front());
  const AuthQuestionId during = log_in("first");
  finish();
  const AuthQuestionId after = log_in("first");
  finish();
  log_in("second");
  now += PasswordChecks::retry_lifetime;
  log_in("first");
  EXPECT_EQ(verified, (Ids{during, after}));
  EXPECT_EQ(checks.counters().reused, 2U);
}

TEST_F(LoginStormTest, AttemptsOfOneClientAreAdmittedInTheirOrder) {
  occupy_threads();
  const AuthQuestionId given_up = log_in("ann");
  now += 6s;
  const AuthQuestionId retry = log_in("ann");
  const AuthQuestionId latest = log_in("ann");
  finish();
  ASSERT_EQ(running.back(), retry);
  checks.finished(retry, true);
  EXPECT_EQ(verified, Ids{given_up});
  report();
  EXPECT_EQ(verified, (Ids{given_up, latest}));
}

TEST_F(LoginStormTest, LongPasswordsFillTheQueueSooner) {
  config.auth_pending_max = 100;
  for (int guess = 0; guess < 10; ++guess) log_in("ann", "10.6.6.6", std::string(60'000, 'x'));
  EXPECT_EQ(checks.counters().refused, 7U);
  EXPECT_FALSE(busy.contains(log_in("bob")));
}

TEST_F(LoginStormTest, TheCacheNeedsTheSameNamePasswordAndAccount) {
  config.login_cache.ttl = 1h;
  log_in("ann");
  finish();
  log_in("ann", "10.0.0.1", "wrong");
  finish(false);
  log_in("ann", "10.0.0.1", "wrong");
  log_in("ann", "10.0.0.1", "pw", "new hash");
  log_in("ann", "10.0.0.1", "hpw", "has");
  log_in("bob");
  now += 59min;
  const AuthQuestionId same = log_in("ann", "10.0.0.2");
  now += 1min;
  log_in("ann");
  EXPECT_EQ(verified, Ids{same});
}

TEST_F(LoginStormTest, TheCacheIsBoundedAndEmptiedWhenTurnedOff) {
  config.login_cache = {.ttl = 1h, .entries_max = 1};
  occupy_threads();
  finish();
  finish();
  EXPECT_EQ(checks.counters().cache_full, 1U);
  EXPECT_TRUE(verified.contains(log_in("first")));
  EXPECT_FALSE(verified.contains(log_in("second")));
  config.login_cache.ttl = {};
  EXPECT_FALSE(verified.contains(log_in("first")));
}

TEST_F(LoginStormTest, BackgroundWorkWaitsForLoginsOrATick) {
  int done = 0;
  occupy_threads();
  log_in("third");
  for (int task = 0; task < 2; ++task) checks.after_logins([&] { ++done; });
  finish();
  EXPECT_EQ(done, 0);
  checks.tick();
  EXPECT_EQ(done, 1);
  finish();
  EXPECT_EQ(done, 2);
}

TEST_F(LoginStormTest, AClientThatLeftDuringItsQueryIsNotQueuedForAHash) {
  struct Database final : AuthBackend {
    explicit Database(Ids& all) : queries(all) {}
    AuthTraits traits() const override {
      return {.name = "db", .questions = {{AuthQuestion::About::connect, {"", "u"}}}};
    }
    std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion&) override {
      queries.insert(id);
      return std::nullopt;
    }
    Ids& queries;
  };
  config.drop_closed_logins = true;
  Ids queries;
  std::map<Token, mqtt::ReasonCode> codes;
  AuthChain chain(config, "secret",
                  [&](const auto& asker, const auto& said) { codes[asker.second] = said.reason; });
  chain.set_offload([&](AuthQuestionId id, const auto&) { running.push_back(id); });
  chain.add(std::make_unique<Database>(queries));
  for (Token token = 1; token <= 3; ++token) {
    chain.ask({WorkerIndex(0), token}, {{.username = std::to_string(token), .password = "pw"}}, {});
    chain.abandon({WorkerIndex(0), token}, {});
  }
  for (const AuthQuestionId id : queries) chain.backend_answered(id, AuthAnswer::check({.slow = true}), {});
  chain.backend_answered(running.at(0), AuthAnswer::allow(), {});
  EXPECT_EQ(running.size(), 2U);
  EXPECT_EQ(codes, (decltype(codes){{1, mqtt::ReasonCode::success}, {3, mqtt::ReasonCode::server_busy}}));
}

}  // namespace
}  // namespace meshmq::node
