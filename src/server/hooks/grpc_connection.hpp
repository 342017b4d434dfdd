#pragma once
// Unary gRPC calls over one HTTP/2 connection, on nghttp2.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "exhook/channel.hpp"
#include "sinks/broker_socket.hpp"

struct nghttp2_session;

namespace meshmq::server {

struct GrpcTarget {
  sinks::BrokerDial dial{};
  std::string authority{};
  std::size_t response_bytes_max = 0;
};

struct GrpcResult {
  exhook::CallId id = 0;
  Result<std::string> response{};  ///< with the errors of exhook::Channel::call()
};

/// Thread rule: the thread that runs `io`.
class GrpcConnection {
 public:
  /// `changed` asks the owner to call flush() and take_results() soon. It must not call back.
  /// `first_address`: see sinks::BrokerDial.
  GrpcConnection(boost::asio::io_context& io, const GrpcTarget& target, std::size_t first_address,
                 std::function<void()> changed);

  void call(exhook::CallId id, const std::string& path, std::string_view request, Duration timeout);
  /// The call gets no result. An unknown ID is ignored.
  void cancel(exhook::CallId id);
  /// See exhook::Channel. An unknown ID is ignored.
  void probe(exhook::CallId id);
  bool close_if_silent(exhook::CallId id);
  /// It will get no more calls.
  void retire() { retired_ = true; }
  void flush();
  std::vector<GrpcResult> take_results() { return std::exchange(results_, {}); }

  /// False after a failure or GOAWAY, and when the stream IDs are used up.
  bool accepts_calls() const;
  bool ends_gracefully() const { return got_goaway_ || !failed_; }
  /// The peer has accepted the connection, but has ignored a ping or never spoken HTTP/2.
  bool was_unresponsive() const { return ping_is_pending_ || (opened_ && !stream_limit_); }
  /// Nothing until the peer's settings have arrived.
  std::optional<std::size_t> stream_limit() const { return stream_limit_; }
  bool is_finished() const { return retired_ && streams_.empty() && results_.empty(); }

 private:
  struct Stream {
    exhook::CallId id = 0;
    std::string request{};
    std::size_t sent = 0;
    std::string response{};
    std::string http_status{};
    std::string grpc_status{};
    std::string grpc_message{};
    std::optional<std::uint64_t> reads_at_probe{};

    Result<std::string> result(std::size_t bytes_max);
  };
  struct Callbacks;

  Stream* find(std::int32_t stream_id);
  void finish(std::int32_t stream_id, Result<std::string> response);
  void reset(std::int32_t stream_id);
  void received(std::string_view bytes);
  void fail_all(const std::string& why);

  const GrpcTarget& target_;
  const std::function<void()> changed_;
  std::map<std::int32_t, Stream> streams_;
  std::map<exhook::CallId, std::int32_t> stream_ids_;
  std::vector<GrpcResult> results_;
  std::string output_;
  std::optional<std::size_t> stream_limit_;
  std::uint64_t reads_ = 0;
  int pings_ = 0;  ///< since the last response
  bool ping_is_pending_ = false;
  bool opened_ = false;
  bool got_goaway_ = false;
  bool retired_ = false;
  bool failed_ = false;
  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_;
  std::optional<sinks::BrokerSocket> socket_;
};

}  // namespace meshmq::server
