#include "broker/streams/stream_readers.hpp"

#include "broker/channel/authorizing.hpp"
#include "broker/observe/refusal_log.hpp"
#include "broker/streams/stream_address.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

std::string_view offset_of_reader(const StreamAddress& address, mqtt::UserProperties properties) {
  if (address.offset) return *address.offset;
  for (const mqtt::Property& property : properties) {
    if (property.key == "stream-offset") return property.bytes;
  }
  return "latest";
}

mqtt::QoS replay_qos(SubscriptionOptions options, mqtt::QoS published = mqtt::QoS::at_least_once) {
  return mqtt::min_qos(mqtt::min_qos(options.qos(), published), mqtt::QoS::at_least_once);
}

}  // namespace

StreamReaders::Reader* StreamReaders::find(ReaderId id) {
  const auto it = readers_.find(id);
  return it == readers_.end() ? nullptr : &it->second;
}

std::vector<StreamReaders::Reader*> StreamReaders::readers_of(const Channel& channel) {
  std::vector<Reader*> found;
  for (auto it = by_connection_.lower_bound({channel.conn, 0});
       it != by_connection_.end() && it->first == channel.conn; ++it) {
    if (Reader* reader = find(it->second); reader->generation == channel.generation) found.push_back(reader);
  }
  return found;
}

Channel* StreamReaders::channel_of(const Reader& reader) const {
  Channel* channel = world_.channels.find(reader.conn, reader.generation);
  return channel != nullptr && channel->state == ChannelState::connected ? channel : nullptr;
}

// ---------------------------------------------------------------- subscribing

std::optional<std::vector<std::string>> StreamReaders::acl_subjects(Session& session,
                                                                    std::string_view subscription) {
  const auto address = parse_stream_address(subscription);
  const DeclaredStream* stream = address ? world_.streams->find(address->name) : nullptr;
  if (stream == nullptr) return std::nullopt;
  // A subscription from before the declaration keeps its meaning when its client repeats it.
  const std::string stored = std::string(session.mountpoint()).append(subscription);
  if (world_.subscriptions.contains(session, stored) || session.is_suspended(stored)) return std::nullopt;
  const auto filter = filter_within_stream(stream->filter, address->filter, session.mountpoint());
  if (!filter) return std::vector<std::string>();
  return ReaderRights(stream->name, filter->substr(session.mountpoint().size()), {}).subjects();
}

void StreamReaders::add_acl_subjects(const Channel& channel, std::vector<TopicUse>& to) {
  for (const Reader* reader : readers_of(channel)) {
    for (std::string& subject : reader->rights.subjects())
      to.push_back({true, std::move(subject), reader->options.qos()});
  }
}

StreamReaders::Outcome StreamReaders::subscribe(Channel& channel, std::string_view subscription,
                                                SubscriptionOptions options,
                                                mqtt::UserProperties properties) {
  const Session& session = *channel.session;
  const StreamAddress address = *parse_stream_address(subscription);
  const DeclaredStream& stream = *world_.streams->find(address.name);
  const auto filter = filter_within_stream(stream.filter, address.filter, session.mountpoint());
  if (!filter)
    return {ReasonCode::topic_filter_invalid,
            "the filter is invalid, or not within the stream's topic_filter"};
  const auto since = parse_stream_offset(offset_of_reader(address, properties), now_.wall);
  if (!since)
    return {ReasonCode::topic_filter_invalid,
            "the offset must be earliest, latest, Unix microseconds or a duration such as -1h"};
  // The client of a persistent session would not subscribe again after a reconnect.
  if (session.expiry_s != 0)
    return {ReasonCode::implementation_specific_error, "a persistent session cannot read a stream"};
  ReaderRights rights(stream.name, filter->substr(session.mountpoint().size()), options.qos());
  // A new reader at the end would skip what the replaced one has yet to send [MQTT-3.8.4-4].
  for (Reader* same : readers_of(channel)) {
    if (*since != stream_end || same->subscription != subscription || !same->is_confirmed ||
        same->fetcher.lane() != stream.lane)
      continue;
    same->options = options;
    same->rights = rights;
    return {static_cast<ReasonCode>(replay_qos(options)), {}, same->id};
  }
  // [MQTT-3.8.4-3]
  unsubscribe(channel, subscription);
  if (readers_of(channel).size() >= per_connection_max)
    return {ReasonCode::quota_exceeded, "a connection can have at most 10 subscriptions to streams"};

  const ReaderId id = world_.next_message_id();
  Reader reader{id,
                channel.conn,
                channel.generation,
                std::string(subscription),
                options,
                std::move(rights),
                {port_, id, stream.lane, *filter, *since},
                now_.mono};
  by_connection_.emplace(channel.conn, id);
  request_more(readers_.emplace(id, std::move(reader)).first->second);
  return {static_cast<ReasonCode>(replay_qos(options)), {}, id};
}

