#include "sim/scenarios/tables.hpp"

#include <fmt/format.h>

#include <functional>
#include <set>

#include "node/access/access_admin.hpp"
#include "node/contract/submissions.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/tables/operator_writes.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

/// Three nodes with the shipped budget for bulk data.
class TableScenario : public Scenario {
 public:
  TableScenario(std::uint64_t seed, TableDefects defects, bool verbose)
      : Scenario(seed, verbose), defects_(defects) {
    if (!defects.no_flow_control) bulk_budget_min_ = node::Config().bulk_budget_min;
  }

 protected:
  void form_cluster(bool pauses_minority) {
    const bool durable = random_.percent(70);
    for (int i = 0; i < 3; ++i) {
      node::Config config = next_node(2);
      if (pauses_minority) config.partition_handling = "pause_minority";
      config.retained_durable = durable;
      config.forward_ack = !defects_.no_second_copy;
      launch(configs_[config.name] = config, 1);
    }
    join_all();
    wait(warm_up);
  }
  void wait(Micros time) { scheduler.run_until(scheduler.now_us() + time); }
  Micros up_to(Micros time) { return static_cast<Micros>(random_.below(static_cast<std::uint64_t>(time))); }
  std::shared_ptr<SimClient> make_client(const std::string& id, SimClient::Listener listener = {}) {
    if (!listener.received) listener.received = [](SimClient&, MessageId, std::string_view, mqtt::QoS) {};
    listener.violated = [this](SimClient&, const std::string& what) { violated(what); };
    const auto version = random_.percent(50) ? mqtt::Version::v5 : mqtt::Version::v3_1_1;
    return clients_.emplace_back(std::make_shared<SimClient>(scheduler, id, version, std::move(listener)));
  }
  void subscribe(SimClient& client, const std::string& node, const std::string& filter) {
    client.connect(find(node), false, long_expiry_s);
    wait(1_s);
    client.subscribe(filter, mqtt::QoS::at_least_once);
    wait(1_s);
  }
  /// Empty: there is none.
  std::string retained_at(const std::string& node, const std::string& topic) {
    const auto found = find(node)->control().messages().retained(topic);
    return found.empty() ? std::string() : std::string(found.front()->payload());
  }
  void expect(bool holds, const std::string& violation) {
    ++outcome_.promises;
    if (!holds) violated(violation);
  }

  const TableDefects defects_;
  std::map<std::string, node::Config> configs_;
  std::vector<std::shared_ptr<SimClient>> clients_;
};

class LostNode final : public TableScenario {
 public:
  using TableScenario::TableScenario;
  ~LostNode() override { processes_.clear(); }

  Outcome run() {
    const bool pauses_minority = random_.percent(70);
    form_cluster(pauses_minority);
    connect_clients();
    for (std::size_t topic = 0; topic < topic_count; ++topic) change_retained(topic);
    write_others();
    wait(1_s + up_to(2_s));
    if (random_.percent(30)) restart_peer();
    lose_node(pauses_minority);
    wait(2 * delay_s * 1_s);
    check();
    outcome_.events = scheduler.executed();
    return outcome_;
  }
  void operation_done(const std::string& node, node::OperationId operation, const Result<void>&) override {
    const auto done = operations_.extract(operation.value);
    // As for an operator, a paused node reports a failure.
    if (done && !find(node)->control().paused()) done.mapped()();
  }

 private:
  static constexpr std::size_t topic_count = 6;
  static constexpr Micros delay_s = 40;
  /// One change of a topic is in flight at a time.
  struct Topic {
    std::string acknowledged;
    std::string in_flight;
  };

  const std::string& victim() const { return names_[2]; }
  const std::string& survivor() const { return names_[0]; }

  void connect_clients() {
    SimClient::Listener reading;
    reading.received = [this](SimClient&, MessageId id, std::string_view, mqtt::QoS) {
      received_.insert(id);
    };
    subscribe(*make_client("reader", reading), survivor(), "due");
    SimClient::Listener returning;
    returning.resumed = [this](SimClient&) { violated("a kicked session is back"); };
    unwanted_ = make_client("unwanted", returning);
    subscribe(*unwanted_, victim(), "nothing");
    unwanted_->disconnect();
    SimClient::Listener writing;
    writing.acknowledged = [this](MessageId id) { on_ack_.extract(id).mapped()(); };
    writer_ = make_client("writer", writing);
    writer_->connect(find(victim()), true, 0);
    wait(2_s);
  }

