#pragma once
// Frees earlier settings that no connection or session uses any more.

#include <set>

#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

/// Marks the zones in use, in slices. A zone passes from a connection to its session, which may leave the
/// registry, so they are visited in this order. Thread rule: the owner of the World.
class UnusedZones {
 public:
  UnusedZones(World& world, SessionLife& life, SessionTransfer& transfer)
      : world_(world), life_(life), transfer_(transfer) {}

  /// Call after every change of settings. A pass that is under way starts over.
  void collect();

 private:
  bool advance(Budget& budget, Now now);
  void free_unmarked();

  World& world_;
  SessionLife& life_;
  SessionTransfer& transfer_;
  std::set<const Config*> used_;
  Jobs::Step channels_;
  Jobs::Step sessions_;
  bool is_job_ = false;
};

}  // namespace meshmq::broker
