#pragma once
// Acknowledgements between workers: when all durable sessions of this node have committed a message.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>

#include "broker/journal/session_journal.hpp"
#include "node/contract/control_message.hpp"
#include "node/contract/envelope.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

/// A message is dispatched between begin() and end(): to this worker's sessions, whose commit is awaited, and
/// to other workers, which acknowledge it. A node without durable sessions requests no acknowledgements.
/// Thread rule: one owner.
class WorkerAcks {
 public:
  /// The party that waits for a message's commit.
  struct Sender {
    enum class Kind : std::uint8_t { nobody, publisher, link, worker, late, group_hint, barrier };
    Kind kind = Kind::nobody;
    std::uint64_t id = 0;  ///< token, frame or acknowledgement
    std::uint16_t worker = 0;
  };

  /// `committed` is called for publishers, links and hints; workers are answered from here.
  WorkerAcks(const WorkerContext& worker, std::function<void(Sender)> committed)
      : worker_(worker), committed_(std::move(committed)) {}

  void set_asking(bool on) { asking_ = on; }
  bool is_asking() const { return asking_; }
  void begin(Sender sender) {
    sender_ = sender;
    current_ = 0;
    if (journal_ == nullptr) journal_ = &worker_.broker.journal();
    journal_->begin_message();
  }
  /// For an envelope of the message being dispatched. `always`: also on a node without durable sessions.
  WorkerAck ask(bool always) {
    if (!(asking_ || always) || sender_.kind == Sender::Kind::nobody) return {};
    return {expect(), worker_.self.value};
  }
  /// For an envelope that is sent on its own.
  WorkerAck ask_for(Sender sender) {
    open_.try_emplace(++last_id_, Open{sender, 1});
    return {last_id_, worker_.self.value};
  }
  /// True: the sender must wait.
  bool end() {
    const bool nobody_waits =
        current_ == 0 && sender_.kind != Sender::Kind::worker && !journal_->owes_message();
    if (!nobody_waits) return end_slowly();
    sender_.kind = Sender::Kind::nobody;
    return false;
  }

  void take(const Envelope& acks);
  /// Calls send(worker, envelope) for each worker that is owed acknowledgements.
  template <class Send>
  void flush(Send&& send) {
    if (unsent_.empty()) return;
    for (const auto& [worker, ids] : std::exchange(unsent_, {}))
      send(worker, Envelope{mqtt::Message::make({.topic = worker_acks_topic, .payload = ids})});
  }

 private:
  struct Open {
    Sender sender;
    std::uint32_t missing = 0;
  };

  bool end_slowly();
  std::uint64_t expect();
  void confirm(std::uint64_t id);
  void answer(Sender sender);

  const WorkerContext worker_;
  std::function<void(Sender)> committed_;
  broker::SessionJournal* journal_ = nullptr;  ///< the broker's, which is constructed later
  bool asking_ = false;
  Sender sender_;
  std::uint64_t current_ = 0;  ///< 0: the message being dispatched waits for nothing
  std::uint64_t last_id_ = 0;
  std::unordered_map<std::uint64_t, Open> open_;
  std::map<std::uint16_t, std::string> unsent_;
};

}  // namespace meshmq::node
