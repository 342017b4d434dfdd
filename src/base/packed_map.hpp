#pragma once
// A compact map for cluster-wide tables, which every node holds with millions of rows.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <initializer_list>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/cursor.hpp"
#include "base/intrusive_ptr.hpp"

namespace meshmq {

/// Packs a plain value into the bytes of a key or value. The format is local to this process.
template <class T>
std::string_view as_packed(const T& value) {
  static_assert(std::has_unique_object_representations_v<T>, "bytes are compared, so padding would count");
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

/// Removes a value written by as_packed() from the front of `bytes`.
template <class T>
T take_packed(std::string_view& bytes) {
  T value{};
  std::memcpy(&value, bytes.data(), sizeof value);
  bytes.remove_prefix(sizeof value);
  return value;
}

/// Maps bytes to bytes at some 12 bytes a row beside key and value. The rows of a bucket lie in one block,
/// which a change replaces. The map grows and shrinks by one bucket at a time (linear hashing). Views live
/// until the next change. Thread rule: one writer, or many readers while nobody writes.
class PackedMap {
 public:
  static constexpr std::size_t key_bytes_max = UINT8_MAX;
  static constexpr std::size_t value_bytes_max = (1U << 18) - 1;

  /// `seed` keys the hash, for maps whose keys clients choose.
  explicit PackedMap(std::uint64_t seed = 0) : seed_(seed) {}

  /// Takes the block of `twin` wherever a change makes an equal one, so two maps with the same seed and
  /// history hold their rows once. Both have the same writer; readers of the twin are not disturbed.
  void share_with(const PackedMap& twin) { twin_ = &twin; }

  /// Returns an empty value if there is no such row.
  std::string_view find(std::string_view key) const;
  /// Loads what set() needs for these keys into the CPU cache, so that their cache misses overlap.
  void prefetch_rows(std::span<const std::string_view> keys) const;
  /// An empty value erases the row.
  void set(std::string_view key, std::string_view value);
  /// The order is the same for the same seed and history.
  void for_each(const std::function<void(std::string_view key, std::string_view value)>& visit) const;
  /// Rows whose hash modulo `modulus` is below `next` have been visited, in whichever bucket they are now.
  struct Position {
    std::size_t next = 0;
    std::size_t modulus = 0;
  };
  using Visit = std::function<void(std::string_view key, std::string_view value)>;
  /// One slice of a Cursor, in no order. `visit` must not change the map.
  bool scan(Position& at, Budget& budget, const Visit& visit) const;
  std::size_t size() const { return size_; }

 private:
  /// A block's rows follow it in the same allocation, and never change.
  struct Block {
    std::uint32_t owners;
    std::uint32_t bytes;

    void add_ref() { ++owners; }
    void release();
  };

  std::size_t bucket_of(std::uint64_t hash) const;
  std::string_view rows_of(std::size_t bucket) const;
  void replace(std::size_t bucket, std::initializer_list<std::string_view> parts);
  void add_bucket();
  void remove_bucket();

  std::uint64_t seed_;
  const PackedMap* twin_ = nullptr;
  std::vector<IntrusivePtr<Block>> buckets_{nullptr};
  std::size_t size_ = 0;
};

}  // namespace meshmq
