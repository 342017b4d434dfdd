#include "node/access/login_gate.hpp"

#include <gtest/gtest.h>

#include "base/seeded_entropy.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/contract/ports.hpp"
#include "node/control.hpp"

namespace meshmq::node {
namespace {

class LoginGateTest : public ::testing::Test {
 protected:
  struct Ports final : ControlPorts {
    Entropy& entropy() override { return seeded; }
    void to_worker(WorkerIndex, ToWorker message) override {
      if (holds_alternative<AccessPolicyFailed>(message)) ++emptied_workers;
    }
    void dial(const std::string&) override {}
    void hang_up(const std::string&) override {}
    void send(const std::string&, std::string) override {}
    void save(std::string) override {}
    void store(StoreBatch) override {}
    void operation_done(OperationId, Result<void>) override {}
    void query_done(OperationId, std::vector<QueryReply>) override {}
    void check_password(PasswordCheckId, std::string, std::vector<std::string>) override {}

    SeededEntropy seeded{1};
    int emptied_workers = 0;
  };

  static Config two_workers() {
    Config two;
    two.name = "a@h";
    two.workers = 2;
    return two;
  }
  void apply_settings(const std::string& refusal) {
    gate.begin_change(now);
    gate.update({refusal}, now);
    gate.schedule_retry(now);
  }
  /// Returns how many seconds it has waited for the retry.
  int retry(const std::string& refusal) {
    int seconds = 0;
    for (; !gate.is_retry_due(now); ++seconds) now.mono += std::chrono::seconds(1);
    apply_settings(refusal);
    gate.retried();
    return seconds;
  }

  Config config = two_workers();
  cluster::RouteTable routes;
  Ports ports;
  Now now{TimePoint(Duration(10'000)), 1'700'000'000'000};
  Control control{config, "", 1, routes, ports, Logger(), 5, now};
  LoginGate gate{control.access()};
};

TEST_F(LoginGateTest, APolicyThatFailsAgainDisconnectsTheClientsOfAllWorkers) {
  apply_settings("acl_file is missing");
  EXPECT_EQ(ports.emptied_workers, 0);
  EXPECT_EQ(retry("acl_file is missing"), 2);
  EXPECT_EQ(ports.emptied_workers, 2);
}

TEST_F(LoginGateTest, ClientsStayIfTheRestOfAChangeArrivesInTime) {
  apply_settings("acl_file is missing");
  EXPECT_EQ(retry(""), 2);
  EXPECT_EQ(retry(""), 30) << "for settings that do not affect access";
  EXPECT_EQ(ports.emptied_workers, 0);
}

}  // namespace
}  // namespace meshmq::node
