#pragma once
// A queue on the worker that has its lane.

#include <map>
#include <memory>

#include "broker/contract/queues/backlog.hpp"
#include "broker/queues/lease_outbox.hpp"
#include "broker/queues/queue_lane.hpp"

namespace meshmq::broker {

class Publishing;

/// Connects Leases to the lane and to the consumers' workers, and applies the queue's limits. Nothing here is
/// stored: when the lane moves, consumers attach again and claim their leases, and failure counts restart.
/// Thread rule: one owner.
class ServedQueue {
 public:
  /// `session` is the lane. Once that has left the registry, only serves() and dismiss_consumers() may be
  /// called.
  ServedQueue(World& world, Publishing& publishing, LeaseOutbox& outbox, Session& session,
              const DeclaredQueue& queue);
  ServedQueue(const ServedQueue&) = delete;
  ServedQueue& operator=(const ServedQueue&) = delete;

  /// False: this object must be replaced.
  bool serves(const Session& session, const DeclaredQueue& queue) const;
  void update(const DeclaredQueue& queue) { queue_ = queue; }

  void handle(WorkerAddress from, const LeaseSignal& signal, Now now);
  void node_down(std::uint16_t node);
  /// Has them attach again at once, wherever the lane is now.
  void dismiss_consumers();
  /// Does one slice of work; SessionRegistry::note_fed() asks for the next.
  void run(Now now);
  void tick(Now now);

  QueueStats stats() const;
  /// It needs no tick() before something arrives.
  bool is_idle() const;

  // --- for Backlogs
  struct LeaseState {
    LeaseNumber number = 0;
    bool waiting = false;
    std::uint32_t deliveries = 0;
  };
  /// By LoadedMessage::slot.
  using LeaseStates = std::map<mqtt::PacketId, LeaseState>;
  LeaseStates lease_states() const;
  void erase_waiting(LeaseNumber number);
  /// A paused queue grants no leases.
  void set_paused(bool paused);

 private:
  struct Attachment {
    WorkerAddress worker;
    std::uint64_t sent = 0;
    std::uint64_t received = 0;
    TimePoint heard_at{};
  };
  enum class Commit : std::uint8_t { pending, done, refused };

  void send(ConsumerId id, LeaseSignal signal);
  void detach(ConsumerId id, LeaseOutcome outcome);
  template <class Which>
  void detach_if(Which&& which);
  void settle(ConsumerId id, LeaseNumber number, LeaseOutcome outcome, Now now);
  void handle_claim(const LeaseSignal& signal, Now now);

  /// These return false if there is nothing more to do for now.
  bool load(Now now);
  bool drop_one(Now now);
  bool drop_outdated_parked(Now now);
  bool lease_one(Now now);
  bool hand_over_one(Now now);

  std::optional<LeaseNumber> front(Now now);
  bool is_outdated(const mqtt::Message& message, Now now) const;
  bool is_past_retention(WallMillis created_at, Now now) const;
  bool exceeds_limits(std::size_t more) const;
  /// `outdated` is nullptr for an overflow.
  void count_dropped(const mqtt::Message* outdated, Now now);
  /// Applies the current limit of clean returns, and warns once if it defeats max_deliveries.
  void note_clean_return(LeaseNumber number);
  void report_drops(Now now);
  bool evict(Now now);
  void erase(LeaseNumber number);
  void begin_transfer(Now now);
  void end_transfer();
  void postpone_transfer();

  World& world_;
  Publishing& publishing_;
  LeaseOutbox& outbox_;
  Session& session_;
  const std::uint32_t serial_;
  DeclaredQueue queue_;
  QueueLane lane_;
  Leases leases_;
  std::map<ConsumerId, Attachment> attachments_;
  std::unordered_map<std::uint64_t, LeaseNumber> inherited_;  ///< by message ID
  TimePoint claims_end_at_{};
  /// Withdrawn messages on their way to the dead letters or a successor. They are erased once committed
  /// there.
  std::vector<LeaseNumber> transfers_;
  std::size_t submitted_ = 0;       ///< the transfers at the front that `commit_` is about
  std::shared_ptr<Commit> commit_;  ///< shared with a completion that may outlive this object
  bool paused_ = false;
  bool warned_of_returns_ = false;
  QueueStats totals_;
  std::uint64_t unreported_outdated_ = 0;
  std::uint64_t unreported_letters_ = 0;
  TimePoint report_at_{};
};

}  // namespace meshmq::broker
