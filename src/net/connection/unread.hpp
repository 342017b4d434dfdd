#pragma once
// Input of one connection that has not been handled.

#include <memory>
#include <string_view>
#include <utility>

#include "base/byte_buffer.hpp"

namespace meshmq::net {

/// A pointer as long as there is nothing: most connections never hold any. Thread rule: its worker.
class Unread {
 public:
  bool empty() const { return bytes_ == nullptr; }
  /// Borrowed until the next change.
  std::string_view bytes() const { return bytes_ ? bytes_->bytes() : std::string_view(); }
  /// Not if it is empty().
  ByteBuffer& buffer() { return *bytes_; }
  /// From now on this, which may be a part of what it was; nothing: gives its memory back. What has held a
  /// large packet does not keep that memory.
  void assign(std::string_view bytes) {
    if (bytes.empty()) return clear();
    auto fresh = std::make_unique<ByteBuffer>();
    fresh->append(bytes);
    bytes_ = std::move(fresh);
  }
  void clear() { bytes_ = nullptr; }

 private:
  std::unique_ptr<ByteBuffer> bytes_;
};

}  // namespace meshmq::net
