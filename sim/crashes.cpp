#include "sim/crashes.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace meshmq::sim {

namespace {

constexpr Micros rest_wait = 90_s;
constexpr std::size_t device_window = 8;

}  // namespace

Crashes::Crashes(std::uint64_t seed, std::uint64_t nodes, bool verbose) : Scenario(seed, verbose) {
  for (std::uint64_t left = nodes != 0 ? nodes : 1 + random_.below(4); left > 0; --left) {
    node::Config config = next_node(3);
    config.broker.queue_messages_max = 100'000;
    configs_[config.name] = config;
  }
  wandering_ = names_.size() > 1 && random_.percent(40);
  copies_ = random_.below(3);
  exact_ = !wandering_ && (copies_ == 0 || names_.size() == 1);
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
      [this, id] { exact_ ? violated(id + " lost its session") : note(id + " begins anew"); },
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
  config.session_copies = copies_;
  launch(config, ++starts_);
}

void Crashes::end_process(const std::string& node) {
  ++outcome_.faults;
  kill(node);
  for (User& user : users_) {
    if (user.home == node && !user.device->ready()) user.device->vanish();
  }
}

void Crashes::crash(const std::string& node) {
  if (find(node) == nullptr) return;
  note("crash " + node);
  end_process(node);
  scheduler.after(static_cast<Micros>(random_.below(random_.percent(70) ? 500_ms : 8_s)), [this, node] {
    start(node);
    if (over_ || random_.percent(80)) return;
    scheduler.after(static_cast<Micros>(random_.below(20_ms)), [this, node] { crash(node); });
  });
}

void Crashes::misfortune() {
  if (over_) return;
  scheduler.after(static_cast<Micros>(random_.below(3_s)), [this] { misfortune(); });
  const std::uint64_t dice = random_.below(100);
  const std::string& node = any_node();
  if (dice < 55) return crash(node);
  if (dice < 60) return disk(node).hang(static_cast<Micros>(random_.below(12_s)));
  if (dice < 85) return disk(node).set_delay(random_.percent(50) ? 1_ms : 60_ms);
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
  scheduler.after(over_ ? 30_ms : static_cast<Micros>(random_.below(30_ms)), [this] { act(); });
  User& user = users_[random_.below(users_.size())];
  if (user.device->idle()) return connect(user);
  if (over_ || !user.device->ready()) return;
  if (random_.percent(3)) {
    note(user.device->id() + " vanishes");
    if (random_.percent(3)) user.asleep_until = scheduler.now_us() + static_cast<Micros>(random_.below(20_s));
    return user.device->vanish();
  }
  if (user.device->in_flight() < device_window) publish(user);
}

void Crashes::connect(User& user) {
  if (!over_ && (random_.percent(70) || scheduler.now_us() < user.asleep_until)) return;
  if (wandering_) user.home = any_node();
  const auto process = find(user.home);
  if (process == nullptr || process->paused() || !process->control().ready()) return;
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
  if (again && exact_ && sent_[message].qos == mqtt::QoS::exactly_once)
    violated(fmt::format("{} gets {} twice at QoS 2", user.device->id(), message));
}

// ---------------------------------------------------------------- the run

void Crashes::warm_up_cluster() {
  for (const std::string& node : names_) start(node);
  for (std::size_t i = 1; i < names_.size(); ++i) {
    find(names_[i])->with_control([&](node::Control& control, Now now) {
      control.join(node::OperationId(++last_operation_), names_[0], now);
    });
  }
  const auto sees_all = [this](const auto& item) {
    return item.second->control().status().running_nodes.size() == names_.size();
  };
  while (!std::ranges::all_of(processes_, sees_all) && scheduler.now_us() < warm_up)
    scheduler.run_until(scheduler.now_us() + 100_ms);
  act();
  const auto has_subscribed = [](const User& user) { return user.device->subscribed(); };
  while (!std::ranges::all_of(users_, has_subscribed) && scheduler.now_us() < warm_up)
    scheduler.run_until(scheduler.now_us() + 100_ms);
}

void Crashes::come_to_rest() {
  over_ = true;
  const bool with_ids = random_.percent(3);
  scheduler.run_until(std::max(scheduler.now_us(), calm_at_));
  Faults faults;
  for (const Micros end = scheduler.now_us() + rest_wait; scheduler.now_us() < end;) {
    scheduler.run_until(scheduler.now_us() + 1_s);
    faults.assign(processes_.size() < names_.size() ? 1 : 0, "a node is down");
    check_messages(faults);
    if (faults.empty()) check_disks(with_ids, faults);
    if (faults.empty()) check_copies(faults);
    if (faults.empty()) return;
  }
  for (const std::string& fault : faults) violated(fault);
}

Outcome Crashes::run(bool verifying) {
  note(fmt::format("{} nodes, {} copies", names_.size(), copies_));
  warm_up_cluster();
  rough_until_ = scheduler.now_us() + rough_time_;
  scheduler.after(300_ms, [this] { misfortune(); });
  if (verifying) keep_verifying();
  while (scheduler.now_us() < rough_until_) scheduler.run_until(rough_until_);
  come_to_rest();
  if (verifying && outcome_.violations.empty()) check_that_verify_mends();
  outcome_.events = scheduler.executed();
  return outcome_;
}

}  // namespace meshmq::sim
