#include "broker/streams/stream_server.hpp"

#include <algorithm>

#include "topic/filter.hpp"

namespace meshmq::broker {

namespace {

/// A page that is requested again after this long was lost.
constexpr Duration stream_page_transit = std::chrono::seconds(3);
constexpr Duration stream_reader_silence_max = std::chrono::seconds(10);

}  // namespace

StreamServer::StreamServer(World& world, LocalStreams& streams, StreamPort& port)
    : world_(world), streams_(streams), port_(port) {
  streams.count_readers = [this](const std::string& lane) { return count_readers(lane); };
  streams.on_change = [this](const std::string& lane) {
    if (count_readers(lane) == 0) return;
    for (const ReaderId id : by_lane_.at(lane)) {
      Reader& reader = readers_.at(id);
      if (reader.sequence == 0 || reader.fetch.room.messages != 0) wait_in(ready_, reader);
    }
  };
}

// ---------------------------------------------------------------- readers

std::size_t StreamServer::count_readers(const std::string& lane) const {
  const auto it = by_lane_.find(lane);
  return it == by_lane_.end() ? 0 : it->second.size();
}

void StreamServer::handle(StreamSignal signal, Now now) {
  auto* fetch = std::get_if<StreamFetch>(&signal.what);
  if (fetch == nullptr) return remove(signal.reader);
  if (const auto known = readers_.find(signal.reader); known != readers_.end())
    return take_fetch(known->second, signal.sequence, std::move(*fetch), now);
  Reader& reader = readers_[signal.reader] = {signal.reader,   signal.peer,       signal.lane,
                                              signal.sequence, std::move(*fetch), now.mono};
  by_lane_[reader.lane].insert(reader.id);
  if (reader.sequence == 0 && !reader.fetch.until && count_readers(reader.lane) > readers_max)
    return dismiss(reader, Status::too_many_readers, now);
  streams_.wake(reader.lane);
  wait_in(ready_, reader);
}

void StreamServer::take_fetch(Reader& reader, std::uint64_t sequence, StreamFetch fetch, Now now) {
  reader.heard_at = now.mono;
  if (sequence < reader.sequence) return;
  if (sequence > reader.sequence ||
      (reader.answered_at && *reader.answered_at + stream_page_transit <= now.mono)) {
    charge(reader, 0);
    reader.sequence = sequence;
    reader.fetch = std::move(fetch);
    reader.answered_at.reset();
  } else if (reader.fetch.room.messages != fetch.room.messages) {
    reader.fetch.room = fetch.room;
  } else if (sequence != 0 && !reader.answered_at && !reader.is_reading && !reader.has_turn) {
    // The answer to a heartbeat saves the progress over messages of other topics.
    return answer(reader, {Status::more, reader.fetch.position}, now);
  }
  wait_in(ready_, reader);
}

void StreamServer::remove(ReaderId id) {
  const auto removed = readers_.extract(id);
  if (!removed) return;
  Reader& reader = removed.mapped();
  charge(reader, 0);
  by_lane_[reader.lane].erase(id);
  if (count_readers(reader.lane) == 0) by_lane_.erase(reader.lane);
}

void StreamServer::remove_if(const std::function<bool(const Reader&)>& which) {
  for (auto it = readers_.begin(); it != readers_.end();) {
    if (const Reader& reader = it++->second; which(reader)) remove(reader.id);
  }
}

void StreamServer::node_down(std::uint16_t node) {
  remove_if([node](const Reader& reader) { return reader.peer.node == node; });
}

void StreamServer::tick(Now now) {
  remove_if([now](const Reader& reader) { return reader.heard_at + stream_reader_silence_max <= now.mono; });
}

// ---------------------------------------------------------------- turns

void StreamServer::wait_in(Turns& turns, Reader& reader) {
  if (!std::exchange(reader.has_turn, true)) turns.push_back(reader.id);
}

/// Pages share a link with live messages, which wait behind them.
bool StreamServer::has_room(const Link& link) const {
  return link.bytes < 2 * world_.config.paging.link_bytes;
}

void StreamServer::charge(Reader& reader, std::size_t bytes) {
  if (reader.peer.node == 0) return;
  Link& link = links_[reader.peer.node];
  link.bytes = link.bytes - std::exchange(reader.link_bytes, bytes) + bytes;
}

StreamServer::Turns* StreamServer::next_turns() {
  if (!awaiting_disk_.empty() && disk_reads_ < disk_reads_max) return &awaiting_disk_;
  for (auto& [node, link] : links_) {
    if (!link.waiting.empty() && has_room(link)) return &link.waiting;
  }
  return ready_.empty() ? nullptr : &ready_;
}

void StreamServer::work(Now now) {
  constexpr int turns_per_call = 32;
  for (int i = 0; i < turns_per_call; ++i) {
    Turns* turns = next_turns();
    if (turns == nullptr) return;
    const auto reader = readers_.find(turns->front());
    turns->pop_front();
    if (reader != readers_.end()) serve(reader->second, now);
  }
}

// ---------------------------------------------------------------- pages

void StreamServer::serve(Reader& reader, Now now) {
  reader.has_turn = false;
  if (reader.answered_at || reader.is_reading) return;
  LocalStream* stream = streams_.find(reader.lane, now);
  if (stream == nullptr) return dismiss(reader, Status::not_here, now);
  if (!stream->committed || !stream->log.descends_from(*stream->committed)) return;
  // Half a merge would look like a gap. The reader's next heartbeat tries again.
  if (streams_.is_merging(reader.lane)) return;
  if (reader.sequence == 0) return attach(reader, *stream, now);
  if (!stream->log.continues(reader.fetch.position)) return dismiss(reader, Status::diverged, now);
  if (reader.fetch.room.messages == 0) return;
  Link& link = links_[reader.peer.node];
  has_room(link) ? select_page(reader, *stream, now) : wait_in(link.waiting, reader);
}

/// Waits for the commit of all earlier messages: `latest` must exclude them, and a query include them.
void StreamServer::attach(Reader& reader, const LocalStream& stream, Now now) {
  reader.end_at_arrival = std::min(reader.end_at_arrival, stream.log.end().after);
  StreamPosition position = *stream.committed;
  if (position.after < reader.end_at_arrival) return;
  const StreamTime wanted = reader.fetch.position.after;
  position.after =
      wanted == stream_end ? reader.end_at_arrival : std::max(wanted, stream.log.trimmed_until());
  position.start = wanted;
  position.checksum = stream.log.index().checksum(position.checked_from(), position.after);
  answer(reader, {Status::more, position}, now);
}

void StreamServer::select_page(Reader& reader, LocalStream& stream, Now now) {
  const StreamFetch& fetch = reader.fetch;
  const StreamTime until = std::min(stream.committed->after, fetch.until.value_or(stream_end));
  const auto selection = stream.log.index().select(fetch.filter, fetch.position.after, until, fetch.room);
  StreamPage page{selection.reached < until ? Status::more : Status::at_end, *stream.committed};
  page.position.after = selection.reached;
  page.position.start = fetch.position.start;
  page.position.checksum =
      fetch.position.checksum + stream.log.index().checksum(fetch.position.after, selection.reached);
  std::vector<RowNumber> rows;
  for (const auto& [ts, row] : selection.found) {
    page.records.push_back({ts, stream.log.cached(ts)});
    if (!page.records.back().message) rows.push_back(row);
  }
  if (!rows.empty() && disk_reads_ >= disk_reads_max) return wait_in(awaiting_disk_, reader);
  if (fetch.position.after < std::min(until, stream.log.trimmed_until())) stream.log.count_overtaken();
  charge(reader, selection.bytes);
  if (rows.empty()) return finish_page(reader, stream.log, std::move(page), now);
  read_page(reader, stream.log, std::move(page), std::move(rows));
}

void StreamServer::read_page(Reader& reader, const StreamLog& log, StreamPage page,
                             std::vector<RowNumber> rows) {
  ++disk_reads_;
  reader.is_reading = true;
  auto done = [this, id = reader.id, sequence = reader.sequence, from = reader.fetch.position.after,
               epoch = log.epoch(),
               read = std::move(page)](const std::vector<StoredMessage>& stored, Now now) mutable {
    --disk_reads_;
    const auto it = readers_.find(id);
    if (it == readers_.end()) return;
    Reader& same = it->second;
    same.is_reading = false;
    if (same.answered_at) return;
    // The rows of a lane that has left may have been erased before they were read.
    LocalStream* stream = streams_.find(same.lane, now);
    if (stream == nullptr || stream->log.epoch() != epoch || same.sequence != sequence ||
        same.fetch.position.after != from) {
      charge(same, 0);
      return wait_in(ready_, same);
    }
    auto next = stored.begin();
    for (StreamMessage& record : read.records) {
      if (!record.message) record.message = next++->outgoing.message;
    }
    finish_page(same, stream->log, std::move(read), now);
  };
  world_.journal.read_rows(log.lane(), std::move(rows), std::move(done));
}

void StreamServer::finish_page(Reader& reader, StreamLog& log, StreamPage page, Now now) {
  if (std::erase_if(page.records, [](const StreamMessage& one) { return !one.message; }) != 0)
    log.count_overtaken();
  std::erase_if(page.records, [&](const StreamMessage& one) {
    return !topic::matches(reader.fetch.filter, one.message->topic());
  });
  if (!page.records.empty() || reader.fetch.until) return answer(reader, std::move(page), now);
  charge(reader, 0);
  // More may have been committed during a read.
  if (std::exchange(reader.fetch.position, page.position).after != page.position.after)
    wait_in(ready_, reader);
}

void StreamServer::answer(Reader& reader, StreamPage page, Now now) {
  reader.answered_at = now.mono;
  port_.send({reader.peer, reader.lane, reader.id, reader.sequence, std::move(page)}, now);
}

void StreamServer::dismiss(Reader& reader, Status why, Now now) {
  answer(reader, {why}, now);
  remove(reader.id);
}

}  // namespace meshmq::broker
