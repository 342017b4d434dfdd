#pragma once
// The connections of one worker.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/assert.hpp"
#include "broker/channel/channel.hpp"

namespace meshmq::broker {

/// Indexed by ConnId, which the shell keeps dense. Thread rule: one owner.
class ChannelTable {
 public:
  Channel& open(ConnId conn) {
    if (conn.value >= channels_.size()) channels_.resize(conn.value + 1);
    MESHMQ_ASSERT(!channels_[conn.value], "a ConnId is reused only after closed()");
    channels_[conn.value] = std::make_unique<Channel>();
    Channel& channel = *channels_[conn.value];
    channel.conn = conn;
    channel.generation = ++last_generation_;
    ++size_;
    return channel;
  }
  void erase(ConnId conn) {
    channels_[conn.value].reset();
    if (conn.value < proofs_.size()) proofs_[conn.value] = {};
    --size_;
  }
  Channel* find(ConnId conn) const {
    return conn.value < channels_.size() ? channels_[conn.value].get() : nullptr;
  }
  /// Also nullptr if the ConnId has been reused by another connection.
  Channel* find(ConnId conn, std::uint32_t generation) const {
    Channel* channel = find(conn);
    return channel != nullptr && channel->generation == generation ? channel : nullptr;
  }
  LoginProof proof(ConnId conn) const {
    return conn.value < proofs_.size() ? proofs_[conn.value] : LoginProof();
  }
  void set_proof(ConnId conn, LoginProof proved) {
    if (proved == proof(conn)) return;
    proofs_.resize(channels_.size());
    proofs_[conn.value] = proved;
  }
  std::size_t size() const { return size_; }
  /// All ConnIds are below this.
  std::size_t id_limit() const { return channels_.size(); }
  /// In ConnId order. `visit` may close channels, but not erase them.
  template <class Visit>
  void for_each(Visit&& visit) {
    for (std::size_t i = 0; i < channels_.size(); ++i) {
      if (channels_[i]) visit(*channels_[i]);
    }
  }

 private:
  std::vector<std::unique_ptr<Channel>> channels_;
  std::vector<LoginProof> proofs_;  ///< apart from the channels, so that anonymous clients cost nothing
  std::size_t size_ = 0;
  std::uint32_t last_generation_ = 0;
};

}  // namespace meshmq::broker
