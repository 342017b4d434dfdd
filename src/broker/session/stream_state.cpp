#include "broker/session/stream_state.hpp"

#include <algorithm>
#include <vector>

namespace meshmq::broker {

void StreamState::write(ByteWriter& w) const {
  w.u64(revision);
  w.u64(reserved);
  std::vector<std::pair<StreamTime, StreamEpoch>> latest;
  for (const auto& [epoch, last] : epochs) latest.emplace_back(last, epoch);
  std::ranges::sort(latest, std::greater());
  latest.resize(std::min(latest.size(), stored_epochs_max));
  w.varint(latest.size());
  for (const auto& [last, epoch] : latest) {
    w.u64(epoch);
    w.u64(last);
  }
}

void StreamState::read(ByteReader& r) {
  revision = r.u64();
  reserved = r.u64();
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    const StreamEpoch epoch = r.u64();
    epochs[epoch] = r.u64();
  }
}

}  // namespace meshmq::broker
