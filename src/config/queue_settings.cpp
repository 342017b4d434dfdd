#include "config/queue_settings.hpp"

#include <fmt/format.h>

#include "broker/contract/streams/stream_catalog.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

void read_queues_and_streams(
    const std::map<std::string, Setting>& settings, Config& config,
    const std::function<void(const std::string& key, std::string_view what)>& error_at) {
  const auto read = [&](const std::string& noun, auto& definitions, std::size_t count_max,
                        const broker::QueueDefinition& defaults, const auto& set_one) {
    const std::string prefix = noun + ".";
    const std::string pattern = prefix + "*.";
    for (const auto& [key, setting] : settings) {
      const Key* row = key.starts_with(prefix) ? find_key(key) : nullptr;
      // Unknown keys and values of the wrong type are reported with all others.
      if (row == nullptr || !parse_value(row->type, setting.value, row->range, row->words)) continue;
      auto& definition = definitions.emplace(name_in(row->key, key), defaults).first->second;
      if (const auto set = set_one(definition, row->key.substr(pattern.size()), setting.value); !set)
        error_at(key, set.error().message);
    }
    for (auto& [name, definition] : definitions) {
      const std::string key = instance_of(pattern + "topic_filter", name);
      if (const auto set = set_one(definition, "name", name); !set)
        error_at(key, "name: " + set.error().message);
      if (!settings.contains(key))
        error_at(key, fmt::format("required, because other keys of this {} are set", noun));
    }
    if (definitions.size() > count_max)
      error_at(fmt::format("mq.max_{}_count", noun),
               fmt::format("less than the number of configured {}s", noun));
  };
  read("queue", config.node.queues, config.node.queues_max, {}, broker::set_field);
  read("stream", config.node.streams, config.node.streams_max, broker::default_stream(),
       broker::set_stream_field);
}

}  // namespace meshmq::config
