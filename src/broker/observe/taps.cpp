#include "broker/observe/taps.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "base/random.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

/// One tap from one read to the next.
class Taps::Tap {
 public:
  Tap(TapRequest wanted, Now now)
      : request(std::move(wanted)), until(now.mono + lease), random_(static_cast<std::uint64_t>(now.wall)) {}

  void add(const mqtt::MessagePtr& message) {
    if (!topic::matches(request.filter, message->topic()) || ++pending_ < gap_) return;
    const std::uint64_t count = std::exchange(pending_, 0);
    if (!(request.by_topic ? count_topic(message, count) : append(message, count))) batch_.skipped += count;
    // Gaps grow, so the work is logarithmic in the traffic. They are random, because traffic is periodic.
    const std::uint64_t doublings = std::min<std::uint64_t>(++examined_ / examined_per_doubling, 32);
    if (doublings > 0) gap_ = 1 + random_.below(std::uint64_t{2} << doublings);
  }

  TapBatch finish() {
    batch_.skipped += pending_;
    if (batch_.skipped > 0 || overflow_turn_ > 0 || examined_ > examined_per_doubling)
      batch_.state = TapState::sampled;
    return std::move(batch_);
  }

  const TapRequest request;
  const TimePoint until;

 private:
  static constexpr std::uint64_t examined_per_doubling = 5000;
  static constexpr std::size_t long_payload = 4096;
  static constexpr std::size_t short_payload = 128;

  /// The first topics are counted exactly. A fifth of the limits is left for a sample of the others.
  bool count_topic(const mqtt::MessagePtr& message, std::uint64_t count) {
    topic_ = message->topic();
    if (const auto known = index_.find(topic_); known != index_.end()) {
      TapSample& sample = batch_.samples[known->second];
      sample.count += count;
      if (!store(sample, message)) batch_.state = TapState::sampled;
      return true;
    }
    const bool exact = overflow_turn_ == 0 && index_.size() < request.samples_max / 5 * 4 &&
                       bytes_ < request.bytes_max / 5 * 4;
    if (!exact) return count_overflow(message, count);
    if (!append(message, count)) return false;
    index_.emplace(topic_, index_.size());
    return true;
  }

  /// Weighted reservoir sampling, so that the sum over any branch of topics is an unbiased estimate.
  bool count_overflow(const mqtt::MessagePtr& message, std::uint64_t count) {
    ++overflow_turn_;
    if (append(message, count)) return true;
    const std::size_t slots = batch_.samples.size() - index_.size();
    if (slots == 0) return false;
    TapSample& sample = batch_.samples[index_.size() + overflow_turn_ % slots];
    if (random_.below(sample.count + count) < count && !store(sample, message)) return false;
    sample.count += count;
    return true;
  }

  bool append(const mqtt::MessagePtr& message, std::uint64_t count) {
    TapSample sample{.count = count};
    if (batch_.samples.size() >= request.samples_max || !store(sample, message)) return false;
    batch_.samples.push_back(std::move(sample));
    return true;
  }

  /// False: the message does not fit, and the sample is unchanged.
  bool store(TapSample& sample, const mqtt::MessagePtr& message) {
    const std::size_t others = bytes_ - (sample.message ? sample.message->footprint() : 0);
    mqtt::MessageParts parts = message->parts();
    parts.payload = parts.payload.substr(0, others < request.bytes_max / 4 ? long_payload : short_payload);
    parts.properties = {};
    const std::size_t omitted =
        message->payload().size() - parts.payload.size() + message->properties().size();
    const std::size_t total = others + message->footprint() - omitted;
    if (total > request.bytes_max) return false;
    bytes_ = total;
    sample.message = omitted == 0 ? message : mqtt::Message::make(parts);
    sample.payload_size = message->payload().size();
    return true;
  }

  Random random_;
  TapBatch batch_;
  std::unordered_map<std::string, std::size_t> index_;  ///< of the exact samples, which come first
  std::string topic_;                                   ///< reused, so that a lookup does not allocate
  std::size_t bytes_ = 0;
  std::size_t overflow_turn_ = 0;
  std::uint64_t examined_ = 0;
  std::uint64_t pending_ = 0;  ///< matches since the last examined message
  std::uint64_t gap_ = 1;
};

Taps::Taps() = default;
Taps::~Taps() = default;

void Taps::add(const mqtt::MessagePtr& message) {
  for (const auto& tap : taps_) tap->add(message);
}

TapBatch Taps::read(const TapRequest& request, Now now) {
  expire(now);
  for (auto& tap : taps_) {
    if (tap->request.id != request.id) continue;
    const auto previous = std::exchange(tap, std::make_unique<Tap>(request, now));
    return previous->request == request ? previous->finish() : TapBatch{.state = TapState::opened};
  }
  if (taps_.size() >= request.taps_max) return {.state = TapState::refused};
  taps_.push_back(std::make_unique<Tap>(request, now));
  any_ = true;
  return {.state = TapState::opened};
}

void Taps::expire(Now now) {
  std::erase_if(taps_, [&](const auto& tap) { return tap->until <= now.mono; });
  any_ = !taps_.empty();
}

}  // namespace meshmq::broker
