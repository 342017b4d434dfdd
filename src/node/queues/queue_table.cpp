#include "node/queues/queue_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

constexpr char queue_row_declared = 1;
constexpr char queue_row_deleted = 2;

std::string encode_queue_row(const broker::QueueDefinition& queue) {
  std::string value(1, queue_row_declared);
  ByteWriter w(value);
  for (const auto& [field, text] : broker::fields_of(queue)) {
    w.bytes16(field);
    w.bytes16(text);
  }
  return value;
}

std::optional<broker::QueueDefinition> decode_queue_row(std::string_view value) {
  ByteReader r(value);
  if (r.u8() != queue_row_declared) return std::nullopt;
  broker::QueueDefinition queue;
  while (!r.at_end()) {
    const std::string_view field = r.bytes16();
    // A later version may have more fields.
    (void)broker::set_field(queue, field, r.bytes16());
  }
  return r.ok() && !queue.name.empty() && !queue.filter.empty() ? std::optional(queue) : std::nullopt;
}

}  // namespace

void QueueTable::apply(std::string_view id, std::string_view value) {
  catalog_ = nullptr;
  const std::string_view same_name = id.substr(0, id.find('/') + 1);
  for (const std::string& other : ids_with_prefix(same_name)) {
    renamed_.erase(current_.of_lane(broker::queue_lane(other))->name);
    current_.remove(other);
  }
  declared_.erase(std::string(id));
  if (auto queue = decode_queue_row(value)) declared_.emplace(id, *std::move(queue));
  for (const std::string& lane : {broker::queue_lane(id), broker::dead_letter_lane(id)})
    value.starts_with(queue_row_deleted) ? (void)deleted_lanes_.insert(lane)
                                         : (void)deleted_lanes_.erase(lane);
  for (const std::string& other : ids_with_prefix(same_name)) add_to_catalog(other);
}

std::vector<std::string> QueueTable::ids_with_prefix(std::string_view prefix) const {
  std::vector<std::string> ids;
  for (auto it = declared_.lower_bound(prefix); it != declared_.end() && it->first.starts_with(prefix); ++it)
    ids.push_back(it->first);
  return ids;
}

std::vector<std::string> QueueTable::generations_of(std::string_view id) const {
  std::vector<std::string> ids = ids_with_prefix(id.substr(0, id.rfind('/') + 1));
  std::ranges::stable_sort(ids, {}, [](const std::string& one) { return one.size(); });
  return ids;
}

void QueueTable::add_to_catalog(const std::string& id) {
  const broker::QueueDefinition& declared = declared_.at(id);
  if (const std::string latest = generations_of(id).back(); latest != id)
    return current_.add(declared, id, latest);
  broker::QueueDefinition queue = declared;
  // No declared name has a tilde.
  for (int n = 2; find(queue.name) != nullptr; ++n) queue.name = fmt::format("{}~{}", declared.name, n);
  if (queue.name != declared.name) renamed_.insert(queue.name);
  current_.add(queue, id);
}

QueueTable::Row QueueTable::declaration(const broker::QueueDefinition& queue) const {
  for (std::uint64_t generation = 0;; ++generation) {
    std::string id = fmt::format("{}/{:016x}/{}", queue.name, hash_bytes(queue.filter), generation);
    if (!is_deleted(broker::queue_lane(id))) return {std::move(id), encode_queue_row(queue)};
  }
}

QueueTable::Row QueueTable::update(broker::QueueDefinition queue) const {
  std::string id = id_of(queue.name);
  queue.name = declared_.at(id).name;
  return {std::move(id), encode_queue_row(queue)};
}

std::vector<QueueTable::Row> QueueTable::deletion(std::string_view name) const {
  std::vector<Row> rows;
  for (std::string& id : generations_of(id_of(name)))
    rows.push_back({std::move(id), std::string(1, queue_row_deleted)});
  return rows;
}

std::optional<QueueTable::Row> QueueTable::row_for(const broker::QueueDefinition& queue) const {
  const broker::QueueDefinition* current = find(queue.name);
  if (current == nullptr) return declaration(queue);
  return *current == queue ? std::nullopt : std::optional(update(queue));
}

std::string QueueTable::id_of(std::string_view name) const {
  return find(name)->lane.substr(broker::queue_lane_prefix.size());
}

const broker::QueueCatalogPtr& QueueTable::catalog() const {
  if (!catalog_) catalog_ = std::make_shared<broker::QueueCatalog>(current_);
  return catalog_;
}

}  // namespace meshmq::node
