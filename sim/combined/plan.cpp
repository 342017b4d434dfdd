#include "sim/combined/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "sim/combined/queues.hpp"

namespace meshmq::sim {

namespace {

using ClientRole = ClientPlan::Role;

std::string any_topic(Random& random) {
  return fmt::format("t/{}", random.below(2));
}

void add_groups(Plan& plan, Random& random) {
  for (std::uint64_t left = 1 + random.below(3); left > 0; --left) plan.clients.push_back({"$share/g/t/+"});
  if (random.percent(40)) plan.clients.push_back({"$share/h/t/0"});
  plan.config.broker.shared_strategy = static_cast<broker::SharedStrategy>(random.below(7));
}

void add_exclusive(Plan& plan, Random&) {
  plan.config.broker.exclusive_subscription = true;
  plan.clients.push_back({"$exclusive/t/1"});
}

void add_wills(Plan& plan, Random& random) {
  for (std::uint64_t left = 1 + random.below(3); left > 0; --left)
    plan.clients.push_back({"unused", ClientRole::will, false, random.percent(50)});
}

void shrink_hint_limits(Plan& plan, Random& random) {
  plan.config.forward_keep_bytes = 500 + random.below(4000);
  if (random.percent(50)) plan.config.forward_keep = std::chrono::seconds(6);
}

void add_sink(Plan& plan, Random&) {
  plan.sink = true;
  plan.clients.push_back({.filter = "rejected", .source = "t/#"});
}

void add_republishing(Plan& plan, Random&) {
  plan.republishing = true;
  plan.clients.push_back({.filter = "copy", .source = "t/1"});
}

/// A new feature is one more entry here.
constexpr Feature all_features[] = {
    {"qos0", 40, nullptr,
     [](Publication& p, Random& r) { p.qos = r.percent(25) ? mqtt::QoS::at_most_once : p.qos; }},
    {"qos2", 60, nullptr,
     [](Publication& p, Random& r) { p.qos = r.percent(40) ? mqtt::QoS::exactly_once : p.qos; }},
    {"shared", 50, add_groups, nullptr},
    {"exclusive", 30, add_exclusive, nullptr},
    {"zones", 40, [](Plan& p, Random&) { p.restricted_zone = true; }, nullptr},
    {"small_queues", 30,
     [](Plan& p, Random& r) {
       p.clients.push_back({any_topic(r), ClientRole::persistent, true});
     },
     nullptr},
    {"shipped_limits", 50, [](Plan& p, Random&) { p.shipped_limits = true; }, nullptr},
    {"small_links", 40, [](Plan& p, Random& r) { p.config.link_bytes_max = 500 + r.below(2000); }, nullptr},
    {"small_hints", 25, shrink_hint_limits, nullptr},
    {"delayed", 35, [](Plan& p, Random&) { p.delaying = true; },
     [](Publication& p, Random& r) { p.delay_s = r.percent(25) ? 1 + r.percent(50) : 0; }},
    {"retained", 30, [](Plan& p, Random&) { p.config.store_commit_delay = Duration(5); },
     [](Publication& p, Random& r) { p.retain = r.percent(15); }},
    {"expiry", 30, nullptr,
     [](Publication& p, Random& r) { p.expiry_s = r.percent(20) ? 1 + r.percent(50) : p.expiry_s; }},
    {"api", 35, nullptr, [](Publication& p, Random& r) { p.through_api = r.percent(25); }},
    {"hooks", 15,
     [](Plan& p, Random& r) {
       p.hooks = true;
       p.config.rules.pass_hooks = r.percent(50);
     },
     nullptr},
    {"wills", 30, add_wills, nullptr},
    {"clean", 40,
     [](Plan& p, Random& r) {
       p.clients.push_back({any_topic(r), ClientRole::clean});
     },
     nullptr},
    {"transient", 25,
     [](Plan& p, Random&) {
       p.clients.push_back({"unused", ClientRole::transient});
     },
     nullptr},
    {"wandering", 60, [](Plan& p, Random&) { p.wandering = true; }, nullptr},
    // Removing this draw would change every recorded seed. A new feature can take its place.
    {"reserved", 30, nullptr, nullptr},
    {"verify", 3, [](Plan& p, Random&) { p.verifying = true; }, nullptr},
    {"sink", 25, add_sink, nullptr},
    {"queues", 25, add_queue, nullptr},
    {"mistakes", 10, [](Plan& p, Random&) { p.mistakes = true; }, nullptr},
    {"republish", 15, add_republishing, nullptr},
    {"bridge", 15, [](Plan& p, Random&) { p.bridge = true; },
     [](Publication& p, Random& r) { p.through_bridge = r.percent(20); }},
    {"pause_minority", 30, [](Plan& p, Random&) { p.config.partition_handling = "pause_minority"; }, nullptr},
    {"clocks", 25, [](Plan& p, Random&) { p.clocks = true; }, nullptr},
};

void lower_id_bounds(Plan& plan, Random& random) {
  const std::size_t ids = std::size_t{16} << random.below(3);
  plan.config.broker.dedup = {.session_ids = ids,
                              .worker_ids = 4 * ids,
                              .stored_ids = 8 * ids,
                              .arrival_ids = ids,
                              .unmerged_ids = ids,
                              .outbox_ranges = ids};
}

void prolong_faults(Plan& plan, Random&) {
  plan.long_faults = true;
  // The sessions of MQTT 3.1.1 must outlast a fault too.
  plan.config.broker.session_expiry_interval = std::chrono::hours(4);
}

/// These are drawn from a random stream of their own.
constexpr Feature variations[] = {
    {"resubscribe", 40, [](Plan& p, Random&) { p.resubscribing = true; }, nullptr},
    {"limited_rate", 20, [](Plan& p, Random& r) { p.link_bytes_per_s = 200'000 << r.below(4); }, nullptr},
    {"few_ids", 10, lower_id_bounds, nullptr},
    {"long_wait", 0, [](Plan& p, Random&) { p.config.replay_wait = std::chrono::seconds(30); }, nullptr},
    {"long_faults", 0, prolong_faults, nullptr},
    {"no_handover", 0, [](Plan& p, Random&) { p.config.handover_wait = Duration(0); }, nullptr},
    {"restart_wait", 0, [](Plan& p, Random&) { p.config.restart_wait = std::chrono::minutes(1); }, nullptr},
    {"small_budget", 25, [](Plan& p, Random& r) { p.byte_budget = std::size_t{512} << r.below(5); }, nullptr},
    {"flow_control", 0, [](Plan& p, Random& r) { p.bulk_budget = std::size_t{64} << r.below(9); }, nullptr},
};

void draw_features(std::span<const Feature> features, const PlanRequest& request, Plan& plan,
                   Random& random) {
  for (const Feature& feature : features) {
    // A feature of 0 percent draws nothing, so that adding one does not change what the seeds do.
    const bool chosen = request.features.empty() ? feature.percent != 0 && random.percent(feature.percent)
                                                 : std::ranges::count(request.features, feature.name) != 0;
    if (!chosen && std::ranges::count(request.with, feature.name) == 0) continue;
    if (std::ranges::count(request.without, feature.name) != 0) continue;
    plan.features.push_back(&feature);
    if (feature.prepare != nullptr) feature.prepare(plan, random);
  }
}

FaultKind draw_faults(const std::string& wanted, Random& random, Random& variation) {
  const std::vector<std::string> names = fault_kind_names();
  if (!wanted.empty()) return static_cast<FaultKind>(std::ranges::find(names, wanted) - names.begin());
  if (variation.percent(10)) return FaultKind::maintenance;
  if (random.percent(10)) return FaultKind::none;
  if (random.percent(12)) return FaultKind::troubles;
  return random.percent(45) ? FaultKind::crashes : FaultKind::losses;
}

std::size_t draw_nodes(FaultKind faults, Random& random) {
  if (faults >= FaultKind::troubles) return 3 + random.percent(25);
  if (faults != FaultKind::losses) return 1 + random.below(4);
  return 3 + (random.percent(70) ? 0 : random.below(random.percent(85) ? 3 : 7));
}

/// Comes after the features, because a zone is a whole copy of the broker's settings.
void add_zones(Plan& plan, Random& random) {
  broker::Config& first = plan.config.broker;
  if (!plan.shipped_limits) first.queue_messages_max = 100'000;
  first.zone_name = "external";
  first.more_zones = std::vector<broker::Config>(2, first);
  first.more_zones[0].zone_name = "large";
  first.more_zones[1].zone_name = "small";
  first.more_zones[1].queue_messages_max = 5;
  if (!plan.restricted_zone) return;
  first.queue_messages_max = 2;
  first.durable_sessions = random.percent(50);
}

}  // namespace

std::vector<std::string> feature_names() {
  std::vector<std::string> names;
  for (const Feature& feature : all_features) names.emplace_back(feature.name);
  for (const Feature& feature : variations) names.emplace_back(feature.name);
  return names;
}

std::vector<std::string> fault_kind_names() {
  return {"none", "crashes", "losses", "troubles", "maintenance"};
}

Plan draw_plan(const PlanRequest& request, Random& random, Random& variation) {
  Plan plan;
  const bool lasts = std::ranges::count(request.with, "long_faults") != 0;
  plan.faults = lasts ? FaultKind::troubles : draw_faults(request.faults, random, variation);
  plan.nodes = request.nodes != 0 ? request.nodes : draw_nodes(plan.faults, random);
  plan.config.session_copies = plan.faults >= FaultKind::losses ? 1 + random.percent(20) : random.below(3);
  if (request.replicas) plan.config.session_copies = *request.replicas;
  plan.config.store_commit_delay = Duration(2);
  draw_features(all_features, request, plan, random);
  draw_features(variations, request, plan, variation);
  for (std::uint64_t left = 2 + random.below(2); left > 0; --left)
    plan.clients.push_back({any_topic(random)});
  add_zones(plan, random);
  return plan;
}

std::uint16_t Plan::zone_of(const ClientPlan& client, const broker::Config& zones) const {
  if (!client.small_queue && !restricted_zone) return 0;
  return zones.zone(1).zone_name == (client.small_queue ? "small" : "large") ? 1 : 2;
}

Publication Plan::next_publication(Random& random) const {
  Publication publication{any_topic(random)};
  for (const Feature* feature : features) {
    if (feature->decorate != nullptr) feature->decorate(publication, random);
  }
  return publication;
}

std::string Plan::describe() const {
  std::string text = fmt::format("{} nodes, {} replicas, faults: {}, features:", nodes, config.session_copies,
                                 fault_kind_names()[static_cast<std::size_t>(faults)]);
  for (const Feature* feature : features) text.append(" ").append(feature->name);
  return text;
}

}  // namespace meshmq::sim
