#include "sim/scenarios/openings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::sim {

namespace {

constexpr std::uint64_t rounds = 6;
constexpr Micros first_second = 1_s;
/// Config::start_wait and a little.
constexpr Micros open_within = 11_s;
constexpr const char* opening_topic = "first/second";
constexpr const char* kept_topic = "kept/t";

}  // namespace

Openings::Openings(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}

Openings::~Openings() {
  processes_.clear();
}

Result<cluster::Discovered> Openings::discover(const std::string&) {
  cluster::Discovered found;
  if (finds_others_) found.nodes = names_;
  return found;
}

// ---------------------------------------------------------------- nodes and clients

void Openings::start(const std::string& node) {
  note("start " + node);
  launch(configs_.at(node), static_cast<std::uint64_t>(scheduler.now_us()) << 8 | ++starts_);
}

void Openings::build() {
  finds_others_ = random_.percent(50);
  const std::uint64_t count = 2 + random_.below(3);
  for (std::uint64_t i = 0; i < count; ++i) {
    node::Config config = next_node(2);
    if (finds_others_) config.discovery.provider = "static";
    configs_[config.name] = config;
    start(config.name);
  }
  if (!finds_others_) join_all();
}

std::shared_ptr<SimClient> Openings::make_client(const std::string& id, std::set<MessageId>* acknowledged) {
  return std::make_shared<SimClient>(
      scheduler, id, mqtt::Version::v5,
      SimClient::Listener{
          [this](SimClient&, MessageId, std::string_view, mqtt::QoS) { ++outcome_.delivered; },
          [this](SimClient& c, const std::string& what) { violated(c.id() + ": " + what); },
          [acknowledged](MessageId m) { acknowledged->insert(m); }});
}

void Openings::seat_readers() {
  for (const std::string& node : names_) {
    auto& reader = readers_[node];
    if (reader == nullptr) reader = make_client("reader of " + node, &kept_);
    if (reader->idle()) reader->connect(find(node), true, 0);
  }
  pass(3_s);
  for (const auto& [node, reader] : readers_) {
    if (reader->ready() && reader->confirmed().empty())
      reader->subscribe(opening_topic, mqtt::QoS::at_least_once);
  }
  pass(3_s);
}

std::string Openings::pick(const std::set<std::string>& not_these) {
  std::vector<std::string> left;
  std::copy_if(names_.begin(), names_.end(), std::back_inserter(left),
               [&](const std::string& node) { return !not_these.contains(node); });
  return left.empty() ? std::string() : left[random_.below(left.size())];
}

/// Returns who is to start.
std::set<std::string> Openings::end_some() {
  if (finds_others_ && names_.size() < 6 && random_.percent(40)) {
    node::Config config = next_node(2);
    config.discovery.provider = "static";
    configs_[config.name] = config;
    return {config.name};
  }
  std::set<std::string> ended{pick({})};
  if (names_.size() > 2 && random_.percent(30)) ended.insert(pick(ended));
  for (const std::string& node : ended) {
    if (random_.percent(50)) {
      note("crash " + node);
      kill(node);
      continue;
    }
    note("stop " + node);
    find(node)->stop([this, node] {
      processes_.erase(node);
      network_.crashed(node);
    });
  }
  while (std::any_of(ended.begin(), ended.end(), [this](const auto& node) { return find(node) != nullptr; }))
    pass(100_ms);
  return ended;
}

void Openings::write_meanwhile(const std::string& node) {
  retained_ = ++last_message_;
  readers_.at(node)->retain(retained_, kept_topic, mqtt::QoS::at_least_once, false);
  find(node)->with_control([&](node::Control& control, Now now) {
    control.access().tables().put_ban({node::SubjectKind::client_id, fmt::format("b{}", rounds_)}, {}, now);
  });
  pass(1_s);
}

// ---------------------------------------------------------------- the first second

void Openings::watch(const std::string& node) {
  Opened& opened = opened_.at(node);
  if (!find(node)->control().ready()) return scheduler.after(1_ms, [this, node] { watch(node); });
  opened.open = scheduler.now_us();
  note(node + " is open");
  if (opened.open - opened.started > open_within)
    violated(fmt::format("{} has opened after {} ms", node, (opened.open - opened.started) / 1000));
  check_tables(node);
  opened.publisher->connect(find(node), true, 0);
  publish(node);
}

void Openings::publish(const std::string& node) {
  Opened& opened = opened_.at(node);
  if (scheduler.now_us() > opened.open + first_second) return;
  scheduler.after(static_cast<Micros>(random_.below(30'000)), [this, node] { publish(node); });
  if (!opened.publisher->ready()) return;
  ++outcome_.published;
  opened.publisher->publish(++last_message_, opening_topic, mqtt::QoS::at_least_once);
}

void Openings::check_tables(const std::string& node) {
  node::Control& control = find(node)->control();
  outcome_.promises += 2;
  const node::Subject banned{node::SubjectKind::client_id, fmt::format("b{}", rounds_)};
  if (!control.access().tables().ban(banned, scheduler.now())) violated(node + " opens without a ban");
  const auto kept = control.messages().retained(kept_topic);
  if (kept_.contains(retained_) && (kept.empty() || kept[0]->payload() != std::to_string(retained_)))
    violated(node + " opens without a retained message");
}

void Openings::check_readers(const std::set<std::string>& excused) {
  for (const auto& [node, opened] : opened_) {
    if (opened.open < 0) violated(node + " has not opened");
    for (const auto& [home, reader] : readers_) {
      if (excused.contains(home)) continue;
      for (const MessageId message : opened.acknowledged) {
        ++outcome_.promises;
        if (!reader->got(message))
          violated(fmt::format("{} never got message {} of {}", reader->id(), message, node));
      }
    }
  }
}

void Openings::round() {
  ++rounds_;
  ++outcome_.faults;
  opened_.clear();
  std::set<std::string> excused = end_some();
  const std::set<std::string> starting = excused;
  write_meanwhile(pick(excused));
  const std::string hangs = random_.percent(25) ? pick(excused) : "";
  // With two that are up, one that hangs leaves the other's word.
  if (!hangs.empty() && names_.size() >= starting.size() + 2) {
    note(hangs + " stands still");
    excused.insert(hangs);
    find(hangs)->pause(20_s);
  }
  for (const std::string& node : starting) {
    Opened& opened = opened_[node];
    opened.publisher = make_client("publisher at " + node, &opened.acknowledged);
    start(node);
    opened.started = scheduler.now_us();
    watch(node);
    pass(static_cast<Micros>(random_.below(300'000)));
  }
  pass(40_s);
  check_readers(excused);
  for (auto& [node, opened] : opened_) opened.publisher->disconnect();
}

Outcome Openings::run() {
  build();
  pass(warm_up);
  for (std::uint64_t i = 0; i < rounds; ++i) {
    seat_readers();
    round();
  }
  outcome_.events = scheduler.executed();
  return outcome_;
}

}  // namespace meshmq::sim