bool StreamReaders::awaits_stream(ReaderId id, std::function<void(Now)> retry) {
  Reader* reader = find(id);
  if (reader == nullptr || reader->refusal || reader->fetcher.is_attached()) return false;
  reader->suback = std::move(retry);
  return true;
}

std::optional<StreamReaders::Outcome> StreamReaders::confirm(ReaderId id) {
  Reader* reader = find(id);
  if (reader == nullptr) return std::nullopt;
  const std::optional<Outcome> refusal = reader->refusal;
  reader->is_confirmed = true;
  refusal ? remove(*reader) : request_more(*reader);
  return refusal;
}

bool StreamReaders::unsubscribe(const Channel& channel, std::string_view subscription) {
  for (Reader* reader : readers_of(channel)) {
    if (reader->subscription != subscription) continue;
    remove(*reader);
    return true;
  }
  return false;
}

std::optional<StreamReaders::Reading> StreamReaders::reading(Channel& channel, std::string_view topic) {
  for (const Reader* reader : readers_of(channel)) {
    if (topic::matches(reader->fetcher.filter(), topic))
      return Reading{reader->subscription, permits(reader->rights.message(world_, channel, topic))};
  }
  return std::nullopt;
}

void StreamReaders::release_suback(Reader& reader) {
  if (reader.suback) due_subacks_.push_back(std::exchange(reader.suback, nullptr));
}

void StreamReaders::remove(Reader& reader) {
  const ReaderId id = reader.id;
  release_suback(reader);
  reader.fetcher.detach(now_);
  by_connection_.erase({reader.conn, id});
  readers_.erase(id);
}

void StreamReaders::end(Reader& reader, ReasonCode code, std::string_view text) {
  Channel* channel = channel_of(reader);
  if (channel == nullptr || reader.refusal) return;
  reader.refusal = {code, text};
  if (reader.is_confirmed) {
    const CloseReason why =
        code == ReasonCode::not_authorized ? CloseReason::not_authorized : CloseReason::kicked;
    return closing_.close(*channel, why, code, now_, text);
  }
  world_.observation.refusals.add(refusal_of(RefusalKind::subscribe, *channel->session, reader.subscription),
                                  text);
  release_suback(reader);
}

// ---------------------------------------------------------------- delivering

void StreamReaders::handle(StreamSignal& signal, Now now) {
  now_ = now;
  Reader* reader = find(signal.reader);
  StreamPage* page = reader == nullptr || reader->refusal ? nullptr : reader->fetcher.accept(signal, now);
  if (page == nullptr) return;
  if (page->status == StreamPage::Status::too_many_readers)
    return end(*reader, ReasonCode::quota_exceeded, "a stream can have at most 1000 readers");
  if (page->status == StreamPage::Status::diverged)
    return end(*reader, ReasonCode::implementation_specific_error,
               "the stream's history has changed after a failure; read it again");
  release_suback(*reader);
  if (reader->unsent.empty()) reader->progress_at = now.mono;
  // The next page is requested first, so that it is read while this one is sent.
  request_more(*reader);
  for (StreamMessage& record : page->records) {
    reader->unsent_bytes += record.message->footprint();
    reader->unsent.push_back(std::move(record));
  }
  activate(*reader);
}

void StreamReaders::request_more(Reader& reader) {
  const Paging& paging = world_.config.paging;
  const PageSize page{paging.read.messages, low_memory_ ? paging.low_memory_bytes : paging.link_bytes};
  const bool wants_more =
      reader.is_confirmed && !page.reached_by(2 * reader.unsent.size(), 4 * reader.unsent_bytes);
  reader.fetcher.request(wants_more ? page : PageSize(), now_);
}

void StreamReaders::activate(Reader& reader) {
  if (reader.unsent.empty()) return;
  if (!std::exchange(reader.is_active, true)) active_.push_back(reader.id);
  has_news_ = true;
}

