#include "broker/contract/streams/stream_catalog.hpp"

#include <fmt/format.h>

namespace meshmq::broker {

namespace {

bool is_stream_field(std::string_view field) {
  return field == "name" || field == "topic_filter" || field == "data_retention_period" ||
         field.starts_with("limits.");
}

}  // namespace

StreamDefinition default_stream() {
  return {.bytes_max = std::uint64_t{256} << 20};
}

Result<void> set_stream_field(StreamDefinition& stream, std::string_view field, std::string_view value) {
  if (field == "is_lastvalue") {
    if (value == "false") return {};
    return fail(Errc::invalid_argument, "expected false: last-value streams are not supported");
  }
  if (!is_stream_field(field)) return fail(Errc::invalid_argument, "unknown field");
  if (field == "topic_filter" && value.starts_with('$'))
    return fail(Errc::invalid_argument, "expected a topic filter that does not begin with $");
  return set_field(stream, field, value);
}

Result<StreamDefinition> with_stream_fields(StreamDefinition stream, const QueueFields& fields) {
  for (const auto& [field, value] : fields) {
    if (const Result<void> set = set_stream_field(stream, field, value); !set)
      return fail(Errc::invalid_argument, fmt::format("{}: {}", field, set.error().message));
  }
  return with_fields(std::move(stream), {});
}

QueueFields stream_fields_of(const StreamDefinition& stream) {
  QueueFields fields = fields_of(stream);
  std::erase_if(fields, [](const auto& field) { return !is_stream_field(field.first); });
  return fields;
}

void StreamCatalog::add(const DeclaredStream& stream) {
  by_name_[stream.name] = stream;
  names_[stream.lane] = stream.name;
}

const DeclaredStream* StreamCatalog::find(std::string_view name) const {
  const auto it = by_name_.find(name);
  return it == by_name_.end() ? nullptr : &it->second;
}

const DeclaredStream* StreamCatalog::of_lane(std::string_view lane) const {
  const auto it = names_.find(lane);
  return it == names_.end() ? nullptr : find(it->second);
}

}  // namespace meshmq::broker
