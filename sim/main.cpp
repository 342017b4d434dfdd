// meshmq_sim: runs the cluster under seeded misfortunes and says which seed breaks it.

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <numeric>
#include <vector>

#include "sim/balance.hpp"
#include "sim/combined/combined.hpp"
#include "sim/combined/regression_run.hpp"
#include "sim/exclusive.hpp"
#include "sim/node_deaths.hpp"
#include "sim/order.hpp"
#include "sim/race.hpp"
#include "sim/restarts.hpp"
#include "sim/scenarios/backends.hpp"
#include "sim/scenarios/backups.hpp"
#include "sim/scenarios/deletions.hpp"
#include "sim/scenarios/hanging.hpp"
#include "sim/scenarios/openings.hpp"
#include "sim/scenarios/parking.hpp"
#include "sim/scenarios/rights.hpp"
#include "sim/scenarios/streams.hpp"
#include "sim/scenarios/tables.hpp"
#include "sim/scenarios/wrong_clock.hpp"
#include "sim/simulation.hpp"

namespace {

/// Which kind of misfortune; none: the general one.
struct Scenarios {
  bool race = false;
  bool restarts = false;
  bool wills = false;
  bool balance = false;
  bool exclusive = false;
  bool order = false;
  bool openings = false;
  bool deletions = false;
  bool hanging = false;
  bool parking = false;
  bool streams = false;
  bool wrong_clock = false;
  bool trust_clocks = false;
  bool backends = false;
  bool backups = false;
  bool without_hold = false;
  bool rights = false;
  bool tables = false;
  meshmq::sim::TableDefects table_defects;
  bool combined = false;
  meshmq::sim::PlanRequest plan;
  std::string regression;
  std::uint64_t seeds_max = 0;
  bool ignore_marks = false;
  bool skip_script = false;
  double checked_percent_min = 0;
};
using Options = meshmq::sim::Simulation::Options;

meshmq::sim::Outcome run(const Scenarios& scenarios, std::uint64_t seed, const Options& options) {
  using namespace meshmq::sim;
  if (scenarios.combined) return Combined(seed, scenarios.plan, options.verbose).run();
  if (scenarios.race) return Race(seed, options.verbose).run();
  if (scenarios.restarts) return Restarts(seed, options.verbose).run();
  if (scenarios.wills) return NodeDeaths(seed, options.verbose).run();
  if (scenarios.balance) return Balance(seed, options.verbose).run();
  if (scenarios.openings) return Openings(seed, options.verbose).run();
  if (scenarios.deletions) return Deletions(seed, options.verbose).run();
  if (scenarios.hanging) return Hanging(seed, options.verbose).run();
  if (scenarios.parking) return run_parking(seed, options.verbose);
  if (scenarios.streams) return run_streams(seed, options.verbose);
  if (scenarios.wrong_clock) return run_wrong_clock(seed, scenarios.trust_clocks, options.verbose);
  if (scenarios.rights) return run_rights(seed, options.verbose);
  if (scenarios.tables) return run_tables(seed, scenarios.table_defects, options.verbose);
  if (scenarios.backends) return run_backends(seed, options.verbose);
  if (scenarios.backups) return run_backups(seed, !scenarios.without_hold, options.verbose);
  if (scenarios.order) return Order(seed, options.verbose).run();
  if (scenarios.exclusive) return Exclusive(seed, options.verbose).run();
  return Simulation(seed, options).run();
}

void add_combined_options(CLI::App& app, Scenarios& scenarios) {
  app.add_flag("--combined", scenarios.combined, "a random subset of all features, under all faults");
  app.add_option("--features", scenarios.plan.features, "with --combined: exactly these features")
      ->delimiter(',')
      ->check(CLI::IsMember(meshmq::sim::feature_names()));
  app.add_option("--with", scenarios.plan.with,
                 "with --combined: these features, and a random subset of the others")
      ->delimiter(',')
      ->check(CLI::IsMember(meshmq::sim::feature_names()));
  app.add_option("--without", scenarios.plan.without, "with --combined: never these features")
      ->delimiter(',')
      ->check(CLI::IsMember(meshmq::sim::feature_names()));
  app.add_option("--faults", scenarios.plan.faults, "with --combined: only this kind of faults")
      ->check(CLI::IsMember(meshmq::sim::fault_kind_names()));
  app.add_option("--regression", scenarios.regression, "a written scenario; the seed varies its timing")
      ->check(CLI::IsMember(meshmq::sim::regression_names()));
  app.add_option("--max-seeds", scenarios.seeds_max,
                 "with --regression: a scenario runs up to this many seeds until it reaches its marks");
  app.add_flag("--ignore-marks", scenarios.ignore_marks,
               "with --regression: pass even if no seed reaches a coverage mark");
  app.add_flag("--skip-script", scenarios.skip_script,
               "with --regression: leave out the faults, to see that the marks depend on them");
  app.add_option("--min-checked", scenarios.checked_percent_min,
                 "fail unless this percentage of deliveries is checked for duplicates and for order");
}

void add_other_modes(CLI::App& app, Scenarios& scenarios) {
  app.add_flag("--race", scenarios.race, "connections of one client id race instead");
  app.add_flag("--restarts", scenarios.restarts, "nodes end and start again instead");
  app.add_flag("--wills,--mourning", scenarios.wills, "nodes die and leave clients with wills instead");
  app.add_flag("--balance", scenarios.balance, "clients are evened out between the nodes instead");
  app.add_flag("--exclusive", scenarios.exclusive, "clients want the same exclusive subscriptions instead");
  app.add_flag("--order", scenarios.order, "sessions hurry from node to node, and nothing goes wrong");
  app.add_flag("--openings", scenarios.openings, "clients come to nodes as soon as they are open");
  app.add_flag("--deletions", scenarios.deletions, "rows are deleted, and old disks come back");
  CLI::Option* backups =
      app.add_flag("--backups", scenarios.backups, "a cluster is backed up, destroyed and restored");
  app.add_flag("--without-hold", scenarios.without_hold,
               "take the checkpoints independently, to see that the check finds a loss")
      ->needs(backups);
  CLI::Option* tables = app.add_flag("--tables", scenarios.tables,
                                     "tables are written while a node is lost or links are narrow");
  app.add_flag("--without-second-copy", scenarios.table_defects.no_second_copy,
               "acknowledge without a peer, to see that the check finds a loss")
      ->needs(tables);
  app.add_flag("--without-flow-control", scenarios.table_defects.no_flow_control,
               "send bulk data at once, to see that the check finds a lost lease")
      ->needs(tables);
  app.add_flag("--hanging", scenarios.hanging, "a node stands still while clients subscribe elsewhere");
  app.add_flag("--parking", scenarios.parking, "some keys of a queue and a sink are stuck");
  app.add_flag("--streams", scenarios.streams, "clients read a stream through moves, crashes and partitions");
  CLI::Option* wrong_clock =
      app.add_flag("--wrong-clock", scenarios.wrong_clock, "one clock is wrong by weeks");
  app.add_flag("--trust-clocks", scenarios.trust_clocks,
               "run on the system clocks, to see that the check finds a loss")
      ->needs(wrong_clock);
  app.add_flag("--rights", scenarios.rights, "rights are withdrawn and restored while sessions move");
  app.add_flag("--backends", scenarios.backends, "a backend of access is slow, dies and comes back");
}

/// False: too many deliveries were excused.
bool report_coverage(const meshmq::sim::Outcome& total, double percent_min) {
  std::printf("%s%s", total.duplicates.describe("duplicates").c_str(), total.order.describe("order").c_str());
  if (total.duplicates.percent() >= percent_min && total.order.percent() >= percent_min) return true;
  std::printf("less than %.1f %% of the deliveries were checked (--min-checked)\n", percent_min);
  return false;
}

}  // namespace

