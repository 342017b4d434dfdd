#pragma once
// The turns of one worker's event loop.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "net/connection/connection_table.hpp"
#include "net/io/control_mailbox.hpp"
#include "net/io/doorbell.hpp"
#include "net/io/mailbox.hpp"
#include "net/io/poller.hpp"
#include "net/io/step_meter.hpp"
#include "net/io/tick_pace.hpp"
#include "net/loop/forward_transport.hpp"
#include "net/loop/link_table.hpp"
#include "net/loop/newcomer_share.hpp"
#include "net/loop/wake_moderation.hpp"
#include "net/loop/worker_thread.hpp"
#include "net/routes/route_table.hpp"
#include "node/contract/ports.hpp"
#include "node/worker.hpp"
#include "os/system_entropy.hpp"

namespace meshmq::net {

/// A turn: sleep until something happens, handle a bounded batch of it, hand everything on at once. In order:
/// sockets, mailboxes, then what they caused: forwarding frames, client output, mail to other threads. The
/// clock is read and the route table entered when the first event of a turn comes, not before: sleeping holds
/// nothing. Thread rule: the thread that serves it (see SharedThread), but for what is marked.
class WorkerLoop final : public WorkerScope,
                         public ConnectionHost,
                         public LinkHost,
                         public node::WorkerPorts {
 public:
  WorkerLoop(WorkerThread& owner, WorkerThreadOptions options, const SharedRouteTable& routes,
             ControlMailbox& control, ForwardTransport& transport, Logger log);
  ~WorkerLoop() override;

  /// Sets the other workers' loops. Call it before run().
  void set_peers(std::vector<WorkerLoop*> peers);
  /// Serves this loop alone, until stop() is called.
  void run();
  /// Releases all connections, links and queued messages.
  void clean_up();

  // --- the steps of run(), for a thread that serves several loops
  /// Pauses as long as `moderation` says, unless there is work. Mail needs no wake meanwhile.
  void rest(WakeModeration& moderation) const;
  /// Returns false if there is work. Otherwise the next mail wakes the poller.
  bool prepare_to_sleep();
  /// Handles what the poller has collected, the mail, and what was left over.
  void take_turn(WakeModeration& moderation);
  bool stopping() const { return stopping_; }
  std::uint64_t turn_ended_us() const { return turn_ended_us_; }

  // --- any thread
  void stop();
  /// Has run() call `interlude` once, outside of any turn.
  void between_turns(std::function<void()> interlude);
  /// A loop that sleeps takes the order after the next ring().
  void put(node::ToWorker message) { orders_.put(std::move(message)); }
  void ring() { doorbell_.ring(); }
  void put(MovedConnection connection);
  void put(Task task);
  /// Queues and empties `messages`. `told`: call the sender's uncongested() when the mailbox has drained.
  void put(std::vector<node::Envelope>& messages, std::size_t bytes, broker::WorkerIndex from, bool told);
  void put_uncongested();
  const MailboxLoad& load() const { return load_; }
  const StepMeter& steps() const { return steps_; }
  broker::WorkerIndex index() const { return options_.self; }
  WorkerThreadStats stats() const;

  // --- its own thread
  Poller& poller() { return poller_; }
  ConnectionTable& connections() { return connections_; }
  LinkTable& links() { return links_; }

  // --- WorkerScope
  node::Worker& worker() override { return *worker_; }
  Now now() override { return turn(); }

  // --- ConnectionHost, LinkHost
  Now turn() override;
  broker::Broker& broker() override { return worker_->broker(); }
  void hand_over(broker::WorkerIndex home, MovedConnection connection) override;

  // --- node::WorkerPorts
  Entropy& entropy() override { return entropy_; }
  bool to_worker(broker::WorkerIndex worker, node::Envelope envelope) override;
  void to_control(node::ToControl message) override;
  void dial(cluster::Slot slot, const std::string& node) override;
  std::size_t link_send(node::LinkId link, Gathered frame) override;
  void link_close(node::LinkId link) override;
  void turn_at(TimePoint time) override {
    poller_.at(time, [this] { turn(); });
  }
  const Histogram* turn_times() const override { return &turn_times_; }

 private:
  static constexpr int looks_max = 3;
  // The most messages from other workers that one iteration handles.
  static constexpr std::size_t messages_max = 512;
  static constexpr std::size_t message_bytes_max = 256 * 1024;
  /// The time per iteration for the control thread's orders, which may take long (all retained messages for a
  /// new subscriber). Clients are served in between.
  static constexpr std::uint64_t orders_us_max = 2000;
  /// Messages for another worker go at the end of the turn, or when there are so many: it can begin with
  /// them.
  static constexpr std::size_t outbox_messages_max = 256;

  /// Messages of this turn for one other worker.
  struct HintedHandoff {
    std::vector<node::Envelope> messages;
    std::size_t bytes = 0;
    bool told = false;  ///< the worker has been told to pause
  };

  /// Whether work is left over from the previous iteration.
  bool busy() const {
    return connections_.dirty() || taken_at_ < taken_messages_.size() || orders_at_ < taken_orders_.size() ||
           worker_->has_work();
  }
  bool mail() const;
  void handle_events();
  void gather_more();
  void read_mail();
  void read_orders();
  void read_messages();
  void tell_waiting_senders();
  void send_outbox(broker::WorkerIndex worker);
  void hand_on();
  void send_mail();
  void end_turn();
  void tell_of_turn(WakeModeration& moderation) const;
  void set_tick();
  void note_activity();

  WorkerThread& owner_;
  const WorkerThreadOptions options_;
  const SharedRouteReader& routes_;
  ControlMailbox& control_;
  ForwardTransport& transport_;
  Logger log_;

  Poller poller_;
  TickPace pace_;
  NewcomerShare newcomers_;
  std::uint64_t ticks_set_ = 0;  ///< only the last one counts
  ConnectionTable connections_;
  LinkTable links_;
  os::SystemEntropy entropy_;
  std::unique_ptr<node::Worker> worker_;
  std::vector<WorkerLoop*> peers_;
  std::vector<HintedHandoff> outboxes_;  ///< one for each worker of the node
  std::vector<node::ToControl> to_control_;

  bool in_turn_ = false;
  bool ending_turn_ = false;  ///< the route table has been left
  bool left_over_ = false;    ///< busy(), when the last turn ended
  bool has_chores_ = false;   ///< in this turn: orders, tasks or a tick
  bool stopping_ = false;
  Now now_;
  std::uint64_t turn_began_us_ = 0;
  std::uint64_t turn_ended_us_ = 0;
  std::function<void()> interlude_;
  Histogram turn_times_;
  StepMeter steps_{"worker " + std::to_string(options_.self.value), log_};

  // --- from other threads
  Doorbell doorbell_;
  Mailbox<node::ToWorker> orders_;
  Mailbox<MovedConnection> arrivals_;
  Mailbox<Task> tasks_;
  Mailbox<node::Envelope> messages_;
  Mailbox<broker::WorkerIndex> waiting_senders_;  ///< told to pause because of this mailbox
  MailboxLoad load_;
  std::atomic<bool> uncongested_{false};
  // Batches taken from the mailboxes; members, so that their memory is reused.
  std::vector<node::ToWorker> taken_orders_;
  std::vector<MovedConnection> taken_arrivals_;
  std::vector<Task> taken_tasks_;
  std::vector<node::Envelope> taken_messages_;
  std::vector<broker::WorkerIndex> taken_senders_;
  std::size_t taken_at_ = 0;   ///< how many messages have been delivered
  std::size_t orders_at_ = 0;  ///< how many orders have been carried out

  Counter turns_;
  Counter link_turns_;
  Counter busy_us_;
  Counter solo_us_;
  Counter link_count_;
};

}  // namespace meshmq::net
