#pragma once
// Sends what the snapshots of sessions have in common only once. Format: docs/wire/session-v1.md.

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace meshmq::node {

/// Every session that is handed over carries its own copy of a broadcast. Frames are cut into chunks at
/// places that depend only on their content, and both ends of a link number and keep the latest chunks.
/// Thread rule: one owner.
class DedupSender {
 public:
  /// A frame of the kind PeerFrame::deduplicated. Both ends first forget the chunks beyond `kept_bytes`.
  std::string encode(std::string_view frame, std::size_t kept_bytes);

 private:
  std::deque<std::string> chunks_;
  std::unordered_map<std::string_view, std::uint64_t> numbers_;  ///< keys borrow from chunks_
  std::uint64_t first_ = 0;
  std::size_t bytes_ = 0;
};

/// It must get all frames of its sender, in order. Thread rule: one owner.
class DedupReceiver {
 public:
  /// The original frame; nothing if this one is malformed, or if one is missing before it.
  std::optional<std::string> decode(std::string_view bytes);

 private:
  std::deque<std::string> chunks_;
  std::uint64_t next_ = 0;
};

}  // namespace meshmq::node
