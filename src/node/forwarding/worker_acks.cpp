#include "node/forwarding/worker_acks.hpp"

#include "base/bytes.hpp"

namespace meshmq::node {

std::uint64_t WorkerAcks::expect() {
  if (current_ == 0) current_ = ++last_id_;
  ++open_.try_emplace(current_, Open{sender_}).first->second.missing;
  return current_;
}

bool WorkerAcks::end_slowly() {
  broker::SessionJournal& journal = worker_.broker.journal();
  if (journal.owes_message()) journal.wait_for_message([this, id = expect()](Now) { confirm(id); });
  const Sender sender = std::exchange(sender_, {});
  if (current_ == 0 && sender.kind == Sender::Kind::worker) answer(sender);
  return current_ != 0;
}

void WorkerAcks::take(const Envelope& acks) {
  for (ByteReader r(acks.message->payload()); !r.at_end();) confirm(r.u64());
}

void WorkerAcks::confirm(std::uint64_t id) {
  const auto it = open_.find(id);
  if (it == open_.end() || --it->second.missing != 0) return;
  const Sender sender = it->second.sender;
  open_.erase(it);
  answer(sender);
}

void WorkerAcks::answer(Sender sender) {
  if (sender.kind != Sender::Kind::worker) return committed_(sender);
  if (sender.worker == worker_.self.value) return confirm(sender.id);
  ByteWriter(unsent_[sender.worker]).u64(sender.id);
}

}  // namespace meshmq::node
