#include "sim/scenarios/parking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/queues/leases.hpp"
#include "node/integration/integration.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

/// Message n has the key n % parking_keys, and is the next after n - parking_keys.
constexpr std::uint64_t parking_keys = 8;

/// A consumer that acknowledges only when it is told to.
class ManualConsumer final : public ConnectionEvents, public std::enable_shared_from_this<ManualConsumer> {
 public:
  std::function<void(mqtt::PacketId, MessageId)> received;
  std::vector<std::pair<mqtt::PacketId, MessageId>> held;

  bool is_connected() const { return connection_ != nullptr; }
  /// A node closes a connection before its client knows.
  bool has_leases() const { return !held.empty() && connection_->open && !connection_->closing; }
  void connect(const std::shared_ptr<Process>& process, const std::string& id, std::uint16_t window) {
    process_ = process;
    connection_ = process->connect(shared_from_this());
    mqtt::Connect packet{.version = mqtt::Version::v5, .clean_start = true, .client_id = id};
    packet.receive_maximum = window;
    send(packet);
  }
  void acknowledge(mqtt::PacketId id, mqtt::ReasonCode reason) {
    send(mqtt::Ack{.type = mqtt::PacketType::puback, .packet_id = id, .reason = reason});
  }
  void crash() {
    if (const auto process = process_.lock(); process && connection_) process->close(connection_);
    closed();
  }

  void bytes(const std::string& data) override {
    input_ += data;
    while (is_connected()) {
      const mqtt::DecodeResult next =
          decoder_.decode(input_, {.role = mqtt::Role::client, .version = mqtt::Version::v5});
      if (next.status != mqtt::DecodeStatus::packet) return;
      handle(decoder_.packet());
      input_.erase(0, next.size);
    }
  }
  void closed() override {
    connection_.reset();
    held.clear();
  }

 private:
  template <class Packet>
  void send(const Packet& packet) {
    std::string out;
    mqtt::encode_packet(packet, mqtt::Version::v5, out);
    if (const auto process = process_.lock(); process && connection_)
      process->send(connection_, std::move(out));
  }
  void handle(const mqtt::Packet& packet) {
    if (const auto* job = std::get_if<mqtt::Publish>(&packet))
      received(job->packet_id, std::stoull(std::string(job->payload)));
    if (!std::holds_alternative<mqtt::Connack>(packet)) return;
    const mqtt::Subscription jobs{.filter = "$queue/jobs", .qos = mqtt::QoS::at_least_once};
    send(mqtt::Subscribe{.packet_id = 1, .subscriptions = {&jobs, 1}});
  }

  std::weak_ptr<Process> process_;
  std::shared_ptr<Connection> connection_;
  std::string input_;
  mqtt::Decoder decoder_;
};

struct ScriptedSink final : node::SinkPort {
  std::function<void(node::SinkWriteId, const node::SinkWrite&)> on_write;

  void open(const rule::Resource&) override {}
  void close(const std::string&) override {}
  void write(node::SinkWriteId id, const std::string&, node::SinkWrite batch) override {
    on_write(id, batch);
  }
};

class Parking final : public Scenario {
 public:
  Parking(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}
  ~Parking() override { processes_.clear(); }

