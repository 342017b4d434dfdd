#include "config/stream_settings.hpp"

#include "broker/contract/streams/stream_catalog.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

void read_streams(const std::map<std::string, Setting>& settings, Config& config,
                  const std::function<void(const std::string& key, std::string_view what)>& error_at) {
  constexpr std::string_view pattern = "stream.*.";
  auto& streams = config.node.streams;
  for (const auto& [key, setting] : settings) {
    const Key* row = key.starts_with("stream.") ? find_key(key) : nullptr;
    // Unknown keys and values of the wrong type are reported with all others.
    if (row == nullptr || !parse_value(row->type, setting.value, row->range, row->words)) continue;
    auto& stream = streams.emplace(name_in(row->key, key), broker::default_stream()).first->second;
    if (const auto set = set_stream_field(stream, row->key.substr(pattern.size()), setting.value); !set)
      error_at(key, set.error().message);
  }
  for (auto& [name, stream] : streams) {
    const std::string key = instance_of("stream.*.topic_filter", name);
    if (const auto set = set_stream_field(stream, "name", name); !set)
      error_at(key, "name: " + set.error().message);
    if (!settings.contains(key)) error_at(key, "required, because other keys of this stream are set");
  }
  if (streams.size() > config.node.streams_max)
    error_at("mq.max_stream_count", "less than the number of configured streams");
}

}  // namespace meshmq::config
