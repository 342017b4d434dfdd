#pragma once
// What the pure node needs from the shell (real sockets, mailboxes, files) or from the simulator.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/entropy.hpp"
#include "base/gathered.hpp"
#include "base/result.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/verify_report.hpp"
#include "node/contract/envelope.hpp"
#include "node/contract/fwd.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/store.hpp"

namespace meshmq::node {

/// The outputs of one worker, apart from its clients (broker::Output). Never calls back from within a call.
class WorkerPorts {
 public:
  virtual ~WorkerPorts() = default;
  virtual Entropy& entropy() = 0;
  /// One copy for another worker of this node. Returns true if that mailbox is above its high watermark; the
  /// shell calls Worker::uncongested() when it has room again.
  virtual bool to_worker(WorkerIndex worker, Envelope envelope) = 0;
  virtual void to_control(ToControl message) = 0;
  /// Opens this worker's forwarding link to a node. Answered by Worker::link_up() or Worker::link_down().
  virtual void dial(Slot slot, const std::string& node) = 0;
  /// Queues one forwarding frame; returns the bytes now waiting on that link.
  virtual std::size_t link_send(LinkId link, Gathered frame) = 0;
  virtual void link_close(LinkId link) = 0;
  /// Schedules an iteration of the event loop at that time, even without an event.
  virtual void turn_at(TimePoint time) = 0;
  /// The durations of this worker's loop iterations; nullptr: not measured.
  virtual const Histogram* turn_times() const { return nullptr; }
};

using cluster::LinkError;

/// The outputs of the control core. Never calls back from within a call.
class ControlPorts : public StorePort {
 public:
  virtual Entropy& entropy() = 0;
  virtual void to_worker(WorkerIndex worker, ToWorker message) = 0;
  /// The disk of durable sessions, which answers with JournalStored; nullptr: there is none.
  virtual JournalPort* journal_disk() { return nullptr; }
  /// Opens the control link to a node. Answered by Control::link_up() or Control::link_down().
  virtual void dial(const std::string& node) = 0;
  /// Ends the control link after what was sent has been written; Control::link_down() follows.
  virtual void hang_up(const std::string& node) = 0;
  /// Sends one frame, in order. It is dropped silently if the link is gone, which link_down() reports.
  virtual void send(const std::string& node, std::string frame) = 0;
  /// Whether bulk transfers to this node should wait. If so, end_of_turn() is called when they may go on.
  virtual bool is_congested(const std::string& /*node*/) { return false; }
  /// That node's workers were heard just now, however silent its control link is.
  virtual bool workers_respond(const std::string& /*node*/) const { return false; }
  /// Tests whether this node can open a link to that one, and closes it. Answered by Control::called_back().
  virtual void call_back(const std::string& /*node*/) {}
  /// Replaces the node's saved state (membership). It is durable on return.
  virtual void save(std::string image) = 0;
  /// An operator's command is done. The error text is shown to the operator, e.g. `{node_down,'n@h'}` plus a
  /// reason.
  virtual void operation_done(OperationId operation, Result<void> result) = 0;
  /// A request from another node's shell; answered with PeerCalls::answer().
  virtual void peer_asks(const PeerCall&, std::string /*question*/) {}
  /// The result of PeerCalls::ask().
  virtual void peer_answered(OperationId, Result<std::string>) {}
  /// The result of Control::verify().
  virtual void verified(OperationId, const cluster::VerifyReport&) {}
  /// Describes a partition for operators, as this node sees it; empty: it has ended.
  virtual void partition_alarm(const std::string&) {}
  /// Control::shared_settings() has changes. Called once per iteration until they are taken.
  virtual void settings_changed() {}
  /// The names of all traces, running or not. Stored lines of other traces may be deleted.
  virtual void traces_changed(const std::vector<std::string>&) {}
  // --- automatic discovery: cluster::DiscoveryPorts
  /// Answered by Control::discovered().
  virtual void ask_provider() {}
  virtual void discovery_settled() {}
  virtual void discovery_withdraw() {}
  /// Checks the password against the hashes, which is slow. Answered by Control::password_checked().
  virtual void check_password(PasswordCheckId, std::string /*password*/,
                              std::vector<std::string> /*hashes*/) {}
  /// All workers have answered, or the query has timed out with fewer replies.
  virtual void query_done(OperationId operation, std::vector<QueryReply> replies) = 0;
};

inline void tell_workers(ControlPorts& ports, std::uint16_t workers, const ToWorker& message) {
  for (std::uint16_t i = 0; i < workers; ++i) ports.to_worker(WorkerIndex(i), message);
}

}  // namespace meshmq::node
