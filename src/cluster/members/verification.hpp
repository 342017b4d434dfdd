#pragma once
// `cluster verify`: checks that all running nodes hold the same rows.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <list>
#include "cluster/contract/wire.hpp"
#include "cluster/members/recount.hpp"
#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// Every node recomputes its checksums, and the requesting node compares them with the owners'. Rows may be
/// in flight, so a difference is checked again up to `tries` times, and a table that keeps changing is only
/// reported as busy. A replica that really differs is reported and told to fetch everything from its owner.
/// Thread rule: one owner.
class Verification {
 public:
  static constexpr int tries = 5;
  static constexpr Duration pause = std::chrono::milliseconds(400);
  static constexpr Duration answer_wait = std::chrono::seconds(5);

  explicit Verification(World& world) : world_(world) {}

  /// Ends in ClusterPorts::verified().
  void verify(OperationId operation, Now now);
  void handle(const std::string& node, const wire::VerifyRequest& frame);
  void handle(const std::string& node, const wire::VerifyReply& frame, Now now);
  void handle(const std::string& node, const wire::Resync& frame);
  void tick(Now now);
  /// Continues counting. True: call again without waiting for an event.
  [[nodiscard]] bool end_of_turn(Now now);
  /// How often this node has been asked to count its rows.
  std::uint64_t recounts() const { return recounts_; }

 private:
  struct Running {
    OperationId operation;
    std::uint64_t id = 0;
    int tries_left = tries;
    std::set<std::string> asked{};
    std::map<std::string, wire::VerifyReply> replies{};
    std::map<std::string, wire::VerifyReply> before{};  ///< of the previous round
    TimePoint deadline{};
    std::optional<TimePoint> again{};
  };

  struct Request {
    std::string node;
    std::uint64_t id = 0;
    Recount recount;
  };

  void ask(Running& running, Now now);
  void compare(Running& running, Now now);
  /// Returns the reply if one slice is enough; otherwise end_of_turn() delivers it to `node`.
  std::optional<wire::VerifyReply> count(const std::string& node, std::uint64_t id);

  World& world_;
  std::vector<Running> running_;
  std::list<Request> requests_;
  std::uint64_t last_id_ = 0;
  std::uint64_t recounts_ = 0;
};

}  // namespace meshmq::cluster
