#pragma once
// The Recovery frame, and the list in a Filters frame: docs/wire/recovery-v1.md.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "node/contract/peer_frames.hpp"
#include "node/contract/recovery_task.hpp"

namespace meshmq::node::recovery_wire {

struct Report {
  std::vector<RecoveryTask> tasks;
  bool keeps_routes = false;
};

inline std::string encode(const Report& report) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::recovery);
  w.u8(report.keeps_routes ? 1 : 0);
  w.varint(report.tasks.size());
  for (const RecoveryTask& task : report.tasks) {
    w.u8(static_cast<std::uint8_t>(task.kind));
    w.bytes16(task.peer);
    for (const std::uint64_t amount : {task.bytes, task.sessions, task.bytes_done}) w.varint(amount);
  }
  return bytes;
}

/// Skips the tasks that only a later version knows.
inline std::optional<Report> decode(std::string_view bytes) {
  ByteReader r(bytes);
  if (read_frame(r) != PeerFrame::recovery) return std::nullopt;
  Report report;
  report.keeps_routes = r.u8() != 0;
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    RecoveryTask task{static_cast<RecoveryTask::Kind>(r.u8()), std::string(r.bytes16()), r.varint(),
                      r.varint(), r.varint()};
    if (task.kind <= RecoveryTask::Kind::moving) report.tasks.push_back(std::move(task));
  }
  if (!r.ok()) return std::nullopt;
  return report;
}

/// Reads to the end of the frame, and skips empty filters.
inline std::vector<std::string_view> read_filters(ByteReader& r) {
  std::vector<std::string_view> filters;
  while (r.ok() && !r.at_end()) {
    if (const std::string_view filter = r.bytes32(); !filter.empty()) filters.push_back(filter);
  }
  return filters;
}

}  // namespace meshmq::node::recovery_wire
