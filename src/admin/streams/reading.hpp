#pragma once
// Reads the messages of a stream for the command line and the API.

#include "admin/streams/operations.hpp"
#include "broker/contract/streams/stream_reports.hpp"

namespace meshmq::admin {

/// The parameters of a read, as an operator has written them. Empty values take their defaults.
struct StreamRange {
  std::string_view stream{};
  std::string_view topic{};
  std::string_view since{};
  std::string_view until{};
  std::string_view limit{};
};

using StreamExcerptDone = std::function<void(const Result<broker::StreamExcerpt>&)>;

/// Reads one page, which may be short although more follows.
void read_stream(Context& context, const StreamRange& range, Now now, const StreamExcerptDone& done);
json::Value stream_message_view(const broker::StreamMessage& one);

}  // namespace meshmq::admin
