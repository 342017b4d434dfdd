#include "node/retained_and_delayed.hpp"

#include <functional>
#include <string>
#include <utility>

#include "base/coverage_marks.hpp"
#include "node/cluster_status.hpp"
#include "node/contract/peer_gate.hpp"
#include "node/memory_guard.hpp"
#include "node/tables/copy_gate.hpp"
#include "node/tables/deferred_message.hpp"
#include "node/tables/shared_writer.hpp"
#include "node/wills/wills.hpp"

namespace meshmq::node {

using broker::PublishRefusal;

namespace {

/// The clock offsets of the nodes that accepted delayed messages.
TakersClocks takers_clocks(const cluster::Cluster& cluster) {
  return {[&cluster](const std::string& node) { return cluster.clocks().ahead_of(node); },
          [&cluster] { return cluster.clocks().behind(); }};
}

/// The shared row that was written last; none if cluster.forward_ack is off.
WrittenRow awaited_row(const Config& config, const cluster::Cluster& cluster) {
  if (!config.forward_ack) return {};
  return {cluster.replicator().last(), cluster.last_shared_time()};
}

}  // namespace

/// The publishers whose messages are being replicated.
struct RetainedAndDelayed::Gates {
  struct Delaying {
    Publisher publisher;
    std::uint64_t change = 0;  ///< the change number to wait for on disk
    TimePoint deadline{};
    bool admitted = false;
    WrittenRow row{};
  };
  struct Retaining {
    Publisher publisher;
    std::uint64_t change = 0;
    TimePoint deadline{};
  };

  Gates(cluster::Cluster& cluster, const StoreWriter& store)
      : delaying(cluster), delayed_copies(cluster), delayed_here(store), retained_copies(cluster) {}

