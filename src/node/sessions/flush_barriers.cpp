#include "node/sessions/flush_barriers.hpp"

#include <variant>

#include "base/bytes.hpp"

namespace meshmq::node {

void FlushBarriers::begin(Now now) {
  asked_ = false;
  begun_ = now.mono;
  ++last_;
  waiting_.clear();
  std::string question;
  ByteWriter w(question);
  write(w, PeerFrame::flush_barrier);
  w.u64(last_);
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.running(node) && cluster_.send_message(node, question)) waiting_[node] = config_.workers;
  }
  waiting_[config_.name] = config_.workers;
  for (std::uint16_t i = 0; i < config_.workers; ++i)
    ports_.to_worker(WorkerIndex(i), SendFlushBarrier{Slot(i), last_});
}

void FlushBarriers::frame(const std::string& node, std::string_view bytes, Now) {
  ByteReader r(bytes.substr(1));
  const std::uint64_t round = r.u64();
  const auto slot = cluster_.slot_of(node);
  if (!r.ok() || !slot) return;
  for (std::uint16_t i = 0; i < config_.workers; ++i)
    ports_.to_worker(WorkerIndex(i), SendFlushBarrier{*slot, round});
}

void FlushBarriers::handle(const FlushBarrierPassed& m, Now) {
  const auto it = waiting_.find(m.node);
  if (m.round != last_ || it == waiting_.end()) return;
  if (--it->second > 0) return;
  waiting_.erase(it);
  end_if_passed();
}

void FlushBarriers::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerWent>(event.what) && waiting_.erase(event.node) > 0) end_if_passed();
}

void FlushBarriers::end_if_passed() {
  if (!waiting_.empty()) return;
  passed_ = last_;
  on_passed(last_);
}

void FlushBarriers::write_rows(Now now) {
  if (!waiting_.empty() && now.mono - begun_ >= patience) waiting_.clear();
  if (asked_ && waiting_.empty() && now.mono - begun_ >= interval) begin(now);
}

}  // namespace meshmq::node
