#include "sim/combined/interrupted_moves.hpp"

namespace meshmq::sim {

void stop_before_request_arrives(Combined& run) {
  const std::vector<std::string>& nodes = run.nodes();
  run.keep_connections();
  run.visit(0, nodes[1], true);
  run.wait(2_s);
  run.partition(nodes[2], nodes[3], 8_s);
  run.wait(2900_ms);
  run.visit(0, nodes[2], true);
  run.wait(1600_ms);
  run.stop(nodes[1], [&run] { run.start(run.nodes()[1]); });
  run.wait(6_s);
}

void lose_power_during_move(Combined& run) {
  const std::vector<std::string>& nodes = run.nodes();
  run.keep_connections();
  run.visit(0, nodes[1], true);
  run.wait(2_s);
  run.take_offline(0, 1_s);
  run.wait(500_ms);
  run.stop_publishing();
  run.visit(0, nodes[2], true);
  run.wait(15_ms + run.up_to(40_ms));
  run.power_off(nodes[2], 12_s);
  run.visit(0, nodes[0], true);
  run.wait(13_s);
}

}  // namespace meshmq::sim
