#include "sim/scenarios/streams.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/streams/stream_control.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

/// Message n has the topic `t/(n % stream_topics)`.
constexpr std::uint64_t stream_topics = 4;

struct Replayed {
  std::uint64_t ts = 0;
  MessageId message = 0;

  friend bool operator==(const Replayed&, const Replayed&) = default;
};

/// One connection with one subscription.
class HistoryReader final : public ConnectionEvents, public std::enable_shared_from_this<HistoryReader> {
 public:
  std::string id;
  std::string node;
  std::optional<std::uint64_t> topic;
  std::optional<std::uint64_t> since;  ///< none: `latest`
  std::function<void()> on_suback = [] {};
  MessageId first_owed = UINT64_MAX;  ///< the first that was published after SUBACK
  bool is_subscribed = false;
  bool has_diverged = false;
  std::vector<Replayed> seen;

  bool is_connected() const { return connection_ != nullptr; }
  bool wants(MessageId message) const { return !topic || message % stream_topics == *topic; }
  void connect(const std::shared_ptr<Process>& process, std::uint16_t window) {
    process_ = process;
    connection_ = process->connect(shared_from_this());
    mqtt::Connect packet{.version = mqtt::Version::v5, .clean_start = true, .client_id = id};
    packet.receive_maximum = window;
    send(packet);
  }
  /// A hung reader acknowledges nothing.
  void set_hung(bool hung) {
    is_hung_ = hung;
    if (hung) return;
    for (const mqtt::PacketId one : std::exchange(unacknowledged_, {}))
      send(mqtt::Ack{.type = mqtt::PacketType::puback, .packet_id = one});
  }

  void bytes(const std::string& data) override {
    for (input_ += data; is_connected();) {
      const auto next = decoder_.decode(input_, {.role = mqtt::Role::client, .version = mqtt::Version::v5});
      if (next.status != mqtt::DecodeStatus::packet) return;
      std::visit([this](const auto& packet) { this->handle(packet); }, decoder_.packet());
      input_.erase(0, next.size);
    }
  }
  void closed() override { connection_.reset(); }

 private:
  template <class Packet>
  void send(const Packet& packet) {
    std::string out;
    mqtt::encode_packet(packet, mqtt::Version::v5, out);
    if (const auto process = process_.lock(); process && connection_)
      process->send(connection_, std::move(out));
  }
  void handle(const mqtt::Connack&) {
    const std::string filter = fmt::format("$stream/log@{}/t/{}", since ? std::to_string(*since) : "latest",
                                           topic ? std::to_string(*topic) : "#");
    const mqtt::Subscription wanted{.filter = filter, .qos = mqtt::QoS::at_least_once};
    send(mqtt::Subscribe{.packet_id = 1, .subscriptions = {&wanted, 1}});
  }
  void handle(const mqtt::Suback& packet) {
    is_subscribed = !mqtt::is_error(packet.codes[0]);
    on_suback();
  }
  void handle(const mqtt::Publish& packet) {
    const std::string ts(mqtt::UserProperties(packet.properties).begin()->bytes);
    seen.push_back({std::stoull(ts), std::stoull(std::string(packet.payload))});
    if (packet.packet_id != 0) unacknowledged_.push_back(packet.packet_id);
    set_hung(is_hung_);
  }
  void handle(const mqtt::Disconnect& packet) {
    has_diverged = packet.reason == mqtt::ReasonCode::implementation_specific_error;
  }
  template <class Other>
  void handle(const Other&) {}

  std::weak_ptr<Process> process_;
  std::shared_ptr<Connection> connection_;
  std::string input_;
  mqtt::Decoder decoder_;
  bool is_hung_ = false;
  std::vector<mqtt::PacketId> unacknowledged_;
};

class StreamHistory final : public Scenario {
 public:
  StreamHistory(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}
  ~StreamHistory() override { processes_.clear(); }

