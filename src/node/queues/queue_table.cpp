#include "node/queues/queue_table.hpp"

#include <fmt/format.h>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "broker/contract/lane_name.hpp"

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
  declared_.erase(std::string(id));
  if (auto queue = decode_queue_row(value)) declared_.emplace(id, *std::move(queue));
  for (const std::string& lane : {broker::queue_lane(id), broker::dead_letter_lane(id)})
    value.starts_with(queue_row_deleted) ? (void)deleted_lanes_.insert(lane)
                                         : (void)deleted_lanes_.erase(lane);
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

QueueTable::Row QueueTable::deletion(std::string_view name) const {
  return {id_of(name), std::string(1, queue_row_deleted)};
}

std::string QueueTable::id_of(std::string_view name) const {
  return catalog()->find(name)->lane.substr(broker::queue_lane_prefix.size());
}

const broker::QueueCatalogPtr& QueueTable::catalog() const {
  if (catalog_) return catalog_;
  auto made = std::make_shared<broker::QueueCatalog>();
  for (const auto& [id, declared] : declared_) {
    broker::QueueDefinition queue = declared;
    // No declared name has a tilde.
    for (int n = 2; made->find(queue.name) != nullptr; ++n)
      queue.name = fmt::format("{}~{}", declared.name, n);
    made->add(queue, id);
  }
  return catalog_ = std::move(made);
}

std::vector<std::string> QueueTable::renamed() const {
  std::vector<std::string> names;
  for (const auto& [name, queue] : catalog()->all()) {
    if (!queue.holds_dead_letters && name.find('~') != std::string::npos) names.push_back(name);
  }
  return names;
}

}  // namespace meshmq::node
