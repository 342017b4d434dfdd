#include "sim/scenarios/backups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "node/backup/restore_rows.hpp"
#include "node/backup/write_hold.hpp"
#include "node/integration/integration.hpp"
#include "sim/combined/destinations.hpp"
#include "sim/device.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

class Backups final : public Scenario {
 public:
  Backups(std::uint64_t seed, bool holds, bool verbose)
      : Scenario(seed, verbose),
        holds_(holds),
        pauses_minority_(seed / 4 % 2 == 1),
        renames_(seed / 8 % 2 == 1) {}
  ~Backups() override { processes_.clear(); }

  Outcome run() {
    build();
    traffic_ = Traffic::owed;
    pass(1_s);
    disturb();
    if (back_up()) {
      pass(up_to(500_ms));
      restore();
      check_deliveries();
    }
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  /// What is acknowledged between the backup and the restore may be lost.
  enum class Traffic : std::uint8_t { none, owed, doomed };
  struct Client {
    std::shared_ptr<Device> device;
    Micros offline_until = 0;
  };
  struct SavedPart {
    std::string membership;
    std::optional<Disk::Rows> rows{};
  };

  Micros up_to(Micros time) { return static_cast<Micros>(random_.below(static_cast<std::uint64_t>(time))); }
  std::string any_node() { return names_[random_.below(names_.size())]; }

  void build() {
    while (names_.size() < 3) {
      node::Config config = next_node(2);
      config.session_copies = has_replicas_ ? 1 : 0;
      config.dead_node_wills = std::chrono::seconds(3);
      if (pauses_minority_) config.partition_handling = "pause_minority";
      config.queues["jobs"] = {.name = "jobs", .filter = "t/#", .deliveries_max = 2};
      configs_[config.name] = config;
      start(config.name);
    }
    join_all();
    scheduler.run_until(6_s);
    for (int i = 0; i < 4; ++i)
      add_client("t/#", fmt::format("session d{}", i),
                 i % 2 == 0 ? mqtt::QoS::at_least_once : mqtt::QoS::exactly_once);
    add_client("$queue/jobs", "queue", mqtt::QoS::at_least_once).settings.rejects = [](MessageId id) {
      return id % 5 == 0;
    };
    add_client("$queue/jobs.dead", "queue", mqtt::QoS::at_least_once);
    received_.try_emplace("sink");
    const auto has_subscribed = [](const Client& client) { return client.device->subscribed(); };
    if (!eventually([&] { return std::ranges::all_of(clients_, has_subscribed); }))
      violated("a client cannot subscribe");
  }

  void start(const std::string& name) {
    const std::shared_ptr<Process> process = launch(configs_.at(name), ++starts_);
    const auto offered = [this](const std::string&, std::string_view, MessageId message) {
      if (sink_is_down_) return rule::Outcome::retry;
      receive("sink", message, mqtt::QoS::at_least_once);
      return rule::Outcome::written;
    };
    Destinations& port = sinks_.emplace_back(
        scheduler, process, Destinations::Listener{offered, [this] { return up_to(20_ms); }});
    Plan with_sink;
    with_sink.sink = true;
    process->with_control([&](node::Control& control, Now now) {
      control.integration().set_sink_port(port);
      control.integration().set_configured(definitions_of(with_sink), now);
    });
  }

  Device& add_client(const std::string& filter, const std::string& receiver, mqtt::QoS qos) {
    const std::string id = fmt::format("d{}", clients_.size());
    const Device::Listener listener{
        .received = [this, receiver, qos](MessageId message, bool) { receive(receiver, message, qos); },
        .acknowledged =
            [this](MessageId message) {
              if (traffic_ != Traffic::doomed) owed_.insert(message);
            },
        .lost_session =
            [this, id] {
              if (!clients_are_early_) violated(id + " has lost its session");
            },
        .violated = [this, id](const std::string& what) { violated(fmt::format("{}: {}", id, what)); }};
    received_.try_emplace(receiver);
    Device& device =
        *clients_.emplace_back(Client{std::make_shared<Device>(id, mqtt::Version::v5, filter, listener)})
             .device;
    device.settings.subscription_qos = qos;
    return device;
  }

  /// What is delivered after the backup must come again, but at QoS 2 the client may recognize its packet ID.
  void receive(const std::string& receiver, MessageId message, mqtt::QoS qos) {
    if (verbose_) note(fmt::format("{} receives {}", receiver, message));
    ++outcome_.delivered;
    if (traffic_ != Traffic::doomed || qos == mqtt::QoS::exactly_once) received_[receiver].insert(message);
  }

  void act(Client& client) {
    Device& device = *client.device;
    if (device.idle() && client.offline_until <= scheduler.now_us()) {
      if (const auto process = find(any_node()); process && process->control().ready())
        device.connect(process);
      client.offline_until = scheduler.now_us() + 200_ms;
    } else if (traffic_ != Traffic::none && device.ready() && random_.percent(8)) {
      device.vanish();
      client.offline_until = scheduler.now_us() + up_to(random_.percent(80) ? 100_ms : 2_s);
    } else if (traffic_ != Traffic::none && device.ready() && device.in_flight() < 5 && random_.percent(10)) {
      const MessageId message = ++outcome_.published;
      if (verbose_) note(fmt::format("{} publishes {}", device.id(), message));
      device.publish(message, message % 10 == 1 ? "$delayed/2/t/1" : "t/1",
                     random_.percent(50) ? mqtt::QoS::at_least_once : mqtt::QoS::exactly_once);
    }
  }

  void pass(Micros time) {
    for (; time > 0; time -= 20_ms) {
      for (Client& client : clients_) act(client);
      scheduler.run_until(scheduler.now_us() + std::min(time, 20_ms));
    }
  }

  bool eventually(const std::function<bool()>& holds) {
    for (const Micros deadline = scheduler.now_us() + 100_s; !holds(); pass(100_ms)) {
      if (scheduler.now_us() > deadline) return false;
    }
    return true;
  }

  /// The backup begins as soon as the nodes allow it, so it meets the hints and moves that follow.
  void disturb() {
    const std::string name = any_node();
    const std::uint64_t dice = random_.below(100);
    if (dice < 25) return;
    ++outcome_.faults;
    if (dice < 40 || !has_replicas_) return network_.slow_down(names_[0], names_[1]);
    note(fmt::format("{} {}", dice < 60 ? "stop" : "crash", name));
    dice < 60 ? find(name)->stop([this, name] { kill(name); }) : kill(name);
    eventually([&] { return find(name) == nullptr; });
    if (random_.percent(50)) return;
    pass(up_to(2_s));
    start(name);
  }

  bool back_up() {
    const bool done = eventually([this] { return attempt_backup(); });
    if (!done) violated("no backup succeeds");
    return done;
  }

  bool on_hold(const std::string& name,
               const std::function<Result<void>(node::backup::WriteHold&, Now)>& call) {
    Result<void> result = fail(Errc::unreachable, "it is down");
    if (const auto process = find(name))
      process->with_control(
          [&](node::Control& control, Now now) { result = call(control.write_hold(), now); });
    if (!result) note(fmt::format("the backup fails on {}: {}", name, result.error().message));
    return result.has_value();
  }

  /// As `meshmq_ctl data backup`, over a slow network.
  bool attempt_backup() {
    const auto view = processes_.begin()->second->control().write_hold().view();
    if (!view) return false;
    const std::set<MessageId> acknowledged = owed_;
    bool valid = true;
    parts_.clear();
    for (const std::string& name : view->running) {
      pass(up_to(random_.percent(95) ? 500_ms : 1500_ms));
      valid &= on_hold(name, [&](node::backup::WriteHold& hold, Now now) {
        parts_[name] = {hold.membership_image()};
        disk(name).write({},
                         [this, name](const node::StoreOutcome&) { parts_[name].rows = disk(name).rows(); });
        return hold.begin(view->token(), now).and_then([&] {
          return holds_ ? Result<void>() : hold.release();
        });
      });
    }
    for (const std::string& name : view->running) {
      pass(up_to(20_ms));
      if (holds_) valid &= on_hold(name, [](node::backup::WriteHold& hold, Now) { return hold.release(); });
    }
    while (!std::ranges::all_of(parts_, [](const auto& part) { return part.second.rows.has_value(); }))
      pass(1_ms);
    if (!valid) return false;
    note("the backup is complete");
    owed_ = acknowledged;
    traffic_ = Traffic::doomed;
    return true;
  }

  void restore() {
    for (const std::string& name : std::exchange(names_, {})) kill(name);
    scheduler.run_until(scheduler.now_us() + 2_s);
    // A crash does not close a connection that is between two workers, and devices have no keepalive.
    for (Client& client : clients_) client.device->vanish();
    node::backup::NewNames new_names;
    for (const auto& [name, part] : parts_) {
      if (renames_) new_names[name] = "new-" + name;
    }
    for (const auto& [name, part] : parts_) restore_part(name, part, new_names);
    traffic_ = Traffic::none;
    sink_is_down_ = false;
    start_restored();
  }

  void start_restored() {
    const WallMillis age = up_to(1800_s) / 1000;
    clients_are_early_ = random_.percent(50);
    for (const std::string& name : names_) {
      clock_errors_[name] = age;
      start(name);
      clients_are_early_ ? pass(up_to(1_s)) : scheduler.run_until(scheduler.now_us() + up_to(1_s));
    }
    clients_are_early_ ? pass(2_s) : scheduler.run_until(scheduler.now_us() + 2_s);
  }

  void restore_part(const std::string& old_name, const SavedPart& part,
                    const node::backup::NewNames& new_names) {
    const std::string name = names_.emplace_back(renames_ ? new_names.at(old_name) : old_name);
    note(fmt::format("restore {} as {}", old_name, name));
    node::segments::MemoryDisk data{*part.rows};
    const auto read = [&](const node::StoreQuery& query) { return data.read(query); };
    const auto write = [&](const node::StoreBatch& batch) {
      data.write(batch);
      return Result<void>();
    };
    cluster::Membership members = cluster::Membership::restore(part.membership, old_name).value();
    if (renames_) members = node::backup::renamed_cluster(members, new_names, 1);
    if (!node::backup::restore_journal(old_name, new_names, members.id(), read, write))
      violated("the restore fails");
    disk(name).restore(data.rows);
    images_[name] = members.image();
    configs_[name] = configs_.at(old_name);
    configs_[name].name = name;
  }

  void check_deliveries() {
    const auto is_ready = [](const Client& client) { return client.device->ready(); };
    if (!eventually([&] { return std::ranges::all_of(clients_, is_ready); }))
      violated("the restored cluster refuses a client");
    clients_are_early_ = false;
    traffic_ = Traffic::owed;
    pass(1_s);
    traffic_ = Traffic::none;
    const auto has_all = [this](const auto& receiver) {
      return std::ranges::includes(receiver.second, owed_);
    };
    eventually([&] { return std::ranges::all_of(received_, has_all); });
    for (const auto& [receiver, messages] : received_) {
      for (const MessageId message : owed_) {
        ++outcome_.promises;
        if (!messages.contains(message))
          violated(fmt::format("the {} has lost message {}", receiver, message));
      }
    }
  }

  const bool holds_;
  const bool pauses_minority_;
  const bool renames_;
  const bool has_replicas_ = random_.percent(70);
  /// They connect before all nodes have started. A client may then get a new session, as after a crash of all
  /// nodes, but the merge must bring it every message.
  bool clients_are_early_ = false;
  bool sink_is_down_ = random_.percent(70);
  Traffic traffic_ = Traffic::none;
  std::map<std::string, node::Config> configs_;
  std::deque<Destinations> sinks_;
  std::vector<Client> clients_;
  std::set<MessageId> owed_;
  std::map<std::string, std::set<MessageId>> received_;
  std::map<std::string, SavedPart> parts_;
  std::uint64_t starts_ = 0;
};

}  // namespace

Outcome run_backups(std::uint64_t seed, bool holds, bool verbose) {
  return Backups(seed, holds, verbose).run();
}

}  // namespace meshmq::sim
