// Every GET route and every command that only reads, on tables of two sizes. Work is counted in steps of the
// control thread and in allocations: names are too long to be copied without one.

#include <fmt/format.h>
#include <re2/re2.h>

#include <sstream>

#include "admin/commands/command_table.hpp"
#include "admin/context/context_harness.hpp"
#include "mqtt/testing/heap_counter.hpp"
#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/route_listing.hpp"
#include "rest/server/api_server.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest {
namespace {

class EveryListing : public admin::testing::ContextTest {
 protected:
  struct Cost {
    std::size_t steps = 0;
    std::size_t longest_step = 0;
    bool is_page = false;
  };
  using Costs = std::map<std::string, Cost>;

  EveryListing() { context_->defaults = {.application = {"admin", "secret"}}; }

  static std::string name_of(std::size_t row) { return fmt::format("a-rather-long-name-{:05}", row); }

  void add_rows(std::size_t count) {
    node::AccessTables& tables = control_->access().tables();
    node::SubscribeRequest routes{node::WorkerIndex(0), 1, {}};
    for (; count > 0; --count) {
      const std::string name = name_of(rows_++);
      for (const auto kind : {node::SubjectKind::username, node::SubjectKind::client_id}) {
        tables.put_user({kind, name}, {}, now_);
        tables.put_acl_rule({kind, name}, "t", {}, now_);
        tables.put_acl_list({kind, name}, {}, now_);
      }
      tables.put_scram_user(sasl::Digest::sha256, name, {1, {"salt", 4096, "stored", "server"}}, now_);
      tables.put_ban({node::SubjectKind::username, name}, {}, now_);
      retain(name);
      control_->messages().delayed().add(mqtt::Message::make({.topic = name}), now_.wall + 1, now_);
      routes.filters.push_back({name + "/#", true, false});
    }
    control_->handle(std::move(routes), now_);
    while (control_->end_of_turn(now_)) settle();
    settle();
  }

  void call_routes(const std::vector<const Endpoint*>& endpoints, Costs& costs) {
    const http::Headers headers = {{"authorization", "Basic " + sasl::to_base64("admin:secret")}};
    for (const Endpoint* endpoint : endpoints) {
      if (endpoint->method != "GET") continue;
      std::string path = full_path(*endpoint);
      RE2::Replace(&path, ":node", context_->name);
      RE2::Replace(&path, "authentication/:id", "authentication/password_based:built_in_database");
      RE2::GlobalReplace(&path, R"(/:\w+)", "/" + name_of(0));
      const auto get = [&](const std::string& target) {
        costs[target] = measure([&] {
          api_.handle({"GET", target, headers, "", "127.0.0.1"}, now_, [](const http::Response&) {});
        });
      };
      get(path);
      for (const Parameter& parameter : endpoint->query) {
        if (parameter.name.ends_with("page")) costs[path].is_page = true;
        if (RE2::PartialMatch(std::string(parameter.name), "topic|like"))
          get(fmt::format("{}?{}={}", path, parameter.name, name_of(0)));
      }
    }
  }

  void call_command(std::string line, Costs& costs) {
    RE2::Replace(&line, R"( \[.*)", "");
    RE2::GlobalReplace(&line, "<[^>]*>", name_of(0));
    RE2::GlobalReplace(&line, R"(\|\S+)", "");
    std::istringstream text(line);
    const std::vector<std::string> words{std::istream_iterator<std::string>(text), {}};
    if (admin::only_reads(words))
      costs[line] = measure([&] { commands_.run(words, {}, now_, [](const admin::Answer&) {}); });
  }

  Costs call_all() {
    Costs costs;
    call_routes(all_endpoints(), costs);
    call_routes(v5_endpoints(), costs);
    for (const admin::CommandUsage& command : admin::all_commands()) {
      for (const admin::UsageLine& usage : command.usage) call_command(std::string(usage.form), costs);
    }
    return costs;
  }

  Cost measure(const std::function<void()>& request) {
    Cost cost;
    after_step_ = [&] {
      const std::size_t now = mqtt::testing::allocation_count();
      cost.longest_step = std::max(cost.longest_step, now - std::exchange(counted_, now));
      ++cost.steps;
    };
    counted_ = mqtt::testing::allocation_count();
    request();
    after_step_();
    settle();
    after_step_ = nullptr;
    return cost;
  }

 private:
  /// What another thread would do is not counted.
  void offload_response(std::function<void()> work, std::function<void()> done) override {
    const std::size_t before = mqtt::testing::allocation_count();
    Host::offload_response(std::move(work), std::move(done));
    counted_ += mqtt::testing::allocation_count() - before;
  }

  ApiServer api_{*context_, {.rows_max = 10, .hosts = {}, .zones = {"external"}}, Logger()};
  admin::CommandTable commands_{*context_};
  std::size_t rows_ = 0;
  std::size_t counted_ = 0;
};

TEST_F(EveryListing, NoStepAndNoFirstPageGrowsWithTheTables) {
  constexpr std::size_t rows = Jobs::slice_units + 500;
  add_rows(rows);
  const Costs small = call_all();
  add_rows(rows);
  const Costs large = call_all();
  for (const auto& [request, cost] : large) {
    EXPECT_LT(cost.longest_step, small.at(request).longest_step + rows / 2) << request;
    EXPECT_TRUE(!cost.is_page || cost.steps <= small.at(request).steps) << request;
  }
  EXPECT_GT(large.size(), 250U);
  EXPECT_TRUE(large.at("/api/v4/routes").is_page);
  EXPECT_GT(large.at("routes list").steps, small.at("routes list").steps);
  const auto copy_table = [this] { (void)control_->listing().routes(); };
  EXPECT_GE(measure(copy_table).longest_step, 2 * rows) << "an unsliced listing would go unnoticed";
}

}  // namespace
}  // namespace meshmq::rest
