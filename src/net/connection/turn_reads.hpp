#pragma once
// Counts the clients that were read in one event-loop iteration.

#include <cstdint>

#include "broker/contract/ports.hpp"

namespace meshmq::net {

struct TurnReads {
  std::uint64_t count = 0;
  std::uint64_t speakers = 0;  ///< a bit for each connection; ids that differ by 64 share one
  bool newcomers = false;      ///< connections were accepted

  void add(broker::ConnId conn) {
    ++count;
    speakers |= std::uint64_t{1} << conn.value % 64;
  }
};

}  // namespace meshmq::net
