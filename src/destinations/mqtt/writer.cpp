// Runs a bridge::Client on a socket.

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bridge/client.hpp"
#include "bridge/failover.hpp"
#include "json/value.hpp"
#include "net/io/clock.hpp"
#include "sinks/broker_socket.hpp"
#include "sinks/client_tls.hpp"
#include "sinks/destination.hpp"
#include "sinks/pem_files.hpp"

namespace meshmq::sinks {

namespace {

/// A proxy without a backend accepts a connection and closes it within this time.
constexpr Duration primary_check_time = std::chrono::seconds(1);

struct BridgeSetup {
  std::string name{};
  rule::BridgeSettings settings{};
  BrokerDial dial{};  ///< without the address
  std::unique_ptr<PemFiles> files = std::make_unique<PemFiles>();
  std::uint64_t seed = std::random_device()();
  bool parks_over_quota = false;
};

class MqttDestination final : public Destination, public std::enable_shared_from_this<MqttDestination> {
 public:
  MqttDestination(std::shared_ptr<Host> host, BridgeSetup setup)
      : host_(std::move(host)),
        setup_(std::move(setup)),
        client_(setup_.settings, setup_.name, host_->log()),
        failover_(setup_.settings, setup_.seed),
        connect_timer_(host_->io()),
        client_timer_(host_->io()) {}

  ~MqttDestination() override {
    if (client_.connected()) notify("0");
    hang_up();
  }

  void start() override {
    notify("0");
    connect();
  }

  void test(Tested done) override {
    tested_ = std::move(done);
    // Another client ID leaves a running bridge connected.
    rule::BridgeSettings& settings = setup_.settings;
    settings.client_id = fmt::format("meshmqtest{:08x}", setup_.seed);
    settings.clean_start = true;
    settings.notifications = rule::BridgeSettings::Notifications::off;
    settings.forwards.clear();
    settings.subscriptions.clear();
    connect();
  }

  void write(BatchPtr batch, Written done) override {
    if (!client_.connected() || batch->records.empty()) return done({.error = error_});
    std::vector<bridge::Outgoing> messages;
    messages.reserve(batch->records.size());
    std::set<std::uint64_t> retried_keys;
    // A replayed dead letter keeps the ID of its record, but must not count as a repeated attempt.
    for (std::size_t i = 0; i < batch->records.size(); ++i) {
      const rule::Record& record = batch->records[i];
      messages.push_back({batch->messages[i]->id(), record.created_at, rule::BridgeRecord::read(record)});
      if (auto& bridged = messages.back().record; bridged && bridged->expires_at != 0)
        bridged->expires_at += net::skipped_since(record.created_at);
      if (!setup_.parks_over_quota) continue;
      const std::uint64_t key = rule::order_of(*batch->messages[i]);
      messages.back().key = key;
      messages.back().was_refused = batch->was_parked && retried_keys.insert(key).second;
    }
    client_.write(std::move(messages));
    batch_ = std::move(batch);
    written_ = std::move(done);
    advance();
  }

 private:
  using Step = void (MqttDestination::*)();

  // ---------------------------------------------------------------- connecting

  void connect() {
    BrokerDial dial = setup_.dial;
    dial.address = failover_.address();
    BrokerSocket::Callbacks callbacks{.opened =
                                          [this] {
                                            client_.opened(net::read_clock());
                                            advance();
                                          },
                                      .received =
                                          [this](std::string_view bytes) {
                                            client_.received(bytes, net::read_clock());
                                            advance();
                                          },
                                      .sent =
                                          [this](bool partly) {
                                            client_.sent(partly, net::read_clock());
                                            advance();
                                          },
                                      .failed =
                                          [this](const std::string& error) {
                                            client_.closed(error, true);
                                            advance();
                                          }};
    socket_ = std::make_unique<BrokerSocket>(host_->io(), std::move(dial), std::move(callbacks));
    after(setup_.settings.connect_timeout, &MqttDestination::time_out);
  }

