#include "node/integration/backlog_limits.hpp"

#include <utility>

#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

std::optional<std::string> BacklogLimits::update(const ByName<Usage>& backlogs) {
  const auto was_full = std::exchange(full_, {});
  ByName<std::uint64_t> reached;
  for (const auto& [name, usage] : backlogs) {
    if (usage.bytes + remote_bytes(name) >= (was_full.contains(name) ? usage.limit / 10 * 9 : usage.limit))
      full_.insert(name);
    if (const std::uint64_t step = usage.bytes * steps / usage.limit; step != 0) reached[name] = step;
  }
  if (!std::exchange(must_report_, false) && reached == reported_steps_) return std::nullopt;
  reported_steps_ = std::move(reached);
  std::string frame;
  ByteWriter writer(frame);
  write(writer, PeerFrame::backlog_sizes);
  for (const auto& [name, step] : reported_steps_) {
    writer.bytes16(name);
    writer.u64(backlogs.at(name).bytes);
  }
  return frame;
}

void BacklogLimits::receive(const std::string& node, std::string_view frame) {
  ByName<std::uint64_t> sizes;
  ByteReader reader(frame.substr(1));
  while (!reader.at_end()) {
    const std::string_view name = reader.bytes16();
    sizes.emplace(name, reader.u64());
  }
  if (reader.ok()) remote_[node] = std::move(sizes);
}

std::uint64_t BacklogLimits::remote_bytes(const std::string& name) const {
  std::uint64_t sum = 0;
  for (const auto& [node, sizes] : remote_) {
    if (const auto size = sizes.find(name); size != sizes.end()) sum += size->second;
  }
  return sum;
}

}  // namespace meshmq::node