  void change_retained(std::size_t index) {
    if (!writer_->ready()) return;
    const MessageId id = ++outcome_.published;
    const bool clears = random_.percent(30);
    topics_[index].in_flight = clears ? std::string() : std::to_string(id);
    on_ack_[id] = [this, index] {
      topics_[index].acknowledged = topics_[index].in_flight;
      scheduler.after(up_to(200_ms), [this, index] { change_retained(index); });
    };
    writer_->retain(id, fmt::format("state/{}", index), mqtt::QoS::at_least_once, clears);
  }

  void write_others() {
    if (!writer_->ready() || find(victim()) == nullptr) return;
    const MessageId id = ++outcome_.published;
    on_ack_[id] = [this, id] { delayed_.insert(id); };
    writer_->publish(id, fmt::format("$delayed/{}/due", delay_s), mqtt::QoS::at_least_once);
    const node::Subject user{node::SubjectKind::username, std::to_string(id)};
    find(victim())->with_control([&](node::Control& control, Now now) {
      control.access().tables().put_user(user, {.created_at = now.wall, .hash = "HASH"}, now);
      await_commit(control, now, [this, id] { users_.insert(id); });
    });
    scheduler.after(up_to(400_ms), [this] { write_others(); });
  }

  void await_commit(node::Control& control, Now now, std::function<void()> done) {
    operations_[++last_operation_] = std::move(done);
    control.operator_writes().await(node::OperationId(last_operation_), now);
  }

  /// The peer gets a snapshot, whose acknowledgement says nothing about the rows that it has missed.
  void restart_peer() {
    note("restart " + names_[1]);
    kill(names_[1]);
    wait(up_to(2_s));
    launch(configs_[names_[1]], 2);
    for (int i = 0; i < 30 && find(names_[1])->control().paused(); ++i) wait(1_s);
    wait(3_s);
  }

  void kick() {
    find(survivor())->with_control([this](node::Control& control, Now now) {
      if (!control.record_kick(unwanted_->id(), now)) return;
      control.query(node::OperationId(++last_operation_), {{}, node::QueryKind::kick, unwanted_->id()}, now);
      await_commit(control, now, [this] { kicked_ = true; });
    });
  }

  /// Under keep_serving, a node without links acknowledges alone, so its links are only slow.
  void lose_node(bool is_cut_off) {
    note("lose " + victim());
    ++outcome_.faults;
    const bool silently = random_.percent(50);
    for (const std::string& other : {names_[0], names_[1]}) {
      if (!is_cut_off) {
        network_.slow_down(victim(), other);
      } else {
        silently ? network_.silence(victim(), other) : network_.reset(victim(), other);
      }
    }
    kick();
    wait(up_to(8_s));
    kill(victim());
    wait(10_s);
    find(survivor())->with_control([this](node::Control& control, Now now) {
      control.force_leave(node::OperationId(++last_operation_), victim(), now);
    });
  }

  void check() {
    for (const std::string& node : {names_[0], names_[1]}) {
      for (std::size_t index = 0; index < topic_count; ++index) {
        const Topic& topic = topics_[index];
        const std::string found = retained_at(node, fmt::format("state/{}", index));
        expect(
            found == topic.acknowledged || found == topic.in_flight,
            fmt::format("{} has lost the retained change '{}' of state/{}", node, topic.acknowledged, index));
      }
      for (const MessageId id : users_) {
        const node::Subject user{node::SubjectKind::username, std::to_string(id)};
        expect(find(node)->control().access().tables().user(user).has_value(),
               fmt::format("{} has lost user {}", node, id));
      }
    }
    for (const MessageId id : delayed_)
      expect(received_.contains(id), fmt::format("delayed message {} is lost", id));
    if (!kicked_) return;
    ++outcome_.promises;
    unwanted_->connect(find(names_[1]), false, long_expiry_s);
    wait(5_s);
  }

