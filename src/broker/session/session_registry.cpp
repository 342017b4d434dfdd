#include "broker/session/session_registry.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::broker {

SessionRegistry::SessionRegistry(std::uint64_t seed) : hash_{seed} {}

SessionRegistry::~SessionRegistry() {
  for_each([](const Session& session) { delete &session; });
}

Session* SessionRegistry::find(std::string_view client_id) const {
  const HashedId id{client_id, hash_bytes(client_id, hash_.seed)};
  const Shard* shard = by_id_[id.hash % shards].get();
  if (shard == nullptr) return nullptr;
  const auto it = shard->find(id);
  return it == shard->end() ? nullptr : *it;
}

Session& SessionRegistry::create(std::string_view client_id, WallMillis now, SessionKind kind) {
  auto session = std::make_unique<Session>();
  session->client_id = client_id;
  session->kind = kind;
  session->created_at = now;
  return adopt(std::move(session));
}

void SessionRegistry::destroy(Session& session) {
  extract(session).reset();
}

std::unique_ptr<Session> SessionRegistry::extract(Session& session) {
  unschedule(session);
  size_ -= by_id_[hash_(&session) % shards]->erase(&session);
  in_order_.erase(&session);
  if (is_indexed_by_user(session)) by_user_.erase(&session);
  suspended_count_ -= session.suspended_count();
  if (session.listed) listed_balance_ -= static_cast<std::ptrdiff_t>(session.subscription_count());
  session.listed = false;
  if (session.kind == SessionKind::lane) lanes_.erase(session.client_id.str());
  note_fed(session);
  return std::unique_ptr<Session>(&session);
}

Session& SessionRegistry::adopt(std::unique_ptr<Session> session) {
  session->serial = next_serial_++;
  std::unique_ptr<Shard>& shard = by_id_[hash_(session.get()) % shards];
  if (!shard) shard = std::make_unique<Shard>(0, hash_);
  ++size_;
  const bool is_new = shard->insert(session.get()).second;
  MESHMQ_ASSERT(is_new, "one session per client id");
  in_order_.insert(session.get());
  if (is_indexed_by_user(*session)) by_user_.insert(session.get());
  suspended_count_ += session->suspended_count();
  // The policy may have changed while it was under way.
  if (session->has_access_state()) request_check(*session);
  session->listed = session->kind == SessionKind::client;
  if (session->listed) listed_balance_ += static_cast<std::ptrdiff_t>(session->subscription_count());
  if (on_adopt) on_adopt(*session);
  if (session->kind == SessionKind::lane) {
    lanes_.insert(session->client_id.str());
    if (StreamState* stream = session->stream_state()) stream->current = 0;
    note_lane_fed(session->client_id);
  }
  return *session.release();
}

void SessionRegistry::set_username(Session& session, std::string_view username) {
  if (session.username.view() == username) return;
  if (is_indexed_by_user(session)) by_user_.erase(&session);
  session.username = username;
  if (is_indexed_by_user(session)) by_user_.insert(&session);
}

void SessionRegistry::scan_user(std::string_view username,
                                const std::function<bool(const Session&)>& visit) const {
  const Session* namesake = find(username);
  if (namesake != nullptr && namesake->username.view() == username && !visit(*namesake)) return;
  by_user_.visit_from({username, {}}, [&](const Session* session) {
    return session->username.view() == username && visit(*session);
  });
}

void SessionRegistry::add_suspended(Session& session, const std::string& filter, std::uint32_t options,
                                    WallMillis since) {
  Suspension& suspension = session.ensure_suspension();
  if (suspension.filters.emplace(filter, options).second) ++suspended_count_;
  suspension.since = std::max(suspension.since, since);
}

bool SessionRegistry::remove_suspended(Session& session, std::string_view filter) {
  if (!session.is_suspended(filter)) return false;
  suspended_count_ -= session.suspension()->filters.erase(std::string(filter));
  return true;
}

void SessionRegistry::request_check(Session& session) {
  if (!session.access.is_paused()) requested_checks_.push_back(session.client_id.str());
  session.pause_deliveries();
}

void SessionRegistry::note_lane_fed(std::string_view lane) {
  if (!is_queue_lane(lane)) {
    lanes_changed_ = true;
  } else if (!fed_queues_.contains(lane)) {
    fed_queues_.emplace(lane);
  }
}

void SessionRegistry::schedule(Session& session) {
  TimePoint deadline = TimePoint::max();
  if (session.expiry_s != expiry_never) deadline = session.expires_at();
  if (session.will) deadline = std::min(deadline, session.will_due_at());
  if (session.queue && session.queue->earliest_expiry() != never_expires)
    deadline = std::min(deadline, std::max(session.queue->sweep_at(), TimePoint(Duration(1))));
  schedule_at(session, deadline);
}

void SessionRegistry::schedule_at(Session& session, TimePoint deadline) {
  unschedule(session);
  if (deadline == TimePoint::max()) return;
  session.deadline = deadline;
  deadlines_.emplace(std::pair(deadline, session.serial), &session);
}

void SessionRegistry::unschedule(Session& session) {
  if (session.deadline == TimePoint{}) return;
  deadlines_.erase({session.deadline, session.serial});
  session.deadline = TimePoint{};
}

Session* SessionRegistry::due(TimePoint now) const {
  if (deadlines_.empty() || deadlines_.begin()->first.first > now) return nullptr;
  return deadlines_.begin()->second;
}

bool SessionRegistry::scan(std::string& next, const std::function<bool(const Session&)>& visit) const {
  return in_order_.visit_from(next, [&](const Session* session) {
    if (visit(*session)) return true;
    next = session->client_id.view();
    return false;
  });
}

std::vector<const Session*> SessionRegistry::sorted() const {
  std::vector<const Session*> sessions;
  sessions.reserve(size_);
  in_order_.visit_from({}, [&](const Session* session) {
    sessions.push_back(session);
    return true;
  });
  return sessions;
}

}  // namespace meshmq::broker
