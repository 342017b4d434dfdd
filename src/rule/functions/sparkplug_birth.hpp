#pragma once
// The names and types that one NBIRTH or DBIRTH declares.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::rule {

/// `[MOUNTPOINT]spBv1.0/GROUP/TYPE/NODE[/DEVICE]`, for births and data only. Borrows from the topic.
struct SparkplugTopic {
  std::string_view group{};  ///< with all that precedes it
  std::string_view node{};
  std::string_view device{};  ///< with its slash; empty for the edge node itself
  bool is_birth = false;

  static std::optional<SparkplugTopic> parse(std::string_view name);
  /// `GROUP/NODE`, NUL, the publisher, NUL, the device. An edge node's key is a prefix of those of its
  /// devices.
  std::string key(std::string_view publisher) const;
};

/// Thread rule: shared by all threads; only the mark of use changes.
class SparkplugBirth {
 public:
  struct Metric {
    std::string_view name{};
    std::string_view template_ref{};
    std::uint64_t alias = 0;
    std::uint32_t parent = 0;  ///< the position of its template, counted from 1
    std::uint32_t datatype = 0;
  };

  /// What is stored of a payload (docs/wire/integration-v1.md). Nothing if it is malformed or too large.
  static std::optional<std::string> declarations_of(std::string_view payload, std::size_t bytes_max);

  SparkplugBirth(std::string key, std::string declarations);
  SparkplugBirth(const SparkplugBirth&) = delete;
  SparkplugBirth& operator=(const SparkplugBirth&) = delete;

  /// Among the members of the template `parent`, or at the top level if that is null.
  const Metric* find(const Metric* parent, std::string_view name) const;
  const Metric* find(const Metric* parent, std::uint64_t alias) const;
  /// Whether an alias or a name that both births declare differs in meaning.
  bool conflicts_with(const SparkplugBirth& other) const;

  const std::string& key() const { return key_; }
  const std::string& declarations() const { return declarations_; }
  /// What counts towards rule_engine.sparkplug_max_bytes.
  std::size_t footprint() const;
  void mark_used() const { used_.store(true, std::memory_order_relaxed); }
  bool take_used() const { return used_.exchange(false, std::memory_order_relaxed); }

 private:
  template <class Field>
  const Metric* search(const std::vector<std::uint32_t>& index, const Metric* parent, Field Metric::*field,
                       Field value) const;

  const std::string key_;
  const std::string declarations_;
  std::vector<Metric> metrics_;
  std::vector<std::uint32_t> by_name_;
  std::vector<std::uint32_t> by_alias_;
  mutable std::atomic<bool> used_{false};
};
using SparkplugBirthPtr = std::shared_ptr<const SparkplugBirth>;

}  // namespace meshmq::rule