  std::shared_ptr<SimClient> writer_;
  std::shared_ptr<SimClient> unwanted_;
  std::map<MessageId, std::function<void()>> on_ack_;
  std::map<std::uint64_t, std::function<void()>> operations_;
  std::map<std::size_t, Topic> topics_;
  std::set<MessageId> delayed_;  ///< acknowledged, as are users_
  std::set<MessageId> users_;
  std::set<MessageId> received_;
  bool kicked_ = false;
};

class NarrowLinks final : public TableScenario {
 public:
  using TableScenario::TableScenario;
  ~NarrowLinks() override { processes_.clear(); }

  Outcome run() {
    form_cluster(true);
    const auto archive = make_client("archive");
    subscribe(*archive, names_[0], "archive");
    archive->disconnect();
    bytes_per_s_ = Micros{32'000} << random_.below(4);
    network_.limit_rate(bytes_per_s_);
    note(fmt::format("{} bytes per second", bytes_per_s_));
    const bool heals = random_.percent(50);
    if (heals) set_cut_off(true);
    publish_burst(names_[0], true);
    if (random_.percent(50)) publish_burst(names_[1], true);
    if (random_.percent(50)) publish_burst(names_[0], false);
    watch(30_s);
    if (heals) set_cut_off(false);
    watch(90_s);
    check();
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  void set_cut_off(bool cut) {
    note((cut ? "cut off " : "reconnect ") + names_[2]);
    ++outcome_.faults;
    for (const std::string& other : {names_[0], names_[1]})
      cut ? network_.reset(names_[2], other) : network_.reconnect_link(names_[2], other);
    if (!cut) return;
    wait(8_s);
    may_be_paused_ = names_[2];
  }

  /// Ten seconds of the link, in messages of which one alone may outlast a lease.
  void publish_burst(const std::string& node, bool retain) {
    const Micros size_max = bytes_per_s_ * 4 >> random_.below(6);
    for (Micros left = 10 * bytes_per_s_; left > 0;) {
      const MessageId id = ++outcome_.published;
      const std::string topic = retain ? fmt::format("firmware/{}", id) : "archive";
      const std::string payload(static_cast<std::size_t>(1 + up_to(size_max)), 'x');
      left -= std::ssize(payload);
      if (retain) sizes_[topic] = payload.size();
      const auto done = [this, topic](broker::PublishRefusal refusal, Now) {
        if (refusal == broker::PublishRefusal::none) acknowledged_.insert(topic);
      };
      find(node)->with_control([&](node::Control& control, Now now) {
        const auto message = mqtt::Message::make({.topic = topic,
                                                  .payload = payload,
                                                  .qos = mqtt::QoS::at_least_once,
                                                  .retain = retain,
                                                  .created_at = now.wall});
        control.submissions().submit(message, broker::Origin::api, done, now);
      });
    }
  }

  void watch(Micros time) {
    const Micros end = scheduler.now_us() + time;
    for (; scheduler.now_us() < end && outcome_.violations.empty(); wait(100_ms)) {
      for (const auto& [node, process] : processes_) {
        const bool paused = process->control().paused();
        if (node == may_be_paused_ && !paused) may_be_paused_.clear();
        if (node != may_be_paused_ && paused) violated(node + " has lost its lease behind bulk data");
      }
    }
  }

  void check() {
    if (!outcome_.violations.empty()) return;
    expect(may_be_paused_.empty(), may_be_paused_ + " has not caught up");
    for (const auto& [topic, size] : sizes_) {
      expect(acknowledged_.contains(topic), topic + " is not acknowledged");
      for (const std::string& node : names_)
        expect(retained_at(node, topic).size() == size, fmt::format("{} lacks {}", node, topic));
    }
  }

  Micros bytes_per_s_ = 0;
  std::string may_be_paused_;  ///< it was cut off, and has not resumed since
  std::map<std::string, std::size_t> sizes_;
  std::set<std::string> acknowledged_;
};

}  // namespace

Outcome run_tables(std::uint64_t seed, TableDefects defects, bool verbose) {
  return seed % 2 == 1 ? LostNode(seed, defects, verbose).run() : NarrowLinks(seed, defects, verbose).run();
}

}  // namespace meshmq::sim
