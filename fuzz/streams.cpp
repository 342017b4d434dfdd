// The subscriptions of streams, and the signals between their workers.

#include "broker/streams/stream_address.hpp"
#include "broker/streams/stream_index.hpp"
#include "broker/streams/stream_signals.hpp"
#include "fuzz.hpp"
#include "topic/filter.hpp"

namespace meshmq::fuzz {
namespace {

constexpr WallMillis now = 1'798'761'600'000;

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

/// A reader's filter stays within the stream and the mountpoint, and the index misses none of its topics.
void check_filter(const broker::StreamAddress& address, std::string_view lines) {
  const std::string_view of_stream = take_line(lines);
  const std::string_view mountpoint = take_line(lines);
  if (!topic::is_valid_filter(of_stream)) return;
  const auto filter = broker::filter_within_stream(of_stream, address.filter, mountpoint);
  if (!filter) return;
  FUZZ_CHECK(topic::is_valid_filter(*filter) && filter->starts_with(mountpoint));
  if (!topic::is_valid_name(lines) || !topic::matches(*filter, lines)) return;
  FUZZ_CHECK(topic::matches(of_stream, lines));
  broker::StreamIndex index(of_stream);
  index.insert({1, 1}, lines, 1);
  FUZZ_CHECK(index.select(*filter, 0, 1, {1, 1}).found.size() == 1);
}

void check_subscription(std::string_view lines) {
  const ExactCopy subscription(take_line(lines));
  const auto address = broker::parse_stream_address(subscription.bytes());
  if (!address) return;
  std::string again = std::string(broker::stream_prefix).append(address->name);
  if (address->offset) again.append("@").append(*address->offset);
  if (address->filter) again.append("/").append(*address->filter);
  FUZZ_CHECK(again == subscription.bytes());
  if (const auto since = broker::parse_stream_offset(address->offset.value_or(""), now))
    FUZZ_CHECK(*since <= (address->offset->starts_with('-') ? broker::stream_time(now) : broker::stream_end));
  check_filter(*address, lines);
}

void check_signal(std::string_view bytes) {
  const auto decode = [](std::string_view payload) {
    return broker::decode_stream_signal(*mqtt::Message::make({.topic = "t", .payload = payload}), now);
  };
  const auto signal = decode(bytes);
  if (!signal) return;
  FUZZ_CHECK(decode(encode_stream_signal(*signal, 0, now)).has_value());
  if (const auto* page = std::get_if<broker::StreamPage>(&signal->what)) {
    for (const broker::StreamMessage& record : page->records) (void)replay_record(record, now);
  }
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes = meshmq::fuzz::Input(data, size).rest();
  meshmq::fuzz::check_subscription(bytes);
  meshmq::fuzz::check_signal(bytes);
  return 0;
}
