#include "node/integration/integration_part.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <variant>

#include "broker/contract/ports/home_worker.hpp"
#include "cluster/members/quorum.hpp"
#include "node/contract/hand_out.hpp"
#include "node/integration/birth_table.hpp"
#include "node/integration/definition_table.hpp"
#include "node/integration/rule_meters.hpp"
#include "node/integration/sinks.hpp"
#include "rule/catalog/older_versions.hpp"
#include "rule/sql/statement.hpp"
#include "topic/filter.hpp"

namespace meshmq::node {

using rule::DefinitionKind;

class IntegrationPart::Implementation final : public Integration {
 public:
  explicit Implementation(const IntegrationContext& context)
      : context_(context),
        definitions_(context.cluster, context.tables, context.writer, context.log),
        meters_(context.log),
        sinks_(context, definitions_, meters_) {
    context.alarms.on_change = [this](const Alarm& alarm) { alarm_changed(alarm); };
  }

  // --- Integration
  const rule::Catalog& catalog() const override { return definitions_.catalog(); }
  Result<void> put(const rule::Resource& resource, Now now) override {
    return store({DefinitionKind::resource, resource.id}, resource, now);
  }
  Result<void> put(const rule::SharedAction& action, Now now) override {
    return store({DefinitionKind::action, action.action.id}, action, now);
  }
  Result<void> put(const rule::Rule& one, Now now) override {
    return store({DefinitionKind::rule, one.id}, one, now);
  }
  Result<void> remove(DefinitionKind kind, std::string_view id, Now now) override;
  void set_configured(rule::Definitions definitions, Now now) override {
    definitions_.ignore_forwards_of(context_.config.rules.ignored_forwards);
    definitions_.set_configured(definitions);
    publish_changes(now);
  }
  bool is_configured(DefinitionKind kind, std::string_view id) const override {
    return !definitions_.configured_by({kind, std::string(id)}).empty();
  }
  std::string problem(std::string_view rule_id) const override {
    const auto it = definitions_.problems().find({DefinitionKind::rule, std::string(rule_id)});
    return it == definitions_.problems().end() ? std::string() : it->second;
  }
  std::vector<std::string> rules_for(std::string_view topic) const override;
  RuleCounters counters(std::string_view rule_id) const override { return meters_.of(rule_id); }
  void reset_counters(std::string_view rule_id) override { meters_.reset(rule_id); }
  SparkplugCounters sparkplug_counters() const override { return births_.counters(); }
  std::vector<SinkStatus> sinks(Now now) const override { return sinks_.statuses(now); }
  void discard_backlog(std::string_view resource) override { sinks_.discard_backlog(resource); }
  broker::Backlog dead_letters(std::string_view resource) const override {
    return sinks_.dead_letters(resource);
  }
  BlockingReply ask_blocking(std::string_view resource, const BlockingRequest& request, Now now) override {
    SinkWriter* writer = sinks_.find(resource);
    return writer == nullptr ? BlockingReply() : writer->handle(request, now);
  }
  void restart(std::string_view resource, Now now) override {
    if (SinkWriter* writer = sinks_.find(resource)) writer->restart(now);
  }
  void set_sink_port(SinkPort& port) override { sinks_.set_port(port); }
  void written(SinkWriteId id, rule::BatchResult result, Now now) override {
    sinks_.written(id, std::move(result), now);
  }
  void set_connected(std::string_view resource, bool connected, std::string error, Now now) override {
    sinks_.set_connected(resource, connected, std::move(error), now);
  }
  void receive(std::string_view resource, std::string_view source, const mqtt::MessagePtr& message,
               std::function<void(bool)> done, Now now) override;

  // --- from the workers
  void dispatch(IntegrationReport& report, Now now) {
    std::visit([&](auto& m) { hand_out(m, now, std::tie(*this, sinks_, births_)); }, report.what);
  }
  void handle(const RulesCounted& m, Now now);
  void handle(const ReceivedDone& m, Now now);
  void handle(const PresenceChanged& m, Now now);
  void connect(PresencePort& presence);

  Sinks& all_sinks() { return sinks_; }
  BacklogLimits& limits() { return sinks_.limits(); }
  void publish_changes(Now now);
  void tick(Now now);

 private:
  template <class Definition>
  Result<void> store(const DefinitionTable::Name& name, const Definition& definition, Now now);
  Result<void> check_not_configured(const DefinitionTable::Name& name) const;
  Result<void> check_members() const;
  void update_alarms(Now now);
  void alarm_changed(const Alarm& alarm);

