// What nodes say to each other and what they keep on disk: what is accepted comes out of the encoder
// unchanged.

#include "broker/session/session_attributes.hpp"
#include "broker/transfer/session_snapshot.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/forwarding/forward_wire.hpp"
#include "fuzz.hpp"
#include "mqtt/message.hpp"
#include "node/exclusive/exclusive_rows.hpp"
#include "node/forwarding/recovery_wire.hpp"
#include "node/replication/replica_wire.hpp"
#include "node/sessions/moves/session_wire.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::fuzz {
namespace {

/// Accepted bytes mean something that can be said again, in one way only.
template <class Decode, class Encode>
void check_round_trip(std::string_view bytes, Decode decode, Encode encode) {
  const ExactCopy copy(bytes);
  const auto value = decode(copy.bytes());
  if (!value) return;
  const std::string again = encode(*value);
  const auto second = decode(again);
  FUZZ_CHECK(second.has_value());
  FUZZ_CHECK(encode(*second) == again);
}

void run_membership(std::string_view image) {
  const ExactCopy copy(image);
  const std::string self = "meshmq@10.0.0.1";
  auto restored = cluster::Membership::restore(copy.bytes(), self);
  if (!restored) return;
  FUZZ_CHECK(restored->self() == self);
  const auto again = cluster::Membership::restore(restored->image(), self);
  FUZZ_CHECK(again.has_value() && *again == *restored);
  FUZZ_CHECK(!restored->merge(again->records()));
}

void run_message(std::string_view bytes) {
  check_round_trip(
      bytes, [](std::string_view in) { return mqtt::Message::decode(in); },
      [](const mqtt::MessagePtr& message) {
        std::string out;
        message->encode(out);
        return out;
      });
}

void run_session_image(std::string_view bytes, WallMillis clock_ahead) {
  const ExactCopy copy(bytes);
  const Now now{TimePoint(Duration(1000)), 1000};
  broker::Session session;
  session.client_id = broker::snapshot_client_id(copy.bytes());
  if (!broker::restore_session(copy.bytes(), session, now, clock_ahead)) return;
  session.journal = std::make_unique<broker::JournalState>();
  const std::string plain = broker::offline_snapshot(session, nullptr, now);
  const std::string moving = broker::with_former_owners(plain, session, "a@10.0.0.1", now);
  FUZZ_CHECK(broker::without_former_owners(moving) == plain);
  broker::Session arrived;
  FUZZ_CHECK(broker::restore_session(moving, arrived, now).has_value());
  FUZZ_CHECK(arrived.arrival->former_owners.was_at("a@10.0.0.1"));
  FUZZ_CHECK(arrived.inflight.size() == session.inflight.size());
  FUZZ_CHECK(arrived.awaiting_rel.size() == session.awaiting_rel.size());
}

void run_copied_rows(std::string_view bytes) {
  check_round_trip(bytes, node::replica_wire::read_rows, [](const node::StoreBatch& batch) {
    std::string rows;
    for (const node::StoreChange& change : batch) node::replica_wire::write_row(rows, change);
    return rows;
  });
}

void run_filters(std::string_view bytes) {
  const ExactCopy copy(bytes);
  ByteReader r(copy.bytes());
  for (const std::string_view filter : node::recovery_wire::read_filters(r)) FUZZ_CHECK(!filter.empty());
  FUZZ_CHECK(!r.ok() || r.at_end());
}

/// These include suspended subscriptions and the state of a stream.
void run_attributes(std::string_view bytes) {
  const broker::SessionAttributes attributes = broker::decode_attributes(ExactCopy(bytes).bytes());
  broker::Session session;
  broker::apply_attributes(attributes, session);
  FUZZ_CHECK(session.suspended_count() == attributes.suspended.size());
}

void run(Input input) {
  const std::size_t what = input.below(14);
  const std::string_view bytes = input.rest();
  switch (what) {
    case 0:
      return check_round_trip(bytes, cluster::wire::decode, cluster::wire::encode);
    case 1:
      return run_membership(bytes);
    case 2: {
      const ExactCopy copy(bytes);
      (void)cluster::decode_forward_frame(copy.bytes());
      return;
    }
    case 3:
      return check_round_trip(bytes, node::wire::decode, node::wire::encode);
    case 4:
      return run_message(bytes);
    case 5:
      return run_session_image(bytes, -500);
    case 6:
      return check_round_trip(bytes, node::decode_will, node::encode_will);
    case 7:
      return check_round_trip(bytes, node::decode_claim, node::encode_claim);
    case 8:
      return check_round_trip(bytes, node::replica_wire::decode, node::replica_wire::encode);
    case 9:
      return run_copied_rows(bytes);
    case 10:
      return run_session_image(bytes, 500);
    case 11:
      return check_round_trip(bytes, node::recovery_wire::decode, node::recovery_wire::encode);
    case 12:
      return run_filters(bytes);
    default:
      return run_attributes(bytes);
  }
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
