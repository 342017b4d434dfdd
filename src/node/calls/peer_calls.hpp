#pragma once
// Administrative requests between the control threads of two nodes: docs/wire/call-v1.md.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "base/time.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

/// Requests and responses are opaque bytes. Every request ends in ControlPorts::peer_answered(), after
/// `answer_wait` at the latest. Pure. Thread rule: one owner. Limit: `answer_bytes_max` per response.
class PeerCalls final : public ControlPart {
 public:
  static constexpr Duration answer_wait = std::chrono::seconds(5);
  static constexpr std::size_t part_bytes = 256 * 1024;
  static constexpr std::size_t answer_bytes_max = 256 * 1024 * 1024;

  /// Returns false if the node is not up.
  using Send = std::function<bool(const std::string& node, std::string bytes)>;

  PeerCalls(ControlPorts& ports, Send send) : ports_(ports), send_(std::move(send)) {}

  void ask(OperationId operation, const std::string& node, std::string_view question, Now now);
  /// Responds to a request that was delivered by ControlPorts::peer_asks().
  void answer(const PeerCall& call, std::string_view answer);
  FrameOwner frames() const override { return FrameOwner::calls; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  struct Asked {
    OperationId operation;
    std::string node;
    TimePoint deadline{};
    std::string answer{};
  };
  void end(std::uint64_t id, Result<std::string> result);

  ControlPorts& ports_;
  const Send send_;
  std::map<std::uint64_t, Asked> asked_;
  std::uint64_t last_ = 0;
};

}  // namespace meshmq::node
