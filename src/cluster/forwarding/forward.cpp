#include "cluster/forwarding/forward.hpp"

namespace meshmq::cluster {

void ForwardSender::push_unnumbered(const mqtt::MessagePtr& message, std::string_view picks) {
  if (ready_) return add_to_batch(false, message, picks);
  unnumbered_.push_back({message, std::string(picks)});
  queued_bytes_ += unnumbered_.back().size();
}

void ForwardSender::push_numbered(ForwardToken token, Now now, const mqtt::MessagePtr& message,
                                  std::string picks) {
  if (message && !message->occasional()) busy_until_ = now.mono + silence_;
  if (ready_) add_to_batch(true, message, picks, silence_ != Duration(0) && busy_until_ <= now.mono);
  ++next_seq_;
  unacknowledged_.push_back({message, std::move(picks), token, now.mono});
  queued_bytes_ += unacknowledged_.back().size();
}

void ForwardSender::add_to_batch(bool numbered, const mqtt::MessagePtr& message, std::string_view picks,
                                 bool marks) {
  batch_.add(numbered, message.get(), picks, marks);
  if (batch_.size() < frame_bytes) return;
  queued_bytes_ += batch_.size();
  full_batches_.push_back(std::exchange(batch_, {}));
}

Gathered ForwardSender::take_frame(WallMillis sent_at) {
  lent_.clear();
  if (!full_batches_.empty()) {
    lent_ = std::move(full_batches_.front());
    full_batches_.pop_front();
    queued_bytes_ -= lent_.size();
  } else if (batch_.size() != 0) {
    std::swap(lent_, batch_);
  } else {
    return {};
  }
  sent_until_ = batch_first_seq_ + lent_.numbered() - 1;
  return lent_.finish(std::exchange(batch_first_seq_, sent_until_ + 1), sent_at);
}

// ---------------------------------------------------------------- the link

std::string ForwardSender::link_up(WallMillis sent_at) {
  link_down();
  return encode_forward_hello(hello_, sent_at);
}

void ForwardSender::link_down() {
  ready_ = false;
  for (const ForwardBatch& batch : full_batches_) queued_bytes_ -= batch.size();
  full_batches_.clear();
  batch_.clear();
}

std::vector<ForwardToken> ForwardSender::welcome(std::uint64_t last_received) {
  link_down();
  auto settled = acknowledge(last_received);
  ready_ = true;
  // Messages that were in flight are resent in order, before anything new.
  batch_first_seq_ = first_unacknowledged();
  for (const Queued& queued : unacknowledged_) add_to_batch(true, queued.message, queued.picks);
  for (const Queued& queued : std::exchange(unnumbered_, {})) {
    queued_bytes_ -= queued.size();
    add_to_batch(false, queued.message, queued.picks);
  }
  return settled;
}

// ---------------------------------------------------------------- removing numbered messages

void ForwardSender::pop_oldest() {
  queued_bytes_ -= unacknowledged_.front().size();
  unacknowledged_.pop_front();
}

std::vector<ForwardToken> ForwardSender::acknowledge(std::uint64_t seq) {
  std::vector<ForwardToken> settled;
  for (; !unacknowledged_.empty() && first_unacknowledged() <= seq; pop_oldest()) {
    if (unacknowledged_.front().token != 0) settled.push_back(unacknowledged_.front().token);
  }
  return settled;
}

std::vector<ForwardToken> ForwardSender::expire(Now now) {
  std::vector<ForwardToken> dropped;
  if (ready_) return dropped;
  for (; !unacknowledged_.empty() && unacknowledged_.front().since + keep_ <= now.mono; pop_oldest()) {
    if (unacknowledged_.front().message) dropped.push_back(unacknowledged_.front().token);
  }
  return dropped;
}

std::vector<ForwardToken> ForwardSender::clear() {
  link_down();
  std::vector<ForwardToken> dropped;
  for (const Queued& queued : std::exchange(unacknowledged_, {})) {
    if (queued.message) dropped.push_back(queued.token);
  }
  unnumbered_.clear();
  queued_bytes_ = 0;
  return dropped;
}

}  // namespace meshmq::cluster
