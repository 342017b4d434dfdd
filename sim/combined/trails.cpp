#include "sim/combined/trails.hpp"

#include <optional>

#include "base/bytes.hpp"
#include "broker/journal/journal_rows.hpp"
#include "cluster/forwarding/forward_wire.hpp"
#include "node/contract/envelope_wire.hpp"

namespace meshmq::sim {

namespace {

/// Nothing for the nodes' own messages, and for the copies that rules make.
std::optional<MessageId> number_in(const mqtt::Message& message) {
  if (!message.topic().starts_with("t/")) return std::nullopt;
  return std::stoull(std::string(message.payload().substr(0, 10)));
}

}  // namespace

void Trails::sent(std::uint64_t link, const std::string& from, const std::string& to, std::string_view frame,
                  Micros now) {
  const cluster::ForwardFrame decoded = cluster::decode_forward_frame(frame).value();
  std::uint64_t next = decoded.seq;
  for (const cluster::ForwardFrame::Message& one : decoded.messages) {
    const std::uint64_t sequence = one.numbered ? next++ : 0;
    if (one.bytes.empty()) continue;
    const node::Envelope envelope = node::decode_envelope(one.bytes, one.shared).value();
    const std::optional<MessageId> message = number_in(*envelope.message);
    if (!message) continue;
    std::vector<Trail::Hop>& hops = trails_[*message].hops;
    const auto add = [&](std::string_view group) {
      if (one.numbered) unconfirmed_[link].emplace(sequence, Place{*message, hops.size()});
      hops.push_back({from, to, std::string(group), {now, one.numbered ? Span::open : now}});
    };
    if (envelope.ordinary()) add({});
    if (!envelope.picks) continue;
    for (const broker::SharedPick& pick : envelope.picks->picks()) add(pick.group);
  }
}

void Trails::received(std::uint64_t link, std::string_view frame, Micros now) {
  const cluster::ForwardFrame decoded = cluster::decode_forward_frame(frame).value();
  if (decoded.kind != cluster::ForwardFrame::Kind::acknowledge) return;
  auto& waiting = unconfirmed_[link];
  for (auto it = waiting.begin(); it != waiting.end() && it->first <= decoded.seq; it = waiting.erase(it))
    trails_[it->second.message].hops[it->second.index].span.end = now;
}

void Trails::written(const std::string& node, const node::StoreBatch& batch, Micros now) {
  for (const node::StoreChange& row : batch) {
    if (row.area != node::StoreArea::journal) continue;
    const auto kind = static_cast<broker::RowKind>(row.key[0]);
    if (kind != broker::RowKind::hint) continue;
    if (const auto old = rows_.extract({node, row.key}))
      trails_[old.mapped().message].bufferings[old.mapped().index].span.end = now;
    if (!row.value) continue;
    ByteReader r(std::string_view(*row.value).substr(sizeof(broker::journal_row_version)));
    const broker::JournalHint hint = broker::read_hint(kind, r, 0).value();
    const std::optional<MessageId> message = number_in(*hint.message);
    if (!message) continue;
    std::vector<Trail::Buffering>& bufferings = trails_[*message].bufferings;
    rows_[{node, row.key}] = {*message, bufferings.size()};
    bufferings.push_back({node, hint.node, {now}});
  }
}

const Trail& Trails::of(MessageId message) const {
  static const Trail none;
  const auto it = trails_.find(message);
  return it == trails_.end() ? none : it->second;
}

}  // namespace meshmq::sim
