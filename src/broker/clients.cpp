#include "broker/clients.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "base/cursor.hpp"
#include "broker/access_review.hpp"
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

/// Visits the connections in a job.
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

}  // namespace

using mqtt::ReasonCode;

namespace {

ClientInfo describe(const World& world, const Session& session) {
  const Config& zone = session.zone == nullptr ? world.zones.zone(0) : *session.zone;
  ClientInfo info{.client_id = session.client_id.str(),
                  .username = session.username.str(),
                  .peername = session.peername.str(),
                  .clean_start = session.clean_start,
                  .keepalive_s = session.keepalive_s,
                  .session_expiry_interval_s = session.expiry_s,
                  .subscriptions = session.subscription_count(),
                  .inflight = session.inflight.size(),
                  .awaiting_rel = session.awaiting_rel.size(),
                  .enqueued_msgs = session.enqueued_count,
                  .dropped_msgs = session.dropped_count,
                  .connected = session.online,
                  .created_at = session.created_at,
                  .connected_at = session.connected_at,
                  .disconnected_at = session.disconnected_at,
                  .version = session.version,
                  .bridge = session.bridge,
                  .zone = world.zones.index_of(zone),
                  .mountpoint = std::string(session.mountpoint()),
                  .subscriptions_max = zone.subscriptions_max,
                  .inflight_max = session.inflight.window(),
                  .awaiting_rel_max = zone.awaiting_rel_max,
                  .queued = session.queue ? session.queue->size() : 0,
                  .queue_max = session.journal && zone.keeps_surplus() ? 0 : zone.queue_messages_max,
                  .traffic = session.traffic};
  if (session.online) info.socket = world.output.traffic(session.conn);
  info.durable = session.journal != nullptr;
  return info;
}

/// One slice of a listing. Without a search it ends after the last wanted row, and takes the total from a
/// counter.
class ListedSlice {
 public:
  ListedSlice(const World& world, const Selection& selection, ListingProgress* progress)
      : world_(world),
        selection_(selection),
        at_(progress == nullptr ? whole_ : *progress),
        budget_(progress == nullptr ? SIZE_MAX : Budget::scan_slice) {}

  std::vector<ClientInfo> clients(std::string_view client_id) {
    std::vector<ClientInfo> rows;
    read(client_id, world_.sessions.size() - world_.sessions.lanes().size(), [&](const Session& session) {
      budget_.spend(2);
      if (selection_.wants_client && !selection_.wants_client(describe(world_, session))) return true;
      if (count_row(!is_full())) rows.push_back(describe(world_, session));
      return true;
    });
    return rows;
  }

  std::vector<SubscriptionInfo> subscriptions(std::string_view client_id) {
    const std::ptrdiff_t total = world_.sessions.listed_balance() + world_.subscriptions.listed_balance() +
                                 world_.groups.listed_balance();
    std::vector<SubscriptionInfo> rows;
    read(client_id, static_cast<std::size_t>(total),
         [&](const Session& session) { return add_subscriptions(session, rows); });
    if (&at_ == &whole_)
      std::ranges::sort(rows, {}, [](const auto& row) { return std::tie(row.client_id, row.filter); });
    return rows;
  }

 private:
  bool is_full() const { return at_.found >= selection_.rows_max; }
  bool is_partly_read(const Session& session) const {
    return at_.ordinary_left != SIZE_MAX && session.client_id.view() == at_.next_client;
  }
  bool count_row(bool needed) {
    ++at_.found;
    if (!needed) ++at_.omitted;
    return needed;
  }

  /// `add` returns false if the session needs another slice.
  void read(std::string_view client_id, std::size_t total, const std::function<bool(const Session&)>& add) {
    if (at_.complete) return;
    if (!client_id.empty()) {
      at_.next_client = client_id;
      const Session* session = world_.sessions.find(client_id);
      at_.complete = session == nullptr || !session->listed || add(*session);
      return;
    }
    const bool searches = selection_.wants_client || selection_.wants_subscription;
    bool has_enough = false;
    const bool at_end = world_.sessions.scan(at_.next_client, [&](const Session& session) {
      has_enough = !searches && is_full() && !is_partly_read(session);
      if (has_enough || budget_.exhausted()) return false;
      ++at_.visited;
      budget_.spend(2, session.client_id.view().size());
      return !session.listed || add(session);
    });
    if (has_enough) at_.omitted += total - std::min(total, at_.found);
    at_.complete = at_end || has_enough;
  }

