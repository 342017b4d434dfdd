#pragma once
// Publishes one batch at a time to the remote broker, and finds out what became of each message.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/time.hpp"
#include "mqtt/packet.hpp"
#include "rule/actions/bridge_record.hpp"
#include "rule/contract/record.hpp"

namespace meshmq::bridge {

struct Outgoing {
  std::uint64_t id = 0;                        ///< stays the same in every attempt
  WallMillis created_at = 0;                   ///< 0 for the bridge's own notification
  std::optional<rule::BridgeRecord> record{};  ///< empty if the queue held something else
  /// If set, an exceeded quota holds up only the messages with this key, instead of all later ones.
  std::optional<std::uint64_t> key{};
  bool was_refused = false;  ///< nothing is sent behind it until it is answered
};

/// The stricter of the bridge's settings and the remote broker's CONNACK.
struct SendLimits {
  std::uint16_t window = 1;
  std::size_t packet_bytes_max = 0;
  mqtt::QoS qos_max = mqtt::QoS::exactly_once;
  bool retain = true;
};

/// MQTT 3 cannot refuse a message except by closing the connection. So the messages that were in flight when
/// the peer closed it become suspects, which are sent alone, and one that keeps ending connections is
/// rejected.
class Sender {
 public:
  explicit Sender(mqtt::Version version) : version_(version) {}

  void connected(const SendLimits& limits, bool session_present);
  /// Finishes the batch. `suspicious`: a message may have been the cause.
  void disconnected(std::string_view error, bool suspicious);
  /// Precedes disconnected() if the peer has not acknowledged in time.
  void note_unanswered();

  /// What `batch` borrows must live until take_result().
  void start(std::vector<Outgoing> batch);
  bool busy() const { return !batch_.empty(); }
  bool awaits_ack() const { return in_flight_ > 0; }
  /// Ends the batch once nothing of it is left to send or in flight.
  std::optional<rule::BatchResult> take_result();

  /// Appends as many packets as the window allows.
  void fill(std::string& out, WallMillis now);
  /// PUBACK, PUBREC or PUBCOMP.
  void acknowledged(const mqtt::Ack& ack, std::string& out);
  void ping_answered();
  /// An MQTT 3 broker cannot announce that it lacks QoS 2, so that is concluded from its behavior.
  bool lacks_qos2() const { return !has_qos2_ && qos2_failures_ >= qos2_failures_max; }
  /// Whether a message has ever exceeded a quota twice in a row, and held up all later ones.
  bool was_stopped_by_quota() const { return was_stopped_by_quota_; }

 private:
  static constexpr unsigned qos2_failures_max = 2;

  enum class Awaits : std::uint8_t { nothing, puback, pubrec, pubcomp };
  /// The state of one packet ID.
  struct Slot {
    Awaits awaits = Awaits::nothing;
    std::size_t index = 0;  ///< in the batch
    /// The remote session may still hold a QoS 2 message under this ID, and would take the next one for its
    /// duplicate.
    bool stale = false;
  };
  /// A QoS 2 exchange that a lost connection has interrupted.
  struct Interrupted {
    mqtt::PacketId packet_id = 0;
    Awaits awaits = Awaits::nothing;
  };
  /// Whether the peer has answered a ping since the last message, which clears everything sent before.
  enum class Ping : std::uint8_t { needed, sent, answered };

  bool may_send_next(std::string& out);
  void send(std::size_t index, std::string& out, WallMillis now);
  bool assign_packet_id(std::size_t index, mqtt::Publish& publish, std::string& out);
  mqtt::PacketId unused_packet_id();
  void release(mqtt::PacketId packet_id);
  void refused(std::size_t index, const mqtt::Ack& ack);
  void reject(std::size_t index, std::string error);
  void blame(std::size_t index, std::string_view error);
  void abandon_interrupted();
  bool waits_for_quota(std::size_t index) const;
  void report_keys_over_quota();

  const mqtt::Version version_;
  SendLimits limits_;

  std::vector<Outgoing> batch_;
  rule::BatchResult result_;
  std::uint16_t window_ = 1;
  std::size_t next_ = 0;  ///< the first message of the batch that has not been sent
  /// The first message that the peer has no room for at present.
  std::optional<std::size_t> deferred_;
  std::optional<std::uint64_t> last_deferred_id_;
  bool was_stopped_by_quota_ = false;
  /// By Outgoing::key, the first message of the batch that has exceeded a quota.
  std::unordered_map<std::uint64_t, rule::BatchResult::Rejection> over_quota_;

  std::vector<Slot> slots_;  ///< by packet ID - 1
  std::vector<mqtt::PacketId> unused_;
  std::size_t in_flight_ = 0;
  bool session_resumed_ = false;
  bool has_qos2_ = version_ == mqtt::Version::v5;
  unsigned qos2_failures_ = 0;  ///< connections that ended while a PUBREC was due
  std::unordered_map<std::uint64_t, Interrupted> interrupted_;  ///< by Outgoing::id

  std::unordered_set<std::uint64_t> suspects_;
  /// Rejected suspects. Retained messages and the notification are offered again on every connection.
  std::unordered_set<std::uint64_t> fatal_;
  bool suspect_in_flight_ = false;
  Ping ping_ = Ping::needed;
  unsigned strikes_ = 0;            ///< connections that ended with the suspect in flight
  unsigned rejected_in_a_row_ = 0;  ///< suspects, with no message accepted between them
};

}  // namespace meshmq::bridge
