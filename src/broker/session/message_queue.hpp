#pragma once
// Messages that wait for a session: its client is away, slow, or has a full window.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/time.hpp"
#include "broker/contract/outgoing.hpp"
#include "broker/contract/queue_priorities.hpp"
#include "broker/contract/ring.hpp"
#include "broker/session/paged_message.hpp"
#include "mqtt/types.hpp"

namespace meshmq::broker {

/// One line for each priority, nearly always one altogether. The line with the highest priority is served
/// first, but in each round not more than ten messages for each step of its priority, so that the others are
/// not starved (as in EMQ X 4.3). While the client is away each line is bounded by Config::queue_messages_max
/// (zone.*.max_mqueue_len): when it is full its oldest message makes room, so that a client which comes back
/// finds the newest. Bytes are bounded for all lines together. A topic has one priority, so its order is
/// kept. Owned by one session.
class MessageQueue {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  /// What the messages take, each as if nobody else had it.
  std::size_t bytes() const { return bytes_; }
  static std::size_t bytes_of(const mqtt::Message& message) { return message.footprint() + sizeof(Outgoing); }
  /// Of the line with this priority.
  std::size_t size(std::uint16_t priority) const {
    for (const Line& line : lines_) {
      if (line.priority == priority) return line.messages.size();
    }
    return 0;
  }

  /// Returns what was dropped to make room, the oldest message of the line, if any. `limit` 0: none.
  [[nodiscard]] Outgoing push(Outgoing outgoing, std::size_t limit, std::uint16_t priority = 0) {
    Line& line = line_of(priority);
    Outgoing dropped;
    if (limit != 0 && line.messages.size() >= limit) dropped = pop_from(line);
    ++size_;
    bytes_ += whole_footprint(outgoing) + sizeof(Outgoing);
    paged_count_ += outgoing.paged ? 1 : 0;
    if (outgoing.qos == mqtt::QoS::at_most_once) ++qos0_count_;
    line.messages.push_back(std::move(outgoing));
    return dropped;
  }
  /// Of the line with the lowest priority that has any.
  Outgoing pop_oldest() {
    MESHMQ_ASSERT(size_ != 0, "nothing waits");
    return pop_from(*std::find_if(lines_.rbegin(), lines_.rend(),
                                  [](const Line& line) { return !line.messages.empty(); }));
  }

  // --- a client that is there and does not keep up
  bool is_behind() const { return behind_since_ != TimePoint{}; }
  /// Returns since when.
  TimePoint falls_behind(TimePoint now) {
    if (!is_behind()) behind_since_ = now;
    return behind_since_;
  }
  void catches_up() {
    behind_since_ = {};
    given_up_ = false;
  }
  /// Publishers have waited for it, and do not again before it has caught up.
  bool given_up() const { return given_up_; }
  void give_up() { given_up_ = true; }
  /// With another connection.
  void begins_anew() { behind_since_ = {}; }
  /// What pop() gives next.
  const Outgoing& front() { return next().messages.front(); }
  Outgoing pop() {
    Line& line = next();
    --line.credit;
    return pop_from(line);
  }
  /// Line by line.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Line& line : lines_) line.messages.for_each(visit);
  }
  /// Calls edit(outgoing) for the first `depth` messages of each line. It may number them, and page them in
  /// or out.
  template <class Edit>
  void edit_front(std::size_t depth, Edit&& edit) {
    for (Line& line : lines_) {
      for (std::size_t i = 0; i < std::min(depth, line.messages.size()); ++i) {
        paged_count_ -= line.messages[i].paged ? 1 : 0;
        edit(line.messages[i]);
        paged_count_ += line.messages[i].paged ? 1 : 0;
      }
    }
  }
  bool has_paged() const { return paged_count_ != 0; }
  /// Takes out what the predicate wants, in order; the rest keeps its order.
  template <class Predicate>
  std::vector<Outgoing> take_if(Predicate&& wanted) {
    std::vector<Outgoing> taken;
    for (Line& line : lines_) {
      bool any = false;
      for (std::size_t i = 0; i < line.messages.size() && !any; ++i) any = wanted(line.messages[i]);
      if (!any) continue;
      for (std::size_t left = line.messages.size(); left > 0; --left) {
        Outgoing outgoing = pop_from(line);
        if (wanted(outgoing)) {
          taken.push_back(std::move(outgoing));
        } else {
          (void)push(std::move(outgoing), 0, line.priority);
        }
      }
    }
    return taken;
  }
  bool has_qos0() const { return qos0_count_ != 0; }
  /// Puts every message into the line that it has now; those of other lines stand behind.
  void arrange(const QueuePriorities& priorities) {
    if (lines_.size() <= 1 && priorities.empty()) return;
    MessageQueue arranged;
    arranged.given_up_ = given_up_;
    for (Line& line : lines_) {
      while (!line.messages.empty()) {
        Outgoing outgoing = line.messages.pop_front();
        const std::uint16_t priority = priorities.of(outgoing.message->topic());
        (void)arranged.push(std::move(outgoing), 0, priority);
      }
    }
    *this = std::move(arranged);
  }

 private:
  struct Line {
    std::uint16_t priority = 0;
    std::uint32_t credit = 0;  ///< messages that it may still send in this round
    Ring<Outgoing> messages{};
  };
  static constexpr std::uint32_t credit_per_step = 10;

  Line& line_of(std::uint16_t priority) {
    const auto at = std::find_if(lines_.begin(), lines_.end(),
                                 [&](const Line& line) { return line.priority <= priority; });
    if (at != lines_.end() && at->priority == priority) return *at;
    Line& line = *lines_.insert(at, Line{});
    line.priority = priority;
    return line;
  }
  Line& next() {
    MESHMQ_ASSERT(size_ != 0, "nothing waits");
    if (lines_.size() == 1) {
      lines_.front().credit = 1;
      return lines_.front();
    }
    const auto ready = [](const Line& line) { return !line.messages.empty() && line.credit != 0; };
    auto at = std::find_if(lines_.begin(), lines_.end(), ready);
    if (at == lines_.end()) {
      for (Line& line : lines_) line.credit = (std::uint32_t{line.priority} + 1) * credit_per_step;
      at = std::find_if(lines_.begin(), lines_.end(), ready);
    }
    return *at;
  }
  Outgoing pop_from(Line& line) {
    Outgoing outgoing = line.messages.pop_front();
    --size_;
    bytes_ -= whole_footprint(outgoing) + sizeof(Outgoing);
    paged_count_ -= outgoing.paged ? 1 : 0;
    if (outgoing.qos == mqtt::QoS::at_most_once) --qos0_count_;
    return outgoing;
  }

  std::vector<Line> lines_;  ///< the highest priority first
  std::size_t size_ = 0;
  std::size_t qos0_count_ = 0;
  std::size_t paged_count_ = 0;
  std::size_t bytes_ = 0;
  TimePoint behind_since_{};
  bool given_up_ = false;
};

}  // namespace meshmq::broker
