#include "net/loop/worker_loop.hpp"

#include <bit>
#include <chrono>
#include <span>
#include <thread>
#include <utility>

#include "base/assert.hpp"
#include "base/block_cache.hpp"
#include "base/large_block_cache.hpp"
#include "net/io/clock.hpp"
#include "net/loop/shared_thread.hpp"
#include "node/hooks/worker_hooks.hpp"

namespace meshmq::net {

namespace {

/// Figures are asked for and published on an idle node too.
bool is_routine(const node::ToWorker& order) {
  const auto* publish = get_if<node::PublishRequest>(&order);
  return publish != nullptr ? publish->system : holds_alternative<node::Query>(order);
}

}  // namespace

WorkerLoop::WorkerLoop(WorkerThread& owner, WorkerThreadOptions options, const SharedRouteTable& routes,
                       ControlMailbox& control, ForwardTransport& transport, Logger log)
    : owner_(owner),
      options_(std::move(options)),
      routes_(routes.reader(options_.self.value)),
      control_(control),
      transport_(transport),
      log_(log),
      pace_(options_.node.broker.tick_interval),
      connections_(poller_, *this,
                   {.output_bytes_max = options_.node.broker.output_bytes_max,
                    .linger = options_.linger,
                    .io_uring = options_.io_uring},
                   log),
      links_(poller_, *this, options_.node.link_bytes_max),
      doorbell_([this] {
        if (!SharedThread::rouse_here(*this)) poller_.wake();
      }),
      load_(options_.mailbox) {
  worker_ = std::make_unique<node::Worker>(options_.node, options_.self, options_.incarnation, routes_, *this,
                                           connections_, log, options_.seed);
  set_tick();
}

WorkerLoop::~WorkerLoop() {
  clean_up();
}

void WorkerLoop::set_peers(std::vector<WorkerLoop*> peers) {
  peers_ = std::move(peers);
  outboxes_.resize(peers_.size());
}

// ---------------------------------------------------------------- turns

void WorkerLoop::run() {
  WakeModeration moderation;
  while (!stopping_) {
    rest(moderation);
    poller_.collect(Poller::Sleep{prepare_to_sleep()});
    take_turn(moderation);
    if (interlude_ && !stopping_) std::exchange(interlude_, nullptr)();
  }
}

void WorkerLoop::take_turn(WakeModeration& moderation) {
  doorbell_.get_up();
  // What was left over is an event of its own: nothing else might come.
  if (left_over_) turn();
  // The operator who added a user or a ban has had the answer already, so it must apply to this input.
  if (orders_.waiting() && orders_at_ == taken_orders_.size()) read_orders();
  handle_events();
  if (in_turn_) gather_more();
  read_mail();
  if (!in_turn_) return;
  end_turn();
  tell_of_turn(moderation);
}

/// Each worker numbers its connections from 0, and several workers may share a thread.
void WorkerLoop::tell_of_turn(WakeModeration& moderation) const {
  constexpr int worker_distance = 27;
  TurnReads reads = connections_.turn_reads();
  reads.speakers = std::rotl(reads.speakers, worker_distance * options_.self.value);
  moderation.note_turn(reads, turn_began_us_, turn_ended_us_);
}

void WorkerLoop::rest(WakeModeration& moderation) const {
  if (!options_.wake_moderation || left_over_ || poller_.has_events() || mail()) return;
  const std::uint64_t pause_us = moderation.take_pause_us();
  if (pause_us != 0) std::this_thread::sleep_for(std::chrono::microseconds(pause_us));
}

Now WorkerLoop::turn() {
  if (in_turn_) return now_;
  in_turn_ = true;
  now_ = read_clock_finely(turn_began_us_);
  routes_.enter();
  connections_.begin_turn();
  links_.begin_turn();
  worker_->begin_turn(now_);
  return now_;
}

bool WorkerLoop::mail() const {
  return messages_.waiting() || orders_.waiting() || arrivals_.waiting() || tasks_.waiting() ||
         uncongested_.load() || (waiting_senders_.waiting() && load_.low());
}

bool WorkerLoop::prepare_to_sleep() {
  if (left_over_ || poller_.has_events()) return false;
  doorbell_.prepare_to_sleep();
  return !mail();
}

void WorkerLoop::handle_events() {
  while (poller_.has_events()) {
    poller_.handle_next();
    if (!in_turn_) continue;
    if (connections_.turn_is_full() || links_.turn_is_full()) break;
    if (!routes_.awaited()) continue;
    // Retained messages that were matched before the commit reach the control thread before it looks them up.
    control_.put(to_control_);
    routes_.refresh();
  }
  connections_.read_gathered();
}

/// Input that has come meanwhile joins a busy turn: looking for it costs less than another round of writes.
void WorkerLoop::gather_more() {
  constexpr std::size_t busy_bytes = 4096;
  std::size_t read = 0;
  for (int looks = 0; looks < looks_max && connections_.turn_read() >= read + busy_bytes; ++looks) {
    if (connections_.turn_is_full() || links_.turn_is_full()) return;
    read = connections_.turn_read();
    poller_.collect(Poller::Sleep::no);
    handle_events();
  }
}

void WorkerLoop::read_mail() {
  arrivals_.take(taken_arrivals_);
  // Before their CONNECTs, for the same reason as in take_turn().
  read_orders();
  if (!taken_arrivals_.empty()) turn();
  for (MovedConnection& arrival : taken_arrivals_) connections_.adopt(std::move(arrival));
  taken_arrivals_.clear();

  // Control gives tasks in the order of its orders: they do not overtake what is left of those.
  if (orders_at_ == taken_orders_.size()) tasks_.take(taken_tasks_);
  for (Task& task : taken_tasks_) {
    turn();
    note_activity();
    has_chores_ = true;
    task(*this);
  }
  taken_tasks_.clear();

  read_messages();
  if (uncongested_.load() && uncongested_.exchange(false)) worker_->uncongested(turn());
}

void WorkerLoop::read_orders() {
  if (orders_at_ == taken_orders_.size()) {
    clear_roomy(taken_orders_);
    orders_at_ = 0;
    orders_.take(taken_orders_);
  }
  if (taken_orders_.empty()) return;
  turn();
  has_chores_ = true;
  const std::uint64_t began = monotonic_us();
  // One answer of a backend may be for thousands of clients, whose CONNECTs are handled at the turn's end.
  const std::size_t resumed_max = connections_.resumed() + newcomers_.take(began);
  while (orders_at_ < taken_orders_.size()) {
    if (connections_.resumed() >= resumed_max) return newcomers_.used_up(monotonic_us());
    if (!is_routine(taken_orders_[orders_at_])) note_activity();
    worker_->handle(std::exchange(taken_orders_[orders_at_++], node::ToWorker()), turn());
    if (monotonic_us() >= began + orders_us_max) return;
  }
}

void WorkerLoop::read_messages() {
  if (taken_at_ == taken_messages_.size()) {
    clear_roomy(taken_messages_);
    taken_at_ = 0;
    messages_.take(taken_messages_);
  }
  std::size_t count = 0;
  std::size_t bytes = 0;
  const std::span<node::Envelope> rest = std::span(taken_messages_).subspan(taken_at_);
  while (count < rest.size() && count < messages_max && bytes < message_bytes_max) {
    bytes += rest[count++].message->footprint();
  }
  if (count > 0) {
    note_activity();
    worker_->deliver(rest.first(count), turn());
    for (node::Envelope& envelope : rest.first(count)) envelope = {};
    taken_at_ += count;
    load_.remove(count, bytes);
  }
  tell_waiting_senders();
}

void WorkerLoop::tell_waiting_senders() {
  if (!waiting_senders_.waiting() || !load_.low()) return;
  waiting_senders_.take(taken_senders_);
  for (const broker::WorkerIndex sender : taken_senders_) peers_[sender.value]->put_uncongested();
  taken_senders_.clear();
}

void WorkerLoop::end_turn() {
  worker_->work(now_);
  control_.put(to_control_);  // before a commit may pass, as above
  // What follows is mostly system calls: a commit of routes need not wait for them, and what still matches
  // (the will of a closed connection) announces itself.
  routes_.leave();
  ending_turn_ = true;
  // Each pass hands on what the one before has caused, wills of closed connections for example. What is left
  // after a few goes on in the next turn.
  constexpr int passes_max = 4;
  hand_on();
  for (int pass = 0; pass < passes_max && connections_.flush(); ++pass) hand_on();
  if (connections_.has_worked() || links_.has_read()) note_activity();
  left_over_ = busy();
  link_count_.set(links_.size());
  turns_.add();
  if (links_.has_read()) link_turns_.add();
  turn_ended_us_ = monotonic_us();
  turn_times_.add(turn_ended_us_ - turn_began_us_);
  if (has_chores_) StepMeter::name_step("timers and requests of the control thread");
  steps_.end_step(turn_ended_us_);
  busy_us_.add(turn_ended_us_ - turn_began_us_);
  if (!std::exchange(has_chores_, false) && connections_.has_served_one())
    solo_us_.add(turn_ended_us_ - turn_began_us_);
  in_turn_ = ending_turn_ = false;
}

/// Other threads and nodes first: they work while this one writes to its clients.
void WorkerLoop::hand_on() {
  // A client's events must reach the hook thread before its access requests, which pass the control thread.
  if (!to_control_.empty()) worker_->hooks().end_of_turn();
  send_mail();
  worker_->end_of_turn(now_);
  send_mail();
}

void WorkerLoop::send_mail() {
  for (std::size_t i = 0; i < outboxes_.size(); ++i) {
    if (!outboxes_[i].messages.empty()) send_outbox(broker::WorkerIndex(static_cast<std::uint16_t>(i)));
  }
  control_.put(to_control_);
}

void WorkerLoop::set_tick() {
  poller_.on_beat(pace_.next(), [this, number = ++ticks_set_] {
    if (number != ticks_set_) return;
    has_chores_ = true;
    worker_->tick(turn());
    connections_.tick(turn());
    BlockCache::trim();
    LargeBlockCache::trim_if_idle(turn().mono);
    set_tick();
  });
}

void WorkerLoop::note_activity() {
  if (pace_.note_activity()) set_tick();
}

void WorkerLoop::clean_up() {
  orders_.close();
  arrivals_.close();
  tasks_.close();
  messages_.close();
  taken_orders_.clear();
  orders_at_ = 0;
  taken_messages_.clear();
  taken_at_ = 0;
  outboxes_.clear();
  links_.clear();
  connections_.close_all();
  worker_.reset();
}

// ---------------------------------------------------------------- from other threads

void WorkerLoop::stop() {
  put(Task([this](WorkerScope&) { stopping_ = true; }));
}

void WorkerLoop::between_turns(std::function<void()> interlude) {
  put(Task([this, interlude = std::move(interlude)](WorkerScope&) { interlude_ = interlude; }));
}

void WorkerLoop::put(MovedConnection connection) {
  arrivals_.put(std::move(connection));
  doorbell_.ring();
}

void WorkerLoop::put(Task task) {
  tasks_.put(std::move(task));
  doorbell_.ring();
}

void WorkerLoop::put(std::vector<node::Envelope>& messages, std::size_t bytes, broker::WorkerIndex from,
                     bool told) {
  load_.add(messages.size(), bytes);
  messages_.put(messages);
  if (told) waiting_senders_.put(from);
  doorbell_.ring();
}

void WorkerLoop::put_uncongested() {
  uncongested_.store(true);
  doorbell_.ring();
}

WorkerThreadStats WorkerLoop::stats() const {
  const ConnectionCounters& c = connections_.counters();
  return {.connections = c.connections.get(),
          .links = link_count_.get(),
          .mailbox_messages = load_.messages(),
          .turns = turns_.get(),
          .link_turns = link_turns_.get(),
          .busy_us = busy_us_.get(),
          .solo_us = solo_us_.get(),
          .bytes_received = c.bytes_received.get(),
          .bytes_sent = c.bytes_sent.get(),
          .receive_calls = c.receive_calls.get(),
          .send_calls = c.send_calls.get(),
          .packets_sent = c.packets_sent.get()};
}

// ---------------------------------------------------------------- ports

void WorkerLoop::hand_over(broker::WorkerIndex home, MovedConnection connection) {
  MESHMQ_ASSERT(home.value < peers_.size(), "the home worker does not exist");
  peers_[home.value]->put(std::move(connection));
}

bool WorkerLoop::to_worker(broker::WorkerIndex worker, node::Envelope envelope) {
  HintedHandoff& out = outboxes_[worker.value];
  out.bytes += envelope.message->footprint();
  out.messages.push_back(std::move(envelope));
  const bool high = peers_[worker.value]->load().high(out.messages.size(), out.bytes);
  if (high) out.told = true;
  if (out.messages.size() >= outbox_messages_max) send_outbox(worker);
  return high;
}

void WorkerLoop::send_outbox(broker::WorkerIndex worker) {
  HintedHandoff& out = outboxes_[worker.value];
  const bool told = std::exchange(out.told, false);
  peers_[worker.value]->put(out.messages, std::exchange(out.bytes, 0), options_.self, told);
}

void WorkerLoop::to_control(node::ToControl message) {
  to_control_.push_back(std::move(message));
  // No commit waits for a turn that ends. A subscriber whom the match misses must find the message retained.
  if (ending_turn_ && holds_alternative<node::RetainRequest>(to_control_.back())) control_.put(to_control_);
}

void WorkerLoop::dial(cluster::Slot slot, const std::string& node) {
  transport_.dial(owner_, slot, node);
}

std::size_t WorkerLoop::link_send(node::LinkId link, Gathered frame) {
  return links_.send(link, frame);
}

void WorkerLoop::link_close(node::LinkId link) {
  links_.close(link);
}

}  // namespace meshmq::net
