#include "rule/functions/sparkplug_births.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "protobuf/reader.hpp"

namespace meshmq::rule {

namespace {

/// What the containers take for one birth, and for one metric.
constexpr std::size_t birth_overhead_bytes = 256;
constexpr std::size_t metric_overhead_bytes = 144;

struct SparkplugTopic {
  bool is_birth = false;
  std::string key{};  ///< that of an edge node is a prefix of those of its devices
};

/// `[MOUNTPOINT]spBv1.0/GROUP/TYPE/NODE[/DEVICE]`, for births and data only.
std::optional<SparkplugTopic> sparkplug_topic(const mqtt::Message& message) {
  constexpr std::string_view prefix = "spBv1.0/";
  constexpr std::size_t none = std::string_view::npos;
  const std::string_view name = message.topic();
  const std::size_t start = name.find(prefix);
  const std::size_t group_end = start == none ? none : name.find('/', start + prefix.size());
  const std::size_t type_end = group_end == none ? none : name.find('/', group_end + 1);
  if (type_end == none) return std::nullopt;
  const std::string_view type = name.substr(group_end + 1, type_end - group_end - 1);
  const auto levels = std::ranges::count(name.substr(type_end), '/');
  if (levels > 2 || !type.starts_with(levels == 1 ? 'N' : 'D')) return std::nullopt;
  if (type.substr(1) != "BIRTH" && type.substr(1) != "DATA") return std::nullopt;
  return SparkplugTopic{type.ends_with("BIRTH"),
                        fmt::format("{}:{}{}{}/", message.publisher().size(), message.publisher(),
                                    name.substr(0, group_end), name.substr(type_end))};
}

}  // namespace

std::size_t SparkplugBirths::observe(const mqtt::Message& message) {
  const auto topic = sparkplug_topic(message);
  if (!topic) return 0;
  if (!topic->is_birth) {
    if (const auto found = index_.find(topic->key); found != index_.end())
      entries_.splice(entries_.end(), entries_, found->second);
    return 0;
  }
  // Even a birth that cannot be read ends the old aliases: no name is better than a wrong one.
  for (auto old = index_.lower_bound(topic->key); old != index_.end() && old->first.starts_with(topic->key);)
    old = erase(old);
  Entry entry{.key = topic->key, .bytes = birth_overhead_bytes + topic->key.size()};
  if (!read(message.payload(), entry)) return 0;
  if (entry.bytes > bytes_max_) return 1;
  std::size_t forgotten = 0;
  for (; bytes_ + entry.bytes > bytes_max_; ++forgotten) erase(index_.find(entries_.front().key));
  bytes_ += entry.bytes;
  const auto added = entries_.insert(entries_.end(), std::move(entry));
  index_[added->key] = added;
  return forgotten;
}

bool SparkplugBirths::read(std::string_view payload, Entry& entry) const {
  protobuf::Reader metrics(payload);
  for (auto metric = metrics.next(); metric && entry.bytes <= bytes_max_; metric = metrics.next()) {
    if (!metric->is_bytes(2)) continue;
    std::string_view name;
    std::optional<std::uint64_t> alias;
    std::uint32_t datatype = 0;
    protobuf::Reader fields(metric->bytes);
    while (const auto field = fields.next()) {
      if (field->is_bytes(1)) name = field->bytes;
      if (field->is_varint(2)) alias = field->integer;
      if (field->is_varint(4)) datatype = static_cast<std::uint32_t>(field->integer);
    }
    if (fields.failed()) return false;
    if (name.empty()) continue;
    const auto stored = entry.birth.datatypes.insert_or_assign(std::string(name), datatype).first;
    if (alias) entry.birth.names[*alias] = stored->first;
    entry.bytes += metric_overhead_bytes + name.size();
  }
  return !metrics.failed();
}

const SparkplugBirths::Birth* SparkplugBirths::find(const mqtt::Message& data) const {
  const auto topic = sparkplug_topic(data);
  const auto found = topic && !topic->is_birth ? index_.find(topic->key) : index_.end();
  return found == index_.end() ? nullptr : &found->second->birth;
}

SparkplugBirths::Index::iterator SparkplugBirths::erase(Index::iterator found) {
  const auto entry = found->second;
  const auto next = index_.erase(found);
  bytes_ -= entry->bytes;
  entries_.erase(entry);
  return next;
}

void SparkplugBirths::clear() {
  index_.clear();
  entries_.clear();
  bytes_ = 0;
}

}  // namespace meshmq::rule
