#include "sim/scenarios/hanging.hpp"

#include <fmt/format.h>

namespace meshmq::sim {

namespace {

constexpr std::uint64_t hanging_rounds = 4;
/// Longer than cluster.suback_wait, shorter than the silence after which a node counts as gone.
constexpr Micros standstill = 6'500_ms;
/// A SUBACK that has waited for nobody comes within this time.
constexpr Micros at_once = 500_ms;

}  // namespace

Hanging::Hanging(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}

Hanging::~Hanging() {
  processes_.clear();
}

void Hanging::build() {
  const std::uint64_t count = 2 + random_.below(3);
  for (std::uint64_t i = 0; i < count; ++i) launch(next_node(3), 1);
  join_all();
  pass(warm_up);
  const SimClient::Listener listener{
      [this](SimClient&, MessageId, std::string_view, mqtt::QoS) { ++outcome_.delivered; },
      [this](SimClient& c, const std::string& what) { violated(c.id() + ": " + what); }, [](MessageId) {}};
  for (const std::string& node : names_) {
    subscribers_[node].client =
        std::make_shared<SimClient>(scheduler, "subscriber at " + node, mqtt::Version::v5, listener);
    publishers_[node] =
        std::make_shared<SimClient>(scheduler, "publisher at " + node, mqtt::Version::v5, listener);
    subscribers_[node].client->connect(find(node), true, 0);
    publishers_[node]->connect(find(node), true, 0);
  }
  pass(2_s);
}

void Hanging::subscribe(Subscriber& subscriber) {
  subscriber.filter = fmt::format("f/{}", ++last_filter_);
  subscriber.asked = scheduler.now_us();
  subscriber.client->subscribe(subscriber.filter, mqtt::QoS::at_least_once);
}

void Hanging::go_on(const std::string& hangs) {
  for (auto& [node, subscriber] : subscribers_) {
    if (node == hangs || !subscriber.client->confirmed().contains(subscriber.filter)) continue;
    const Micros waited = scheduler.now_us() - subscriber.asked;
    note(fmt::format("{} has {} after {} ms", node, subscriber.filter, waited / 1000));
    if (waited > at_once) ++subscriber.waited;
    subscribe(subscriber);
  }
}

void Hanging::check_promise(const std::string& hangs) {
  for (auto& [node, subscriber] : subscribers_) {
    if (node == hangs) continue;
    subscribe(subscriber);
    while (!subscriber.client->confirmed().contains(subscriber.filter)) pass(1_ms);
    const MessageId message = ++last_message_;
    publishers_[hangs]->publish(message, subscriber.filter, mqtt::QoS::at_least_once);
    ++outcome_.published;
    pass(1_s);
    ++outcome_.promises;
    if (!subscriber.client->got(message))
      violated(fmt::format("{} misses what {} published after SUBACK", node, hangs));
  }
}

Outcome Hanging::run() {
  build();
  for (std::uint64_t i = 0; i < hanging_rounds; ++i) {
    const std::string hangs = names_[random_.below(names_.size())];
    note(hangs + " stands still");
    ++outcome_.faults;
    find(hangs)->pause(standstill);
    for (auto& [node, subscriber] : subscribers_) {
      subscriber.waited = 0;
      if (node != hangs) subscribe(subscriber);
    }
    const Micros end = scheduler.now_us() + standstill + 2_s;
    for (; scheduler.now_us() < end; pass(10_ms)) go_on(hangs);
    for (const auto& [node, subscriber] : subscribers_) {
      ++outcome_.promises;
      if (subscriber.waited > 1)
        violated(fmt::format("{} SUBACKs of {} have waited for {}", subscriber.waited, node, hangs));
    }
    check_promise(hangs);
  }
  outcome_.events = scheduler.executed();
  return outcome_;
}

}  // namespace meshmq::sim
