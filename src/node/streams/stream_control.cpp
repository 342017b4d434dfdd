#include "node/streams/stream_control.hpp"

#include <fmt/format.h>

#include "broker/contract/ports/home_worker.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "node/sessions/store/store_limit.hpp"
#include "node/streams/stream_space.hpp"

namespace meshmq::node {

namespace {

/// The wait for a route must end within PeerCalls::answer_wait.
constexpr Duration stream_route_wait = std::chrono::seconds(4);
/// A read needs a deadline, because a worker that is shutting down does not respond.
constexpr Duration stream_read_wait = std::chrono::seconds(6);
constexpr Duration stream_trimmed_alarm_time = std::chrono::minutes(5);
constexpr Duration stream_clock_tolerance = std::chrono::minutes(1);

}  // namespace

StreamControl::StreamControl(IntegrationContext context, std::function<bool(std::string_view)> has_route)
    : context_(std::move(context)), has_route_(std::move(has_route)) {
  declarations_.on_change = [this](std::string_view id) {
    used_names_.emplace(id.substr(0, id.find('/')));
    catalog_ = nullptr;
  };
}

const broker::StreamCatalogPtr& StreamControl::shared_catalog() const {
  if (catalog_) return catalog_;
  auto made = std::make_shared<broker::StreamCatalog>();
  for (const auto& [name, row] : declarations_.table().catalog()->all()) {
    if (!row.holds_dead_letters)
      made->add({row, broker::stream_lane(row.lane.substr(broker::queue_lane_prefix.size()))});
  }
  for (const std::string& name : used_names_) made->add_used_name(name);
  return catalog_ = std::move(made);
}

// ---------------------------------------------------------------- workers

void StreamControl::tell_home_of(std::string_view lane, StreamCommand command) {
  context_.ports.to_worker(broker::home_worker(lane, context_.config.workers),
                           ToWorkerStreams{std::make_shared<const StreamCommand>(std::move(command))});
}

void StreamControl::tell_all(StreamCommand command) {
  tell_workers(context_.ports, context_.config.workers,
               ToWorkerStreams{std::make_shared<const StreamCommand>(std::move(command))});
}

void StreamControl::write_rows(Now now) {
  if (!declarations_.table().was_used()) return;
  divide_space(now);
  if (told_.catalog == shared_catalog() && told_.serving == context_.is_ready()) return;
  told_ = {shared_catalog(), context_.is_ready()};
  tell_all({told_});
  context_.store_limit.set_has_streams(!catalog().all().empty());
  create_missing_lanes(now);
}

void StreamControl::handle(ToControlStreams& m, Now now) {
  if (auto* listed = std::get_if<StreamLanesListed>(&m.report->what)) return take_lanes(*listed, now);
  if (auto* page = std::get_if<LocalStreamPage>(&m.report->what)) {
    const WorkerIndex receiver = page->receiver;
    return context_.ports.to_worker(
        receiver, ToWorkerStreams{std::make_shared<const StreamCommand>(StreamCommand{std::move(*page)})});
  }
  StreamRead& answer = *std::get_if<StreamRead>(&m.report->what);
  const auto asked = operations_.extract(answer.operation);
  if (!asked) return;
  context_.ports.operation_done(answer.operation, answer.excerpt.map([&](broker::StreamExcerpt& excerpt) {
    *asked.mapped().excerpt = std::move(excerpt);
  }));
}

void StreamControl::take_lanes(StreamLanesListed& listed, Now now) {
  auto& known = lanes_[listed.worker];
  for (const auto& [lane, figures] : listed.lanes) {
    if (figures.trimmed + figures.skipped > known[lane].trimmed + known[lane].skipped)
      shortened_at_[lane] = now.mono;
  }
  known = std::move(listed.lanes);
}

std::map<std::string, broker::StreamStats> StreamControl::stats() const {
  std::map<std::string, broker::StreamStats> all;
  for (const auto& [worker, lanes] : lanes_) {
    for (const auto& [lane, figures] : lanes) {
      if (const broker::DeclaredStream* stream = catalog().of_lane(lane)) all[stream->name] = figures;
    }
  }
  return all;
}

void StreamControl::tick(Now now) {
  finish_operations(now);
  if (!context_.is_ready()) return;
  declarations_.apply_configuration(now);
  set_alarms(now);
  create_missing_lanes(now);
  discard_obsolete_lanes();
  declarations_.advance_start([this](const broker::DeclaredQueue& row) { return is_routed(row.name); }, now);
}

// ---------------------------------------------------------------- operators

void StreamControl::await_route(OperationId operation, std::string name) {
  operations_[operation] = {stream_route_wait, std::move(name)};
}

void StreamControl::read(OperationId operation, broker::StreamQuery query,
                         std::shared_ptr<broker::StreamExcerpt> excerpt) {
  operations_[operation] = {stream_read_wait, {}, std::move(excerpt)};
  const std::string lane = query.lane;
  tell_home_of(lane, {ReadStream{operation, std::move(query)}});
}

/// The stream's own node also waits for its first figures, which the response to a declaration shows.
bool StreamControl::is_routed(std::string_view name) const {
  const broker::DeclaredStream* stream = told_.catalog ? told_.catalog->find(name) : nullptr;
  if (stream == nullptr || !has_route_(stream->lane)) return false;
  return !context_.directory.has_session(stream->lane) || stats().contains(stream->name);
}

void StreamControl::finish_operations(Now now) {
  for (auto& [id, one] : operations_) one.deadline = one.deadline.value_or(now.mono + one.wait);
  std::erase_if(operations_, [&](const auto& item) {
    Result<void> result;
    if (!is_routed(item.second.awaited_route)) {
      if (now.mono < item.second.deadline) return false;
      result = fail(Errc::timed_out, "the stream did not respond");
    }
    context_.ports.operation_done(item.first, result);
    return true;
  });
}

// ---------------------------------------------------------------- lanes

void StreamControl::create_missing_lanes(Now now) {
  const bool creates = told_.serving && !context_.is_leaving();
  creation_.forget_if(
      [&](const std::string& lane) { return !creates || told_.catalog->of_lane(lane) == nullptr; });
  if (!creates) return;
  for (const auto& [name, stream] : told_.catalog->all()) {
    if (creation_.is_due(stream.lane, stream.lane, 0, now))
      tell_home_of(stream.lane, {OpenStreamLane{stream.lane}});
  }
}

/// Discards the lanes of deleted or replaced streams. A lane whose declaration has not arrived yet stays.
void StreamControl::discard_obsolete_lanes() {
  const QueueTable& table = declarations_.table();
  for (const auto& [worker, lanes] : lanes_) {
    for (const auto& [lane, figures] : lanes) {
      const std::string key = broker::queue_lane(lane.substr(broker::stream_lane_prefix.size()));
      const broker::DeclaredQueue* row = table.catalog()->of_lane(key);
      if (table.is_deleted(key) || (row != nullptr && !row->successor_lane.empty()))
        tell_home_of(lane, {DiscardStreamLane{lane}});
    }
  }
}

// ---------------------------------------------------------------- space

/// Sizes come with the journal's batches. Older figures would count trimmed messages as those of sessions,
/// and so cause further trimming.
void StreamControl::handle(const JournalChanges& m, Now) {
  if (m.batch->stream_bytes.empty() && sizes_.empty()) return;
  // A stream that arrives during a shortage must not be trimmed as if it were growth.
  if (sizes_[m.worker].size() != m.batch->stream_bytes.size()) disks_.clear();
  for (const std::uint64_t bytes : std::exchange(sizes_[m.worker], m.batch->stream_bytes))
    stored_bytes_ -= bytes;
  for (const std::uint64_t bytes : m.batch->stream_bytes) stored_bytes_ += bytes;
  if (m.batch->stream_bytes.empty()) sizes_.erase(m.worker);
  context_.store_limit.set_stream_bytes(stored_bytes_);
}

void StreamControl::divide_space(Now now) {
  StreamSpaceChanged space;
  if (!sizes_.empty()) {
    space.bytes = context_.store_limit.store_allowance_for_streams();
    const auto usages = context_.store_limit.stream_disks();
    std::erase_if(disks_, [&](const auto& item) { return !usages.contains(item.first); });
    for (const auto& [node, usage] : usages) {
      space.bytes = std::min(space.bytes, disks_[node].update(usage, now.mono));
      if (usage.free.bytes < DiskAllowance::append_free_min) space.may_append = false;
    }
  }
  if (space.bytes != UINT64_MAX) {
    std::vector<std::uint64_t> all;
    for (const auto& [worker, sizes] : sizes_) all.insert(all.end(), sizes.begin(), sizes.end());
    space.bytes = space_per_stream(std::move(all), static_cast<std::int64_t>(space.bytes - stored_bytes_));
  }
  // Small changes are not worth a message, but the deficit of a disk can be a small part of a large stream.
  const std::uint64_t change = std::max(space.bytes, space_.bytes) - std::min(space.bytes, space_.bytes);
  if (space.may_append == space_.may_append && change <= std::min(space.bytes / 32, FreeSpace::megabyte))
    return;
  space_ = space;
  tell_all({space});
}

// ---------------------------------------------------------------- alarms

void StreamControl::set_alarms(Now now) {
  Declarations::AlarmTexts alarms;
  std::erase_if(shortened_at_,
                [&](const auto& item) { return item.second + stream_trimmed_alarm_time <= now.mono; });
  // The time of a standalone node may continue that of an earlier run whose clock was ahead.
  const WallMillis system_ahead =
      context_.cluster.membership().alone() ? context_.cluster.clocks().system_ahead() : 0;
  const WallMillis shown = now.wall + std::min<WallMillis>(system_ahead, 0);
  for (const auto& [name, figures] : stats()) {
    if (shortened_at_.contains(catalog().find(name)->lane))
      alarms[fmt::format("stream/{}/trimmed", name)] = fmt::format(
          "stream {} has lost history for lack of space: see node.session_store_max, and the free space in "
          "node.data_dir here and on the replica node",
          name);
    if (figures.last_ts > broker::stream_time(shown + stream_clock_tolerance.count()))
      alarms[fmt::format("stream/{}/clock", name)] =
          fmt::format("the times in stream {} are more than a minute ahead of this node's clock", name);
  }
  declarations_.set_alarms(std::move(alarms), now);
}

}  // namespace meshmq::node
