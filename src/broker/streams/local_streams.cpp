#include "broker/streams/local_streams.hpp"

namespace meshmq::broker {

template <class Visit>
void LocalStreams::for_each_lane(Visit&& visit) const {
  const auto& lanes = world_.sessions.lanes();
  for (auto it = lanes.lower_bound(stream_lane_prefix); it != lanes.end() && is_stream_lane(*it); ++it) {
    if (Session* session = world_.sessions.find(*it); session->journal) visit(*it, *session);
  }
}

LocalStream& LocalStreams::open(Session& lane, Now now) {
  if (const auto it = streams_.find(lane.client_id.view()); it != streams_.end()) {
    if (it->second.log.belongs_to(&lane)) return it->second;
    streams_.erase(it);
  }
  wake(lane.client_id);
  // The node learns the size of a restored stream from the next batch.
  world_.journal.change_window(lane, Urgency::lazy);
  return streams_.try_emplace(lane.client_id.str(), world_, lane, now).first->second;
}

LocalStream* LocalStreams::find(const std::string& lane, Now now) {
  Session* session =
      serving_ && world_.streams->of_lane(lane) != nullptr ? world_.sessions.find(lane) : nullptr;
  return session == nullptr || !session->journal ? nullptr : &open(*session, now);
}

LocalStream* LocalStreams::resume(const std::string& lane, StreamEpoch epoch) {
  const auto it = streams_.find(lane);
  if (it == streams_.end() || !it->second.log.belongs_to(world_.sessions.find(lane)) ||
      it->second.log.epoch() != epoch)
    return nullptr;
  wake(lane);
  return &it->second;
}

void LocalStreams::wake(std::string_view lane) {
  if (!due_.contains(lane)) due_.emplace(lane);
}

void LocalStreams::append(Session& lane, Outgoing outgoing, Now now) {
  open(lane, now).log.append(std::move(outgoing), may_append_ ? space_ : 0, now);
  wake(lane.client_id);
}

void LocalStreams::work(Now now) {
  for (const std::string& lane : std::exchange(due_, {})) {
    LocalStream* stream = find(lane, now);
    if (stream == nullptr) continue;
    if (std::exchange(stream->has_news, false)) on_change(lane);
    continue_indexing(lane, *stream);
    if (!stream->log.trim(*world_.streams->of_lane(lane), space_, now)) wake(lane);
    const bool has_readers = count_readers(lane) != 0;
    stream->log.set_caching(has_readers);
    if (has_readers && stream->log.is_indexed()) commit(lane, *stream);
  }
}

void LocalStreams::continue_indexing(const std::string& lane, LocalStream& stream) {
  if (stream.is_reading) return;
  std::vector<RowNumber> rows = stream.log.rows_to_index();
  if (rows.empty()) return;
  stream.is_reading = true;
  const auto done = [this, lane, epoch = stream.log.epoch()](const std::vector<StoredMessage>& stored, Now) {
    LocalStream* same = resume(lane, epoch);
    if (same == nullptr) return;
    same->is_reading = false;
    same->log.index_rows(stored);
  };
  world_.journal.read_rows(stream.log.lane(), std::move(rows), done);
}

void LocalStreams::commit(const std::string& lane, LocalStream& stream) {
  const StreamPosition end = stream.log.end();
  const std::optional<StreamPosition> before = std::exchange(stream.committing, end);
  if (before && before->after == end.after && before->revision == end.revision) return;
  // Without an urgent change, wait() would not cover messages of QoS 0.
  world_.journal.change_window(stream.log.lane(), Urgency::urgent);
  world_.journal.wait([this, lane, end, epoch = stream.log.epoch()](Now) {
    LocalStream* same = resume(lane, epoch);
    if (same == nullptr) return;
    same->committed = end;
    same->has_news = true;
  });
}

void LocalStreams::tick(Now now) {
  std::erase_if(streams_, [this](const auto& item) {
    const bool has_left = !item.second.log.belongs_to(world_.sessions.find(item.first));
    if (has_left) on_change(item.first);
    return has_left;
  });
  for_each_lane([this](const std::string& lane, const Session&) { wake(lane); });
  work(now);
}

std::map<std::string, StreamStats> LocalStreams::stats(Now now) {
  std::map<std::string, StreamStats> all;
  for_each_lane([&](const std::string& lane, Session& session) {
    StreamStats& figures = all[lane] = open(session, now).log.stats();
    figures.readers = count_readers(lane);
  });
  return all;
}

std::vector<std::uint64_t> LocalStreams::sizes() const {
  std::vector<std::uint64_t> all;
  for_each_lane(
      [&](const std::string&, const Session& session) { all.push_back(StreamLog::bytes_in(session)); });
  return all;
}

}  // namespace meshmq::broker
