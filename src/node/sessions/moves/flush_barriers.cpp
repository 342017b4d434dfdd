#include "node/sessions/moves/flush_barriers.hpp"

#include <fmt/ranges.h>

#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/coverage_marks.hpp"
#include "node/contract/flush_barrier.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

void FlushBarriers::begin(Now now) {
  asked_ = false;
  begun_ = now.mono;
  if (waiting_.size() == open_flush_rounds_max) waiting_.erase(waiting_.begin());
  auto& waiting = waiting_[++last_];
  std::string question;
  ByteWriter w(question);
  write(w, PeerFrame::flush_barrier);
  w.u64(last_);
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.running(node) && cluster_.send_message(node, question)) waiting[node] = config_.workers;
  }
  waiting[config_.name] = config_.workers;
  for (std::uint16_t i = 0; i < config_.workers; ++i)
    ports_.to_worker(WorkerIndex(i), SendFlushBarrier{Slot(i), last_});
}

void FlushBarriers::announce_overdue() {
  const std::string bytes(1, static_cast<char>(PeerFrame::barrier_overdue));
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.has_feature(node, cluster::wire::feature_recovery)) (void)cluster_.send_message(node, bytes);
  }
}

void FlushBarriers::frame(const std::string& node, std::string_view bytes, Now) {
  ByteReader r(bytes.substr(1));
  const std::uint64_t round = r.u64();
  const auto slot = cluster_.slot_of(node);
  if (slot && static_cast<PeerFrame>(bytes.front()) == PeerFrame::barrier_overdue)
    return tell_workers(ports_, config_.workers, RepeatReplay{*slot});
  if (!r.ok() || !slot) return;
  for (std::uint16_t i = 0; i < config_.workers; ++i)
    ports_.to_worker(WorkerIndex(i), SendFlushBarrier{*slot, round});
}

void FlushBarriers::handle(const FlushBarrierPassed& m, Now) {
  const auto round = waiting_.find(m.round);
  if (round == waiting_.end()) return;
  const auto it = round->second.find(m.node);
  if (it == round->second.end() || --it->second > 0) return;
  round->second.erase(it);
  end_if_passed();
}

void FlushBarriers::peer(const PeerEvent& event, Now) {
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  for (auto& [round, nodes] : waiting_) nodes.erase(event.node);
  end_if_passed();
}

void FlushBarriers::end_if_passed() {
  for (const auto& [round, nodes] : waiting_) {
    if (nodes.empty()) passed_ = round;
  }
  if (std::erase_if(waiting_, [this](const auto& item) { return has_passed(item.first); }) != 0)
    on_passed(passed_);
}

void FlushBarriers::write_rows(Now now) {
  // MoveGate delays a CONNACK until its round has passed, which therefore must not wait for the next tick.
  const Duration gap = asked_ && config_.pauses_minority() ? Duration(0) : interval;
  if (asked_ && now.mono - begun_ >= (waiting_.empty() ? gap : barrier_timeout)) begin(now);
}

void FlushBarriers::note_timeout(std::uint64_t round) {
  ++timeouts_;
  std::vector<std::string_view> late;
  if (const auto oldest = waiting_.lower_bound(round); oldest != waiting_.end()) {
    for (const auto& [node, workers] : oldest->second) late.push_back(node);
  }
  if (late.empty()) late.push_back(config_.name);  // the round has not even begun
  log_.warning(
      "Sessions resume without waiting further for {}: cluster.replay_wait = {} ms has elapsed. "
      "Messages that are still buffered there can arrive after newer ones",
      fmt::join(late, ", "), timeout().count());
}

bool FlushWait::is_over(Now now) {
  if (round_ == 0) {
    round_ = barriers_.ask();
    since_ = now.mono;
  }
  const bool passed = barriers_.has_passed(round_);
  const bool over = passed || since_ + barriers_.timeout() <= now.mono;
  if (over && !passed) barriers_.note_timeout(round_);
  if (!over && since_ + Config::replay_wait_default < now.mono)
    barriers_.log().mark(marks::slow_replay_awaited);
  if (over) round_ = 0;
  // A barrier can be lost with a link.
  if (!over && since_ + FlushBarriers::barrier_timeout <= now.mono) barriers_.ask();
  return over;
}

}  // namespace meshmq::node