int main(int argc, char** argv) {
  std::uint64_t seeds = 1000;
  std::uint64_t first = 1;
  std::vector<std::uint64_t> chosen;
  std::vector<std::uint64_t> skipped;
  Options options;
  Scenarios scenarios;
  CLI::App app("Simulates a cluster under seeded faults and checks what must always hold.", "meshmq_sim");
  app.add_option("--seeds", seeds, "number of seeds to run");
  app.add_option("--first", first, "first seed");
  app.add_option("--seed", chosen, "run only this seed (or these)");
  app.add_option("--skip-seed", skipped, "leave out this seed (or these), such as an expected failure");
  app.add_option("--nodes", options.nodes, "number of nodes, instead of a few");
  add_combined_options(app, scenarios);
  app.add_flag("--discovery", options.discovery, "nodes start at the same moment and find each other");
  app.add_flag("--clocks", options.clocks, "all clocks are wrong, ways are cut, and sessions begin anew");
  add_other_modes(app, scenarios);
  app.add_flag("--verbose", options.verbose, "print logs and faults");
  CLI11_PARSE(app, argc, argv);
  scenarios.plan.nodes = options.nodes;
  if (scenarios.ignore_marks) scenarios.seeds_max = 0;
  if (chosen.empty()) {
    chosen.resize(seeds);
    std::iota(chosen.begin(), chosen.end(), first);
  }
  for (const std::uint64_t seed : skipped) std::erase(chosen, seed);

  meshmq::sim::RegressionRun regression(scenarios.regression);
  if (scenarios.skip_script) regression.skip_scripts();
  meshmq::sim::Outcome total;
  std::uint64_t failed = 0;
  const auto start = std::chrono::steady_clock::now();
  for (std::size_t next = 0; next < chosen.size();) {
    const std::uint64_t seed = chosen[next++];
    const meshmq::sim::Outcome outcome =
        scenarios.regression.empty() ? run(scenarios, seed, options) : regression.run(seed, options.verbose);
    total.add_counts(outcome);
    if (next == chosen.size() && next < scenarios.seeds_max && regression.narrow_to_unreached())
      chosen.push_back(seed + 1);
    if (outcome.violations.empty()) continue;
    ++failed;
    std::printf("seed %llu: %zu violations\n", static_cast<unsigned long long>(seed),
                outcome.violations.size());
    for (std::size_t i = 0; i < outcome.violations.size() && i < 5; ++i) {
      std::printf("  %s\n", outcome.violations[i].c_str());
    }
    (void)std::fflush(stdout);
    if (failed >= 20) break;
  }
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  std::printf(
      "%llu seeds in %.1f s: %llu events, %llu published, %llu delivered, %llu promises checked, %llu "
      "faults\n",
      static_cast<unsigned long long>(chosen.size()), seconds, static_cast<unsigned long long>(total.events),
      static_cast<unsigned long long>(total.published), static_cast<unsigned long long>(total.delivered),
      static_cast<unsigned long long>(total.promises), static_cast<unsigned long long>(total.faults));
  const bool covered = report_coverage(total, scenarios.checked_percent_min);
  // --seed replays single runs, which need not be among those that reach a mark.
  const bool marked = regression.report_marks() || scenarios.ignore_marks || app.count("--seed") != 0;
  std::printf("%llu passed, %llu failed\n", static_cast<unsigned long long>(chosen.size() - failed),
              static_cast<unsigned long long>(failed));
  return failed == 0 && covered && marked ? 0 : 1;
}