bool StreamReaders::may_deliver(Reader& reader, Channel& channel) {
  const Judgment judgment = reader.rights.subscription(world_, channel);
  if (judgment == Judgment::denied)
    end(reader, ReasonCode::not_authorized, "no longer authorized to read the stream");
  if (judgment == Judgment::unknown) ask_backend(reader, channel);
  return permits(judgment);
}

void StreamReaders::ask_backend(Reader& reader, Channel& channel) {
  if (now_.mono < reader.asks_backend_at) return;
  reader.asks_backend_at = now_.mono + std::chrono::seconds(1);
  authorizing_.refresh_for_session(channel, now_);
}

bool StreamReaders::has_room(const Reader& reader, const Session& session) const {
  return !reader.unsent.empty() && !session.has_waiting() &&
         world_.delivery.can_lease(session, replay_qos(reader.options, reader.unsent.front().message->qos()));
}

/// Returns false if the first unsent message must wait for a backend.
bool StreamReaders::deliver_first(Reader& reader, Channel& channel) {
  Session& session = *channel.session;
  const mqtt::Message& record = *reader.unsent.front().message;
  if (reader.options.no_local && is_record_from(record, session.client_id)) return true;
  const Judgment judgment = reader.rights.message(world_, channel, record.topic());
  if (judgment == Judgment::unknown) {
    ask_backend(reader, channel);
    return false;
  }
  Outgoing outgoing{replay_record(reader.unsent.front(), world_.delivery.time(), now_.wall),
                    SubscriptionIds(reader.options.subscription_id),
                    replay_qos(reader.options, record.qos())};
  if (!outgoing.message) return true;
  permits(judgment) ? world_.delivery.send_replayed(session, std::move(outgoing), now_)
                    : world_.delivery.drop_unauthorized(session, outgoing);
  return true;
}

/// Returns the number of messages that were sent or skipped.
std::size_t StreamReaders::pump(Reader& reader, Channel& channel) {
  if (!has_room(reader, *channel.session) || !may_deliver(reader, channel)) return 0;
  std::size_t count = 0;
  for (; has_room(reader, *channel.session) && deliver_first(reader, channel); ++count) {
    reader.unsent_bytes -= reader.unsent.front().message->footprint();
    reader.unsent.pop_front();
    reader.progress_at = now_.mono;
  }
  request_more(reader);
  return count;
}

/// Readers are polled, so that PUBACK needs no test for them. Stalled readers are left to tick().
void StreamReaders::work(Now now) {
  constexpr Duration stalled_after = std::chrono::seconds(1);
  now_ = now;
  for (const auto& suback : std::exchange(due_subacks_, {})) suback(now);
  std::vector<ReaderId> served;
  std::size_t turns = active_.size();
  for (std::size_t sent = 0; turns != 0 && sent < world_.config.paging.bulk.messages; --turns) {
    Reader* reader = find(active_.front());
    active_.pop_front();
    Channel* channel = reader == nullptr ? nullptr : channel_of(*reader);
    if (channel == nullptr) continue;
    const std::size_t count = pump(*reader, *channel);
    sent += count;
    reader->is_active = !reader->unsent.empty() && now.mono < reader->progress_at + stalled_after;
    if (reader->is_active) count == 0 ? active_.push_back(reader->id) : served.push_back(reader->id);
  }
  // Served readers go last, so that the readers of one connection take turns.
  active_.insert(active_.end(), served.begin(), served.end());
  has_news_ = turns != 0;
}

void StreamReaders::node_down(std::uint16_t node) {
  for (auto& [id, reader] : readers_) reader.fetcher.node_down(node);
}

void StreamReaders::tick(Now now) {
  now_ = now;
  waiting_.tick(now);
  for (auto it = readers_.begin(); it != readers_.end();) {
    Reader& reader = it++->second;
    Channel* channel = channel_of(reader);
    if (channel == nullptr) {
      remove(reader);
    } else if (world_.streams->of_lane(reader.fetcher.lane()) == nullptr) {
      end(reader, ReasonCode::implementation_specific_error, "the stream was deleted");
    } else if (!reader.fetcher.is_attached() && reader.progress_at + attach_wait <= now.mono) {
      end(reader, ReasonCode::unspecified_error, "the stream is unavailable");
    } else if (!reader.refusal) {
      reader.fetcher.tick(now);
      if (may_deliver(reader, *channel)) activate(reader);
    }
  }
}

}  // namespace meshmq::broker
