#pragma once
// [cluster.partition_handling = pause_minority] A primary needs a majority to continue without a replica.

#include <cstdint>

#include "cluster/members/quorum.hpp"

namespace meshmq::node {

/// Nothing is committed in a term until a majority knows it, so no majority promotes a replica that lacks a
/// commit. The first round keeps an isolated primary in its old term: its disk then shows, also after a
/// restart, that the promoted replica has everything. Thread rule: one owner.
///
///     open --propose()--> proposed --begin()--> writing --announce()--> announced --> open
class TermGate {
 public:
  explicit TermGate(cluster::Quorum& quorum) : quorum_(quorum) {}

  bool is_open() const { return stage_ == Stage::open; }
  /// False: no majority is required, and the term may begin at once.
  bool propose() { return enter(Stage::proposed); }
  bool may_begin() const { return stage_ == Stage::proposed && quorum_.is_confirmed(round_); }
  cluster::Quorum::Round round() const { return round_; }
  void begin() { (void)enter(Stage::writing); }
  /// `reported`: the term is on disk, and has been sent to all peers.
  void advance(bool reported) {
    if (stage_ == Stage::writing && reported) (void)enter(Stage::announced);
    if (stage_ == Stage::announced && quorum_.is_confirmed(round_)) stage_ = Stage::open;
  }

 private:
  enum class Stage : std::uint8_t { open, proposed, writing, announced };

  bool enter(Stage stage) {
    if (!quorum_.enabled()) return false;
    stage_ = stage;
    round_ = quorum_.begin_round();
    return true;
  }

  cluster::Quorum& quorum_;
  Stage stage_ = Stage::open;
  cluster::Quorum::Round round_ = 0;
};

}  // namespace meshmq::node
