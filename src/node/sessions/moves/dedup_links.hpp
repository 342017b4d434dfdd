#pragma once
// A DedupSender and a DedupReceiver for each peer.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/peer_frames.hpp"
#include "node/sessions/moves/frame_dedup.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class DedupLinks {
 public:
  DedupLinks(const Config& config, cluster::Cluster& cluster) : config_(config), cluster_(cluster) {}

  /// As Cluster::send_message().
  bool send(const std::string& node, std::string frame) {
    const std::size_t page_bytes = config_.broker.paging.bulk.bytes;
    const auto kind = static_cast<PeerFrame>(frame.front());
    // A snapshot of less than a kilobyte has hardly any messages.
    if ((kind == PeerFrame::snapshot || kind == PeerFrame::backlog) && frame.size() >= page_bytes / 2048 &&
        cluster_.running(node) && cluster_.has_feature(node, cluster::wire::feature_resume)) {
      Outbound& link = outbound_[node];
      link.used_at = now_;
      frame = link.sender.encode(frame, 4 * page_bytes);
    }
    if (cluster_.send_message(node, std::move(frame))) return true;
    outbound_.erase(node);
    return false;
  }
  /// The frame inside; empty if there is none. Nothing: the link must end.
  std::optional<std::string> receive(const std::string& node, std::string_view bytes) {
    return inbound_[node].decode(bytes);
  }
  void peer_down(const std::string& node) {
    outbound_.erase(node);
    inbound_.erase(node);
  }
  /// Frees the chunks of idle links, at both ends.
  void tick(Now now) {
    now_ = now.mono;
    std::erase_if(outbound_, [this](const auto& link) {
      if (now_ < link.second.used_at + idle_time) return false;
      (void)cluster_.send_message(link.first, DedupSender().encode({}, 0));
      return true;
    });
  }

 private:
  static constexpr Duration idle_time = std::chrono::seconds(10);

  struct Outbound {
    DedupSender sender;
    TimePoint used_at;
  };

  const Config& config_;
  cluster::Cluster& cluster_;
  std::map<std::string, Outbound> outbound_;
  std::map<std::string, DedupReceiver> inbound_;
  TimePoint now_{};
};

}  // namespace meshmq::node
