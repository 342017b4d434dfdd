#pragma once
// Users and retained messages that are deleted while nodes are away, and old disks that come back.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/process.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

/// Two to four nodes, of which the first is spared the worst: its disk is always its own. The others crash,
/// stay away for long, are cut off, cleaned away, and start again from copies of their disks of any age;
/// sometimes all are restarted at once, and clocks are hours apart. Operators add and delete meanwhile on all
/// sides. Must hold at the end:
/// - All nodes have the same.
/// - What was deleted and known to the others stays deleted; what was added stays, unless it was deleted.
class Deletions final : public Scenario {
 public:
  Deletions(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}
  ~Deletions() override { processes_.clear(); }

  Outcome run();

 private:
  struct Copy {
    Disk::Rows rows;
    std::string image;
  };
  /// What is known of a key.
  struct Fact {
    std::uint64_t writes = 0;
    std::optional<bool> there;  ///< nothing: in doubt
  };

  void build();
  void start_node(const std::string& node);
  void misfortune();
  void copy_disk(const std::string& node);
  void stay_away();
  void restart_all();
  void cut_off();
  void act();
  void write(std::uint64_t key, bool add, const std::string& node);
  bool has(Process& process, std::uint64_t key);
  /// All nodes that run see each other, and nothing has happened for a while.
  bool calm() const;
  void check();

  std::map<std::string, node::Config> configs_;
  std::map<std::string, std::uint64_t> incarnations_;
  std::map<std::string, WallMillis> skews_;
  std::map<std::string, std::vector<Copy>> copies_;
  std::map<std::uint64_t, Fact> facts_;
  Micros disturbed_at_ = 0;
  bool busy_ = false;
  bool over_ = false;
};

}  // namespace meshmq::sim
