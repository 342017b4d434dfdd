#include "sim/scenarios/wrong_clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <set>

#include "node/access/access_admin.hpp"
#include "node/queues/queue_control.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/streams/stream_control.hpp"
#include "sim/client.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

constexpr WallMillis week_ms = 7LL * 24 * 3600 * 1000;
/// The lifetime of the ban that must end. The run lasts longer.
constexpr std::int64_t short_ban_s = 60;

class WrongClock final : public Scenario {
 public:
  WrongClock(std::uint64_t seed, bool trusts_clocks, bool verbose)
      : Scenario(seed, verbose), trusts_clocks_(trusts_clocks) {}
  ~WrongClock() override { processes_.clear(); }

  Outcome run() {
    build();
    declare();
    for (int round = 0; round < 3; ++round) {
      ++outcome_.faults;
      names_.size() == 1 ? disturb_standalone() : disturb_member();
      pass(20_s);
      publish();
      check_stream_time();
      for (const std::string& name : names_) check_alarm(name, false);
    }
    check_messages();
    for (const std::string& name : names_) check_tables(name);
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  void pass(Micros time) { scheduler.run_until(scheduler.now_us() + time); }
  Micros between(Micros least, Micros most) {
    return least + static_cast<Micros>(random_.below(static_cast<std::uint64_t>(most - least)));
  }

  // ---------------------------------------------------------------- the cluster and its data

  void build() {
    const int count = random_.percent(25) ? 1 : 3;
    const bool pauses = count > 1 && random_.percent(40);
    for (int i = 0; i < count; ++i) {
      node::Config config = next_node(2);
      if (pauses) config.partition_handling = "pause_minority";
      config.dead_node_wills = std::chrono::seconds(8);
      config.retained_lifetime = std::chrono::hours(1);
      configs_[config.name] = config;
    }
    // A new member's clock, that of the first one included, is wrong from the beginning.
    const std::string& born_wrong = names_[random_.below(names_.size())];
    if (count > 1 && random_.percent(25)) set_clock(born_wrong, draw_error());
    for (const std::string& name : names_) start(name);
    join_all();
    pass(warm_up);
    if (random_.percent(50)) declare();
    set_clock(born_wrong, 0);
    pass(2_s);
  }

  void start(const std::string& name) {
    launch(configs_.at(name), ++starts_, {.image = &clock_images_[name], .is_trusted = trusts_clocks_});
  }

  static node::Subject banned(std::string client_id) {
    return {node::SubjectKind::client_id, std::move(client_id)};
  }

  void declare() {
    if (sleeper_) return;
    find(any_node())->with_control([this](node::Control& control, Now now) {
      if (!control.streams().declarations().create({{"name", "log"}, {"topic_filter", "t/#"}}, now) ||
          !control.queues().declarations().create({{"name", "jobs"}, {"topic_filter", "t/#"}}, now))
        violated("a declaration is refused");
      node::AccessTables& tables = control.access().tables();
      tables.put_ban(banned("long"), {.until_s = now.wall / 1000 + 3600}, now);
      tables.put_ban(banned("short"), {.until_s = now.wall / 1000 + short_ban_s}, now);
    });
    sleeper_ = connect("sleeper", long_expiry_s);
    sleeper_->subscribe("t/#", mqtt::QoS::at_least_once);
    sleeper_->retain(0, "state", mqtt::QoS::at_least_once, false);
    pass(3_s);
    sleeper_->disconnect();
    publish();
  }

  std::string any_node() {
    for (;;) {
      if (const std::string& name = names_[random_.below(names_.size())]; find(name)) return name;
    }
  }

  /// Mostly the node that serves the stream.
  std::string victim() {
    std::string found = any_node();
    if (random_.percent(40)) return found;
    for (const auto& [name, process] : processes_) {
      if (!process->control().streams().stats().empty()) found = name;
    }
    return found;
  }

  std::shared_ptr<SimClient> connect(const std::string& id, std::uint32_t expiry_s) {
    const SimClient::Listener listener{[](SimClient&, MessageId, std::string_view, mqtt::QoS) {},
                                       [this](SimClient&, const std::string& what) { violated(what); },
                                       [this](MessageId message) {
                                         if (message != 0) acknowledged_.insert(message);
                                       }};
    auto client = std::make_shared<SimClient>(scheduler, id, mqtt::Version::v5, listener);
    client->connect(find(any_node()), expiry_s == 0, expiry_s);
    pass(1_s);
    return client;
  }

  void publish() {
    const auto source = connect(fmt::format("source{}", ++starts_), 0);
    published_at_ = scheduler.now().wall;
    for (int i = 0; i < 3 && source->ready(); ++i)
      source->publish(++outcome_.published, "t/a", mqtt::QoS::at_least_once);
    pass(3_s);
    source->disconnect();
  }

  // ---------------------------------------------------------------- faults

  WallMillis draw_error() {
    const WallMillis size = 2 * week_ms + static_cast<WallMillis>(random_.below(6 * week_ms));
    return random_.percent(65) ? size : -size;
  }

  void set_clock(const std::string& name, WallMillis error) {
    note(fmt::format("the clock of {} is off by {} s", name, error / 1000));
    clock_errors_[name] = error;
    if (const auto process = find(name)) process->set_skew(error);
  }

  void end(const std::string& name) {
    const bool crashes = random_.percent(50);
    note(fmt::format("{} {}", crashes ? "crash" : "stop", name));
    crashes ? kill(name) : find(name)->stop([this, name] { kill(name); });
    while (find(name) != nullptr) pass(100_ms);
  }

  void restart(const std::string& name, WallMillis error) {
    end(name);
    pass(random_.percent(50) ? between(1_s, 5_s) : between(20_s, 90_s));
    set_clock(name, error);
    start(name);
    pass(20_s);
  }

  void disturb_member() {
    const std::string name = victim();
    const bool restarts = random_.percent(40);
    restarts ? restart(name, draw_error()) : set_clock(name, draw_error());
    pass(between(1_s, 30_s));
    check_alarm(name, true);
    // Another node's sessions and lanes move or fail over, also to the node with the wrong clock.
    if (const std::string other = victim(); other != name && random_.percent(60)) restart(other, 0);
    publish();
    check_stream_time();
    set_clock(name, 0);
  }

  void disturb_standalone() {
    const std::string name = names_.front();
    const bool starts_in_the_past = random_.percent(70);
    starts_in_the_past ? restart(name, -std::abs(draw_error())) : set_clock(name, draw_error());
    publish();
    check_alarm(name, true);
    starts_in_the_past&& random_.percent(30) ? restart(name, 0) : set_clock(name, 0);
  }

  // ---------------------------------------------------------------- checks

  void check_alarm(const std::string& name, bool expected) {
    if (!trusts_clocks_ && find(name)->control().alarms().is_active("clock_in_doubt") != expected)
      violated(fmt::format("{} has {} alarm for its clock", name, expected ? "no" : "an"));
  }

  void check_stream_time() {
    // A new owner continues after the times that its predecessor has reserved.
    constexpr WallMillis margin = 5000;
    for (const auto& [name, process] : processes_) {
      for (const auto& [stream, stats] : process->control().streams().stats()) {
        const WallMillis error = static_cast<WallMillis>(stats.last_ts / 1000) - published_at_;
        if (std::abs(error) > margin) violated(fmt::format("the last ts on {} is off by {} ms", name, error));
      }
    }
  }

  void check_messages() {
    std::uint64_t history = 0;
    std::uint64_t jobs = 0;
    for (const auto& [name, process] : processes_) {
      for (const auto& [stream, stats] : process->control().streams().stats()) history += stats.messages;
      for (const auto& [queue, stats] : process->control().queues().stats()) jobs += stats.messages;
    }
    sleeper_->connect(find(any_node()), false, long_expiry_s);
    pass(5_s);
    outcome_.promises = acknowledged_.size();
    outcome_.delivered = static_cast<std::uint64_t>(
        std::ranges::count_if(acknowledged_, [this](MessageId message) { return sleeper_->got(message); }));
    if (acknowledged_.empty() || std::min({history, jobs, outcome_.delivered}) < acknowledged_.size())
      violated(fmt::format("of {} messages, the stream has kept {}, the queue {} and the session {}",
                           acknowledged_.size(), history, jobs, outcome_.delivered));
  }

  void check_tables(const std::string& name) {
    find(name)->with_control([&](node::Control& control, Now now) {
      const node::AccessTables& tables = control.access().tables();
      if (!tables.ban(banned("long"), now)) violated(name + " has lost the ban");
      if (tables.ban(banned("short"), now)) violated(name + " has extended a ban");
      if (control.messages().retained("state").empty()) violated(name + " has lost the retained message");
    });
  }

  const bool trusts_clocks_;
  std::map<std::string, node::Config> configs_;
  std::map<std::string, std::string> clock_images_;
  std::shared_ptr<SimClient> sleeper_;
  std::set<MessageId> acknowledged_;
  WallMillis published_at_ = 0;  ///< the real time
  std::uint64_t starts_ = 0;
};

}  // namespace

Outcome run_wrong_clock(std::uint64_t seed, bool trusts_clocks, bool verbose) {
  return WrongClock(seed, trusts_clocks, verbose).run();
}

}  // namespace meshmq::sim
