#include "sim/scenarios/deletions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::sim {

namespace {

constexpr std::uint64_t keys = 12;
constexpr Micros met_after = 15_s;
constexpr Micros deleting_time = 400_s;
/// An operator's write is everywhere by then, and on disk.
constexpr Micros written_after = 3_s;

/// Half of the keys are users, the others are topics.
bool is_user(std::uint64_t key) {
  return key % 2 == 0;
}

}  // namespace

void Deletions::build() {
  const std::uint64_t count = 2 + random_.below(3);
  const bool clocks = random_.percent(30);
  const bool cleaning = random_.percent(40);
  for (std::uint64_t i = 0; i < count; ++i) {
    node::Config config = next_node(1);
    config.autoclean = cleaning ? std::chrono::seconds(20) : std::chrono::seconds(0);
    configs_[config.name] = config;
    skews_[config.name] = clocks ? static_cast<WallMillis>(random_.below(14'400'000)) - 7'200'000 : 0;
    start_node(config.name);
  }
  join_all();
}

void Deletions::start_node(const std::string& node) {
  note("start " + node);
  const auto process = std::make_shared<Process>(*this, network_, random_, configs_[node],
                                                 ++incarnations_[node], images_[node]);
  processes_[node] = process;
  process->set_skew(skews_[node]);
  process->start();
  disturbed_at_ = scheduler.now_us();
}

bool Deletions::calm() const {
  if (scheduler.now_us() < disturbed_at_ + met_after) return false;
  return std::all_of(processes_.begin(), processes_.end(), [this](const auto& item) {
    return item.second->control().status().running_nodes.size() == processes_.size();
  });
}

// ---------------------------------------------------------------- misfortunes

void Deletions::misfortune() {
  if (over_) return;
  scheduler.after(static_cast<Micros>(5_s + random_.below(20_s)), [this] { misfortune(); });
  if (busy_ || !calm() || processes_.size() != names_.size()) return;
  const std::string& node = names_[1 + random_.below(names_.size() - 1)];
  if (random_.percent(50)) copy_disk(node);
  ++outcome_.faults;
  busy_ = true;
  const std::uint64_t dice = random_.below(100);
  if (dice < 60) return stay_away();
  if (dice < 85) return cut_off();
  restart_all();
}

/// What the others have not heard of by then may come with it as something new.
void Deletions::copy_disk(const std::string& node) {
  Copy copy{disk(node).rows(), images_[node]};
  const std::uint64_t life = incarnations_[node];
  scheduler.after(written_after, [this, node, life, copy = std::move(copy)] {
    if (find(node) != nullptr && incarnations_[node] == life && calm()) copies_[node].push_back(copy);
  });
}

void Deletions::stay_away() {
  const std::string node = names_[1 + random_.below(names_.size() - 1)];
  note("crash " + node);
  kill(node);
  disturbed_at_ = scheduler.now_us();
  scheduler.after(static_cast<Micros>(5_s + random_.below(60_s)), [this, node] {
    const std::vector<Copy>& copies = copies_[node];
    if (!copies.empty() && random_.percent(60)) {
      const Copy& copy = copies[random_.below(copies.size())];
      note("an old disk comes back at " + node);
      disk(node).restore(copy.rows);
      images_[node] = copy.image;
    }
    start_node(node);
    busy_ = false;
  });
}

void Deletions::restart_all() {
  note("restart all");
  for (const std::string& node : names_) kill(node);
  for (const std::string& node : names_) {
    const auto wait = static_cast<Micros>(random_.below(20_s));
    scheduler.after(wait, [this, node] { start_node(node); });
  }
  scheduler.after(20_s, [this] { busy_ = false; });
}

void Deletions::cut_off() {
  const std::string node = names_[1 + random_.below(names_.size() - 1)];
  note("cut off " + node);
  disturbed_at_ = scheduler.now_us();
  for (const std::string& other : names_) {
    if (other != node) network_.cut(node, other);
  }
  scheduler.after(static_cast<Micros>(5_s + random_.below(60_s)), [this, node] {
    note("mend " + node);
    for (const std::string& other : names_) {
      if (other != node) network_.reconnect_link(node, other);
    }
    disturbed_at_ = scheduler.now_us();
    busy_ = false;
  });
}

// ---------------------------------------------------------------- operators

void Deletions::act() {
  if (over_) return;
  scheduler.after(static_cast<Micros>(random_.below(4_s)), [this] { act(); });
  if (processes_.empty()) return;
  auto process = processes_.begin();
  std::advance(process, static_cast<std::ptrdiff_t>(random_.below(processes_.size())));
  write(random_.below(keys), random_.percent(50), process->first);
}

bool Deletions::has(Process& process, std::uint64_t key) {
  const std::string name = fmt::format("k{}", key);
  if (!is_user(key)) return !process.control().messages().retained(name).empty();
  return process.control().access().tables().user({node::SubjectKind::username, name}).has_value();
}

void Deletions::write(std::uint64_t key, bool add, const std::string& node) {
  const std::string name = fmt::format("k{}", key);
  Fact& fact = facts_[key];
  // While somebody is out of reach he may have written later, by his clock.
  const bool all_here = calm() && processes_.size() == names_.size();
  const bool certain = calm() && (fact.there.has_value() || all_here);
  fact.there.reset();
  const std::uint64_t number = ++fact.writes;
  ++outcome_.published;
  note(fmt::format("{} {} at {}{}", add ? "add" : "delete", name, node, certain ? "" : ", in doubt"));
  find(node)->with_control([&](node::Control& control, Now now) {
    const node::Subject subject{node::SubjectKind::username, name};
    if (!is_user(key)) {
      const auto message = mqtt::Message::make(
          {.topic = name, .payload = add ? "x" : "", .retain = true, .created_at = now.wall});
      control.handle(node::RetainRequest{message}, now);
    } else if (add) {
      control.access().tables().put_user(subject, {.created_at = now.wall, .hash = "HASH"}, now);
    } else {
      control.access().tables().remove_user(subject, now);
    }
  });
  if (!certain) return;
  const Micros began = scheduler.now_us();
  scheduler.after(written_after, [this, key, add, number, began] {
    Fact& known = facts_[key];
    if (known.writes != number || disturbed_at_ >= began) return;
    known.there = add;
    ++outcome_.promises;
    for (const auto& [other, process] : processes_) {
      if (has(*process, key) != add) violated(fmt::format("{} does not know of k{}", other, key));
    }
  });
}

void Deletions::check() {
  for (std::uint64_t key = 0; key < keys; ++key) {
    const Fact& fact = facts_[key];
    const bool first = has(*find(names_[0]), key);
    for (const std::string& node : names_) {
      if (has(*find(node), key) != first) violated(fmt::format("{} differs in k{}", node, key));
    }
    if (!fact.there) continue;
    ++outcome_.promises;
    if (*fact.there != first) violated(fmt::format("k{} {}", key, first ? "came back" : "is lost"));
  }
}

Outcome Deletions::run() {
  build();
  scheduler.run_until(25_s);
  disturbed_at_ = 0;
  act();
  misfortune();
  scheduler.run_until(25_s + deleting_time);
  over_ = true;
  while (busy_) scheduler.run_until(scheduler.now_us() + 1_s);
  scheduler.run_until(scheduler.now_us() + 90_s);
  check();
  outcome_.events = scheduler.executed();
  return outcome_;
}

}  // namespace meshmq::sim
