#include "node/queues/queue_declarations.hpp"

#include <fmt/format.h>

#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

namespace {

/// The feature bit that all members need for this queue, and what to call it in a refusal.
std::pair<std::uint64_t, std::string_view> newest_feature_of(const broker::QueueDefinition& queue) {
  if (queue.clean_returns) return {cluster::wire::feature_retry_limits, "clean_returns"};
  if (queue.dead_letter_overflow == broker::QueueOverflow::refuse)
    return {cluster::wire::feature_free_space, "dead_letter_overflow"};
  return {cluster::wire::feature_queues, "queues"};
}

}  // namespace

QueueDeclarations::QueueDeclarations(const Config& config, SharedTables& tables, SharedWriter& writer)
    : config_(config), writer_(writer) {
  tables.add(SharedTable::queues, rows_);
  rows_.on_change = [this](std::string_view id, std::string_view value) { table_.apply(id, value); };
}

Result<broker::DeclaredQueue> QueueDeclarations::find(std::string_view name) const {
  if (const broker::DeclaredQueue* queue = table_.find(name)) return *queue;
  return fail(Errc::not_found, fmt::format("queue '{}' does not exist", name));
}

Result<broker::DeclaredQueue> QueueDeclarations::find_changeable(std::string_view name) const {
  Result<broker::DeclaredQueue> queue = find(name);
  if (queue && queue->holds_dead_letters)
    return fail(Errc::invalid_argument,
                fmt::format("'{}' is changed and deleted with its parent queue", name));
  if (is_configured(name))
    return fail(Errc::refused,
                fmt::format("queue '{0}' is defined by the configuration keys queue.{0}.*", name));
  return queue;
}

Result<broker::QueueDefinition> QueueDeclarations::check_create(const broker::QueueFields& fields) const {
  return broker::with_fields({}, fields).and_then([&](const auto& queue) { return check_new(queue); });
}

Result<broker::QueueDefinition> QueueDeclarations::check_update(std::string_view name,
                                                                broker::QueueFields fields) const {
  if (const auto given = fields.extract("name"); given && given.mapped() != name)
    return fail(Errc::invalid_argument, "name: cannot be changed");
  return find_changeable(name).and_then([&](const broker::QueueDefinition& from) {
    return broker::with_fields(from, fields).and_then([&](const auto& to) { return check_change(from, to); });
  });
}

Result<void> QueueDeclarations::create(const broker::QueueFields& fields, Now now) {
  return store(check_create(fields), now);
}

Result<void> QueueDeclarations::update(std::string_view name, broker::QueueFields fields, Now now) {
  return store(check_update(name, std::move(fields)), now);
}

Result<void> QueueDeclarations::remove(std::string_view name, Now now) {
  return find_changeable(name).map([&](const broker::DeclaredQueue&) {
    for (const QueueTable::Row& row : table_.deletion(name)) write(row, now);
  });
}

Result<broker::QueueDefinition> QueueDeclarations::check_new(const broker::QueueDefinition& queue) const {
  if (find(queue.name))
    return fail(Errc::already_exists, fmt::format("queue '{}' already exists", queue.name));
  if (table_.size() >= config_.queues_max)
    return fail(Errc::limit_exceeded, fmt::format("mq.max_queue_count ({}) is reached", config_.queues_max));
  return check_members(queue).map([&] { return queue; });
}

Result<void> QueueDeclarations::check_members(const broker::QueueDefinition& queue) const {
  const auto [feature, name] = newest_feature_of(queue);
  const cluster::Cluster& nodes = writer_.cluster();
  for (const std::string& member : nodes.membership().others()) {
    if (!nodes.has_feature(member, feature))
      return fail(Errc::unsupported,
                  fmt::format("{} is not known to support {}: upgrade or start it first", member, name));
  }
  return {};
}

Result<broker::QueueDefinition> QueueDeclarations::check_change(const broker::QueueDefinition& from,
                                                                const broker::QueueDefinition& to) const {
  if (to.filter != from.filter)
    return fail(Errc::invalid_argument,
                fmt::format("topic_filter: cannot be changed from '{}'", from.filter));
  if (to.dead_letter_overflow == from.dead_letter_overflow && to.clean_returns == from.clean_returns)
    return to;
  return check_members(to).map([&] { return to; });
}

Result<void> QueueDeclarations::store(const Result<broker::QueueDefinition>& checked, Now now) {
  return checked.map([&](const broker::QueueDefinition& queue) {
    if (const auto row = table_.row_for(queue)) write(*row, now);
  });
}

void QueueDeclarations::write(const QueueTable::Row& row, Now now) {
  writer_.write(SharedTable::queues, rows_, row.id, row.value, now);
}

std::map<std::string, std::string> QueueDeclarations::apply_configuration(Now now) {
  std::erase_if(applied_, [this](const auto& item) { return !is_configured(item.first); });
  std::map<std::string, std::string> problems;
  for (const auto& [name, wanted] : config_.queues) {
    const Result<broker::DeclaredQueue> current = find(name);
    if (current && applied_[name] == wanted) {
      if (wanted != *current) problems[name] = "another node has changed its settings";
      continue;
    }
    const Result<void> result = store(current ? check_change(*current, wanted) : check_new(wanted), now);
    result ? (void)(applied_[name] = wanted) : (void)(problems[name] = result.error().message);
  }
  return problems;
}

}  // namespace meshmq::node
