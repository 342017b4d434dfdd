#pragma once
// Durable sessions on nodes that crash again and again.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/device.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

/// Nodes crash, one or all, also while they start; disks are slow, or full for a while. Must hold:
/// - A message that was acknowledged reaches every session that had its SUBACK when it was published.
/// - A client that comes back to its node finds its session, and gets a message of QoS 2 once.
/// - On a single node it reaches a member of a shared group, too.
/// - When all is delivered, the disks hold the sessions and nothing else.
/// In some runs clients wander to other nodes, also while theirs is down. One node fails at a time there.
class Crashes final : public Scenario {
 public:
  /// `nodes` 0: a few.
  Crashes(std::uint64_t seed, std::uint64_t nodes, bool verbose);
  ~Crashes() override;

  Outcome run();

 private:
  struct User {
    std::shared_ptr<Device> device;
    std::string home;
    std::set<MessageId> got{};
    bool in_group = false;
  };
  struct Sent {
    mqtt::QoS qos{};
    std::vector<const User*> readers{};
    bool acknowledged = false;
    bool owed_to_group = false;
  };

  void add_user();
  void start(const std::string& node);
  void crash(const std::string& node);
  void misfortune();
  void act();
  void connect(User& user);
  void publish(User& user);
  void received(User& user, MessageId message);
  void check_messages();
  void check_disks();
  const std::string& any_node() { return names_[random_.below(names_.size())]; }

  bool wandering_ = false;
  std::map<std::string, node::Config> configs_;
  std::uint64_t starts_ = 0;
  Micros started_at_ = 0;  ///< the last node
  std::deque<User> users_;
  std::vector<Sent> sent_;  ///< by MessageId
  bool over_ = false;
};

}  // namespace meshmq::sim