  PeerGate<Delaying> delaying;
  CopyGate<Delaying> delayed_copies;
  DiskGate<Delaying> delayed_here;  ///< replicated; waiting for the disk
  CopyGate<Retaining> retained_copies;
};

RetainedAndDelayed::RetainedAndDelayed(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                                       SharedTables& tables, SharedWriter& writer, StoreWriter& store,
                                       const MemoryGuard& memory, Submissions& submissions,
                                       const SilenceJudge& silence, Logger log, Now now)
    : config_(config),
      ports_(ports),
      cluster_(cluster),
      store_(store),
      memory_(memory),
      submissions_(submissions),
      silence_(silence),
      log_(log),
      retained_(config.retained_lifetime),
      retainer_(config, retained_, writer, log),
      delayed_(
          config,
          [this, &writer](std::string_view key, std::string_view value, Now at) {
            writer.write(SharedTable::delayed, delayed_.rows(), key, value, at);
          },
          log, now, takers_clocks(cluster)),
      gates_(std::make_unique<Gates>(cluster, store)),
      overdue_(store),
      retaining_(store) {
  tables.add(SharedTable::retained, retained_);
  tables.add(SharedTable::delayed, delayed_.rows());
}

RetainedAndDelayed::~RetainedAndDelayed() = default;

void RetainedAndDelayed::undo_refuted(Wills& wills) {
  retained_.on_clearing_will = std::bind_front(&Wills::cleared, &wills);
  retained_.on_deletion = std::bind_front(&Wills::deleted, &wills);
  wills.on_wrongly_deleted = [this](const mqtt::MessagePtr& previous) {
    refuted_[std::string(previous->topic())] = {{}, previous};
  };
  retained_.on_will = [this, &wills](const mqtt::MessagePtr& will, const mqtt::MessagePtr& previous,
                                     cluster::RowStamp of_previous) {
    if (!wills.refutes(*will, previous.get(), of_previous)) return;
    RefutedWill& refuted = refuted_[std::string(will->topic())];
    // Several nodes may have published the same will.
    if (refuted.will.get() != previous.get()) refuted.previous = previous;
    refuted.will = will;
  };
}

// ---------------------------------------------------------------- delayed messages

void RetainedAndDelayed::handle(const DelayRequest& m, Now now) {
  const bool taken = delayed_.add(readable_by_all(cluster_, m.message), m.due, now, m.admitted);
  if (m.token == 0) return;
  if (!taken) return ports_.to_worker(m.worker, DelayDone{m.token, PublishRefusal::delayed_full});
  const Duration timeout = config_.forward_ack_wait;
  gates_->delaying.wait(
      {{m.worker, m.token}, store_.last(), now.mono + timeout, m.admitted, awaited_row(config_, cluster_)},
      config_.forward_ack ? timeout : Duration(0), now);
}

void RetainedAndDelayed::tick(Now now) {
  if (!delayed_.any_due(now) || submissions_.paused()) return;
  const bool outdated = !silence_.can_judge(now);
  // A peer that does not hear of a publication would repeat it.
  if (outdated && (cluster_.is_fenced() || !cluster_.everybody_runs()))
    return log_.mark(marks::judgement_postponed);
  delayed_.tick(
      cluster_status(config_.name, cluster_).running_nodes, cluster_.membership().alone(),
      [&](const mqtt::MessagePtr& message, const std::string& key) { publish_delayed(message, key, now); },
      now, outdated);
}

void RetainedAndDelayed::publish_delayed(const mqtt::MessagePtr& message, const std::string& key, Now now) {
  const auto done = [this, key](PublishRefusal refusal, Now at) {
    delayed_.published(key, refusal == PublishRefusal::none || refusal == PublishRefusal::invalid_delay, at);
  };
  submissions_.submit(message, broker::Origin::delayed, done, now);
}

void RetainedAndDelayed::announce_refusal() {
  PublishRefusal refusal = delayed_.is_full() ? PublishRefusal::delayed_full : PublishRefusal::none;
  if (store_.failing() || !overdue_.empty()) refusal = PublishRefusal::delayed_disk;
  if (std::exchange(announced_, refusal) != refusal)
    tell_workers(ports_, config_.workers, DelayedRefusal{refusal});
}

bool RetainedAndDelayed::answer_waiting(Now now) {
  const std::uint64_t logged = cluster_.replicator().last();
  answer_delaying(now);
  stored(now);
  if (const bool congested = cluster_.replicator().is_congested();
      std::exchange(congested_, congested) != congested)
    tell_workers(ports_, config_.workers, TablesCongested{congested});
  // A gate may have repeated rows.
  return cluster_.replicator().last() != logged;
}

void RetainedAndDelayed::answer_delaying(Now now) {
  overdue_.open(now, [this](const Publisher& publisher, bool) {
    ports_.to_worker(publisher.worker, DelayDone{publisher.token});
  });
  // Workers learn of a full table before the publisher that has filled it can send its next message.
  announce_refusal();
  gates_->delaying.open(
      now, [this](const Gates::Delaying& one) { gates_->delayed_copies.wait(one, one.row, one.deadline); });
  gates_->delayed_copies.open(
      now, [this](const Gates::Delaying& one) { gates_->delayed_here.wait(one, one.change, one.deadline); });
  gates_->delayed_here.open(now, [this](const Gates::Delaying& one, bool durable) {
    const PublishRefusal refusal = durable ? PublishRefusal::none : PublishRefusal::delayed_disk;
    const bool keeps_waiting = !durable && one.admitted;
    if (!durable) log_.mark(keeps_waiting ? marks::delayed_copy_overdue : marks::delayed_refused);
    if (keeps_waiting) overdue_.wait(one.publisher, one.change);
    ports_.to_worker(one.publisher.worker, DelayDone{one.publisher.token, refusal, keeps_waiting});
  });
}

// ---------------------------------------------------------------- retained messages

void RetainedAndDelayed::handle(const RetainRequest& m, Now now) {
  if (lacks_memory(*m.message)) {
    log_.about({m.message->publisher(), {}, m.message->topic()}, LogLevel::warning,
               "Retained message of client '{}' on '{}' not stored: memory limit reached (node.memory_mark)",
               m.message->publisher(), m.message->topic());
    if (m.token != 0) ports_.to_worker(m.worker, Retained{m.token, PublishRefusal::memory});
    return;
  }
  const std::uint64_t logged = cluster_.replicator().last();
  const std::uint64_t change = retainer_.retain(m.message, now);
  if (m.token == 0) return store_.defer(change);
  const bool is_occasional = pace_.note(m.message->publisher(), now.mono);
  if (cluster_.replicator().last() == logged) return ports_.to_worker(m.worker, Retained{m.token});
  if (is_occasional) {
    // The row goes to the peers together with those that share its fsync.
    store_.defer(change);
    if (m.message->will() == mqtt::WillKind::none) cluster_.replicator().batch_last();
  }
  const TimePoint deadline = now.mono + config_.forward_ack_wait;
  gates_->retained_copies.wait({{m.worker, m.token}, change, deadline}, awaited_row(config_, cluster_),
                               deadline);
  if (change == 0) stored(now);
}

void RetainedAndDelayed::write_rows(Now now) {
  for (const auto& [topic, refuted] : refuted_) {
    if (retained_.find(topic).get() != refuted.will.get()) continue;
    log_.info("Undoing the retained will of client '{}' on '{}'",
              (refuted.will ? refuted.will : refuted.previous)->publisher(), topic);
    retainer_.retain(
        refuted.previous ? refuted.previous : mqtt::Message::make({.topic = topic, .retain = true}), now);
  }
  refuted_.clear();
  if (!store_.is_gathering(now)) cluster_.replicator().release_batch();
}

void RetainedAndDelayed::stored(Now now) {
  gates_->retained_copies.open(
      now, [this](const Gates::Retaining& one) { retaining_.wait(one.publisher, one.change, one.deadline); });
  retaining_.open(now, [this](const Publisher& publisher, bool durable) {
    ports_.to_worker(publisher.worker,
                     Retained{publisher.token, durable ? PublishRefusal::none : PublishRefusal::disk});
  });
}

bool RetainedAndDelayed::lacks_memory(const mqtt::Message& message) const {
  return memory_.use() != broker::MemoryUse::normal &&
         retainer_.growth(message) > memory_.retained_growth_max();
}

// ---------------------------------------------------------------- system messages

void RetainedAndDelayed::publish_system(const mqtt::MessagePtr& message, Now now) {
  if (message->retain()) {
    const mqtt::MessagePtr stored = retained_.find(message->topic());
    if (!stored || stored->payload() != message->payload()) retainer_.retain(message, now);
  }
  ports_.to_worker(WorkerIndex(0), PublishRequest{message, true});
}

}  // namespace meshmq::node
