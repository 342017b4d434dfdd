#include "node/queues/declarations.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "broker/contract/streams/stream_catalog.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// All that differs between the declarations of queues and those of streams.
struct DeclarationKind {
  SharedTable table;
  std::string_view noun;  ///< also the first word of configuration keys and alarm names
  std::uint64_t feature;
  decltype(&Config::queues) configured;
  std::size_t Config::*count_max;
  broker::QueueDefinition (*defaults)();
  Result<broker::QueueDefinition> (*with_fields)(broker::QueueDefinition, const broker::QueueFields&);
  bool has_dead_letters;
  std::string_view remedy_for_duplicate;
};

namespace {

constexpr DeclarationKind kind_of_queues{SharedTable::queues,
                                         "queue",
                                         cluster::wire::feature_queues,
                                         &Config::queues,
                                         &Config::queues_max,
                                         [] { return broker::QueueDefinition(); },
                                         broker::with_fields,
                                         true,
                                         "drain and delete"};
constexpr DeclarationKind kind_of_streams{SharedTable::streams,
                                          "stream",
                                          cluster::wire::feature_streams,
                                          &Config::streams,
                                          &Config::streams_max,
                                          broker::default_stream,
                                          broker::with_stream_fields,
                                          false,
                                          "delete"};

/// The feature bit that all members need for this definition, and what to call it in a refusal.
std::pair<std::uint64_t, std::string> newest_feature_of(const broker::QueueDefinition& wanted,
                                                        const DeclarationKind& kind) {
  if (wanted.clean_returns) return {cluster::wire::feature_retry_limits, "clean_returns"};
  if (wanted.dead_letter_overflow == broker::QueueOverflow::refuse)
    return {cluster::wire::feature_free_space, "dead_letter_overflow"};
  return {kind.feature, fmt::format("{}s", kind.noun)};
}

}  // namespace

Declarations::Declarations(const IntegrationContext& context, SharedTable table)
    : context_(context),
      kind_(table == SharedTable::queues ? kind_of_queues : kind_of_streams),
      configured_(context.config.*kind_.configured) {
  context.tables.add(table, rows_);
  rows_.on_change = [this](std::string_view id, std::string_view value) {
    table_.apply(id, value);
    if (on_change) on_change(id);
  };
}

Result<broker::DeclaredQueue> Declarations::find(std::string_view name) const {
  const broker::DeclaredQueue* found = table_.find(name);
  if (found != nullptr && (kind_.has_dead_letters || !found->holds_dead_letters)) return *found;
  return fail(Errc::not_found, fmt::format("{} '{}' does not exist", kind_.noun, name));
}

Result<broker::DeclaredQueue> Declarations::find_changeable(std::string_view name) const {
  Result<broker::DeclaredQueue> queue = find(name);
  if (queue && queue->holds_dead_letters)
    return fail(Errc::invalid_argument,
                fmt::format("'{}' is changed and deleted with its parent queue", name));
  if (is_configured(name))
    return fail(Errc::refused,
                fmt::format("{0} '{1}' is defined by the configuration keys {0}.{1}.*", kind_.noun, name));
  return queue;
}

Result<broker::QueueDefinition> Declarations::check_create(const broker::QueueFields& fields) const {
  return kind_.with_fields(kind_.defaults(), fields).and_then([&](const auto& wanted) {
    return check_new(wanted);
  });
}

Result<broker::QueueDefinition> Declarations::check_update(std::string_view name,
                                                           broker::QueueFields fields) const {
  if (const auto given = fields.extract("name"); given && given.mapped() != name)
    return fail(Errc::invalid_argument, "name: cannot be changed");
  return find_changeable(name).and_then([&](const broker::QueueDefinition& from) {
    return kind_.with_fields(from, fields).and_then([&](const auto& to) { return check_change(from, to); });
  });
}

Result<void> Declarations::create(const broker::QueueFields& fields, Now now) {
  return store(check_create(fields), now);
}

Result<void> Declarations::update(std::string_view name, broker::QueueFields fields, Now now) {
  return store(check_update(name, std::move(fields)), now);
}