  void time_out() {
    client_.closed("no answer within connect_timeout", false);
    advance();
  }

  void connected() {
    cancel_step();
    failover_.connected();
    host_->log().info("bridge {}: connected to {}", setup_.name, address_text());
    notify("1");
    fetch_retained();
    schedule_primary_check();
  }

  void disconnected(const std::string& error, bool try_again) {
    socket_.reset();
    primary_.reset();
    ++connection_;
    if (try_again) return after(Duration::zero(), &MqttDestination::connect);
    error_ = fmt::format("{}: {}", address_text(), error);
    const Duration pause = failover_.failed();
    if (tested_ && pause > Duration::zero()) return finish_test(fail(Errc::unreachable, error_));
    if (pause > Duration::zero()) host_->set_connected(false, error_);
    notify("0");
    after(pause, &MqttDestination::connect);
  }

  void finish_test(Result<void> result) {
    cancel_step();
    hang_up();
    std::exchange(tested_, {})(std::move(result));
  }

  void hang_up() {
    client_.disconnect();
    if (socket_) socket_->write(client_.output());
    socket_.reset();
  }

  std::string address_text() const {
    const auto& [host, port] = failover_.address();
    return host.find(':') == std::string::npos ? fmt::format("{}:{}", host, port)
                                               : fmt::format("[{}]:{}", host, port);
  }

  // ---------------------------------------------------------------- returning to the first address

  void schedule_primary_check() {
    primary_.reset();
    if (const auto pause = failover_.check_primary_after()) after(*pause, &MqttDestination::check_primary);
  }

  void check_primary() {
    BrokerDial dial = setup_.dial;
    dial.address = setup_.settings.addresses.front();
    BrokerSocket::Callbacks callbacks{.opened =
                                          [this] {
                                            primary_->read();
                                            after(primary_check_time, &MqttDestination::return_to_primary);
                                          },
                                      .received = [](std::string_view) {},
                                      .failed = [this](const std::string&) { schedule_primary_check(); }};
    primary_ = std::make_unique<BrokerSocket>(host_->io(), std::move(dial), std::move(callbacks));
    after(setup_.settings.connect_timeout, &MqttDestination::schedule_primary_check);
  }

  void return_to_primary() {
    hang_up();
    failover_.return_to_primary();
    client_.closed("returning to the first address", false);
    returning_ = true;
    advance();
  }

  // ---------------------------------------------------------------- messages

  void advance() {
    // A callback may end the destination.
    const auto self = shared_from_this();
    const Now now = net::read_clock();
    bridge::Client::Events events = client_.advance(now);
    if (events.connected && tested_) return finish_test({});
    if (events.connected) connected();
    if (client_.connected()) host_->set_connected(true, client_.problem());
    if (events.failure) disconnected(*events.failure, events.try_again || std::exchange(returning_, false));
    for (bridge::Offer& offer : events.offers) {
      host_->receive(offer.source, std::move(offer.message), [this, number = offer.number](bool accepted) {
        client_.committed(number, accepted, net::read_clock());
        advance_soon();
      });
    }
    if (socket_) socket_->write(client_.output());
    if (socket_ && client_.wants_input()) socket_->read();
    arm_client_timer(now.mono);
    if (!events.written) return;
    batch_.reset();
    std::exchange(written_, {})(*std::move(events.written));
  }

  /// Commits arrive in bursts, and their acknowledgements then leave in one write.
  void advance_soon() {
    if (std::exchange(advance_posted_, true)) return;
    boost::asio::post(host_->io(), [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->advance_posted_ = false;
      self->advance();
    });
  }

  void fetch_retained() {
    if (!setup_.settings.send_retained) return;
    for (const rule::BridgeTopic& forward : setup_.settings.forwards) {
      host_->retained(forward.filter,
                      [this, connection = connection_](const std::vector<mqtt::MessagePtr>& found) {
                        if (connection != connection_) return;
                        client_.add_retained(found, net::read_clock());
                        advance_soon();
                      });
    }
  }

