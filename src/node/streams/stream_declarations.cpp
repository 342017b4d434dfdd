#include "node/streams/stream_declarations.hpp"

#include <fmt/format.h>

#include "broker/contract/queues/lane_name.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

StreamDeclarations::StreamDeclarations(const Config& config, SharedTables& tables, SharedWriter& writer)
    : config_(config), writer_(writer) {
  tables.add(SharedTable::streams, rows_);
  rows_.on_change = [this](std::string_view id, std::string_view value) {
    table_.apply(id, value);
    used_names_.emplace(id.substr(0, id.find('/')));
    catalog_ = nullptr;
  };
}

const broker::StreamCatalogPtr& StreamDeclarations::catalog() const {
  if (catalog_) return catalog_;
  auto made = std::make_shared<broker::StreamCatalog>();
  for (const auto& [name, row] : table_.catalog()->all()) {
    if (!row.holds_dead_letters)
      made->add({row, broker::stream_lane(row.lane.substr(broker::queue_lane_prefix.size()))});
  }
  for (const std::string& name : used_names_) made->add_used_name(name);
  return catalog_ = std::move(made);
}

bool StreamDeclarations::is_obsolete(std::string_view lane) const {
  const std::string key = broker::queue_lane(lane.substr(broker::stream_lane_prefix.size()));
  const broker::DeclaredQueue* row = table_.catalog()->of_lane(key);
  return table_.is_deleted(key) || (row != nullptr && !row->successor_lane.empty());
}

Result<broker::DeclaredStream> StreamDeclarations::find(std::string_view name) const {
  if (const broker::DeclaredStream* stream = catalog()->find(name)) return *stream;
  return fail(Errc::not_found, fmt::format("stream '{}' does not exist", name));
}

Result<broker::DeclaredStream> StreamDeclarations::find_changeable(std::string_view name) const {
  if (!is_configured(name)) return find(name);
  return fail(Errc::refused,
              fmt::format("stream '{0}' is defined by the configuration keys stream.{0}.*", name));
}

Result<broker::StreamDefinition> StreamDeclarations::check_create(const broker::QueueFields& fields) const {
  return broker::with_stream_fields(broker::default_stream(), fields).and_then([&](const auto& stream) {
    return check_new(stream);
  });
}

Result<broker::StreamDefinition> StreamDeclarations::check_update(std::string_view name,
                                                                  broker::QueueFields fields) const {
  if (const auto given = fields.extract("name"); given && given.mapped() != name)
    return fail(Errc::invalid_argument, "name: cannot be changed");
  return find_changeable(name).and_then([&](const broker::StreamDefinition& from) {
    return broker::with_stream_fields(from, fields).and_then([&](const auto& to) {
      return check_change(from, to);
    });
  });
}

Result<void> StreamDeclarations::create(const broker::QueueFields& fields, Now now) {
  return store(check_create(fields), now);
}

Result<void> StreamDeclarations::update(std::string_view name, broker::QueueFields fields, Now now) {
  return store(check_update(name, std::move(fields)), now);
}

Result<void> StreamDeclarations::remove(std::string_view name, Now now) {
  return find_changeable(name).map([&](const broker::DeclaredStream&) {
    for (const QueueTable::Row& row : table_.deletion(name)) write(row, now);
  });
}

Result<broker::StreamDefinition> StreamDeclarations::check_new(const broker::StreamDefinition& stream) const {
  if (find(stream.name))
    return fail(Errc::already_exists, fmt::format("stream '{}' already exists", stream.name));
  if (table_.size() >= config_.streams_max)
    return fail(Errc::limit_exceeded,
                fmt::format("mq.max_stream_count ({}) is reached", config_.streams_max));
  const cluster::Cluster& nodes = writer_.cluster();
  for (const std::string& member : nodes.membership().others()) {
    if (!nodes.has_feature(member, cluster::wire::feature_streams))
      return fail(Errc::unsupported,
                  fmt::format("{} is not known to support streams: upgrade or start it first", member));
  }
  return stream;
}

Result<broker::StreamDefinition> StreamDeclarations::check_change(const broker::StreamDefinition& from,
                                                                  const broker::StreamDefinition& to) {
  if (to.filter != from.filter)
    return fail(Errc::invalid_argument,
                fmt::format("topic_filter: cannot be changed from '{}'", from.filter));
  return to;
}

Result<void> StreamDeclarations::store(const Result<broker::StreamDefinition>& checked, Now now) {
  return checked.map([&](const broker::StreamDefinition& stream) {
    if (const auto row = table_.row_for(stream)) write(*row, now);
  });
}

void StreamDeclarations::write(const QueueTable::Row& row, Now now) {
  writer_.write(SharedTable::streams, rows_, row.id, row.value, now);
}

std::map<std::string, std::string> StreamDeclarations::reconcile(Now now) {
  std::erase_if(applied_, [this](const auto& item) { return !is_configured(item.first); });
  std::map<std::string, std::string> conflicts;
  for (const auto& [name, wanted] : config_.streams) {
    const Result<broker::DeclaredStream> current = find(name);
    Result<void> result;
    if (!current || applied_[name] != wanted) {
      result = store(current ? check_change(*current, wanted) : check_new(wanted), now);
      if (result) applied_[name] = wanted;
    } else if (wanted != *current) {
      result = fail(Errc::refused, "another node has changed its settings");
    }
    if (!result)
      conflicts[name] =
          fmt::format("the keys stream.{}.* are not in effect: {}", name, result.error().message);
  }
  for (const std::string& name : table_.renamed())
    conflicts[name] = fmt::format("two nodes declared different streams with one name; delete {}", name);
  return conflicts;
}

}  // namespace meshmq::node
