#pragma once
// Pushes node statistics to the dashboard: the last minutes' history, then an update every two seconds.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "http/message.hpp"
#include "http/web_socket.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

/// A WebSocket at `path`. Its first message is `{"token":...}` with a login token of this node, which a
/// cross-origin page lacks and which, unlike a URL, is not logged. The socket is closed when the login ends.
/// The cluster is queried only while there are subscribers. Thread rule: one owner, the control thread.
class Feed {
 public:
  static constexpr std::string_view path = "/api/v4/live";
  static constexpr Duration interval = std::chrono::seconds(2);
  static constexpr Duration login_wait = std::chrono::seconds(5);
  /// A slow subscriber misses updates, and is disconnected after this many.
  static constexpr unsigned misses_max = 15;
  /// Close codes: the token is invalid or expired; no token was sent; the subscriber is too slow.
  static constexpr std::uint16_t login_over = 4401;
  static constexpr std::uint16_t login_missing = 4408;
  static constexpr std::uint16_t too_slow = 4413;

  /// `api` must outlive it. `clock` is asked when a message comes.
  Feed(ApiServer& api, std::function<Now()> clock) : api_(api), clock_(std::move(clock)) {}

  /// Whether an upgrade request is for this feed: the path matches and it is not cross-origin.
  static bool wants(const http::Request& request);
  void opened(const std::shared_ptr<http::WebSocket>& socket);
  /// Call every second while there are subscribers, and more often while in_hurry().
  void tick(Now now);
  /// Whether a subscriber still waits for its first update.
  bool in_hurry() const;
  std::size_t listeners() const { return listeners_.size(); }

 private:
  struct Listener {
    std::shared_ptr<http::WebSocket> socket;
    TimePoint since{};
    std::string token{};  ///< empty: not logged in yet
    unsigned misses = 0;
    bool told = false;  ///< has received the history
  };
  void log_in(std::uint64_t id, std::string_view text);
  void end_logins(Now now);
  void gather_history(Now now);
  void gather(Now now);
  void send(const std::string& text);

  ApiServer& api_;
  const std::function<Now()> clock_;
  std::map<std::uint64_t, Listener> listeners_;
  std::uint64_t last_id_ = 0;
  TimePoint gathered_{};
  std::string history_;  ///< for new subscribers; empty: not gathered
  bool gathering_ = false;
};

}  // namespace meshmq::rest
