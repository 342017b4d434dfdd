#include "broker/transfer/expected_sessions.hpp"

#include <utility>

namespace meshmq::broker {

std::string ExpectedSessions::describe(std::string_view client_id) const {
  const Session* session = world_.sessions.find(client_id);
  // A lane's route tells rules that the lane exists.
  if (session == nullptr || session->kind == SessionKind::lane || session->expiry_s == 0) return {};
  std::string subscriptions;
  ByteWriter w(subscriptions);
  for (const SubscriptionRef& ref : session->subscriptions) {
    w.bytes16(SubscriptionTable::filter_of(*ref.list));
    w.u32((*ref.list)[ref.index].options.packed());
    if (subscriptions.size() >= bytes_max) break;
  }
  return subscriptions;
}

void ExpectedSessions::expect(std::string_view client_id, std::string_view subscriptions,
                              std::function<void()> routed, Now now) {
  if (subscriptions.empty()) return routed();
  Expected& expected = expected_[std::string(client_id)];
  expected.until = now.mono + lifetime;
  deadlines_.emplace_back(expected.until, client_id);
  Session& placeholder = *expected.placeholder;
  placeholder.client_id = client_id;
  placeholder.zone = &world_.config;
  placeholder.moving = Moving::expected;

  const SubscribeToken token = world_.next_subscribe_token();
  std::vector<SubscribeFilter> filters;
  for (ByteReader r(subscriptions); !r.at_end();) {
    const std::string filter(r.bytes16());
    const auto options = SubscriptionOptions::unpacked(r.u32());
    if (!r.ok() || !topic::is_valid_filter(filter)) break;
    filters.push_back(
        {filter, world_.subscriptions.subscribe(placeholder, filter, options, token).add_route, false});
  }
  routing_[token] = {std::string(client_id), std::move(routed)};
  world_.node.router.subscribe(token, std::move(filters));
}

bool ExpectedSessions::routes_done(SubscribeToken token) {
  const auto done = routing_.extract(token);
  if (!done) return false;
  const auto& [client_id, routed] = done.mapped();
  if (const auto it = expected_.find(client_id); it != expected_.end()) {
    for (const SubscriptionRef& ref : it->second.placeholder->subscriptions) ref.list->route_known(token);
  }
  routed();
  return true;
}

void ExpectedSessions::collect(const Session& placeholder, const Outgoing& outgoing) {
  // No cut can tell whether the snapshot has an unsequenced message.
  if (!outgoing.message->sequenced()) return;
  Expected& expected = expected_.find(placeholder.client_id.view())->second;
  for (; expected.bytes > bytes_max; expected.messages.pop_front())
    expected.bytes -= expected.messages.front().message->footprint();
  expected.bytes += outgoing.message->footprint();
  expected.messages.push_back(outgoing);
}

void ExpectedSessions::forget_origin(std::uint16_t origin) {
  for (auto& [client_id, expected] : expected_) {
    std::erase_if(expected.messages,
                  [origin](const Outgoing& one) { return one.message->origin() == origin; });
    expected.bytes = 0;
    for (const Outgoing& one : expected.messages) expected.bytes += one.message->footprint();
  }
}

std::vector<Outgoing> ExpectedSessions::end(std::string_view client_id, std::string_view watermarks) {
  const auto it = expected_.find(client_id);
  if (it == expected_.end()) return {};
  Expected ended = std::move(expected_.extract(it).mapped());
  life_.forget(std::move(ended.placeholder));
  if (watermarks.empty()) return {};

  Watermarks seen;
  ByteReader r(watermarks);
  seen.merge(r);
  const CutPtr cut = seen.cut();
  std::erase_if(ended.messages, [&](const Outgoing& one) { return cut->covers(*one.message); });
  return {ended.messages.begin(), ended.messages.end()};
}

void ExpectedSessions::tick(Now now) {
  for (; !deadlines_.empty() && deadlines_.front().first <= now.mono; deadlines_.pop_front()) {
    const std::string& client_id = deadlines_.front().second;
    const auto it = expected_.find(client_id);
    if (it != expected_.end() && it->second.until <= now.mono) end(client_id, {});
  }
}

}  // namespace meshmq::broker
