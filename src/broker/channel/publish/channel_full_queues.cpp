// Messages for which there is no more room on disk. They are refused on entry, because nothing that was
// acknowledged may be dropped.

#include "broker/channel/passes.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

/// A queue without limits never counts as behind, but a slow client can fill the disk with it.
bool has_stored_backlog(const Session& session) {
  constexpr std::size_t burst_bytes = 1024 * 1024;
  if (!session.journal || !session.has_waiting()) return false;
  // A stream is trimmed instead.
  if (is_stream_lane(session.client_id)) return false;
  return !session.online || session.queue->is_behind() || session.queue->bytes() > burst_bytes;
}

void add_long_queue(LongQueues& found, const Session& session, std::size_t bytes_min) {
  if (!has_stored_backlog(session)) return;
  found.longest_bytes = std::max(found.longest_bytes, session.queue->bytes());
  if (session.queue->bytes() < bytes_min) return;
  ++found.count;
  found.name(session.queue->bytes(), session.client_id.str());
  for (const SubscriptionRef& ref : session.subscriptions)
    found.filters.emplace_back(SubscriptionTable::filter_of(*ref.list));
  if (!session.shared) return;
  for (const SharedRef& ref : *session.shared) {
    if (const auto group = topic::parse_shared(ref.group->name->text()))
      found.filters.emplace_back(group->filter);
  }
}

}  // namespace

void Publishing::long_queues(std::size_t bytes_min, Now now, std::function<void(LongQueues)> done) {
  const auto found = std::make_shared<LongQueues>();
  const auto add = [found, bytes_min](const Session& session) { add_long_queue(*found, session, bytes_min); };
  const auto finish = [found, done = std::move(done)](Now) { done(std::move(*found)); };
  world_.jobs.run("finding long queues", session_pass(world_.sessions, add, finish), now);
}

void Publishing::set_full_queues(const std::vector<std::string>& filters, bool here) {
  world_.delivery.set_store_full(here);
  full_queues_ =
      filters.empty() ? nullptr : std::make_unique<topic::TopicTable<PublishRefusal>>(world_.random.next());
  for (const std::string_view filter : filters) {
    const bool is_declared = filter.starts_with(full_queue_prefix);
    full_queues_->insert(filter.substr(is_declared ? full_queue_prefix.size() : 0)).first =
        is_declared ? PublishRefusal::queue_full : PublishRefusal::session_store_max;
  }
}

PublishRefusal Publishing::storage_refusal(const PublishTarget& target) const {
  PublishRefusal full = PublishRefusal::none;
  if (full_queues_) full_queues_->match(target.topic, [&](PublishRefusal why) { full = why; });
  if (full != PublishRefusal::none) return full;
  const bool hints_full =
      hints_near_limit_ && !target.due && world_.node.router.lacks_room_for_hints(target.topic);
  return hints_full ? PublishRefusal::hints_full : PublishRefusal::none;
}

void Publishing::count_store_refusal(PublishRefusal why) {
  if (why != PublishRefusal::hook_failed && why != delayed_refusal_) ++world_.metrics.session_store_refused;
}

Verdict Publishing::refuse_for_store(Channel& channel, const mqtt::Publish& packet, PublishRefusal why) {
  count_store_refusal(why);
  if (channel.version != mqtt::Version::v5)
    return Fatal{mqtt::ReasonCode::quota_exceeded, to_string(why), CloseReason::limit};
  const auto type =
      packet.qos == mqtt::QoS::at_least_once ? mqtt::PacketType::puback : mqtt::PacketType::pubrec;
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet.packet_id, type, mqtt::ReasonCode::success, false});
  (void)refused(token, why);
  return std::nullopt;
}

}  // namespace meshmq::broker
