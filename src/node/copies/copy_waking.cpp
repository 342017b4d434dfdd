#include "node/copies/copy_waking.hpp"

#include "broker/contract/home_worker.hpp"

namespace meshmq::node {

void CopyWaking::begin(CopyId id) {
  id_ = id;
  copy().state = CopyInfo::State::waking;
  context_.changed = true;
  readable_ = true;
  woken_before_ = sessions_woken_;
  slices_ = {{.clock_ahead = context_.cluster.clocks().ahead_of(copy().home)}};
  begin_slice();
}

// ---------------------------------------------------------------- from the disk to the workers

void CopyWaking::begin_slice() {
  stage_ = Stage::waiting;
  replay_ = std::make_unique<broker::JournalReplay>(slices_.back());
  ++slices_begun_;
  read(HeldCopies::rows_of(id_));
}

void CopyWaking::read(StoreQuery query) {
  context_.journal.reads().read(std::move(query),
                                [this, slice = slices_begun_](const StorePage& page, Now now) {
                                  if (slice == slices_begun_) take_page(page, now);
                                });
}

void CopyWaking::take_page(const StorePage& page, Now now) {
  // The disk reads the next page meanwhile.
  if (page.more) read({StoreArea::copies, page.next_key(), HeldCopies::rows_of(id_).to});
  for (const StoreChange& row : page.rows) {
    if (!replay_->load(std::string_view(row.key).substr(sizeof(CopyId)), *row.value)) readable_ = false;
    if (replay_->queued_bytes() <= slice_bytes_max || replay_->sessions() <= 1) continue;
    const broker::CopySlice whole = slices_.back();
    slices_.back().parts *= 2;
    slices_.push_back({2 * whole.parts, whole.part + whole.parts, whole.clock_ahead});
    return begin_slice();
  }
  if (!page.more) end_slice(now);
}

void CopyWaking::end_slice(Now now) {
  broker::Replayed replayed = std::exchange(replay_, nullptr)->finish(now);
  slices_.pop_back();
  for (broker::ReplayedSession& woken : replayed.sessions) {
    // Wills are the business of DeadWills, or of a home that comes back from a clean stop.
    woken.session->will.reset();
    woken.session->arrival->lineage.wake_from(copy().home);
    unoffered_.push_back(std::make_shared<broker::ReplayedSession>(std::move(woken)));
  }
  sessions_woken_ += unoffered_.size();
  if (slices_.empty()) inherit_parcels(replayed);
  stage_ = Stage::handing;
}

void CopyWaking::inherit_parcels(broker::Replayed& replayed) {
  intakes_ = std::move(replayed.intakes);
  LateInherited inherited{std::move(replayed.late)};
  for (broker::JournalParcel& parcel : replayed.outbox) {
    parcel.for_residents = true;
    if (!census_.has_woken(parcel.node)) inherited.parcels.push_back(std::move(parcel));
  }
  for (broker::JournalParcel& parcel : inherited.parcels) parcel.row = 0;
  context_.ports.to_worker(WorkerIndex(0), std::move(inherited));
}

void CopyWaking::hand_over(Now now) {
  for (std::size_t i = 0; i < portion_sessions && !unoffered_.empty(); ++i, unoffered_.pop_front())
    sessions_.push_back(std::move(unoffered_.front()));
  std::erase_if(sessions_, [&](const std::shared_ptr<broker::ReplayedSession>& woken) {
    ClientRow row = client_row_of(*woken);
    row.stamp = woken_stamp(row.stamp, context_.random.next());
    return moves_.wake(copy().home, row, {woken->session->client_id.str(), woken}, now);
  });
  if (!sessions_.empty() || !unoffered_.empty()) return;
  stage_ = Stage::waiting;
  context_.journal.await_workers([this](Now kept_at) {
    if (!slices_.empty()) return begin_slice();
    routes_.wait(id_, context_.config.suback_wait, kept_at);
    stage_ = Stage::routes;
  });
}

// ---------------------------------------------------------------- what was on its way

void CopyWaking::advance(Now now) {
  if (stage_ == Stage::handing) hand_over(now);
  if (stage_ == Stage::routes) routes_.open(now, [&](CopyId) { announce_routes(now); });
  if (stage_ != Stage::late) return;
  if (fences_.has_passed(fence_) || late_until_ <= now.mono) route_intakes(now);
}

/// The report leaves before the fence, so each node's late messages come before its answer.
void CopyWaking::announce_routes(Now now) {
  copy().state = CopyInfo::State::routed;
  context_.changed = true;
  copy_wire::Twice twice;
  for (const broker::JournalIntake& intake : intakes_) twice.ids.push_back(intake.message->id());
  if (!twice.ids.empty()) on_twice(twice, now);
  fence_ = fences_.ask();
  late_until_ = now.mono + late_wait;
  stage_ = Stage::late;
}

void CopyWaking::route_intakes(Now now) {
  for (broker::JournalIntake& intake : std::exchange(intakes_, {})) {
    intake.row = 0;
    context_.ports.to_worker(broker::home_worker(intake.message->publisher(), context_.config.workers),
                             ResumeIntake{intake});
  }
  moves_.end_waking(now);
  stage_ = Stage::waiting;
  context_.journal.await_workers([this](Now) { finish(); });
}

void CopyWaking::finish() {
  const HeldCopy& woken = copy();
  if (sessions_woken_ != woken_before_)
    context_.log.warning("{} sessions of {} go on here, from their copy", sessions_woken_ - woken_before_,
                         woken.home);
  if (readable_) {
    census_.note({{woken.position.log, {woken.home, woken.position.term, woken.reach()}}}, false);
  } else {
    context_.log.critical("The copy of {} has rows that cannot be read; they stay on that node's disk only",
                          woken.home);
  }
  held_.erase(id_);
  stage_ = Stage::idle;
}

}  // namespace meshmq::node
