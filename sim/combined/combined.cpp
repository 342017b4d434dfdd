#include "sim/combined/combined.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/coverage_marks.hpp"
#include "sim/combined/audit.hpp"
#include "sim/combined/evidence.hpp"
#include "sim/combined/long_faults.hpp"
#include "sim/combined/maintenance.hpp"
#include "sim/combined/queues.hpp"
#include "sim/combined/troubles.hpp"

namespace meshmq::sim {

namespace {

/// Longer than cluster.dead_node_wills, after which a silent node fails over.
constexpr Micros settling_time_max = 100_s;
/// The operator has removed a lost node by then.
constexpr Micros removal_time_max = 20_s;

}  // namespace

Combined::Combined(std::uint64_t seed, const PlanRequest& request, bool verbose)
    : Scenario(seed, verbose), variation_(~seed), plan_(draw_plan(request, random_, variation_)) {
  paging_.link_bytes = plan_.byte_budget;
  if (plan_.bulk_budget != 0) bulk_budget_min_ = plan_.bulk_budget;
  network_.limit_rate(plan_.link_bytes_per_s);
  for (std::size_t i = 0; i < plan_.nodes; ++i) {
    const node::Config named = next_node(3);
    node::Config& config = configs_[named.name] = plan_.config;
    config.name = named.name;
    config.broker.worker_count = config.workers = named.workers;
  }
  if (plan_.sink) sink_ = ledger_.subscription("sink", "t/#", false);
  if (plan_.mistakes) faulty_sink_ = ledger_.subscription("faulty", "t/#", false);
  if (plan_.bridge) bridge_ = ledger_.subscription("bridge", "t/#", false);
  if (!plan_.config.queues.empty()) queue_ = ledger_.subscription("queue", "t/#", false);
  for (const ClientPlan& client : plan_.clients) add_client(client);
}

Combined::~Combined() {
  processes_.clear();
}

std::shared_ptr<Process> Combined::serving(const std::string& node) {
  const auto process = find(node);
  const bool serves = process != nullptr && !process->paused() && process->control().ready();
  return serves && !process->control().paused() && !stopping_.contains(node) ? process : nullptr;
}

void Combined::mark(const std::string& node, const CoverageMark& reached) {
  if (reached_marks_.insert(&reached).second) note(fmt::format("{} [mark] {}", node, reached.description));
}

void Combined::form_cluster() {
  for (const std::string& node : names_) start(node);
  for (std::size_t i = 1; i < names_.size(); ++i) {
    find(names_[i])->with_control([&](node::Control& control, Now now) {
      control.join(node::OperationId(++last_operation_), names_[0], now);
    });
  }
  const auto sees_all = [this](const auto& item) {
    return item.second->control().status().running_nodes.size() == names_.size() &&
           routes_queues(plan_, *item.second);
  };
  while (!std::ranges::all_of(processes_, sees_all) && scheduler.now_us() < warm_up) wait(100_ms);
  for (Client& client : clients_) client.offline_until = scheduler.now_us();
  act();
  const auto has_subscribed = [](const Client& client) { return client.device->subscribed(); };
  while (!std::ranges::all_of(clients_, has_subscribed) && scheduler.now_us() < warm_up) wait(100_ms);
  if (queue_ != 0) history_.locate(job_lane());
  publishing_ = true;
}

void Combined::come_to_rest() {
  over_ = true;
  const bool with_ids = random_.percent(2) || awaits_ids_;
  const bool removed = names_.size() != plan_.nodes;
  scheduler.run_until(std::max(scheduler.now_us(), calm_at_));
  await_checks(with_ids && !removed);
  if (!with_ids || !removed || !outcome_.violations.empty()) return;
  // IDs are kept for an hour after a node was removed, because it may join again.
  wait(removal_time_max);
  for (const std::string& node : names_) set_clock(node, clock_errors_[node] + 3'630'000);
  await_checks(true);
}

void Combined::await_checks(bool with_ids) {
  Violations found;
  for (const Micros end = scheduler.now_us() + settling_time_max; scheduler.now_us() < end;) {
    wait(1_s);
    found.assign(processes_.size() < names_.size() || !stopping_.empty() ? 1 : 0, "a node is down");
    if (found.empty()) check_clients(found);
    if (found.empty()) check_retained(found);
    if (found.empty()) check_disks(with_ids, found);
    if (found.empty()) check_replicas(found);
    if (found.empty()) return;
  }
  for (const std::string& violation : found) violated(violation);
}

/// A fault must leave nothing behind that loses, repeats or reorders later messages.
void Combined::probe_recovery() {
  for (int round = 0; round < 8; ++round) {
    for (Client& client : clients_) {
      if (client.plan.role == ClientPlan::Role::persistent && client.device->ready()) publish(client);
    }
    wait(5_ms);
  }
  come_to_rest();
}

void Combined::note_evidence() {
  note("outages:" + describe_outages(history_));
  for (const Client& client : clients_)
    note(fmt::format("session {}:{}", client.device->id(), describe(history_.session(client.device->id()))));
  for (MessageId message = 0; message < ledger_.entries().size(); ++message)
    note(fmt::format("trail {}:{}", message, describe(trails_.of(message))));
}

Outcome Combined::run(const std::function<void(Combined&)>& script) {
  note(plan_.describe());
  form_cluster();
  if (plan_.verifying) keep_verifying();
  if (plan_.clocks) disturb_clocks();
  wait(300_ms);
  reached_marks_.clear();
  script(*this);
  come_to_rest();
  if (outcome_.faults != 0 && outcome_.violations.empty()) probe_recovery();
  if (plan_.verifying && outcome_.violations.empty()) check_that_verify_repairs();
  if (counted().ids_dropped != 0) history_.note_dropped_ids();
  if (verbose_) note_evidence();
  audit(deliveries_, ledger_, excuses_, outcome_);
  if (!outcome_.violations.empty()) outcome_.violations.front() += " [" + plan_.describe() + "]";
  outcome_.events = scheduler.executed();
  return outcome_;
}

Outcome Combined::run() {
  return run([this](Combined&) {
    if (plan_.long_faults) return LongFaults(*this).any();
    faults_until_ = scheduler.now_us() + (plan_.faults == FaultKind::crashes ? 6_s : 4_s);
    if (plan_.faults == FaultKind::none) bound_acknowledgements(latency_max);
    if (plan_.faults == FaultKind::crashes) next_overlapping_fault();
    if (plan_.faults == FaultKind::losses) next_single_fault();
    if (plan_.faults == FaultKind::troubles) Troubles(*this).any();
    if (plan_.faults == FaultKind::maintenance) Maintenance(*this).any();
    while (scheduler.now_us() < faults_until_) scheduler.run_until(faults_until_);
  });
}

}  // namespace meshmq::sim