  /// From the back: UNSUBSCRIBE moves the last subscription into the gap, where it must not be missed.
  bool add_subscriptions(const Session& session, std::vector<SubscriptionInfo>& rows) {
    const bool resumes = is_partly_read(session);
    const bool needed = resumes || !is_full();
    const auto add = [&](std::string_view filter, const SubscriptionOptions& options) {
      ++at_.visited;
      budget_.spend(2, session.client_id.view().size() + filter.size());
      SubscriptionInfo row{session.client_id.str(), std::string(filter), options.qos(), options.no_local != 0,
                           options.retain_as_published != 0};
      if (selection_.wants_subscription && !selection_.wants_subscription(row)) return;
      if (count_row(needed)) rows.push_back(std::move(row));
    };
    if (!resumes) at_.ordinary_left = at_.shared_left = SIZE_MAX;
    at_.ordinary_left = std::min<std::size_t>(at_.ordinary_left, session.subscriptions.size());
    at_.shared_left = std::min(at_.shared_left, session.shared ? session.shared->size() : 0);
    while (at_.ordinary_left != 0 && !budget_.exhausted()) {
      const SubscriptionRef& ref = session.subscriptions.begin()[--at_.ordinary_left];
      add(SubscriptionTable::filter_of(*ref.list), (*ref.list)[ref.index].options);
    }
    while (at_.shared_left != 0 && !budget_.exhausted()) {
      const SharedRef& ref = (*session.shared)[--at_.shared_left];
      add(ref.group->name->text(), ref.group->members[ref.index].options);
    }
    if (at_.ordinary_left + at_.shared_left != 0) return false;
    at_.ordinary_left = at_.shared_left = SIZE_MAX;
    return true;
  }

  const World& world_;
  const Selection& selection_;
  ListingProgress whole_;
  ListingProgress& at_;
  Budget budget_;
};

}  // namespace

std::vector<ClientInfo> Clients::list(std::string_view client_id, const Selection& selection,
                                      ListingProgress* progress) const {
  return ListedSlice(world_, selection, progress).clients(client_id);
}

std::vector<SubscriptionInfo> Clients::subscriptions(std::string_view client_id, const Selection& selection,
                                                     ListingProgress* progress) const {
  return ListedSlice(world_, selection, progress).subscriptions(client_id);
}

Stats Clients::stats() const {
  const std::size_t lanes = world_.sessions.lanes().size();
  std::size_t of_lanes = 0;
  for (const std::string& lane : world_.sessions.lanes())
    of_lanes += world_.sessions.find(lane)->subscriptions.size();
  return {world_.connected_count, world_.sessions.size() - lanes,
          world_.subscriptions.size() - of_lanes + world_.groups.size(), world_.groups.size()};
}

void Clients::find_problems(Now now, std::function<void(const ClientProblems&)> done) {
  find_client_problems(world_, now, std::move(done));
}

void Clients::movable_sessions(std::function<void(Movable, bool)> take, Now now) {
  const auto found = std::make_shared<Movable>();
  const auto add = [found](const Session& session) {
    if (!session.online && !session.will && session.expiry_s != 0)
      found->emplace_back(session.client_id.str(), session.queue ? session.queue->bytes() : 0);
  };
  auto step = [found, take = std::move(take), pass = session_pass(world_.sessions, add, [](Now) {})](
                  Budget& budget, Now at) {
    const bool last = pass(budget, at);
    take(std::exchange(*found, {}), last);
    return last;
  };
  world_.paced.run("listing movable sessions", std::move(step), now);
}

bool Clients::has_session(std::string_view client_id) const {
  return world_.sessions.find(client_id) != nullptr;
}

Channel* Clients::connected(std::string_view client_id) {
  const Session* session = world_.sessions.find(client_id);
  return session == nullptr || !session->online ? nullptr : world_.channels.find(session->conn);
}

bool Clients::kick(std::string_view client_id, Now now) {
  if (const auto staged = world_.staging.find(client_id); staged != world_.staging.end()) {
    staged->second.emplace_back([this, id = staged->first](Now at) { (void)kick(id, at); });
    return true;
  }
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->kind != SessionKind::client) return false;
  if (session->online) {
    Channel& channel = *world_.channels.find(session->conn);
    closing_.close(channel, CloseReason::kicked, ReasonCode::administrative_action, now);
    session = world_.sessions.find(client_id);
  }
  if (session != nullptr) life_.end(*session, SessionEnd::terminated, now);
  return true;
}

bool Clients::subscribe(std::string_view client_id, const mqtt::Subscription& wanted,
                        Subscribing::Outcome outcome) {
  Channel* channel = connected(client_id);
  if (channel == nullptr) return false;
  subscribing_.subscribe_for(*channel, wanted, std::move(outcome));
  return true;
}