Result<void> Declarations::remove(std::string_view name, Now now) {
  return find_changeable(name).map([&](const broker::DeclaredQueue&) {
    for (const QueueTable::Row& row : table_.deletion(name)) write(row, now);
  });
}

Result<broker::QueueDefinition> Declarations::check_new(const broker::QueueDefinition& wanted) const {
  if (find(wanted.name))
    return fail(Errc::already_exists, fmt::format("{} '{}' already exists", kind_.noun, wanted.name));
  if (const std::size_t limit = context_.config.*kind_.count_max; table_.size() >= limit)
    return fail(Errc::limit_exceeded, fmt::format("mq.max_{}_count ({}) is reached", kind_.noun, limit));
  return check_members(wanted).map([&] { return wanted; });
}

Result<void> Declarations::check_members(const broker::QueueDefinition& wanted) const {
  const auto [feature, name] = newest_feature_of(wanted, kind_);
  const cluster::Cluster& nodes = context_.writer.cluster();
  for (const std::string& member : nodes.membership().others()) {
    if (!nodes.has_feature(member, feature))
      return fail(Errc::unsupported,
                  fmt::format("{} is not known to support {}: upgrade or start it first", member, name));
  }
  return {};
}

Result<broker::QueueDefinition> Declarations::check_change(const broker::QueueDefinition& from,
                                                           const broker::QueueDefinition& to) const {
  if (to.filter != from.filter)
    return fail(Errc::invalid_argument,
                fmt::format("topic_filter: cannot be changed from '{}'", from.filter));
  if (to.dead_letter_overflow == from.dead_letter_overflow && to.clean_returns == from.clean_returns)
    return to;
  return check_members(to).map([&] { return to; });
}

Result<void> Declarations::store(const Result<broker::QueueDefinition>& checked, Now now) {
  return checked.map([&](const broker::QueueDefinition& queue) {
    if (const auto row = table_.row_for(queue)) write(*row, now);
  });
}

void Declarations::write(const QueueTable::Row& row, Now now) {
  context_.writer.write(kind_.table, rows_, row.id, row.value, now);
}

void Declarations::apply_configuration(Now now) {
  std::erase_if(applied_, [this](const auto& item) { return !is_configured(item.first); });
  unapplied_.clear();
  for (const auto& [name, wanted] : configured_) {
    const Result<broker::DeclaredQueue> current = find(name);
    if (current && applied_[name] == wanted) {
      if (wanted != *current) unapplied_[name] = "another node has changed its settings";
      continue;
    }
    const Result<void> result = store(current ? check_change(*current, wanted) : check_new(wanted), now);
    result ? (void)(applied_[name] = wanted) : (void)(unapplied_[name] = result.error().message);
  }
}

void Declarations::set_alarms(AlarmTexts alarms, Now now) {
  for (const auto& [name, problem] : unapplied_)
    alarms[fmt::format("{}/{}/conflict", kind_.noun, name)] =
        fmt::format("the keys {}.{}.* are not in effect: {}", kind_.noun, name, problem);
  for (const std::string& name : table_.renamed())
    alarms[fmt::format("{}/{}/conflict", kind_.noun, name)] =
        fmt::format("two nodes declared different {}s with one name; {} {}", kind_.noun,
                    kind_.remedy_for_duplicate, name);
  for (const auto& [name, text] : alarms) context_.alarms.set(name, text, now);
  for (const auto& [name, text] : alarms_) {
    if (!alarms.contains(name)) context_.alarms.deactivate(name, now);
  }
  alarms_ = std::move(alarms);
}

void Declarations::advance_start(const std::function<bool(const broker::DeclaredQueue&)>& is_routed,
                                 Now now) {
  if (started_) return;
  if (start_deadline_ == TimePoint{}) start_deadline_ = now.mono + context_.config.start_wait;
  started_ = start_deadline_ <= now.mono || std::ranges::all_of(configured_, [&](const auto& item) {
               const broker::DeclaredQueue* declared = table_.find(item.first);
               return declared == nullptr || is_routed(*declared);
             });
}

}  // namespace meshmq::node
