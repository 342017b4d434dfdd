#include "broker/streams/stream_queries.hpp"

namespace meshmq::broker {

void StreamQueries::start(const StreamQuery& wanted, Done done, Now now) {
  const ReaderId id = world_.next_message_id();
  Query query{{port_, id, wanted.lane, wanted.filter, wanted.since, wanted.until},
              std::move(done),
              wanted.limit,
              now.mono + time_max};
  queries_.emplace(id, std::move(query)).first->second.fetcher.request({}, now);
}

bool StreamQueries::handle(StreamSignal& signal, Now now) {
  const auto it = queries_.find(signal.reader);
  if (it == queries_.end()) return false;
  Query& query = it->second;
  const StreamPage* page = query.fetcher.accept(signal, now);
  if (page == nullptr) return true;
  StreamExcerpt& excerpt = query.excerpt;
  for (const StreamMessage& record : page->records) {
    query.bytes += record.message->footprint();
    if (mqtt::MessagePtr message = replay_record(record, world_.delivery.time(), now.wall))
      excerpt.messages.push_back({record.ts, std::move(message)});
  }
  excerpt.next = std::max(excerpt.next, page->position.after + 1);
  excerpt.has_more = page->status != StreamPage::Status::at_end;
  if (page->status != StreamPage::Status::more || excerpt.messages.size() >= query.limit ||
      query.bytes >= bytes_max) {
    finish(signal.reader, now);
  } else {
    const Paging& paging = world_.config.paging;
    query.fetcher.request(
        {std::min(paging.read.messages, query.limit - excerpt.messages.size()), paging.link_bytes}, now);
  }
  return true;
}

void StreamQueries::finish(ReaderId id, Now now) {
  const auto finished = queries_.extract(id);
  Query& query = finished.mapped();
  query.fetcher.detach(now);
  if (query.fetcher.is_attached()) return query.done(std::move(query.excerpt));
  query.done(fail(Errc::unreachable, "the stream is unavailable: its node is down, or is still indexing it"));
}

void StreamQueries::node_down(std::uint16_t node) {
  for (auto& [id, query] : queries_) query.fetcher.node_down(node);
}

void StreamQueries::tick(Now now) {
  for (auto it = queries_.begin(); it != queries_.end();) {
    auto& [id, query] = *it++;
    query.deadline <= now.mono ? finish(id, now) : query.fetcher.tick(now);
  }
}

}  // namespace meshmq::broker
