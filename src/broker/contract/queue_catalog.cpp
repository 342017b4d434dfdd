#include "broker/contract/queue_catalog.hpp"

#include "broker/contract/lane_name.hpp"

namespace meshmq::broker {

void QueueCatalog::add(const QueueDefinition& definition, std::string_view id) {
  const DeclaredQueue queue{definition, queue_lane(id), dead_letter_lane(id)};
  DeclaredQueue dead{definition, queue.partner_lane, queue.lane, true};
  dead.name += dead_queue_suffix;
  dead.overflow = QueueOverflow::drop_oldest;
  dead.deliveries_max = 0;
  for (const DeclaredQueue& one : {queue, dead}) {
    names_[one.lane] = one.name;
    queues_[one.name] = one;
  }
}

const DeclaredQueue* QueueCatalog::find(std::string_view name) const {
  const auto it = queues_.find(name);
  return it == queues_.end() ? nullptr : &it->second;
}

const DeclaredQueue* QueueCatalog::of_lane(std::string_view lane) const {
  const auto it = names_.find(lane);
  return it == names_.end() ? nullptr : find(it->second);
}

// Called for every matching group of a PUBLISH, so it does not validate the name again.
const DeclaredQueue* QueueCatalog::of_group(std::string_view group) const {
  constexpr std::string_view share = "$share/";
  if (!group.starts_with(share)) return nullptr;
  group.remove_prefix(share.size());
  if (group.starts_with(consumer_group_prefix)) group.remove_prefix(consumer_group_prefix.size());
  const std::size_t slash = group.find('/');
  const DeclaredQueue* queue = find(group.substr(0, slash));
  return queue != nullptr && queue->filter == group.substr(slash + 1) ? queue : nullptr;
}

const DeclaredQueue* QueueCatalog::named_by(const topic::SharedFilter& wanted,
                                            std::string_view mountpoint) const {
  if (wanted.group != "$queue") return nullptr;
  const std::size_t slash = wanted.filter.find('/');
  const DeclaredQueue* queue = find(wanted.filter.substr(0, slash));
  if (queue == nullptr || !queue->filter.starts_with(mountpoint) || queue->filter == mountpoint)
    return nullptr;
  const std::string_view visible = std::string_view(queue->filter).substr(mountpoint.size());
  return slash == std::string_view::npos || wanted.filter.substr(slash + 1) == visible ? queue : nullptr;
}

std::string consumer_group(const QueueDefinition& queue) {
  return topic::shared_name({std::string(consumer_group_prefix) + queue.name, queue.filter});
}

std::string_view queue_name_in(std::string_view group) {
  const auto parts = topic::parse_shared(group);
  if (!parts || !parts->group.starts_with(consumer_group_prefix)) return {};
  return parts->group.substr(consumer_group_prefix.size());
}

std::string_view acl_filter_of(const topic::SharedFilter& wanted, const QueueCatalog* queues,
                               std::string_view mountpoint) {
  const DeclaredQueue* queue = queues == nullptr ? nullptr : queues->named_by(wanted, mountpoint);
  return queue == nullptr ? wanted.filter : std::string_view(queue->filter).substr(mountpoint.size());
}

}  // namespace meshmq::broker
