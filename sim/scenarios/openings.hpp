#pragma once
// The first second of nodes that start: whoever comes to them then is served as anywhere else.

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/client.hpp"
#include "sim/process.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

/// Two to four nodes, joined by an operator or by discovery, with a reader on each. One or two of them end,
/// by a crash or cleanly, and start again; or a new one finds the others; sometimes another one stands still
/// meanwhile. A publisher comes to each of them as soon as it is open. Must hold:
/// - What was acknowledged to it reaches all readers on nodes that were running and could be reached.
/// - Bans and retained messages of the time when the node was away are there when it opens.
/// - Nodes open within Config::start_wait, whatever the others do.
class Openings final : public Scenario {
 public:
  Openings(std::uint64_t seed, bool verbose);
  ~Openings() override;

  Outcome run();
  Result<cluster::Discovered> discover(const std::string& node) override;

 private:
  struct Opened {
    std::shared_ptr<SimClient> publisher;
    Micros started = 0;
    Micros open = -1;
    std::set<MessageId> acknowledged{};
  };

  void build();
  std::shared_ptr<SimClient> make_client(const std::string& id, std::set<MessageId>* acknowledged);
  void start(const std::string& node);
  void seat_readers();
  void pass(Micros time) { scheduler.run_until(scheduler.now_us() + time); }
  std::string pick(const std::set<std::string>& not_these);
  std::set<std::string> end_some();
  void write_meanwhile(const std::string& node);
  void watch(const std::string& node);
  void publish(const std::string& node);
  void check_tables(const std::string& node);
  void check_readers(const std::set<std::string>& excused);
  void round();

  bool finds_others_ = false;
  std::map<std::string, node::Config> configs_;
  std::uint64_t starts_ = 0;
  std::map<std::string, std::shared_ptr<SimClient>> readers_;  ///< by node
  std::map<std::string, Opened> opened_;                       ///< of this round
  std::set<MessageId> kept_;                                   ///< retained messages that were acknowledged
  MessageId retained_ = 0;
  MessageId last_message_ = 0;
  std::uint64_t rounds_ = 0;
};

}  // namespace meshmq::sim
