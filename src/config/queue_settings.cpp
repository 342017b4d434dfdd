#include "config/queue_settings.hpp"

#include "config/schema/schema.hpp"

namespace meshmq::config {

void read_queues(const std::map<std::string, Setting>& settings, Config& config,
                 const std::function<void(const std::string& key, std::string_view what)>& error_at) {
  constexpr std::string_view pattern = "queue.*.";
  for (const auto& [key, setting] : settings) {
    const Key* row = key.starts_with("queue.") ? find_key(key) : nullptr;
    // Unknown keys and values of the wrong type are reported with all others.
    if (row == nullptr || !parse_value(row->type, setting.value, row->range, row->words)) continue;
    broker::QueueDefinition& queue = config.node.queues[std::string(name_in(row->key, key))];
    if (const auto set = set_field(queue, row->key.substr(pattern.size()), setting.value); !set)
      error_at(key, set.error().message);
  }
  for (auto& [name, queue] : config.node.queues) {
    const std::string key = instance_of("queue.*.topic_filter", name);
    if (const auto set = set_field(queue, "name", name); !set) error_at(key, "name: " + set.error().message);
    if (!settings.contains(key)) error_at(key, "required, because other keys of this queue are set");
  }
  if (config.node.queues.size() > config.node.queues_max)
    error_at("mq.max_queue_count", "less than the number of configured queues");
}

}  // namespace meshmq::config
