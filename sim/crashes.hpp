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

/// Nodes crash, one or all, also while they start; disks are slow, hang, or are full for a while. In some
/// runs clients wander to other nodes. Must hold:
/// - A message that was acknowledged reaches every session that had its SUBACK when it was published.
/// - Without copies, a client that comes back to its node finds its session, and gets QoS 2 once.
/// - On a single node a message reaches a member of a shared group, too.
/// - At rest the disks hold the sessions and nothing else, and copies equal their journals.
class Crashes : public Scenario {
 public:
  /// `nodes` 0: a few.
  Crashes(std::uint64_t seed, std::uint64_t nodes, bool verbose);
  ~Crashes() override;

  /// `verifying`: `cluster verify` runs all the time, and must find only the copy that is spoilt at the end.
  Outcome run(bool verifying);

 protected:
  struct User {
    std::shared_ptr<Device> device;
    std::string home;
    std::set<MessageId> got{};
    bool in_group = false;
    Micros asleep_until = 0;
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
  void end_process(const std::string& node);
  virtual void misfortune();
  void act();
  void connect(User& user);
  void publish(User& user);
  void received(User& user, MessageId message);
  void warm_up_cluster();
  void come_to_rest();
  using Faults = std::vector<std::string>;
  void check_messages(Faults& faults);
  /// Ids of messages stay for half a minute, which only some runs wait for.
  void check_disks(bool with_ids, Faults& faults);
  void check_copies(Faults& faults);
  void begin_verify(Process& process);
  void keep_verifying();
  void spoil_copy();
  void expect_unequal_copies(std::size_t count);
  void check_that_verify_mends();
  const std::string& any_node() { return names_[random_.below(names_.size())]; }

  bool wandering_ = false;
  bool exact_ = true;  ///< sessions are always found, and QoS 2 comes once
  std::size_t copies_ = 0;
  Micros rough_time_ = 20_s;
  Micros rough_until_ = 0;
  Micros calm_at_ = 0;
  std::map<std::string, node::Config> configs_;
  std::uint64_t starts_ = 0;
  std::deque<User> users_;
  std::vector<Sent> sent_;  ///< by MessageId
  bool over_ = false;
};

}  // namespace meshmq::sim
