#pragma once
// The names and types that Sparkplug edge nodes have declared for their metrics.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>

#include "mqtt/message.hpp"
#include "rule/sql/limits.hpp"

namespace meshmq::rule {

/// A birth counts only for the client that has published it. Above the limit, those that have gone longest
/// without data are forgotten. Thread rule: one owner.
class SparkplugBirths {
 public:
  struct Birth {
    std::map<std::string, std::uint32_t, std::less<>> datatypes{};  ///< by name
    std::map<std::uint64_t, std::string_view> names{};              ///< by alias; keys of `datatypes`
  };

  explicit SparkplugBirths(std::size_t bytes_max = limits::store_bytes) : bytes_max_(bytes_max) {}
  SparkplugBirths(const SparkplugBirths&) = delete;
  SparkplugBirths& operator=(const SparkplugBirths&) = delete;

  /// Takes any message. Returns how many births were forgotten for lack of room.
  std::size_t observe(const mqtt::Message& message);
  /// The birth for an NDATA or DDATA message; nullptr if there is none.
  const Birth* find(const mqtt::Message& data) const;
  void clear();

 private:
  struct Entry {
    std::string key{};
    Birth birth{};
    std::size_t bytes = 0;
  };
  using Index = std::map<std::string_view, std::list<Entry>::iterator>;

  /// False if the payload is malformed. Stops at the limit.
  bool read(std::string_view payload, Entry& entry) const;
  Index::iterator erase(Index::iterator found);

  const std::size_t bytes_max_;
  std::list<Entry> entries_;  ///< the least recently used first
  Index index_;
  std::size_t bytes_ = 0;
};

}  // namespace meshmq::rule
