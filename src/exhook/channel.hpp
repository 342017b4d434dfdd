#pragma once
// The port through which one hook server is called.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace meshmq::exhook {

/// Unique for one server, and rising.
using CallId = std::uint64_t;

/// Makes unary gRPC calls, and connects when it has to. Never calls back from within a call.
class Channel {
 public:
  virtual ~Channel() = default;
  /// Answered by HookServer::responded(). These errors have a meaning:
  /// - `refused`: the server has not seen the call, so it may be repeated;
  /// - `unsupported`: status UNIMPLEMENTED;
  /// - `limit_exceeded`: status RESOURCE_EXHAUSTED, or the response is too large;
  /// - `timed_out`: status DEADLINE_EXCEEDED.
  virtual void call(CallId id, const std::string& path, std::string_view request, Duration timeout) = 0;
  virtual void cancel(CallId id) = 0;
  /// Later calls use a new connection. Running ones go on.
  virtual void renew() = 0;
};

}  // namespace meshmq::exhook
