#include "exhook/responses.hpp"

#include <fmt/format.h>

#include "base/printable.hpp"
#include "mqtt/utf8.hpp"
#include "protobuf/reader.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/filter.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::exhook {

namespace {

using protobuf::Reader;

/// Each message is compared with all of them.
constexpr std::size_t hook_filters_max = 1000;

tl::unexpected<Error> malformed_response() {
  return fail(Errc::malformed, "the response is not valid Protobuf");
}

tl::unexpected<Error> bad_registration(std::string_view what, std::string_view value) {
  return fail(Errc::invalid_argument, fmt::format("{} '{}'", what, printable(shortened(value, 100))));
}

Result<void> add_hook(std::string_view spec, Registration& hooks) {
  std::string_view name;
  std::vector<std::string> filters;
  Reader reader(spec);
  while (const auto field = reader.next()) {
    if (field->is_bytes(1)) name = field->bytes;
    if (field->is_bytes(2)) filters.emplace_back(field->bytes);
    if (filters.size() > hook_filters_max)
      return fail(Errc::limit_exceeded,
                  fmt::format("a hook has more than {} topic filters", hook_filters_max));
  }
  if (reader.failed()) return malformed_response();
  const auto hook = hook_named(name);
  if (!hook) return bad_registration("unknown hook", name);
  if (!is_about_message(*hook)) filters.clear();
  for (const std::string& filter : filters) {
    if (!topic::is_valid_filter(filter)) return bad_registration("invalid topic filter", filter);
  }
  hooks[*hook] = std::move(filters);
  return {};
}

bool read_header(std::string_view entry, ReturnedMessage& message) {
  std::string_view name;
  std::string_view value;
  Reader reader(entry);
  while (const auto field = reader.next()) {
    if (field->is_bytes(1)) name = field->bytes;
    if (field->is_bytes(2)) value = field->bytes;
  }
  if (name == "allow_publish") message.allow_publish = value != "false";
  return !reader.failed();
}

/// Internal topics contain NUL, which is not valid UTF-8 in MQTT.
bool is_publishable(std::string_view name) {
  return topic::is_valid_name(name) && !topic::is_system(topic::final_topic(name));
}

std::optional<ReturnedMessage> read_message(std::string_view bytes) {
  ReturnedMessage message;
  std::uint64_t qos = 0;
  Reader reader(bytes);
  while (const auto field = reader.next()) {
    if (field->is_varint(3)) qos = field->integer;
    if (field->is_bytes(5)) message.topic = field->bytes;
    if (field->is_bytes(6)) message.payload = field->bytes;
    if (field->is_bytes(8) && !read_header(field->bytes, message)) return std::nullopt;
  }
  if (reader.failed()) return std::nullopt;
  message.is_valid = qos <= 2 && is_publishable(message.topic);
  if (message.is_valid) message.qos = static_cast<mqtt::QoS>(qos);
  return message;
}

}  // namespace

Result<Registration> decode_loaded(std::string_view response) {
  Registration hooks;
  Reader reader(response);
  while (const auto field = reader.next()) {
    if (!field->is_bytes(1)) continue;
    if (const auto added = add_hook(field->bytes, hooks); !added) return tl::unexpected<Error>(added.error());
  }
  if (reader.failed()) return malformed_response();
  return hooks;
}

Result<ReturnedValue> decode_value(std::string_view response) {
  constexpr std::uint64_t ignore = 1;
  constexpr std::uint64_t stop_and_return = 2;
  std::uint64_t type = 0;
  ReturnedValue value;
  Reader reader(response);
  while (const auto field = reader.next()) {
    if (field->is_varint(1)) type = field->integer;
    if (field->is_varint(3)) value = {.result = field->integer != 0};
    if (!field->is_bytes(4)) continue;
    value = {.message = read_message(field->bytes)};
    if (!value.message) return malformed_response();
  }
  if (reader.failed()) return malformed_response();
  if (type > stop_and_return) return fail(Errc::malformed, fmt::format("unknown response type {}", type));
  value.is_final = type == stop_and_return;
  return type == ignore ? ReturnedValue() : value;
}

}  // namespace meshmq::exhook
