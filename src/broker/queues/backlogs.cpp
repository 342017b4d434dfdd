#include "broker/queues/backlogs.hpp"

#include <algorithm>

#include "broker/channel/publish/publishing.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/queues/served_queue.hpp"

namespace meshmq::broker {

namespace {

/// Less than the timeout of a call between nodes.
constexpr Duration backlog_search_wait = std::chrono::seconds(3);

/// It is open or, if paged out, the last of the lane.
RowNumber newest_row_of(const BacklogView& lane) {
  const Ring<MessageRow>& open = lane.session().journal->open;
  const RowNumber last = lane.size() == 0 ? 0 : lane.at(lane.size() - 1, 1).front().row;
  return open.empty() ? last : std::max(last, open[open.size() - 1].row);
}

}  // namespace

std::optional<BacklogView> Backlogs::view_of(const std::string& name, RowNumber number) {
  Session* session = world_.sessions.find(name);
  if (session == nullptr || (number != 0 && (!session->journal || session->journal->number != number)))
    return std::nullopt;
  ServedQueue* queue = queue_of_(name);
  if (queue == nullptr && is_queue_lane(name)) return std::nullopt;
  return BacklogView(world_.journal, *session, queue);
}

void Backlogs::ask(const BacklogRequest& request, Done done, Now now) {
  const std::string& name = request.backlog.session;
  const std::optional<BacklogView> view = view_of(name);
  if (!view || (view->session().kind == SessionKind::client) != request.backlog.of_client) return done({});
  const JournalState* journal = view->session().journal.get();
  if (request.action == BacklogAction::peek) {
    return list(std::make_shared<Listing>(Listing{request,
                                                  std::move(done),
                                                  journal ? journal->number : 0,
                                                  view->at(request.offset, request.limit),
                                                  {true, view->size()}}),
                now);
  }
  if (journal == nullptr || request.backlog.of_client) return done({});
  Job job{request, std::move(done), journal->number, newest_row_of(*view), now.mono + backlog_search_wait};
  if (job.is_for_all()) {
    // So that a purge can end a requeue that is being refused.
    for (Job& earlier : jobs_[name]) earlier.last = 0;
    job.answer({true, view->waiting()});
  }
  jobs_[name].push_back(std::move(job));
  run(name, now);
}

/// In pages, because messages can be large.
void Backlogs::list(const std::shared_ptr<Listing>& listing, Now now) {
  BacklogView::Entries& unread = listing->unread;
  const std::optional<BacklogView> view = view_of(listing->request.backlog.session, listing->session);
  if (unread.empty() || !view) return listing->done(std::move(listing->reply));
  const auto end =
      unread.begin() + static_cast<std::ptrdiff_t>(page_length(unread, world_.config.paging.bulk));
  BacklogView::Entries page(unread.begin(), end);
  unread.erase(unread.begin(), end);
  view->read(std::move(page), now, [this, listing](const BacklogView::Entries& entries, Now then) {
    for (const BacklogEntry& entry : entries) {
      if (!entry.message) continue;
      PeekedMessage& shown =
          listing->reply.messages.emplace_back(listing->request.backlog.show(entry.message));
      shown.id = listing->request.backlog.id_of(*entry.message);
      shown.inflight = entry.inflight;
      shown.deliveries = entry.deliveries;
    }
    list(listing, then);
  });
}

// ---------------------------------------------------------------- jobs

void Backlogs::tick(Now now) {
  for (auto it = jobs_.begin(); it != jobs_.end();) {
    for (Job& job : it->second) {
      if (job.answer_by <= now.mono) job.answer({.found = true, .searching = true});
    }
    run(std::string(it++->first), now);
  }
}

void Backlogs::run(const std::string& session, Now now) {
  std::deque<Job>& jobs = jobs_.at(session);
  for (; !jobs.empty() && !jobs.front().busy && !step(jobs.front(), now); jobs.pop_front())
    jobs.front().answer({view_of(session, jobs.front().session).has_value()});
  if (ServedQueue* queue = queue_of_(session)) queue->set_paused(std::ranges::any_of(jobs, &Job::is_for_all));
  if (jobs.empty()) jobs_.erase(session);
}

bool Backlogs::step(Job& job, Now now) {
  std::optional<BacklogView> view = view_of(job.request.backlog.session, job.session);
  if (!view) return false;
  if (view->is_frozen()) return true;
  if (!job.to_erase.empty()) view->erase(std::exchange(job.to_erase, {}), job.is_for_all());
  const bool purges = job.request.action == BacklogAction::purge;
  const Paging& paging = world_.config.paging;
  BacklogView::Entries page =
      view->waiting_between(job.after, job.last, job.is_for_all() && !purges ? paging.read : paging.bulk);
  if (page.empty()) return false;
  job.busy = true;
  if (purges && job.is_for_all()) {
    handle_page(job, page, now);
  } else {
    view->read(std::move(page), now, [this, &job](const BacklogView::Entries& entries, Now then) {
      handle_page(job, entries, then);
    });
  }
  return true;
}

void Backlogs::handle_page(Job& job, const BacklogView::Entries& page, Now now) {
  const BacklogRequest& request = job.request;
  const RowNumber end = page.back().row;
  const bool requeues = request.action == BacklogAction::requeue;
  std::vector<RowNumber> rows;
  RuleOutputs copies;
  for (const BacklogEntry& entry : page) {
    if (!job.is_for_all() && (!entry.message || request.backlog.id_of(*entry.message) != request.only))
      continue;
    if (requeues && !entry.message) continue;
    rows.push_back(entry.row);
    if (requeues) copies.push_back(request.backlog.requeued(entry.message, world_.next_message_id(), now));
  }
  if (!job.is_for_all() && !rows.empty()) {
    job.last = std::min(job.last, end);
    job.answer({true, rows.size()});
  }
  // Without a route or after a refusal, tick() repeats the page.
  job.busy = std::ranges::all_of(copies,
                                 [&](const auto& one) { return world_.node.router.has_route(one->topic()); });
  if (!job.busy) return;
  const auto committed = [this, &job, end, rows = std::move(rows)](PublishRefusal refusal) {
    job.busy = refusal == PublishRefusal::none;
    if (!job.busy) return;
    job.after = end;
    job.to_erase = rows;
    resume_after_commit(job);
  };
  copies.empty() ? committed(PublishRefusal::none) : publishing_.submit(copies, true, committed, now);
}

/// Yields to the event loop, and keeps the job from outrunning the disk.
void Backlogs::resume_after_commit(Job& job) {
  world_.journal.wait([this, &job, session = job.request.backlog.session](Now now) {
    job.busy = false;
    run(session, now);
  });
}

}  // namespace meshmq::broker
