#pragma once
// Input of one connection that has not been handled.

#include <memory>
#include <string_view>
#include <utility>

#include "base/byte_buffer.hpp"

namespace meshmq::net {

/// Only a pointer while empty, because most connections never hold input. Thread rule: its worker.
class Unread {
 public:
  bool empty() const { return bytes_ == nullptr; }
  /// Borrowed until the next change.
  std::string_view bytes() const { return bytes_ ? bytes_->bytes() : std::string_view(); }
  /// The buffer; must not be called while empty().
  ByteBuffer& buffer() { return *bytes_; }
  /// Replaces the content with `bytes`, which may be a part of it. Empty content frees the memory, as does
  /// shrinking after a large packet.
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