std::optional<ReasonCode> Clients::unsubscribe(std::string_view client_id, std::string_view filter) {
  Channel* channel = connected(client_id);
  if (channel == nullptr) return std::nullopt;
  const ReasonCode code = subscribing_.unsubscribe_for(*channel, filter);
  if (code == ReasonCode::success)
    world_.observation.events.raise(*channel->session,
                                    {.kind = mqtt::EventKind::session_unsubscribed, .topic = filter});
  return code;
}

void Clients::review(std::string_view client_id, Review judge, Now now) {
  // Dynamic security also cancels the wills that wait for their delay.
  if (client_id.empty() && world_.access.is_reserved(topic::command_topic)) {
    const auto cancel_will = [this, judge](Session& session, Now) {
      if (session.online || !session.will) return;
      const auto zone = static_cast<std::uint16_t>(world_.zones.index_of(*session.zone));
      if (judge({session.client_id, session.username, session.peername, zone}) ==
          ReasonCode::administrative_action)
        life_.drop_will(session);
    };
    world_.jobs.run("revoking wills", changing_session_pass(world_.sessions, cancel_will), now);
  }
  const auto look_at = [this, judge = std::move(judge)](Channel& channel, Now at) {
    if (channel.state != ChannelState::connected) return;
    const Session& session = *channel.session;
    const ReasonCode reason =
        judge({.client_id = session.client_id,
               .username = session.username.str(),
               .peername = session.peername.str(),
               .zone = static_cast<std::uint16_t>(world_.zones.index_of(*channel.zone))});
    if (reason == ReasonCode::success) return;
    // The will was authorized by the rights that have just changed.
    if (reason == ReasonCode::administrative_action) life_.drop_will(*channel.session);
    closing_.close(channel, CloseReason::not_authorized, reason, at, {},
                   reason == ReasonCode::banned ? "it has been banned" : "its user was deleted or changed");
  };
  if (client_id.empty())
    return world_.jobs.run("revoking access", channel_pass(world_.channels, look_at), now);
  if (Channel* channel = connected(client_id)) look_at(*channel, now);
}

void Clients::review_access(ReviewOptions options, Now now, std::function<void(const AccessFindings&)> done) {
  const bool removes = options.enforces();
  const auto pass = std::make_shared<AccessReview>(world_, closing_, life_, authorizing_, std::move(options));
  const auto report = [pass, done = std::move(done)](Now) { done(pass->findings()); };
  const Jobs::Step step = followed_by(std::bind_front(&AccessReview::advance, pass), report);
  removes ? world_.paced.run("revoking access", step, now) : world_.jobs.run("reviewing access", step, now);
}

void Clients::pause(bool on, Now now) {
  world_.paused = on;
  if (!on) return;
  for (const Session* session : world_.sessions.sorted()) {
    if (session->will) life_.drop_will(*world_.sessions.find(session->client_id));
  }
  world_.channels.for_each([&](Channel& channel) {
    if (is_open(channel.state) || channel.state == ChannelState::waiting)
      closing_.close(channel, CloseReason::evacuated, ReasonCode::use_another_server, now);
  });
}

void Clients::turn_away(bool on) {
  world_.turns_away = on;
}

void Clients::send_away(std::size_t count, Now now, std::function<void(std::size_t)> done) {
  const auto sent = std::make_shared<std::size_t>(0);
  const auto close = [this, sent, count](Channel& channel, Now at) {
    if (*sent == count || channel.state != ChannelState::connected) return;
    closing_.close(channel, CloseReason::evacuated, ReasonCode::use_another_server, at);
    ++*sent;
  };
  auto step = [sent, count, done = std::move(done), pass = channel_pass(world_.channels, close)](
                  Budget& budget, Now at) {
    if (!pass(budget, at) && *sent != count) return false;
    done(*sent);
    return true;
  };
  // Not paced: the evacuation has its own rate, and a fenced node's disk hangs.
  world_.jobs.run("closing connections", std::move(step), now);
}

void Clients::shut_down(Now now, std::function<void(std::vector<std::string>)> done) {
  const auto persistent = std::make_shared<std::vector<std::string>>();
  const auto close = [this, persistent](Channel& channel, Now at) {
    if (!is_open(channel.state) && channel.state != ChannelState::waiting) return;
    if (channel.session != nullptr && channel.session->expiry_s != 0)
      persistent->push_back(channel.session->client_id.str());
    closing_.close(channel, CloseReason::shutting_down, ReasonCode::server_shutting_down, at);
  };
  const auto report = [persistent, done = std::move(done)](Now) {
    if (done) done(std::move(*persistent));
  };
  world_.paced.run("shutting down", followed_by(channel_pass(world_.channels, close), report), now);
  world_.paced.hurry();
}

}  // namespace meshmq::broker
