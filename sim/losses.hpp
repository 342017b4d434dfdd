#pragma once
// Durable sessions whose nodes are lost.

#include "sim/crashes.hpp"

namespace meshmq::sim {

/// A node is lost for ever, or comes back with an old or an empty disk, or sleeps, or is cut from its
/// keeper. The next misfortune comes when all copies are complete again. Clients wander. Must hold, besides
/// what Crashes asks:
/// - A client finds its session at every node and gets QoS 2 once, unless a living node was out of reach.
class Losses final : public Crashes {
 public:
  Losses(std::uint64_t seed, std::uint64_t nodes, bool verbose);

 private:
  void misfortune() override;
  bool all_are_copied();
  void lose(const std::string& node);
  void return_with(const std::string& node, const Disk::Rows& rows);
  void cut_from_keeper(const std::string& node, Micros time);
  void remove(const std::string& node);
};

}  // namespace meshmq::sim
