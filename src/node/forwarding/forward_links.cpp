#include "node/forwarding/forward_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/coverage_marks.hpp"
#include "base/hash.hpp"
#include "broker/session/former_owners.hpp"
#include "node/contract/envelope_wire.hpp"
#include "node/contract/flush_barrier.hpp"
#include "node/forwarding/hint_batch.hpp"

namespace meshmq::node {

namespace {

/// The receiver merges buffers by time, and takes the fastest frame for the difference between the clocks. On
/// an idle link, one delayed greeting would otherwise decide.
constexpr unsigned clock_samples_per_link = 4;

/// A message that the sender's previous process has delivered here already.
[[gnu::cold]] void take_repeated(const Envelope& envelope, std::vector<Envelope>& received) {
  // It was routed anew, so it is also meant for the sessions that have moved here since.
  if (!envelope.message->sequenced()) {
    HintBatch batch(envelope.message->created_at());
    batch.add({0, std::string(broker::FormerOwners::anywhere), envelope.message});
    received.push_back(batch.envelope());
  }
  // The group members were picked anew, and it is unknown whether the first ones got the message.
  if (envelope.picks)
    received.push_back(
        {envelope.message, std::make_shared<const broker::PickList>(false, envelope.picks->picks())});
}

}  // namespace

ForwardLinks::ForwardLinks(const Config& config, WorkerIndex self, std::uint64_t incarnation,
                           WorkerPorts& ports, Logger log)
    : config_(config), self_(self), incarnation_(incarnation), ports_(ports), log_(log) {}

ForwardLinks::Outbound* ForwardLinks::outbound(Slot slot) {
  const auto it = outbound_.find(slot);
  return it == outbound_.end() ? nullptr : it->second.get();
}

// ---------------------------------------------------------------- peers

void ForwardLinks::peer_up(const PeerUp& peer, Now now) {
  auto& out = outbound_[peer.slot];
  if (out == nullptr) {
    // Sequence numbers restart with every sender, also after a node was removed and has joined again.
    const cluster::ForwardHello hello{
        .incarnation = hash_mix(incarnation_, ++senders_made_), .node = config_.name, .worker = self_.value};
    out.reset(new Outbound{.slot = peer.slot,
                           .node = peer.node,
                           .sender = cluster::ForwardSender(hello, config_.forward_keep),
                           .link = {}});
  }
  out->peer_up = true;
  out->buffered_until = out->sender.last_number();
  out->keeps_no_more = false;
  out->pressure = {};
  out->sender.mark_occasional_after(peer.knows_occasional ? config_.occasional_after() : Duration(0));
  out->pause = Duration(0);
  if (!out->connected && !out->dialing) dial(*out, now);
}

bool ForwardLinks::usable(Slot slot) const {
  const auto it = outbound_.find(slot);
  return it != outbound_.end() && it->second->peer_up;
}

bool ForwardLinks::reaches(std::string_view node) const {
  return std::ranges::any_of(
      outbound_, [&](const auto& item) { return item.second->peer_up && item.second->node == node; });
}

bool ForwardLinks::autoclean_is_near(Now now) const {
  // Another member may have noticed the failure sooner.
  const Duration lead = config_.net_ticktime + std::chrono::seconds(5);
  return config_.autoclean != Duration(0) && std::ranges::any_of(outbound_, [&](const auto& item) {
           const TimePoint due = item.second->last_up + config_.autoclean;
           return !item.second->peer_up && due - lead <= now.mono && now.mono <= due;
         });
}

template <class Which>
void ForwardLinks::hand_back(Outbound& out, Which&& which, std::vector<HandedBack>& back) {
  out.sender.withdraw_shared([&](cluster::ForwardSender::Queued& queued, std::uint64_t number, bool sent) {
    if (!which(queued, sent)) return;
    back.push_back({{queued.message, decode_picks(std::exchange(queued.picks, {}))}, 0, out.slot, number});
    if (back.back().envelope.ordinary()) return;
    back.back().token = std::exchange(queued.token, 0);
    queued.message = nullptr;
  });
}

void ForwardLinks::peer_down(Slot slot, std::vector<HandedBack>& back) {
  Outbound* out = outbound(slot);
  if (out == nullptr) return;
  out->peer_up = false;
  // A link to an unresponsive node is useless, even if TCP has not noticed yet.
  if (out->connected) ports_.link_close(out->link);
  // A node that returns from a pause acknowledges what it had received, even for sessions that it discards.
  const auto another_may_get_it = [this](const auto& queued, bool sent) {
    return !sent || queued.message->qos() != mqtt::QoS::exactly_once || config_.pauses_minority();
  };
  hand_back(*out, another_may_get_it, back);
}

std::vector<Token> ForwardLinks::peer_gone(Slot slot, std::vector<HandedBack>& back) {
  Outbound* out = outbound(slot);
  if (out == nullptr) return {};
  hand_back(
      *out, [](const auto&, bool) { return true; }, back);
  if (out->connected) {
    ports_.link_close(out->link);
    outbound_by_link_.erase(out->link);
  }
  std::vector<Token> tokens = out->sender.clear();
  discards_.add(broker::Discard::node_removed, tokens.size());
  // Nothing more is received from that node either.
  for (const auto& [link, in] : inbound_) {
    if (in.from.first == out->node) ports_.link_close(link);
  }
  // Its receive position is kept: until it learns of its removal, it resends what was not acknowledged.
  outbound_.erase(slot);
  std::erase(tokens, 0);
  return tokens;
}

// ---------------------------------------------------------------- outgoing

Forwarded ForwardLinks::forward(Slot slot, const Envelope& envelope, Token token, Now now) {
  return forward(slot, envelope.message, encode_picks(envelope), token, now);
}

Forwarded ForwardLinks::forward(Slot slot, const mqtt::MessagePtr& message, std::string_view picks,
                                Token token, Now now) {
  Outbound* out = outbound(slot);
  if (out == nullptr || (out->backlog() > config_.link_bytes_max / 2 && !admit(*out, message->qos(), now))) {
    discards_.add(out == nullptr ? broker::Discard::node_removed : broker::Discard::link_congested);
    return Forwarded::dropped;
  }
  out->dirty = true;
  if (message->qos() != mqtt::QoS::at_most_once) {
    out->has_tokens = true;
    out->sender.push_numbered(token, now, message, std::string(picks));
    count_sent(*out);
    return token == 0 ? Forwarded::sent : Forwarded::tracked;
  }
  out->sender.push_unnumbered(message, picks);
  count_sent(*out);
  return Forwarded::sent;
}

bool ForwardLinks::admit(Outbound& out, mqtt::QoS qos, Now now) {
  const std::size_t backlog = out.backlog();
  out.pressure.observe(backlog, config_.link_bytes_max, now.mono);
  if (qos == mqtt::QoS::at_most_once && out.pressure.is_slow()) {
    log_.mark(marks::slow_link_drops_qos0);
    return false;
  }
  if (congested(out.slot) && (bottleneck_ == Slot() || backlog > bottleneck_bytes_)) {
    bottleneck_ = out.slot;
    bottleneck_bytes_ = backlog;
  }
  // Publishers are paused at the limit; the second half is room for what they had already buffered.
  return qos != mqtt::QoS::at_most_once || backlog <= 2 * config_.link_bytes_max;
}

void ForwardLinks::take_tokens_of_silent_nodes(
    TimePoint silent_since, const std::function<void(Slot, const std::vector<Token>&)>& take) {
  for (auto& [slot, out] : outbound_) {
    const auto oldest = out->sender.oldest_unacknowledged();
    const bool is_silent = !out->peer_up || (oldest && std::max(*oldest, out->heard_at) <= silent_since);
    if (!is_silent || !std::exchange(out->has_tokens, false)) continue;
    std::vector<Token> tokens;
    out->sender.for_each_token([&](Token& token) {
      if (token != 0 && !is_hint_token(token)) tokens.push_back(std::exchange(token, 0));
    });
    if (!tokens.empty()) take(slot, tokens);
  }
}

bool ForwardLinks::keep(Slot slot, const Envelope& envelope, Now now, bool guaranteed) {
  Outbound* out = outbound(slot);
  if (out == nullptr || (!guaranteed && out->sender.queued_bytes() >= config_.forward_keep_bytes)) {
    discards_.add(out == nullptr ? broker::Discard::node_removed : broker::Discard::buffer_full);
    if (out != nullptr && !std::exchange(out->keeps_no_more, true)) {
      log_.warning(
          "{} is unreachable and its buffer is full (cluster.forward_keep_bytes): further messages are "
          "dropped",
          out->node);
    }
    return false;
  }
  out->dirty = true;
  out->sender.push_numbered(0, now, envelope.message);
  count_sent(*out);
  return true;
}

void ForwardLinks::tell(Slot slot, const Envelope& word) {
  Outbound* out = outbound(slot);
  if (out == nullptr) return;
  out->dirty = true;
  out->sender.push_unnumbered(word.message);
}

void ForwardLinks::count_sent(Outbound& out) {
  ++sent_;
  ++out.sent;
}

std::vector<NodeTraffic> ForwardLinks::traffic() const {
  std::vector<NodeTraffic> all;
  all.reserve(outbound_.size());
  for (const auto& [slot, out] : outbound_) all.push_back({out->node, out->sent});
  return all;
}

bool ForwardLinks::congested(Slot slot) const {
  return usable(slot) && outbound_.at(slot)->backlog() > config_.link_bytes_max;
}

bool ForwardLinks::lags(Slot slot) const {
  const auto it = outbound_.find(slot);
  return it != outbound_.end() &&
         (it->second->pressure.is_slow() || it->second->backlog() > config_.link_bytes_max);
}

std::vector<std::string> ForwardLinks::slow_nodes() const {
  std::vector<std::string> nodes;
  for (const auto& [slot, out] : outbound_) {
    if (out->peer_up && out->pressure.is_slow()) nodes.push_back(out->node);
  }
  return nodes;
}

bool ForwardLinks::settled() const {
  return std::none_of(outbound_.begin(), outbound_.end(), [](const auto& item) {
    return item.second->peer_up && item.second->sender.unacknowledged() > 0;
  });
}

bool ForwardLinks::is_resending() const {
  return std::ranges::any_of(outbound_, [](const auto& item) {
    const Outbound& out = *item.second;
    return out.peer_up && out.sender.unacknowledged() != 0 &&
           (!out.sender.ready() || out.sender.first_unacknowledged() <= out.buffered_until);
  });
}

void ForwardLinks::dial(Outbound& out, Now now) {
  out.dialing = true;
  out.next_dial = now.mono + config_.redial_max;
  ports_.dial(out.slot, out.node);
}

void ForwardLinks::pause_dialing(Outbound& out, Now now) {
  out.dialing = false;
  out.pause = std::clamp(out.pause * 2, config_.redial_min, config_.redial_max);
  out.next_dial = now.mono + out.pause;
}

void ForwardLinks::link_up(LinkId link, Slot slot, Now now) {
  Outbound* out = outbound(slot);
  if (out == nullptr || out->connected) return ports_.link_close(link);
  out->dialing = false;
  out->connected = true;
  out->link = link;
  out->clock_samples = clock_samples_per_link;
  out->transport_bytes = 0;
  outbound_by_link_[link] = out;
  send_frame(link, out->sender.link_up(now.wall));
}

void ForwardLinks::dial_failed(Slot slot, Now now) {
  if (Outbound* out = outbound(slot)) pause_dialing(*out, now);
}

void ForwardLinks::link_drained(LinkId link) {
  const auto it = outbound_by_link_.find(link);
  if (it == outbound_by_link_.end()) return;
  Outbound& out = *it->second;
  out.transport_bytes = 0;
  if (out.backlog() <= config_.link_bytes_max / 2) out.pressure.drained();
}

void ForwardLinks::handle_outbound(Outbound& out, const cluster::ForwardFrame& frame,
                                   std::vector<Token>& confirmed, Now now) {
  std::vector<Token> tokens;
  out.heard_at = now.mono;
  if (frame.kind == cluster::ForwardFrame::Kind::welcome) {
    tokens = out.sender.welcome(frame.seq);
    out.pause = Duration(0);
    out.dirty = true;
  } else if (frame.kind == cluster::ForwardFrame::Kind::acknowledge) {
    const auto since = out.sender.oldest_unacknowledged();
    if (since && frame.seq >= out.sender.first_unacknowledged()) times_.add_ms((now.mono - *since).count());
    tokens = out.sender.acknowledge(frame.seq);
    out.pressure.observe(out.backlog(), config_.link_bytes_max, now.mono);
  }
  confirmed.insert(confirmed.end(), tokens.begin(), tokens.end());
}

std::optional<broker::ExplainStep> ForwardLinks::explain(std::string_view node) const {
  const auto it = std::find_if(outbound_.begin(), outbound_.end(),
                               [&](const auto& item) { return item.second->node == node; });
  if (it == outbound_.end()) return std::nullopt;
  const Outbound& out = *it->second;
  const std::size_t waiting = out.backlog();
  if (!out.peer_up) {
    return broker::ExplainStep{
        "link", false,
        fmt::format("{} is unreachable: QoS 1 and 2 messages are buffered, within cluster.forward_keep_bytes "
                    "and cluster.forward_keep ({} bytes now)",
                    node, waiting)};
  }
  const bool connected = out.connected && out.sender.ready();
  return broker::ExplainStep{
      "link", true,
      fmt::format("{} {}, {} bytes queued (cluster.link_high_watermark = {})",
                  connected ? "connected to" : "connecting to", node, waiting, config_.link_bytes_max)};
}

// ---------------------------------------------------------------- incoming

void ForwardLinks::link_accepted(LinkId link, const std::string& origin, std::uint16_t origin_worker) {
  inbound_[link] = Inbound{.from = {origin, origin_worker}};
}

void ForwardLinks::handle_inbound(LinkId link, Inbound& in, const cluster::ForwardFrame& frame,
                                  std::vector<Envelope>& received, Now now) {
  // Acceptance times are converted to our clock, so that expiry is the same on every node.
  if (frame.sent_at != 0) in.clock.observe(frame.sent_at, now, config_.replay_wait);
  if (frame.kind == cluster::ForwardFrame::Kind::hello) {
    if (frame.hello.node != in.from.first || frame.hello.worker != in.from.second) {
      log_.warning("Closed the forwarding link from {}: it identifies itself as {}, worker {}", in.from.first,
                   frame.hello.node, frame.hello.worker);
      return ports_.link_close(link);
    }
    // An older link of this sender would be acknowledged with the numbers of the new one.
    for (auto& [other_link, other] : inbound_) {
      if (other.from == in.from) other.origin = nullptr;
    }
    in.origin = &origins_[in.from];
    in.origin->greet(frame.hello.incarnation);
    in.acknowledged = in.origin->committed_until();
    send_frame(link, cluster::encode_forward_welcome(in.acknowledged));
    return;
  }
  if (frame.kind != cluster::ForwardFrame::Kind::messages || in.origin == nullptr) return;
  receive(in, frame, received);
}

void ForwardLinks::receive(Inbound& in, const cluster::ForwardFrame& frame, std::vector<Envelope>& received) {
  if (in.slot == Slot()) {
    const auto known = std::find_if(outbound_.begin(), outbound_.end(),
                                    [&](const auto& item) { return item.second->node == in.from.first; });
    if (known != outbound_.end()) in.slot = known->first;
  }
  ForwardOrigin& origin = *in.origin;
  last_frame_ = {last_frame_.number + 1, &origin, origin.last_seq()};
  std::uint64_t seq = frame.seq;
  for (const auto& [numbered, shared, bytes] : frame.messages) {
    if (numbered && !origin.take_number(seq++)) {
      in.resent = true;
      continue;
    }
    if (bytes.empty()) continue;  // withdrawn
    auto envelope =
        decode_envelope(bytes, shared, in.clock.ahead(), static_cast<std::uint16_t>(in.slot.value));
    if (!envelope) {
      log_.error("From {}: {}", in.from.first, envelope.error().message);
      discards_.add(broker::Discard::malformed);
      continue;
    }
    const bool once = envelope->message->qos() != mqtt::QoS::at_most_once && envelope->ordinary();
    if (once && !origin.take_id(envelope->message->id())) {
      take_repeated(*envelope, received);
      continue;
    }
    if (!is_flush_barrier(*envelope)) ++received_;
    received.push_back(std::move(*envelope));
  }
}

void ForwardLinks::committed(std::uint64_t frame) {
  for (auto& [from, origin] : origins_) {
    if (origin.committed(frame)) return;
  }
}

// ---------------------------------------------------------------- both

void ForwardLinks::link_frame(LinkId link, std::string_view bytes, std::vector<Envelope>& received,
                              std::vector<Token>& confirmed, Now now) {
  const auto frame = cluster::decode_forward_frame(bytes);
  const auto out = outbound_by_link_.find(link);
  const auto in = inbound_.find(link);
  const bool is_out = out != outbound_by_link_.end();
  if (!is_out && in == inbound_.end()) return;
  if (!frame) {
    const std::string& node = is_out ? out->second->node : in->second.from.first;
    log_.warning("Forwarding link {} {} closed: {}", is_out ? "to" : "of", node, frame.error().message);
    return ports_.link_close(link);
  }
  if (is_out) return handle_outbound(*out->second, *frame, confirmed, now);
  handle_inbound(link, in->second, *frame, received, now);
}

void ForwardLinks::link_down(LinkId link, Now now) {
  inbound_.erase(link);
  const auto it = outbound_by_link_.find(link);
  if (it == outbound_by_link_.end()) return;
  Outbound& out = *it->second;
  outbound_by_link_.erase(it);
  out.connected = false;
  out.transport_bytes = 0;
  out.sender.link_down();
  pause_dialing(out, now);
}

void ForwardLinks::end_of_turn(Now now) {
  for (auto& [slot, out] : outbound_) {
    if (!out->dirty || !out->connected) continue;
    for (Gathered frame; !(frame = out->sender.take_frame(now.wall)).empty();) {
      out->transport_bytes = ports_.link_send(out->link, frame);
    }
    out->dirty = false;
  }
  for (auto& [link, in] : inbound_) {
    if (in.origin != nullptr && (in.origin->committed_until() != in.acknowledged || in.resent))
      acknowledge(link, in);
  }
}

void ForwardLinks::acknowledge(LinkId link, Inbound& in) {
  in.resent = false;
  in.acknowledged = in.origin->committed_until();
  send_frame(link, cluster::encode_forward_acknowledge(in.acknowledged));
}

void ForwardLinks::tick(Now now, std::vector<Token>& dropped, std::vector<HandedBack>& back,
                        HintRetention retention) {
  // The repeated acknowledgement shows the sender that this node is slow, not silent.
  for (auto& [link, in] : inbound_) {
    if (in.origin != nullptr && in.origin->committed_until() != in.origin->last_seq()) in.resent = true;
  }
  for (auto& [slot, out] : outbound_) {
    out->pressure.observe(out->backlog(), config_.link_bytes_max, now.mono);
    if (out->peer_up) out->last_up = now.mono;
    if (retention.any_durable && out->clock_samples != 0 && out->sender.ready()) {
      --out->clock_samples;
      tell(slot, {});
    }
    const bool failed_over = !out->peer_up && std::ranges::count(retention.promoted, out->node) != 0;
    const auto is_late = [&](const auto& queued, bool) {
      return failed_over || queued.since + config_.forward_keep <= now.mono;
    };
    if (out->sender.unacknowledged() != 0 && !out->sender.ready()) hand_back(*out, is_late, back);
    if (out->peer_up && !out->connected && !out->dialing && out->next_dial <= now.mono) dial(*out, now);
    if (retention.any_durable && !failed_over) {
      const auto oldest = out->sender.oldest_unacknowledged();
      if (out->peer_up && oldest && *oldest + config_.forward_keep <= now.mono)
        log_.mark(marks::link_keeps_old_message);
      continue;
    }
    for (const Token token : out->sender.expire(now)) {
      discards_.add(broker::Discard::buffer_expired);
      if (token != 0) dropped.push_back(token);
    }
  }
}

}  // namespace meshmq::node
