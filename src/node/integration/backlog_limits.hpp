#pragma once
// Size limits that the lanes of a sink share, on whichever nodes they are.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace meshmq::node {

/// Each node reports its part of a backlog to the others. A backlog is full from its limit down to nine
/// tenths of it. Thread rule: one owner.
class BacklogLimits {
 public:
  /// A part is reported whenever it passes a multiple of the limit divided by this.
  static constexpr std::uint64_t steps = 64;

  struct Usage {
    std::uint64_t bytes = 0;  ///< on this node
    std::uint64_t limit = 1;
  };
  template <class Value>
  using ByName = std::map<std::string, Value, std::less<>>;

  /// Takes all backlogs that have a limit. Returns a frame if the other nodes need one.
  std::optional<std::string> update(const ByName<Usage>& backlogs);
  /// As of the last update().
  bool is_full(std::string_view name) const { return full_.contains(name); }

  void receive(const std::string& node, std::string_view frame);
  void forget(const std::string& node) { remote_.erase(node); }
  void report_again() { must_report_ = !reported_steps_.empty(); }

 private:
  std::uint64_t remote_bytes(const std::string& name) const;

  ByName<ByName<std::uint64_t>> remote_;  ///< by node
  ByName<std::uint64_t> reported_steps_;
  std::set<std::string, std::less<>> full_;
  bool must_report_ = false;
};

}  // namespace meshmq::node
