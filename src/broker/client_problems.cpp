#include "broker/client_problems.hpp"

#include <set>

#include "broker/channel/passes.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

/// A shorter queue behind a full window is an ordinary burst.
constexpr std::size_t held_back_messages_min = 100;
constexpr Duration expiry_reported_for = std::chrono::hours(24);

void check_inflight_window(const Session& session, ClientProblems& problems) {
  const std::size_t window = session.inflight.window();
  if (session.congested || session.inflight.size() < window || !session.queue ||
      session.queue->size() < std::max(window, held_back_messages_min))
    return;
  (window < session.zone->inflight_max ? problems.held_by_receive_maximum : problems.held_by_max_inflight)
      .add(session.client_id);
}

bool expiry_was_raised(World& world, const ExpiredSessions::Record& record) {
  const Session* session = world.sessions.find(record.client_id);
  if (session != nullptr && session->expiry_s > record.expiry_s) return true;
  const Config& zone = world.zones.zone(record.zone);
  return record.set_by_zone && zone.session_expiry_max_s > record.expiry_s &&
         std::chrono::floor<std::chrono::seconds>(zone.session_expiry_interval).count() > record.expiry_s;
}

AffectedClients expired_with_messages(World& world, TimePoint now) {
  AffectedClients clients;
  std::set<std::string_view> seen;
  for (const ExpiredSessions::Record& record : world.observation.expired.records()) {
    if (now - record.at < expiry_reported_for && !expiry_was_raised(world, record) &&
        seen.insert(record.client_id).second)
      clients.add(record.client_id);
  }
  return clients;
}

}  // namespace

void find_client_problems(World& world, Now now, std::function<void(const ClientProblems&)> done) {
  const auto problems = std::make_shared<ClientProblems>();
  problems->duplicate_ids = world.observation.connections.duplicate_ids(now.mono);
  problems->expired_with_messages = expired_with_messages(world, now.mono);
  const auto visit = [problems](const Channel& channel, Now) {
    if (channel.state == ChannelState::connected) check_inflight_window(*channel.session, *problems);
  };
  const auto report = [problems, done = std::move(done)](Now) { done(*problems); };
  world.jobs.run("checking clients", followed_by(channel_pass(world.channels, visit), report), now);
}

}  // namespace meshmq::broker
