#include "sim/crashes.hpp"

#include <fmt/format.h>

#include "broker/journal/journal_rows.hpp"

namespace meshmq::sim {

namespace {

constexpr Micros crashing_time = 20_s;
constexpr Micros sessions_united = 2_s;
constexpr std::size_t device_window = 8;

}  // namespace

Crashes::Crashes(std::uint64_t seed, std::uint64_t nodes, bool verbose) : Scenario(seed, verbose) {
  for (std::uint64_t left = nodes != 0 ? nodes : 1 + random_.below(4); left > 0; --left) {
    node::Config config = next_node(3);
    config.broker.queue_messages_max = 100'000;
    configs_[config.name] = config;
  }
  wandering_ = names_.size() > 1 && random_.percent(30);
  for (std::uint64_t left = 2 + random_.below(6); left > 0; --left) add_user();
}

Crashes::~Crashes() {
  processes_.clear();
}

void Crashes::add_user() {
  const std::string id = fmt::format("d{}", users_.size());
  User& user = users_.emplace_back(User{nullptr, any_node()});
  const Device::Listener listener{
      [this, &user](MessageId message) { received(user, message); },
      [this](MessageId message) {
        note(fmt::format("{} is acknowledged", message));
        sent_[message].acknowledged = true;
      },
      [this, id] { wandering_ ? note(id + " begins anew") : violated(id + " lost its session"); },
      [this, id](const std::string& what) { violated(id + " " + what); }};
  const auto version = random_.percent(50) ? mqtt::Version::v5 : mqtt::Version::v3_1_1;
  const std::string filter = fmt::format("t/{}", random_.below(2));
  user.in_group = names_.size() == 1 && random_.percent(30);
  user.device = std::make_shared<Device>(id, version, user.in_group ? "$share/g/t/+" : filter, listener);
}

// ---------------------------------------------------------------- nodes

void Crashes::start(const std::string& node) {
  note("start " + node);
  node::Config& config = configs_[node];
  if (names_.size() == 1)
    config.broker.worker_count = config.workers = static_cast<std::uint16_t>(1 + random_.below(3));
  started_at_ = scheduler.now_us();
  launch(config, ++starts_);
}

void Crashes::crash(const std::string& node) {
  if (find(node) == nullptr) return;
  note("crash " + node);
  ++outcome_.faults;
  kill(node);
  for (User& user : users_) {
    if (user.home == node && !user.device->ready()) user.device->vanish();
  }
  scheduler.after(static_cast<Micros>(random_.below(random_.percent(70) ? 500_ms : 8_s)), [this, node] {
    start(node);
    if (over_ || wandering_ || random_.percent(80)) return;
    scheduler.after(static_cast<Micros>(random_.below(20_ms)), [this, node] { crash(node); });
  });
}

void Crashes::misfortune() {
  if (over_) return;
  scheduler.after(static_cast<Micros>(random_.below(3_s)), [this] { misfortune(); });
  const std::uint64_t dice = random_.below(100);
  const std::string& node = any_node();
  if (wandering_ && (processes_.size() < names_.size() || scheduler.now_us() < started_at_ + sessions_united))
    return;
  if (dice < 55) return crash(node);
  if (dice < 85 || wandering_) return disk(node).set_delay(random_.percent(50) ? 1_ms : 60_ms);
  if (dice < 93) {
    for (const std::string& each : names_) crash(each);
    return;
  }
  note("disk of " + node + " is full");
  disk(node).set_full(true);
  scheduler.after(static_cast<Micros>(random_.below(12_s)), [this, node] { disk(node).set_full(false); });
}

// ---------------------------------------------------------------- clients

void Crashes::act() {
  scheduler.after(over_ ? 100_ms : static_cast<Micros>(random_.below(30_ms)), [this] { act(); });
  User& user = users_[random_.below(users_.size())];
  if (user.device->idle()) return connect(user);
  if (over_ || !user.device->ready()) return;
  if (random_.percent(3)) {
    note(user.device->id() + " vanishes");
    return user.device->vanish();
  }
  if (user.device->in_flight() < device_window) publish(user);
}

void Crashes::connect(User& user) {
  if (!over_ && random_.percent(70)) return;
  if (wandering_) user.home = any_node();
  const auto process = find(user.home);
  if (process == nullptr || !process->control().ready()) return;
  note(user.device->id() + " connects to " + user.home);
  user.device->connect(process);
}

void Crashes::publish(User& user) {
  const std::string topic = fmt::format("t/{}", random_.below(2));
  Sent sent{static_cast<mqtt::QoS>(1 + random_.below(2))};
  for (const User& reader : users_) {
    if (reader.device->subscribed() && reader.device->filter() == topic) sent.readers.push_back(&reader);
    if (reader.device->subscribed() && reader.in_group) sent.owed_to_group = true;
  }
  ++outcome_.published;
  note(fmt::format("{}@{} publishes {} at QoS {}", user.device->id(), user.home, sent_.size(),
                   static_cast<int>(sent.qos)));
  user.device->publish(sent_.size(), topic, sent.qos);
  sent_.push_back(std::move(sent));
}

void Crashes::received(User& user, MessageId message) {
  ++outcome_.delivered;
  note(fmt::format("{}@{} gets {}", user.device->id(), user.home, message));
  if (user.in_group) {
    sent_[message].owed_to_group = false;
    return;
  }
  const bool again = !user.got.insert(message).second;
  if (again && !wandering_ && sent_[message].qos == mqtt::QoS::exactly_once)
    violated(fmt::format("{} gets {} twice at QoS 2", user.device->id(), message));
}

// ---------------------------------------------------------------- checks

void Crashes::check_messages() {
  for (MessageId message = 0; message < sent_.size(); ++message) {
    if (!sent_[message].acknowledged) continue;
    if (sent_[message].owed_to_group) violated(fmt::format("the group never gets {}", message));
    for (const User* reader : sent_[message].readers) {
      ++outcome_.promises;
      if (!reader->got.contains(message))
        violated(
            fmt::format("{}{} never gets {}", wandering_ ? "wandering " : "", reader->device->id(), message));
    }
  }
  for (const User& user : users_) {
    if (user.device->in_flight() != 0) violated(user.device->id() + " is never answered");
  }
}

void Crashes::check_disks() {
  std::map<broker::RowKind, std::size_t> rows;
  for (const std::string& node : names_) {
    for (const auto& [key, value] : disk(node).rows()) {
      if (key.first == node::StoreArea::journal) ++rows[static_cast<broker::RowKind>(key.second[0])];
    }
  }
  if (rows[broker::RowKind::head] < users_.size()) violated("a session is not on disk");
  for (const auto& [kind, count] : rows) {
    const std::size_t allowed = kind <= broker::RowKind::window ? users_.size() : 0;
    if (count > allowed)
      violated(fmt::format("{} rows of kind {} are on the disks", count, static_cast<int>(kind)));
  }
}

Outcome Crashes::run() {
  for (const std::string& node : names_) start(node);
  join_all();
  scheduler.run_until(static_cast<Micros>(names_.size() + 2) * 1_s);
  act();
  scheduler.after(2_s, [this] { misfortune(); });
  scheduler.run_until(scheduler.now_us() + crashing_time);
  over_ = true;
  scheduler.run_until(scheduler.now_us() + 70_s);
  check_messages();
  check_disks();
  outcome_.events = scheduler.executed();
  return outcome_;
}

}  // namespace meshmq::sim
