#pragma once
// Orders and deduplicates the messages of sessions that have moved here, failed over or been restored.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// A message can reach such a session in three ways. It gets relayed messages first, then hints, then direct
/// messages, and each message once. The state of one session is its Arrival. Thread rule: one owner.
class ArrivalBuffer {
 public:
  /// Buffered direct messages of one arriving session; at this number they are released.
  static constexpr std::size_t buffered_max = 100'000;
  /// The HeldMessages of all sessions together are released at this size, or at `buffered_max` copies.
  static constexpr std::size_t held_bytes_max = 64 * 1024 * 1024;
  /// How long direct messages wait for a former owner that does not answer, to preserve their order.
  static constexpr Duration buffering_max = std::chrono::seconds(3);

  explicit ArrivalBuffer(World& world) : world_(world) {}

  // --- stages; the session must have an Arrival
  /// Direct messages are buffered until drain(), or for `buffering_max`.
  void begin(Session& session, Now now);
  void drain(Session& session, Now now);
  /// Nobody relays any more. The Arrival is kept for as long as a late copy may come.
  void settle(Session& session, Now now);
  /// From now on the session takes all direct copies.
  void drop_cutover(Session& session) const;
  void tick(Now now);

  // --- messages
  /// True: the message was routed before the session arrived, so its copy went to the former owner.
  bool skips(Session& session, const mqtt::Message& message) const;
  /// False: the caller delivers it.
  bool take_direct(Session& session, const Outgoing& outgoing, Now now);
  /// Direct messages from before the arrival: see ExpectedSessions.
  void take_early(Session& session, std::vector<Outgoing> early);
  void take_relayed(Session& session, Outgoing outgoing, Relayed how, Now now);
  void take_hint(Session& session, Outgoing outgoing, Now now);
  /// The durable session has this hint, or does not need it. That is committed together with the message.
  void note_offered(Session& session, const HintNumber& number, Now now);
  /// The message was routed before all subscriptions that match it, which may have newer ones by now.
  bool predates_subscriptions(Session& session, const mqtt::Message& message) const;

  // --- barriers, which tell a Residence when to begin
  /// The routes that `token` has requested for the session are in place.
  void routes_done(Session& session, SubscribeToken token);
  /// Starts a barrier if one is due. True: the caller sends it through all workers, then calls end_barrier().
  [[nodiscard]] bool begin_barrier();
  void end_barrier() { barriers_passed_ = barriers_begun_; }

  /// While on, restored sessions collect their messages in HeldMessages.
  void hold_for_restored(bool on, Now now);
  void release_held(Session& session, Now now);
  void release_all_held(Now now);
  /// Whether the session's ReceivedMessages are below this limit. If not, that is counted.
  bool has_room_for_id(Session& session, std::size_t limit) const;
  /// Before a snapshot.
  void forget_old_ids(Session& session, Now now) const;

  static bool is_relayed_to(const Session& session) {
    return session.moving == Moving::arriving && session.arrival->relaying;
  }
  /// The session is being promoted, or a replica is being merged into it.
  static bool awaits_hints(const Session& session) {
    return session.arrival && session.arrival->buffering && !session.arrival->cutover;
  }

 private:
  struct Holding {
    bool restored = false;
    TimePoint paused_until{};  ///< after a limit was reached
    std::vector<std::string> client_ids{};
    std::size_t copies = 0;
    std::size_t bytes = 0;
    std::uint64_t last_id = 0;  ///< the copies of one message share its bytes
  };

  void note_residence(Session& session, const Outgoing& outgoing) const;
  /// Delivers all copies of the message, unless the journal knows it.
  void deliver(Session& session, Outgoing outgoing, Now now);
  /// For Arrival::buffered.
  Outgoing provisional(Session& session, Outgoing outgoing);
  /// False: a limit is reached, and the caller delivers the message.
  bool hold(Session& session, Outgoing outgoing, Now now);
  void forget_released();
  /// Drops the Arrival of a settled session, or restarts its timer if hints may still exist.
  void expire(Session& session, Now now);
  /// False: more deadlines are due.
  bool handle_due(Budget& budget, Now now);

  World& world_;
  Holding holding_;
  bool handling_due_ = false;
  bool barrier_wanted_ = false;
  std::uint64_t barriers_begun_ = 0;
  std::uint64_t barriers_passed_ = 0;
  /// When arriving sessions stop buffering, unless they have arrived again since.
  std::deque<std::pair<TimePoint, std::string>> buffering_;
  /// When completed arrivals are forgotten, because no late copy can come any more.
  std::deque<std::pair<TimePoint, std::string>> lingering_;
};

}  // namespace meshmq::broker
