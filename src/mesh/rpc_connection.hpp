#pragma once
// Remote calls from a hidden node of its own: what meshmq_ctl does.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "erldist/term.hpp"
#include "mesh/mesh.hpp"

namespace meshmq::mesh {

struct RpcTarget {
  std::string node;
  std::string cookie;
  bool ipv6 = false;
  std::uint16_t epmd_port = 4369;
  bool epmd = true;
  std::uint16_t dist_port = 0;                     ///< without EPMD
  std::shared_ptr<erldist::SecureChannels> tls{};  ///< nullptr: plain TCP
  /// The node runs on this machine: it is asked over loopback first, whatever its name resolves to by now.
  bool here = false;
  std::uint16_t port_here = 0;  ///< where it listens for other nodes; 0: EPMD knows
  LocalAccess local{};          ///< tried first, if the node has it
  std::string previous_cookie{};
  bool allow_plaintext = false;
};

/// As rpc_call(), for several calls on one connection. The node closes it after a minute without a call.
/// Thread rule: one thread at a time.
class RpcConnection {
 public:
  /// A call fails within a tenth of a second once `is_cancelled` returns true.
  explicit RpcConnection(
      RpcTarget target, std::function<bool()> is_cancelled = [] { return false; });
  ~RpcConnection();

  /// The first call connects, and so does the next one after a failure.
  tl::expected<erldist::Term, DialError> call(std::string_view module, std::string_view function,
                                              const std::vector<erldist::Term>& arguments, Duration wait);

 private:
  class Channel;

  const RpcTarget target_;
  const std::function<bool()> is_cancelled_;
  std::unique_ptr<Channel> channel_;
};

/// Connects as `meshmq_ctl<pid>@<host of the target>`, calls module:function(arguments), returns what it
/// returned. Blocks, at most `wait` (and the limits of a dial). Its own loop: any thread.
tl::expected<erldist::Term, DialError> rpc_call(const RpcTarget& target, std::string_view module,
                                                std::string_view function,
                                                const std::vector<erldist::Term>& arguments, Duration wait);

}  // namespace meshmq::mesh
