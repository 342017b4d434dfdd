#include "node/sessions/departure/clean_stop.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace meshmq::node {

void CleanStop::begin(Now now) {
  if (begun()) return;
  moves_.close();
  cluster_.announce_end();
  for (std::uint16_t i = 0; i < config_.workers; ++i) {
    waiting_for_.insert(i);
    ports_.to_worker(WorkerIndex(i), ShutDown{});
  }
  enter(Stage::clients, now);
}

void CleanStop::enter(Stage stage, Now now) {
  stage_ = stage;
  since_ = now.mono;
}

void CleanStop::handle(const ClientsGone& m, Now) {
  waiting_for_.erase(m.worker.value);
  handover_.prefer(m.client_ids);
}

void CleanStop::handle(const SessionsSnapshotted& m, Now) {
  if (stage_ != Stage::sessions || m.worker.value != saving_worker_) return;
  asked_ = false;
  if (m.sessions.empty()) ++saving_worker_;
  handed_ += m.sessions.size();
  for (const broker::SessionSnapshot& session : m.sessions) shutdown_snapshots_.keep(session);
}

bool CleanStop::links_are_down() const {
  const auto others = cluster_.membership().others();
  return std::none_of(others.begin(), others.end(),
                      [this](const std::string& node) { return cluster_.running(node); });
}

bool CleanStop::may_close_links(Now now) const {
  if (is_needed() && now.mono < since_ + config_.handover_wait) return false;
  // Even without a handover: only a replica of the last term owns the delayed wills when it is promoted.
  return !awaits_replicas() || since_ + disk_wait <= now.mono;
}

bool CleanStop::ask_for_sessions(Now now) {
  if (saving_worker_ == config_.workers) return true;
  if (since_ + (asked_ ? worker_wait : disk_timeout()) <= now.mono) return true;
  if (store_.idle()) saved_ += std::exchange(handed_, 0);
  // One batch at a time: the next one when the disk has this one.
  if (asked_ || !store_.idle()) return false;
  asked_ = true;
  since_ = now.mono;
  ports_.to_worker(WorkerIndex(saving_worker_), SnapshotSessions{sessions_per_batch});
  return false;
}

bool CleanStop::disk_is_done(Now now) const {
  return (store_.idle() && journal_.writer().idle()) || since_ + disk_timeout() <= now.mono;
}

void CleanStop::conclude() {
  if (store_.idle()) saved_ += std::exchange(handed_, 0);
  saved_ += journal_.size();
  if (saved_ > 0) log_.info("Saved {} sessions to disk", saved_);
  const std::size_t held = moves_.client_ids().size();
  if (held > saved_) {
    const std::string why = disk_.trouble().empty() ? "timed out" : disk_.trouble();
    lost_ = fmt::format("{} sessions are not saved to disk: {}", held - saved_, why);
  } else if (!store_.idle()) {
    lost_ = fmt::format("The last changes are not on disk: {}", disk_.trouble());
  } else if (!journal_.writer().idle()) {
    lost_ = fmt::format("The last changes of sessions are not on disk: {}", journal_.disk().trouble());
  }
  if (!lost_.empty()) log_.critical("{}", lost_);
}

void CleanStop::write_rows(Now now) {
  if (!begun()) return;
  advance(now);
  if (!lost_.empty()) alarms_.set("changes_lost", lost_, now);
}

void CleanStop::advance(Now now) {
  if (stage_ == Stage::clients && (waiting_for_.empty() || since_ + worker_wait <= now.mono)) {
    enter(Stage::sinks, now);
    on_clients_gone();
  }
  if (stage_ == Stage::sinks && drain_sinks(now)) {
    stage_ = Stage::handover;
    handover_.begin(config_.handover_wait - std::chrono::duration_cast<Duration>(now.mono - since_), now);
  }
  if (stage_ == Stage::handover) handover_.abandon_slow_copies(now);
  if (stage_ == Stage::handover && handover_.advance(now)) stage_ = Stage::hints;
  if (stage_ == Stage::hints &&
      (hand_over_hints(now) || since_ + config_.handover_wait + hints_wait <= now.mono))
    stage_ = Stage::copies;
  if (stage_ == Stage::copies && may_close_links(now)) stage_ = Stage::groups;
  if (stage_ == Stage::groups && drain_groups(now)) {
    enter(Stage::links, now);
    cluster_.shut_down(moves_.session_count() == 0 && !moves_.asking() && journal_.size() == 0 &&
                       is_undisputed());
  }
  if (stage_ == Stage::links && (links_are_down() || since_ + link_wait <= now.mono)) {
    moves_.take_back_all();
    enter(Stage::sessions, now);
  }
  if (stage_ == Stage::sessions && ask_for_sessions(now)) {
    // A disk that has already timed out gets no second time-out.
    const bool refuses = store_.failing() && since_ + disk_wait <= now.mono;
    stage_ = Stage::disk;
    journal_.note_stop();
    if (!refuses) since_ = now.mono;
  }
  if (stage_ == Stage::disk && disk_is_done(now)) {
    conclude();
    enter(Stage::over, now);
  }
}

}  // namespace meshmq::node
