#include "server/upgrade/stored_data.hpp"

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "broker/contract/messages/system_topic.hpp"
#include "mqtt/message.hpp"
#include "node/queues/queue_table.hpp"
#include "node/tables/shared_tables.hpp"
#include "store/peek.hpp"

namespace meshmq::server {

namespace {

/// The format and the stamp, which node::DurableTables writes before a value.
constexpr std::size_t stored_row_header = 17;

constexpr bool has_checked_definitions(const cluster::SharedTableRow& row) {
  return row.downgrade.action == cluster::OnDowngrade::check_definitions;
}
static_assert(std::ranges::count_if(cluster::shared_tables, has_checked_definitions) == 2,
              "decode the new table in read_stored_data(), and check it in downgrade_obstacles()");

/// See docs/wire/integration-v1.md.
void add_stored_definition(rule::Catalog& catalog, std::string_view key, std::string_view value) {
  ByteReader r(key);
  const auto kind = static_cast<rule::DefinitionKind>(r.u8());
  const bool is_from_a_file = !r.bytes16().empty();
  if (is_from_a_file) return;
  const auto add = [id = r.rest()](auto& definitions, const auto& decoded) {
    if (decoded) definitions.emplace(id, *decoded);
  };
  if (kind == rule::DefinitionKind::resource) add(catalog.resources, rule::decode_resource(value));
  if (kind == rule::DefinitionKind::action) add(catalog.actions, rule::decode_action(value));
  if (kind == rule::DefinitionKind::rule) add(catalog.rules, rule::decode_rule(value));
}

rule::Catalog configured_catalog(const rule::Definitions& definitions) {
  rule::Catalog catalog;
  for (const rule::Resource& one : definitions.resources) catalog.resources[one.id] = one;
  for (const rule::SharedAction& one : definitions.actions) catalog.actions[one.action.id] = one;
  for (const rule::Rule& one : definitions.rules) catalog.rules[one.id] = one;
  return catalog;
}

}  // namespace

Result<StoredData> read_stored_data(const config::Config& config) {
  using cluster::SharedTable;
  const auto key_of = node::SharedTables::key_of;
  std::vector<std::string> prefixes = {key_of(SharedTable::retained, "$SYS/brokers/")};
  for (const cluster::SharedTableRow& row : cluster::shared_tables) {
    if (row.downgrade.action != cluster::OnDowngrade::ignore) prefixes.push_back(key_of(row.table, ""));
  }
  const auto peeked = store::peek(config.data_dir + "/store", prefixes);
  if (!peeked) return tl::unexpected<Error>(peeked.error());
  StoredData data{.definitions = configured_catalog(config.rules)};
  node::QueueTable queues;
  node::QueueTable streams;
  for (const auto& [prefixed, row] : peeked->rows) {
    if (row.size() <= stored_row_header) continue;
    const auto table = static_cast<SharedTable>(prefixed[0]);
    const std::string key = prefixed.substr(1);
    const std::string_view value = std::string_view(row).substr(stored_row_header);
    if (table == SharedTable::integration) {
      add_stored_definition(data.definitions, key, value);
    } else if (table == SharedTable::queues || table == SharedTable::streams) {
      (table == SharedTable::queues ? queues : streams).apply(key, value);
    } else if (table != SharedTable::retained) {
      data.reported_rows[table].push_back(key);
    } else if (key == broker::system_topic(peeked->owner, "version")) {
      data.version_hash = std::to_string(hash_bytes(value));
      if (const auto message = mqtt::Message::decode(value))
        data.version = parse_version((*message)->payload());
    }
  }
  for (const auto& [name, queue] : queues.catalog()->all()) {
    if (!queue.holds_dead_letters) data.queues.push_back(queue);
  }
  for (const auto& [name, stream] : streams.catalog()->all()) {
    if (!stream.holds_dead_letters) data.reported_rows[SharedTable::streams].push_back(stream.name);
  }
  return data;
}

}  // namespace meshmq::server