  void notify(std::string_view state) {
    const rule::BridgeSettings& settings = setup_.settings;
    if (settings.notifications == rule::BridgeSettings::Notifications::off) return;
    if (std::exchange(notified_, state) == state) return;
    host_->publish(mqtt::Message::make({.topic = settings.notification_topic,
                                        .payload = state,
                                        .publisher = settings.local_client_id,
                                        .qos = mqtt::QoS::at_least_once,
                                        .retain = true,
                                        .created_at = net::read_clock().wall}));
  }

  // ---------------------------------------------------------------- timers

  /// Replaces the step that was waiting.
  void after(Duration pause, Step step) {
    connect_timer_.expires_after(pause);
    connect_timer_.async_wait([weak = weak_from_this(), step, number = ++step_](boost::system::error_code) {
      if (const auto self = weak.lock(); self && number == self->step_) (self.get()->*step)();
    });
  }

  void cancel_step() { ++step_; }

  /// Deadlines move later with every packet. The timer is then left to fire early, which saves a system call.
  void arm_client_timer(TimePoint now) {
    const auto due = client_.deadline();
    if (!due || (client_timer_due_ && *client_timer_due_ <= *due)) return;
    client_timer_due_ = due;
    client_timer_.expires_after(*due - now);
    client_timer_.async_wait([weak = weak_from_this()](boost::system::error_code cancelled) {
      const auto self = weak.lock();
      if (!self || cancelled) return;
      self->client_timer_due_.reset();
      self->advance();
    });
  }

  const std::shared_ptr<Host> host_;
  BridgeSetup setup_;
  bridge::Client client_;
  bridge::Failover failover_;
  std::unique_ptr<BrokerSocket> socket_;
  std::unique_ptr<BrokerSocket> primary_;  ///< checks whether the first address is back
  std::uint64_t connection_ = 0;           ///< counts those that have ended
  bool returning_ = false;
  std::string error_ = "not connected yet";
  std::string_view notified_;

  boost::asio::steady_timer connect_timer_;
  std::uint64_t step_ = 0;
  boost::asio::steady_timer client_timer_;
  std::optional<TimePoint> client_timer_due_;
  bool advance_posted_ = false;

  BatchPtr batch_;
  Written written_;
  Tested tested_;
};

Result<BrokerTls> broker_tls_of(const json::Value& config, BridgeSetup& setup) {
  auto options = client_tls(config, *setup.files);
  if (!options) return tl::unexpected(options.error());
  options->tls_versions = config["tls_versions"].text();
  options->ciphers = config["ciphers"].text();
  options->alpn = config["alpn"].text();
  return BrokerTls{.options = *std::move(options),
                   .server_name = std::string(config["server_name_indication"].text()),
                   .verify_name = config["verify_name"].boolean(true),
                   .psk_identity = std::string(config["psk_identity"].text()),
                   .psk = setup.settings.psk};
}

}  // namespace

Result<DestinationPtr> make_mqtt_destination(const Setup& setup) {
  BridgeSetup own{.name = setup.resource.id};
  boost::system::error_code ignored;
  auto settings = rule::read_bridge_settings(setup.config, {.resource = setup.resource.id,
                                                            .node = setup.host->node(),
                                                            .host = boost::asio::ip::host_name(ignored),
                                                            .random = fmt::format("{:08x}", own.seed)});
  if (!settings) return tl::unexpected(settings.error());
  own.settings = *std::move(settings);
  own.parks_over_quota = setup.config["park_over_quota"].boolean();
  own.dial.bind_address = setup.config["bind_address"].text();
  if (setup.config["ssl"].boolean()) {
    auto secured = broker_tls_of(setup.config, own);
    if (!secured) return tl::unexpected(secured.error());
    own.dial.tls = *std::move(secured);
  }
  return std::make_shared<MqttDestination>(setup.host, std::move(own));
}

}  // namespace meshmq::sinks
