// First inputs about durable sessions: a journal, frames about its copy, an image with a lineage.

#include "broker/journal/journal_rows.hpp"
#include "broker/session/session_attributes.hpp"
#include "broker/transfer/session_snapshot.hpp"
#include "node/forwarding/recovery_wire.hpp"
#include "node/replication/replica_wire.hpp"
#include "seeds.hpp"

namespace meshmq::fuzz {

namespace {

using namespace std::string_literals;
using broker::RowKind;

broker::Outgoing outgoing_of(broker::RowNumber row) {
  broker::Outgoing outgoing;
  outgoing.qos = mqtt::QoS::exactly_once;
  outgoing.message = mqtt::Message::make({.topic = "t", .payload = "x", .qos = outgoing.qos});
  outgoing.subscription_ids.add(7);
  outgoing.row = row;
  return outgoing;
}

void make_busy(broker::Session& session) {
  session.client_id = "c";
  session.journal = std::make_unique<broker::JournalState>();
  session.arrival = std::make_unique<broker::Arrival>();
  session.arrival->former_owners.promote_from("b@10.0.0.2");
  session.will = std::make_unique<broker::PendingWill>(broker::PendingWill{outgoing_of(0).message, 5});
  session.awaiting_rel.insert(9, {}, 77);
  (void)session.inflight.restore(1, broker::InflightState::awaiting_pubrec, outgoing_of(3), {});
  session.queue = std::make_unique<broker::MessageQueue>();
  session.queue->push(outgoing_of(4));
}

void add_journal(Seeds& seeds, broker::Session& session) {
  std::string rows;
  const auto add = [&](RowKind kind, char number, const std::string& value) {
    rows += {static_cast<char>(kind), number};
    if (kind == RowKind::subscription) rows += counted("t/#");
    rows += counted(value);
  };
  const broker::Outgoing outgoing = outgoing_of(3);
  std::string receivers;
  for (const char number : {'\1', '\2'}) {
    session.client_id = std::to_string(number);
    add(RowKind::head, number, head_value(session));
    add(RowKind::subscription, number, "\1\x20\0\0\7"s);
    add(RowKind::window, number, window_value(session));
    write_receiver(receivers, static_cast<broker::RowNumber>(number), outgoing, number == 2);
  }
  for (const char number : {'\3', '\4'})
    add(RowKind::message, number, broker::message_value(receivers, *outgoing.message));
  std::string encoded;
  outgoing.message->encode(encoded);
  add(RowKind::dedup, 5, "\1\1\0\0\0\0\0\0\0\7"s);
  add(RowKind::qos2_record, 6, broker::qos2_record_value({6, outgoing.message}));
  std::string handoff = broker::new_row_value();
  ByteWriter(handoff).bytes16("b");
  add(RowKind::handoff, 7, handoff + encoded);
  add(RowKind::hint, 8, broker::hint_value({8, "b", outgoing.message}));
  for (const std::string& how : {"\0\0\0"s, "\0\0"s + counted("1"), "\1\x7F\0"s, "\2\x80\0"s})
    seeds.add("journal", how + rows);
  const std::string position(24, '\1');
  add(RowKind::position, 0, broker::new_row_value() + position);
  add(RowKind::statuses, 0, "\1\1\1\0\1b"s + std::string(8, '\0') + position);
  add(RowKind::replica, 1, handoff + position + std::string(8, '\0'));
  for (const char renames : {'\0', '\1'}) seeds.add("backup_rows", renames + rows);
}

void add_copy_frames(Seeds& seeds) {
  namespace wire = node::replica_wire;
  std::string rows;
  wire::write_row(rows, {node::StoreArea::journal, "key", "value"});
  wire::write_row(rows, {node::StoreArea::journal, "erased"});
  seeds.add("cluster_wire", "\x09" + rows);
  const node::LogPosition position{1, 2, 3};
  const std::vector<wire::Frame> frames = {
      wire::Report{.start = position, .replicas = {{"b", position}}, .statuses = {{1, {"b", 2, position}}}},
      wire::Rows{1, 2, true, position, rows},
      wire::Replicated{1, 2},
      wire::Released{1},
      wire::Promote{"b"},
      wire::Duplicates{{1, 2}},
  };
  for (const wire::Frame& frame : frames) seeds.add("cluster_wire", "\x08" + wire::encode(frame));
}

void add_recovery_frames(Seeds& seeds) {
  const node::RecoveryTask task{node::RecoveryTask::Kind::promoting, "b", 1000, 2, 300};
  seeds.add("cluster_wire", "\x0B" + node::recovery_wire::encode({{task}, true}));
  seeds.add("cluster_wire", "\x0C\0\0\0\3t/#\0\0\0\1u"s);
}

void add_attributes(Seeds& seeds) {
  const broker::Config zone;
  broker::Session session;
  session.zone = &zone;
  session.access.apply(broker::AccessEvent::enforcement_applied);
  session.ensure_suspension().filters = {{"t/#", 1}};
  session.ensure_stream_state().epochs = {{1, 2}};
  seeds.add("cluster_wire", "\x0D" + broker::encode_attributes(session));
}

}  // namespace

void add_durable_seeds(Seeds& seeds) {
  broker::Session session;
  make_busy(session);
  const std::string image = offline_snapshot(session, nullptr, {TimePoint(Duration(1000)), 1000});
  for (const char* kind : {"\x05", "\x0A"})
    seeds.add("cluster_wire", kind + with_former_owners(image, session, "a", {}));
  add_journal(seeds, session);
  add_copy_frames(seeds);
  add_recovery_frames(seeds);
  add_attributes(seeds);
}

}  // namespace meshmq::fuzz
