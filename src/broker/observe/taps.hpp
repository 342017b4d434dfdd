#pragma once
// Taps: bounded samples of the messages that are published on a worker, for the dashboard's live views.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

struct TapRequest {
  std::string id{};
  std::string filter = "#";
  bool by_topic = true;  ///< one sample per topic, instead of one per message
  // Limits between two reads.
  std::size_t samples_max = 0;
  std::size_t bytes_max = 0;
  /// The tap is not opened if this many are open.
  std::size_t taps_max = 0;

  friend bool operator==(const TapRequest&, const TapRequest&) = default;
};

struct TapSample {
  mqtt::MessagePtr message{};  ///< its payload may be truncated
  std::size_t payload_size = 0;
  std::uint64_t count = 0;  ///< the messages that it stands for
};

/// In ascending order of what the reader has missed.
enum class TapState : std::uint8_t { complete, sampled, opened, refused };

/// The counts of the samples and `skipped` add up to the messages that matched.
struct TapBatch {
  TapState state = TapState::complete;
  std::vector<TapSample> samples{};
  std::uint64_t skipped = 0;
};

/// Unlike a subscription, a tap adds no route, forwards nothing and never slows a publisher: under load it
/// loses detail instead. Hot path: callers check any() first. Thread rule: one owner.
class Taps {
 public:
  /// A tap that is not read for this long is closed.
  static constexpr Duration lease = std::chrono::seconds(15);

  Taps();
  ~Taps();

  bool any() const { return any_; }
  void add(const mqtt::MessagePtr& message);
  /// Takes what was collected since the last read. A new or changed request opens the tap.
  TapBatch read(const TapRequest& request, Now now);
  void expire(Now now);

 private:
  class Tap;

  bool any_ = false;
  std::vector<std::unique_ptr<Tap>> taps_;
};

}  // namespace meshmq::broker
