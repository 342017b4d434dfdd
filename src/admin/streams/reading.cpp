#include "admin/streams/reading.hpp"

#include <fmt/format.h>

#include "admin/context/rfc3339.hpp"
#include "base/quantity.hpp"
#include "broker/streams/stream_address.hpp"
#include "node/streams/stream_control.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

constexpr std::int64_t stream_page_default = 1000;
constexpr std::int64_t stream_page_max = 10'000;

std::optional<broker::StreamTime> stream_time_of(std::string_view text, Now now) {
  if (const auto offset = broker::parse_stream_offset(text, now.wall)) return offset;
  const auto seconds = parse_rfc3339(std::string(text));
  return seconds ? std::optional(broker::stream_time(*seconds * 1000)) : std::nullopt;
}

Result<broker::StreamQuery> stream_query_of(const broker::DeclaredStream& stream, const StreamRange& range,
                                            Now now) {
  const auto filter =
      broker::filter_within_stream(stream.filter, range.topic.empty() ? stream.filter : range.topic, {});
  if (!filter)
    return fail(Errc::invalid_argument,
                fmt::format("topic: expected a topic or filter within '{}'", stream.filter));
  const auto since = stream_time_of(range.since.empty() ? "earliest" : range.since, now);
  const auto until = stream_time_of(range.until.empty() ? "latest" : range.until, now);
  if (!since || !until)
    return fail(Errc::invalid_argument,
                fmt::format("{}: expected earliest, latest, Unix microseconds, a duration such as -1h, or a "
                            "time such as 2030-01-31T12:00:00Z",
                            since ? "until" : "since"));
  const std::int64_t limit =
      range.limit.empty() ? stream_page_default : parse_integer(range.limit).value_or(0);
  if (limit < 1 || limit > stream_page_max)
    return fail(Errc::invalid_argument, fmt::format("limit: expected 1 to {}", stream_page_max));
  return broker::StreamQuery{stream.lane, *filter, *since, *until, static_cast<std::size_t>(limit)};
}

}  // namespace

void read_stream(Context& context, const StreamRange& range, Now now, const StreamExcerptDone& done) {
  node::StreamControl& streams = context.control.streams();
  const auto query = streams.declarations().find(range.stream).and_then([&](const auto&) {
    return stream_query_of(*streams.catalog().find(range.stream), range, now);
  });
  if (!query) return done(tl::unexpected<Error>(query.error()));
  const auto excerpt = std::make_shared<broker::StreamExcerpt>();
  const auto answer = [excerpt, done](const Result<void>& read) {
    done(read.map([&] { return std::move(*excerpt); }));
  };
  streams.read(context.await(answer), *query, excerpt);
}

json::Value stream_message_view(const broker::StreamMessage& one) {
  const std::string_view payload = one.message->payload();
  const bool is_text = topic::is_valid_utf8(payload);
  return json::Value::object({{"ts", one.ts},
                              {"topic", one.message->topic()},
                              {"qos", static_cast<int>(one.message->qos())},
                              {"payload", is_text ? std::string(payload) : sasl::to_base64(payload)},
                              {"payload_encoding", is_text ? "plain" : "base64"}});
}

}  // namespace meshmq::admin
