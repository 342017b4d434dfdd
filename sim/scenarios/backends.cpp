#include "sim/scenarios/backends.hpp"

#include <fmt/format.h>

#include <set>

#include "node/access/access_admin.hpp"
#include "sim/client.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

/// One connection, with one packet at a time.
struct Visitor final : ConnectionEvents {
  std::string user;
  std::string password;
  bool was_deleted = false;  ///< before it connected
  std::shared_ptr<Process> process;
  std::shared_ptr<Connection> connection;
  bool admitted = false;
  std::string topic;  ///< of the last PUBLISH
  std::optional<Micros> waits_since;
  std::optional<mqtt::ReasonCode> heard;

  void send(const mqtt::Packet& packet, Micros now) {
    std::string out;
    mqtt::encode_packet(packet, mqtt::Version::v5, out);
    process->send(connection, std::move(out));
    waits_since = now;
  }
  void bytes(const std::string& data) override {
    mqtt::Decoder decoder;
    (void)decoder.decode(data, {.role = mqtt::Role::client, .version = mqtt::Version::v5});
    if (const auto* connack = std::get_if<mqtt::Connack>(&decoder.packet())) heard = connack->reason;
    if (const auto* ack = std::get_if<mqtt::Ack>(&decoder.packet())) heard = ack->reason;
  }
  void closed() override { connection.reset(); }
};

class AilingBackends final : public Scenario {
 public:
  AilingBackends(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}
  ~AilingBackends() override {
    visitors_.clear();
    processes_.clear();
  }

  Outcome run() {
    for (int i = 0; i < 2; ++i) start_node();
    join_all();
    scheduler.run_until(warm_up);
    for (int round = 0; round < 10; ++round) {
      health_ = static_cast<Health>(random_.below(5));
      note(fmt::format("the backend's health is {}", static_cast<int>(health_)));
      ++outcome_.faults;
      visit_for(static_cast<Micros>(1 + random_.below(20)) * 1_s);
      if (random_.below(2) == 0) delete_user(any_user());
    }
    health_ = Health::well;
    calm_ = true;
    visit_for(50_s);
    check_recovery();
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  enum class Health : std::uint8_t { well, slow, refusing, silent, flaky };
  using About = node::AuthQuestion::About;
  static constexpr std::size_t pool = 3;

  /// One node's connections to the database.
  struct Driver final : node::AuthBackend {
    Driver(AilingBackends& whole, std::string name) : scenario(whole), owner(std::move(name)) {}
    node::AuthTraits traits() const override {
      return {.name = "db",
              .questions = {{About::connect, {"user", "u"}},
                            {About::rules, {"rules", "u"}},
                            {About::topic, {"topic", "ut"}}},
              .parallel = pool};
    }
    std::optional<node::AuthAnswer> ask(node::AuthQuestionId id,
                                        const node::AuthQuestion& question) override {
      open.insert(id);
      scenario.must(open.size() <= pool, "more questions than the pool has connections");
      scenario.answer_later(*this, id, scenario.look_up(question));
      return std::nullopt;
    }
    void cancel(node::AuthQuestionId id) override { open.erase(id); }

    AilingBackends& scenario;
    std::string owner;
    std::set<node::AuthQuestionId> open;
  };

  void must(bool holds, const std::string& otherwise) {
    ++outcome_.promises;
    if (!holds) violated(otherwise);
  }
  std::string any_user() { return fmt::format("u{}", random_.below(16)); }

  /// allow_anonymous and acl_nomatch stay open: a failure that counted as "unknown" would let clients pass.
  void start_node() {
    node::Config config = next_node(3);
    config.auth_pending_max = 2 + random_.below(20);
    config.auth_cache.ttl = std::chrono::seconds(10 * random_.below(4));
    config.auth_cache.acl_ttl = std::chrono::seconds(5 * random_.below(3));
    config.broker.auth_stale_max = std::chrono::seconds(30 * random_.below(3));
    config.broker.acl_cache_max = random_.below(4);
    launch(config, 1)->with_control([&](node::Control& control, Now) {
      control.access().add_backend(std::make_unique<Driver>(*this, config.name));
    });
  }

  node::AuthAnswer look_up(const node::AuthQuestion& question) const {
    const auto no = [] { return node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "no"); };
    if (question.about == About::topic)
      return question.topic == "asked/no" ? no() : node::AuthAnswer::allow();
    if (question.about == About::rules)
      return node::AuthAnswer::with_rules(
          {{.topics = {{"ruled/no"}}}, {.allow = true, .topics = {{"ruled/#"}}}});
    if (deleted_.contains(question.username)) return no();
    return node::AuthAnswer::check(
        {[name = question.username](std::string_view given) { return given == name; }});
  }