  Outcome run() {
    build();
    for (int round = 0; round < 3; ++round) {
      pass(2_s);
      disturb();
    }
    for (const auto& reader : readers_) reader->set_hung(false);
    scheduler.run_until(scheduler.now_us() + 15_s);
    const HistoryReader& whole = add_reader(std::nullopt, 0);
    await_readers();
    check_history(whole.seen);
    for (const auto& reader : readers_) check_reader(*reader, whole.seen);
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  enum class Trouble : std::uint8_t { stop, crash, partition };

  void build() {
    const bool pauses = random_.percent(20);
    for (int i = 0; i < 3; ++i) {
      node::Config config = next_node(2);
      if (pauses) config.partition_handling = "pause_minority";
      // So that both sides of a long partition serve the stream, and are merged.
      config.dead_node_wills = std::chrono::seconds(8);
      clock_errors_[config.name] = static_cast<WallMillis>(random_.below(8000));
      configs_[config.name] = config;
      launch(config, ++starts_);
    }
    join_all();
    scheduler.run_until(warm_up);
    find(any_node())->with_control([this](node::Control& control, Now now) {
      if (!control.streams().declarations().create({{"name", "log"}, {"topic_filter", "t/#"}}, now))
        violated("the stream is refused");
    });
    scheduler.run_until(warm_up + 2_s);
    for (int i = 0; i < 3; ++i) add_reader(std::nullopt, 0);
  }

  std::string any_node() {
    for (;;) {
      if (const std::string& name = names_[random_.below(names_.size())]; find(name)) return name;
    }
  }

  std::string owner() {
    std::string found = any_node();
    for (const std::string& name : names_) {
      if (!find(name)->control().streams().stats().empty()) found = name;
    }
    return found;
  }

  HistoryReader& add_reader(std::optional<std::uint64_t> topic, std::optional<std::uint64_t> since) {
    HistoryReader& reader = *readers_.emplace_back(std::make_shared<HistoryReader>());
    reader.id = fmt::format("reader{}", readers_.size());
    reader.node = any_node();
    reader.topic = topic;
    reader.since = since;
    reader.on_suback = [this, &reader] { reader.first_owed = outcome_.published + 1; };
    reader.connect(find(reader.node), random_.percent(30) ? 2 : 30);
    return reader;
  }

  void vary_readers() {
    HistoryReader& some = *readers_[random_.below(readers_.size())];
    if (random_.percent(10)) some.set_hung(random_.percent(30));
    if (!random_.percent(2)) return;
    const std::uint64_t resumed = some.seen.empty() ? 0 : some.seen.back().ts + 1;
    const auto topic = random_.percent(50) ? std::optional(random_.below(stream_topics)) : std::nullopt;
    add_reader(topic, random_.percent(60) ? std::optional(resumed) : std::nullopt);
  }

  void publish() {
    std::shared_ptr<SimClient>& client = publishers_[random_.below(publishers_.size())];
    if (!client || client->idle()) {
      const SimClient::Listener listener{[](SimClient&, MessageId, std::string_view, mqtt::QoS) {},
                                         [](SimClient&, const std::string&) {},
                                         [this](MessageId message) { acknowledged_.insert(message); }};
      client = std::make_shared<SimClient>(scheduler, fmt::format("source{}", ++starts_), mqtt::Version::v5,
                                           listener);
      client->connect(find(any_node()), true, 0);
    }
    if (!client->ready()) return;
    const MessageId message = ++outcome_.published;
    const auto qos = static_cast<mqtt::QoS>(random_.below(3));
    flows_[message] = fmt::format("{} at QoS {}", client->id(), static_cast<int>(qos));
    client->publish(message, fmt::format("t/{}", message % stream_topics), qos);
  }

  /// Traffic is dense at both ends, where the faults are.
  void pass(Micros time) {
    const Micros begin = scheduler.now_us();
    for (Micros at = 0; at < time; scheduler.run_until(begin + at)) {
      publish();
      vary_readers();
      at += at < 200_ms || time - at < 200_ms ? 10_ms : 150_ms;
    }
  }

  void disturb() {
    const std::string name = random_.percent(75) ? owner() : any_node();
    const auto trouble = random_.percent(60)
                             ? worst_
                             : static_cast<Trouble>(random_.below(static_cast<std::uint64_t>(worst_) + 1));
    ++outcome_.faults;
    trouble == Trouble::partition ? isolate(name) : restart(name, trouble == Trouble::crash);
    pass(15_s);
  }

  void restart(const std::string& name, bool crashes) {
    note(fmt::format("{} {}", crashes ? "crash" : "stop", name));
    crashes ? kill(name) : find(name)->stop([this, name] { kill(name); });
    while (find(name) != nullptr) pass(100_ms);
    pass(random_.percent(30) ? 500_ms : 10_s);
    launch(configs_.at(name), ++starts_);
  }

  void isolate(const std::string& name) {
    note("isolate " + name);
    for (const std::string& other : names_) {
      if (other != name) network_.cut(name, other);
    }
    pass(random_.percent(30) ? 2_s : 25_s);
    note("heal");
    for (const std::string& other : names_) {
      if (other != name) network_.reconnect_link(name, other);
    }
  }

  void await_readers() {
    for (std::uint64_t before = UINT64_MAX; before != outcome_.delivered;) {
      before = std::exchange(outcome_.delivered, 0);
      scheduler.run_until(scheduler.now_us() + 3_s);
      for (const auto& reader : readers_) outcome_.delivered += reader->seen.size();
    }
  }

  void check_history(const std::vector<Replayed>& history) {
    std::map<MessageId, std::uint64_t> stored;
    std::map<std::string, MessageId> last;
    for (const Replayed& one : history) {
      const std::string& flow = flows_.at(one.message);
      if (!stored.emplace(one.message, one.ts).second) {
        violated(fmt::format("{} of {} is stored at {} and at {}", one.message, flow, stored[one.message],
                             one.ts));
      } else if (std::exchange(last[flow], one.message) > one.message && worst_ == Trouble::stop &&
                 !flow.ends_with('0')) {
        violated(fmt::format("{} of {} is stored out of order", one.message, flow));
      }
    }
    for (const auto& reader : readers_) {
      for (const Replayed& one : reader->seen) acknowledged_.insert(one.message);
    }
    outcome_.promises += acknowledged_.size();
    for (const MessageId message : acknowledged_) {
      if (!stored.contains(message))
        return violated(
            fmt::format("{} of {} was acknowledged or read, and is lost", message, flows_.at(message)));
    }
  }

  void check_reader(const HistoryReader& reader, const std::vector<Replayed>& history) {
    const auto report = [&](std::string_view what) {
      violated(fmt::format("{} on {} {}", reader.id, reader.node, what));
    };
    if (std::ranges::adjacent_find(reader.seen, std::greater_equal(), &Replayed::ts) != reader.seen.end())
      return report("has got a ts that does not rise");
    if (reader.has_diverged) note(reader.id + " was disconnected by the stream");
    if (reader.has_diverged && worst_ != Trouble::partition)
      return report("was disconnected without a partition");
    // A connection that has ended may have read only one side of a partition.
    if (!reader.is_subscribed || (!reader.is_connected() && worst_ == Trouble::partition)) return;
    const auto is_first = [&](const Replayed& one) {
      if (reader.since) return one.ts >= *reader.since;
      return one.message >= reader.first_owed || (!reader.seen.empty() && one == reader.seen.front());
    };
    auto got = reader.seen.begin();
    for (auto owed = std::ranges::find_if(history, is_first); owed != history.end(); ++owed) {
      if (!reader.wants(owed->message)) continue;
      if (got == reader.seen.end() && !reader.is_connected()) return;
      if (got == reader.seen.end() || *got++ != *owed)
        return report(fmt::format("has not got {} in its place", owed->message));
      ++outcome_.promises;
    }
    if (got != reader.seen.end()) report(fmt::format("has got {}, which the history lacks", got->message));
  }

  const Trouble worst_ = random_.percent(50) ? Trouble::partition : static_cast<Trouble>(random_.below(2));
  std::map<std::string, node::Config> configs_;
  std::vector<std::shared_ptr<HistoryReader>> readers_;
  std::array<std::shared_ptr<SimClient>, 3> publishers_;
  std::map<MessageId, std::string> flows_;  ///< within which the order is kept
  std::set<MessageId> acknowledged_;
  std::uint64_t starts_ = 0;
};

}  // namespace

Outcome run_streams(std::uint64_t seed, bool verbose) {
  return StreamHistory(seed, verbose).run();
}

}  // namespace meshmq::sim