  Outcome run() {
    build();
    for (int round = 0; round < 4 && outcome_.violations.empty(); ++round) {
      for (bool& one : stuck_) one = random_.percent(30);
      publish(round == 0 && is_ordered_ && random_.percent(20));
      pass(static_cast<Micros>(random_.below(1000)) * 1_ms);
      if (random_.percent(50)) std::swap(stuck_[1], stuck_[2]);
      disturb();
      expect_progress();
    }
    stuck_ = {};
    expect_progress();
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  struct Receiver {
    const char* name = "";
    std::set<MessageId> missing{};
  };

  void build() {
    for (std::uint64_t left = 1 + random_.below(3); left > 0; --left) {
      node::Config config = next_node(2);
      config.session_copies = 1;
      config.queues["jobs"] = {
          .name = "jobs",
          .filter = "t/#",
          .strategy = is_ordered_ ? broker::DispatchStrategy::hash_topic : broker::DispatchStrategy::random,
          .ack_timeout = {},
          .deliveries_max = 0};
      configs_[config.name] = config;
      start(config.name);
    }
    join_all();
    scheduler.run_until(warm_up);
  }

  void start(const std::string& name) {
    const std::shared_ptr<Process> process = launch(configs_.at(name), ++starts_);
    sinks_[name].on_write = [this, weak = std::weak_ptr(process)](node::SinkWriteId id,
                                                                  const node::SinkWrite& batch) {
      const auto time = static_cast<Micros>(random_.below(5000));
      const bool detaches = batch.may_detach && random_.percent(20);
      if (detaches)
        scheduler.after(time, [weak, id, size = batch.records.size()] {
          if (const auto alive = weak.lock())
            alive->with_control([id, size](node::Control& control, Now now) {
              control.integration().written(id, {.running = std::vector(size, true)}, now);
            });
        });
      scheduler.after(detaches ? time + 50_ms : time, [this, weak, id, batch] {
        if (const auto alive = weak.lock())
          alive->with_control([id, result = write(batch)](node::Control& control, Now now) {
            control.integration().written(id, result, now);
          });
      });
    };
    rule::Definitions all;
    all.resources.push_back(
        {"sink", "web_hook",
         R"({"url":"http://127.0.0.1","lanes":2,"batch_size":20,"ordering_key":"${topic}"})"});
    all.rules.push_back({"all",
                         R"(SELECT * FROM "t/#")",
                         rule::Dialect::v4,
                         {{"post", "data_to_webserver", R"({"$resource":"sink","body":"#${payload}"})"}}});
    process->with_control([&](node::Control& control, Now now) {
      control.integration().set_sink_port(sinks_[name]);
      control.integration().set_configured(all, now);
    });
  }

  std::string any_node() { return names_[random_.below(names_.size())]; }
  bool is_stuck(MessageId message) const { return stuck_[message % parking_keys]; }

  void accept(Receiver& receiver, MessageId message, bool in_order) {
    outcome_.delivered += receiver.missing.erase(message);
    if (in_order && receiver.missing.contains(message - parking_keys))
      violated(fmt::format("the {} has delivered {} out of order", receiver.name, message));
  }

  rule::BatchResult write(const node::SinkWrite& batch) {
    rule::BatchResult result;
    for (const mqtt::MessagePtr& record : batch.records) {
      const MessageId message =
          std::stoull(std::string(record->payload().substr(record->payload().rfind('#') + 1)));
      if (is_stuck(message)) {
        result.rejections.push_back({result.outcomes.size(), "down"});
        result.outcomes.push_back(rule::Outcome::unavailable);
        if (random_.percent(50)) break;
        continue;
      }
      result.outcomes.push_back(rule::Outcome::written);
      accept(sink_, message, true);
    }
    return result;
  }

  /// While key 0 is stuck, its jobs run on. Those of other stuck keys are rejected.
  void work(ManualConsumer& consumer, mqtt::PacketId id, MessageId message) {
    if (!is_stuck(message)) {
      // With a larger window, messages in flight overtake a rejected one.
      accept(queue_, message, is_ordered_ && window_ == 1);
      return consumer.acknowledge(id, mqtt::ReasonCode::success);
    }
    if (message % parking_keys != 0 || !is_ordered_ || has_crashed_)
      return consumer.acknowledge(id, mqtt::ReasonCode::unspecified_error);
    consumer.held.emplace_back(id, message);
    for (const auto& other : consumers_) {
      if (other && other.get() != &consumer && other->has_leases() && consumer.has_leases())
        violated(fmt::format("the key of {} runs on two consumers", message));
    }
  }

  void replace(std::shared_ptr<ManualConsumer>& consumer) {
    consumer = std::make_shared<ManualConsumer>();
    consumer->received = std::bind_front(&Parking::work, this, std::ref(*consumer));
    if (const auto process = find(any_node()))
      consumer->connect(process, fmt::format("worker{}", ++starts_), window_);
  }

  void pass(Micros time) {
    for (; time > 0; time -= 100_ms) {
      for (auto& consumer : consumers_) {
        if (!consumer || !consumer->is_connected()) replace(consumer);
        for (const auto& [id, message] : std::exchange(consumer->held, {})) work(*consumer, id, message);
      }
      scheduler.run_until(scheduler.now_us() + 100_ms);
    }
  }

  /// A flood of key 0 comes first, and exceeds what a queue keeps in memory.
  void publish(bool floods) {
    const SimClient::Listener listener{[](SimClient&, MessageId, std::string_view, mqtt::QoS) {},
                                       [this](SimClient&, const std::string& what) { violated(what); },
                                       [this](MessageId) { ++outcome_.promises; }};
    const auto client = std::make_shared<SimClient>(scheduler, "source", mqtt::Version::v5, listener);
    client->connect(find(any_node()), true, 0);
    pass(2_s);
    const std::size_t flood = floods ? broker::Leases::waiting_max.messages + 100 : 0;
    stuck_[0] = stuck_[0] || floods;
    for (std::size_t i = 0; i < flood + 100; ++i) {
      const std::uint64_t key = i < flood ? 0 : random_.below(parking_keys);
      const MessageId message = ++sent_[key] * parking_keys + key;
      for (Receiver* receiver : {&queue_, &sink_}) receiver->missing.insert(message);
      client->publish(message, fmt::format("t/{}", key), mqtt::QoS::at_least_once);
      if (++outcome_.published % 20 == 0) pass(100_ms);
    }
    for (int i = 0; i < 300 && outcome_.promises < outcome_.published; ++i) pass(100_ms);
    if (outcome_.promises < outcome_.published) violated("the publisher waits");
    client->disconnect();
  }

  void disturb() {
    const std::string name = any_node();
    const std::uint64_t dice = random_.below(100);
    ++outcome_.faults;
    if (dice < 30) return consumers_[random_.below(consumers_.size())]->crash();
    note(fmt::format("{} {}", dice < 80 ? "stop" : "crash", name));
    has_crashed_ = has_crashed_ || dice >= 80;
    dice < 80 ? find(name)->stop([this, name] { kill(name); }) : kill(name);
    while (find(name) != nullptr) pass(100_ms);
    pass(random_.percent(50) ? 500_ms : 15_s);
    start(name);
    pass(15_s);
  }

  /// Nothing may stand still for longer than the longest back-off, except stuck keys.
  void expect_progress() {
    for (Receiver* receiver : {&sink_, &queue_}) {
      const auto waits = [&] {
        return std::ranges::find_if(receiver->missing, [this](MessageId one) { return !is_stuck(one); });
      };
      for (int idle = 0; waits() != receiver->missing.end();) {
        const std::size_t before = receiver->missing.size();
        pass(1_s);
        idle = receiver->missing.size() == before ? idle + 1 : 0;
        if (idle > (receiver == &sink_ ? 8 : 35))
          return violated(fmt::format("the {} is idle although {} is deliverable", receiver->name, *waits()));
      }
    }
  }

  const bool is_ordered_ = random_.percent(75);
  const std::uint16_t window_ = random_.percent(60) ? 1 : 8;
  std::map<std::string, node::Config> configs_;
  std::map<std::string, ScriptedSink> sinks_;
  std::array<std::shared_ptr<ManualConsumer>, 3> consumers_;
  std::array<bool, parking_keys> stuck_{};
  std::array<std::uint64_t, parking_keys> sent_{};
  Receiver queue_{"queue"};
  Receiver sink_{"sink"};
  std::uint64_t starts_ = 0;
  bool has_crashed_ = false;  ///< a node, whose leases are then lost
};

}  // namespace

Outcome run_parking(std::uint64_t seed, bool verbose) {
  return Parking(seed, verbose).run();
}

}  // namespace meshmq::sim