  /// An answer also comes after its question was cancelled.
  void answer_later(Driver& driver, node::AuthQuestionId id, node::AuthAnswer answer) {
    const Health health = health_ == Health::flaky ? static_cast<Health>(random_.below(4)) : health_;
    if (health == Health::silent) return;
    if (health == Health::refusing) answer = node::AuthAnswer::failed("connection refused");
    const auto delay = static_cast<Micros>(random_.below(health == Health::slow ? 7000 : 5)) * 1_ms;
    scheduler.after(delay, [this, &driver, id, answer = std::move(answer)] {
      driver.open.erase(id);
      find(driver.owner)->with_control([&](node::Control& control, Now now) {
        control.access().chain().backend_answered(id, answer, now);
      });
    });
  }

  void delete_user(const std::string& user) {
    note(user + " is deleted");
    deleted_.insert(user);
    for (const auto& [name, process] : processes_)
      process->with_control(
          [&](node::Control& control, Now now) { control.access().forget({.username = user}, now); });
  }

  void visit_for(Micros time) {
    for (const Micros end = scheduler.now_us() + time; scheduler.now_us() < end;) {
      scheduler.run_until(scheduler.now_us() + 50_ms);
      std::shared_ptr<Visitor>& visitor = visitors_[random_.below(visitors_.size())];
      if (visitor && visitor->heard) judge(*visitor, *std::exchange(visitor->heard, {}));
      if (!visitor || !visitor->connection) {
        visitor = arrive();
      } else {
        act(*visitor);
      }
    }
  }

  std::shared_ptr<Visitor> arrive() {
    auto visitor = std::make_shared<Visitor>();
    visitor->user = any_user();
    visitor->password = random_.below(4) == 0 ? any_user() : visitor->user;
    visitor->was_deleted = deleted_.contains(visitor->user);
    visitor->process = find(names_[random_.below(names_.size())]);
    visitor->connection = visitor->process->connect(visitor);
    const std::string id = fmt::format("c{}", ++last_client_);
    visitor->send(mqtt::Connect{.client_id = id, .username = visitor->user, .password = visitor->password},
                  scheduler.now_us());
    return visitor;
  }

  void act(Visitor& visitor) {
    constexpr const char* topics[] = {"ruled/yes", "ruled/no", "asked/yes", "asked/too", "asked/no"};
    if (!calm_ && random_.below(12) == 0) {
      visitor.process->close(std::exchange(visitor.connection, {}));
    } else if (visitor.waits_since) {
      // A PUBLISH may wait for its rules, for a review, and then for its topic.
      must(scheduler.now_us() - *visitor.waits_since < (visitor.admitted ? 32_s : 11_s),
           visitor.user + " waits too long");
    } else if (visitor.admitted && !deleted_.contains(visitor.user)) {
      visitor.topic = topics[random_.below(std::size(topics))];
      mqtt::Publish packet{.topic = visitor.topic, .qos = mqtt::QoS::at_least_once};
      packet.packet_id = 1;
      visitor.send(packet, scheduler.now_us());
      ++outcome_.published;
    }
  }

  void judge(Visitor& visitor, mqtt::ReasonCode code) {
    visitor.waits_since.reset();
    const bool accepted = !mqtt::is_error(code);
    const std::string what = fmt::format("{} with password {} hears '{}' {}", visitor.user, visitor.password,
                                         to_string(code), visitor.topic);
    if (visitor.admitted) return must(accepted != visitor.topic.ends_with("/no"), what);
    visitor.admitted = accepted;
    const bool right = visitor.password == visitor.user;
    if (accepted) return must(right && !visitor.was_deleted, what);
    const bool try_again =
        code == mqtt::ReasonCode::server_unavailable || code == mqtt::ReasonCode::server_busy;
    must(try_again ? !recovered_ : !right || deleted_.contains(visitor.user), what);
  }

  void check_recovery() {
    for (std::shared_ptr<Visitor>& visitor : visitors_) {
      must(!visitor->admitted || !visitor->connection || !deleted_.contains(visitor->user),
           visitor->user + " is deleted and still here");
      if (visitor->connection) visitor->process->close(visitor->connection);
      visitor.reset();
    }
    recovered_ = true;
    visit_for(5_s);
    for (const auto& [name, process] : processes_)
      must(!process->control().alarms().is_active("auth_backend_down/db"), name + " keeps its alarm");
  }

  Health health_ = Health::well;
  bool calm_ = false;  ///< nobody leaves of its own accord
  bool recovered_ = false;
  std::set<std::string> deleted_;
  std::vector<std::shared_ptr<Visitor>> visitors_{24};
  std::uint64_t last_client_ = 0;
};

}  // namespace

Outcome run_backends(std::uint64_t seed, bool verbose) {
  return AilingBackends(seed, verbose).run();
}

}  // namespace meshmq::sim
