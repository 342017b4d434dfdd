#pragma once
// A node that stands still, but not for long enough to count as gone.

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "sim/client.hpp"
#include "sim/process.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

/// Meanwhile a client on each other node subscribes to one filter after another. Must hold:
/// - One SUBACK on each node waits for the node that hangs, and no more.
/// - Once it has gone on, SUBACK means again that what its clients publish arrives.
class Hanging final : public Scenario {
 public:
  Hanging(std::uint64_t seed, bool verbose);
  ~Hanging() override;

  Outcome run();

 private:
  struct Subscriber {
    std::shared_ptr<SimClient> client;
    std::string filter{};
    Micros asked = 0;
    std::uint64_t waited = 0;  ///< how often, for the node that hangs
  };

  void build();
  void pass(Micros time) { scheduler.run_until(scheduler.now_us() + time); }
  void subscribe(Subscriber& subscriber);
  /// Those that have their answer ask for the next filter.
  void go_on(const std::string& hangs);
  void check_promise(const std::string& hangs);

  std::map<std::string, Subscriber> subscribers_;  ///< by node
  std::map<std::string, std::shared_ptr<SimClient>> publishers_;
  std::uint64_t last_filter_ = 0;
  MessageId last_message_ = 0;
};

}  // namespace meshmq::sim