  const IntegrationContext context_;
  DefinitionTable definitions_;
  RuleMeters meters_;
  Sinks sinks_;
  BirthTable births_{context_};
  PresencePort* presence_ = nullptr;
  std::unordered_map<std::uint64_t, std::function<void(bool)>> receiving_;
  std::uint64_t last_received_ = 0;
};

// ---------------------------------------------------------------- definitions

namespace {

/// Empty if there is none.
std::string member_without(const cluster::Cluster& cluster, std::uint64_t feature) {
  for (const std::string& node : cluster.membership().others()) {
    if (!cluster.has_feature(node, feature)) return node;
  }
  return {};
}

Result<void> check_supported(const std::string& newer_setting, const std::string& older_member) {
  if (newer_setting.empty() || older_member.empty()) return {};
  return fail(Errc::unsupported, fmt::format("{}: {} does not support it; upgrade all members first",
                                             newer_setting, older_member));
}

}  // namespace

template <class Definition>
Result<void> IntegrationPart::Implementation::store(const DefinitionTable::Name& name,
                                                    const Definition& definition, Now now) {
  if (Result<void> allowed = check_members(); !allowed) return allowed;
  if (Result<void> allowed = check_not_configured(name); !allowed) return allowed;
  if (Result<void> valid = catalog().check(definition); !valid) return valid;
  if (Result<void> known = check_supported(rule::unknown_to_0_2(definition), sinks_.older_member()); !known)
    return known;
  if constexpr (std::is_same_v<Definition, rule::Resource>) {
    for (const auto& [setting, feature] :
         {std::pair(rule::unknown_to_0_3(definition), cluster::wire::feature_free_space),
          std::pair(rule::unknown_to_0_4(definition), cluster::wire::feature_retry_limits)}) {
      if (Result<void> known = check_supported(setting, member_without(context_.cluster, feature)); !known)
        return known;
    }
  }
  definitions_.store(name, encode(definition), now);
  publish_changes(now);
  return {};
}

Result<void> IntegrationPart::Implementation::remove(DefinitionKind kind, std::string_view id, Now now) {
  const DefinitionTable::Name name(kind, id);
  const bool exists = kind == DefinitionKind::resource ? catalog().resources.contains(id)
                      : kind == DefinitionKind::action ? catalog().actions.contains(id)
                                                       : catalog().rules.contains(id);
  if (!exists && !definitions_.problems().contains(name))
    return fail(Errc::not_found, fmt::format("'{}' does not exist", id));
  if (Result<void> allowed = check_not_configured(name); !allowed) return allowed;
  if (kind != DefinitionKind::rule) {
    for (const std::string& user : catalog().rules_using(kind, id)) {
      if (catalog().rules.at(user).enabled)
        return fail(Errc::refused, fmt::format("'{}' is used by rule '{}', which is enabled", id, user));
    }
  }
  definitions_.store(name, {}, now);
  if (kind == DefinitionKind::rule) meters_.reset(id);
  publish_changes(now);
  return {};
}

Result<void> IntegrationPart::Implementation::check_not_configured(const DefinitionTable::Name& name) const {
  const std::string node = definitions_.configured_by(name);
  if (node.empty()) return {};
  return fail(Errc::refused,
              fmt::format("'{}' is defined in the configuration of {}; change it there", name.second, node));
}

/// A node of version 0.1 would acknowledge messages without running any rule.
Result<void> IntegrationPart::Implementation::check_members() const {
  for (const std::string& node : context_.cluster.membership().others()) {
    if (context_.cluster.has_feature(node, cluster::wire::feature_rules)) continue;
    return fail(
        Errc::unsupported,
        context_.cluster.running(node)
            ? fmt::format("{} runs a version without rules; upgrade all members first", node)
            : fmt::format("{} is down and is not known to support rules; start it or remove it first", node));
  }
  return {};
}

std::vector<std::string> IntegrationPart::Implementation::rules_for(std::string_view topic) const {
  std::vector<std::string> ids;
  const auto matches = [&](const std::string& filter) { return topic::matches(filter, topic); };
  for (const auto& [id, compiled] : definitions_.running()) {
    if (std::ranges::any_of(compiled->filters, matches)) ids.push_back(id);
  }
  return ids;
}

void IntegrationPart::Implementation::publish_changes(Now now) {
  births_.publish_changes();
  definitions_.apply();
  DefinitionTable::Changes changes = definitions_.take_changes();
  if (changes.any) sinks_.definitions_changed();
  if (changes.resources) sinks_.update(now);
  for (const std::string& id : changes.edited_rules) meters_.rule_changed(id);
  if (!changes.rules.rules.empty()) tell_all_workers(context_, {std::move(changes.rules)});
}

// ---------------------------------------------------------------- messages and counters

/// One worker publishes them all, which preserves their order.
void IntegrationPart::Implementation::receive(std::string_view resource, std::string_view source,
                                              const mqtt::MessagePtr& message, std::function<void(bool)> done,
                                              Now) {
  const cluster::Quorum& quorum = context_.cluster.quorum();
  if (quorum.enabled() && !context_.is_ready()) return done ? done(false) : void();
  if (SinkWriter* writer = sinks_.find(resource)) ++writer->counters().received;
  // After a pause, the sessions that have the message may be discarded in favour of their replica.
  const auto unless_paused = [this, pauses = quorum.pauses(), done = std::move(done)](bool committed) {
    if (done) done(committed && context_.cluster.quorum().pauses() == pauses);
  };
  receiving_.emplace(++last_received_, unless_paused);
  tell_worker(context_.ports, WorkerIndex(0),
              {Received{last_received_, std::string(resource), std::string(source), message}});
}

void IntegrationPart::Implementation::handle(const ReceivedDone& m, Now) {
  for (const auto& [token, committed] : m.committed) {
    const auto waiting = receiving_.extract(token);
    if (waiting && waiting.mapped()) waiting.mapped()(committed);
  }
}

void IntegrationPart::Implementation::connect(PresencePort& presence) {
  presence_ = &presence;
  presence.raise = [this](mqtt::EventKind kind, std::string_view client_id, std::string_view description,
                          std::function<void(bool)> done) {
    receiving_.emplace(++last_received_, std::move(done));
    tell_worker(context_.ports, broker::home_worker(client_id, context_.config.workers),
                {RemoteClientEvent{last_received_, kind, std::string(client_id), std::string(description)}});
  };
}

void IntegrationPart::Implementation::handle(const PresenceChanged& m, Now) {
  if (m.cleared) presence_->clear(m.worker);
  for (const auto& [client_id, description] : m.clients) presence_->set(client_id, description);
}

void IntegrationPart::Implementation::handle(const RulesCounted& m, Now now) {
  for (const auto& [id, increments] : m.rules) meters_.add(id, increments, now);
  for (const auto& [resource, count] : m.dropped) {
    if (SinkWriter* writer = sinks_.find(resource)) writer->counters().dropped += count;
  }
}

void IntegrationPart::Implementation::alarm_changed(const Alarm& alarm) {
  if (definitions_.running().empty()) return;
  const auto kind = alarm.active() ? mqtt::EventKind::alarm_activated : mqtt::EventKind::alarm_deactivated;
  tell_worker(context_.ports, WorkerIndex(0), {AlarmChanged{kind, alarm.name, alarm.message}});
}

// ---------------------------------------------------------------- time

void IntegrationPart::Implementation::tick(Now now) {
  if (context_.is_ready()) {
    definitions_.tick(now);
    update_alarms(now);
    births_.tick(now, [this] {
      return std::ranges::any_of(definitions_.running(),
                                 [](const auto& one) { return one.second->statement->reads_births(); });
    });
  }
  publish_changes(now);
  sinks_.tick(now);
  meters_.tick(now, [this](const std::string& id) { return catalog().rules.contains(id); });
}

void IntegrationPart::Implementation::update_alarms(Now now) {
  meters_.update_alarms(context_.alarms, now);
  std::string unsupported;
  if (!definitions_.running().empty()) {
    for (const std::string& node : context_.cluster.membership().others()) {
      if (context_.cluster.running(node) && !context_.cluster.has_feature(node, cluster::wire::feature_rules))
        unsupported =
            fmt::format("{} runs a version without rules: messages that enter there reach no sink", node);
    }
  }
  context_.alarms.set("rules_unsupported", unsupported, now);
  const auto& problems = definitions_.problems();
  context_.alarms.set("rules_invalid",
                      problems.empty()
                          ? std::string()
                          : fmt::format("{} definitions are not in effect; '{}': {}", problems.size(),
                                        problems.begin()->first.second, problems.begin()->second),
                      now);
}

// ---------------------------------------------------------------- the part

IntegrationPart::IntegrationPart(const IntegrationContext& context)
    : implementation_(std::make_unique<Implementation>(context)) {}
IntegrationPart::~IntegrationPart() = default;

Integration& IntegrationPart::managed() {
  return *implementation_;
}

void IntegrationPart::connect(PresencePort& presence) {
  implementation_->connect(presence);
}
void IntegrationPart::handle(ToControlIntegration& m, Now now) {
  implementation_->dispatch(*m.report, now);
}

bool IntegrationPart::drain_lane(const std::string& client_id, Now now) {
  return implementation_->all_sinks().drain_lane(client_id, now);
}

bool IntegrationPart::drain_all(Now now) {
  return implementation_->all_sinks().drain_all(now);
}

void IntegrationPart::frame(const std::string& node, std::string_view bytes, Now) {
  implementation_->limits().receive(node, bytes);
}

void IntegrationPart::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerCame>(event.what)) implementation_->limits().report_again();
  if (std::holds_alternative<PeerWent>(event.what)) implementation_->limits().forget(event.node);
}

void IntegrationPart::tick(Now now) {
  implementation_->tick(now);
}

void IntegrationPart::write_rows(Now now) {
  implementation_->publish_changes(now);
}

bool IntegrationPart::answer_waiting(Now now) {
  implementation_->publish_changes(now);
  return false;
}

}  // namespace meshmq::node
