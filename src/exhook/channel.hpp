#pragma once
// The port through which one hook server is called.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace meshmq::exhook {

/// Unique for one server, and rising.
using CallId = std::uint64_t;
/// A position in the server's pool. Each has one connection that takes new calls.
using PoolIndex = std::uint16_t;

/// Makes unary gRPC calls, and connects when it has to. Never calls back from within a call.
class Channel {
 public:
  virtual ~Channel() = default;
  /// Answered by HookServer::responded(). These errors have a meaning:
  /// - `refused`: the server has not seen the call, so it may be repeated;
  /// - `unreachable`: the call was interrupted, or the server is unavailable; it may have seen the call;
  /// - `unsupported`: status UNIMPLEMENTED;
  /// - `limit_exceeded`: status RESOURCE_EXHAUSTED, or the response is too large;
  /// - `timed_out`: status DEADLINE_EXCEEDED;
  /// - `io`: any other status.
  virtual void call(PoolIndex index, CallId id, const std::string& path, std::string_view request,
                    Duration timeout) = 0;
  virtual void cancel(CallId id) = 0;
  /// Later calls use a new connection. Running ones go on.
  virtual void renew(PoolIndex index) = 0;
  /// How many concurrent calls the peer allows.
  virtual std::size_t stream_limit(PoolIndex index) const = 0;
  /// Pings the connection of this call.
  virtual void probe(CallId id) = 0;
  /// True: nothing has arrived since probe(id). The connection is then closed, and its calls get an error.
  virtual bool close_if_silent(CallId id) = 0;
};

}  // namespace meshmq::exhook
