#pragma once
// Reads the lane of a queue or a sink past its parked keys: docs/adr/0034-parked-keys.md.

#include <optional>

#include "broker/session/parked_keys.hpp"

namespace meshmq::broker {

struct InflightEntry;
struct Session;
struct World;

/// The messages of a key are in the in-flight window, then parked, then in the queue, in that order. Parking
/// is not stored, and that order is also the one in which a restart or a move finds them. A view of the
/// session.
class LaneReader {
 public:
  struct Options {
    OrderingKey (*key_of)(const mqtt::Message&) = nullptr;  ///< nullptr: messages have no order
    std::uint16_t window = 0;
    bool keeps_qos0 = false;  ///< otherwise such a message is erased when it is taken
  };
  struct Taken {
    mqtt::MessagePtr message{};
    mqtt::PacketId slot = 0;  ///< in the window
    Attempts attempts{};
    std::optional<OrderingKey> parked_under{};
  };

  LaneReader(World& world, Session& session, Options options)
      : world_(world), session_(session), options_(options) {}

  /// Moves a message into the window: of a parked key that is due by `due_by`, or of a key that is not
  /// parked. If it must read from the disk first, SessionRegistry::note_fed() follows.
  std::optional<Taken> next(TimePoint due_by, Now now);
  /// Requests the next page of the queue, if it is needed soon.
  void read_ahead();
  /// `entry` must be the last message of its key in the window. Later messages follow it when they are read.
  void park(InflightEntry& entry, OrderingKey key, Attempts attempts);
  /// The same without regard to order, behind the others of this key.
  void park_last(InflightEntry& entry, OrderingKey key, Attempts attempts);
  /// For a key that was parked: the next messages may return.
  void resume(OrderingKey key);
  ParkedKeys& parked_keys();

  /// A lane that is being copied or merged must stay as it is.
  bool is_frozen() const;
  /// nullptr: no key is parked.
  ParkedKeys* find_parked_keys() const;
  std::size_t parked_in_window() const;
  ParkedSummary summary() const;
  /// The earlier of `other` and the time of the oldest parked message. 0 is unknown.
  WallMillis oldest_with(WallMillis other) const;

 private:
  std::optional<Taken> next_queued(ParkedKeys* keys, Now now);
  std::optional<Taken> next_fetched(ParkedKeys& keys, Now now);
  std::optional<Taken> unpark(ParkedKeys::Fetch& fetch, Now now);
  void fetch(ParkedKeys& keys, TimePoint due_by);
  Taken hand_out(Outgoing&& outgoing, Now now);
  InflightEntry& add_to_window(Outgoing&& outgoing, Now now);
  ParkedKeys::Entry to_disk(const Outgoing& outgoing, Attempts attempts);
  ParkedKeys::Entry leave_window(InflightEntry& entry, Attempts attempts, bool keeps_order);
  RowNumber first_queued_row() const;
  InflightEntry* find_in_window(const ParkedKeys::Entry& entry) const;
  std::optional<std::size_t> size_of(const ParkedKeys::Entry& entry) const;

  World& world_;
  Session& session_;
  const Options options_;
};

}  // namespace meshmq::broker
