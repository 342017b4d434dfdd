#include "node/copies/session_copies.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace meshmq::node {

SessionCopies::SessionCopies(const CopyContext& context, std::uint64_t incarnation, Sessions& sessions,
                             Fences& fences, Alarms& alarms)
    : context_(context),
      incarnation_(incarnation),
      moves_(sessions.moves()),
      alarms_(alarms),
      waking_(context_, held_, census_, moves_, fences) {
  context_.journal.set_feed(feeds_);
  sessions.on_copy_wanted = [this](const std::string& home) { return wake_copy(home); };
  sessions.lacks_rows = [this] { return rows_are_missing(); };
  waking_.on_twice = [this](const copy_wire::Twice& twice, Now now) {
    context_.broadcast(twice);
    hear({}, twice, now);
  };
}

// ---------------------------------------------------------------- the beginning and the end

bool SessionCopies::owns(std::string_view key) {
  const auto kind = static_cast<broker::RowKind>(ByteReader(key).u8());
  return kind >= broker::RowKind::position && kind <= broker::RowKind::copy;
}

bool SessionCopies::load(std::string_view key, std::string_view value) {
  ByteReader name(key);
  const auto kind = static_cast<broker::RowKind>(name.u8());
  ByteReader r(value);
  if (r.u8() != broker::journal_row_version) return false;
  if (kind == broker::RowKind::copy) return held_.load(name.u64(), r);
  return kind == broker::RowKind::position ? feeds_.load(r) : census_.load(r);
}

void SessionCopies::loaded(bool damaged, Now now) {
  if (context_.ports.journal_disk() == nullptr) return;
  held_.loaded(damaged);
  if (damaged) feeds_.distrust_disk();
  damaged_ = damaged;
  copied_at_ = now.mono;
  stage_ = Stage::asking;
  moves_.suspend();
  if (context_.cluster.contact().awaited(now).empty()) serve(now);
  report();
  review(now);
}

void SessionCopies::settle(Now now) {
  if (!asking_since_) return;
  const Duration waited = now.mono - *asking_since_;
  const Duration patience = context_.config.start_wait;
  if (stage_ == Stage::giving_up) {
    if (waited >= patience + broker::SessionJournal::patience) serve(now);
    return;
  }
  const bool all_known = context_.cluster.contact().awaited(now).empty() && census_.all_have_reported() &&
                         !census_.is_contested(context_.config.name);
  if (!all_known && waited < patience) return;
  LogPosition start = feeds_.start();
  // A damaged disk may still have what an inexact copy lacks.
  if (damaged_) start.batch = UINT64_MAX;
  if (!census_.has_woken(start)) return serve(now);
  // The node that has them now may have been alone: this disk is their second place until it has a copy.
  const bool seeding =
      std::ranges::any_of(census_.reports(), [](const auto& item) { return item.second.seeding; });
  if (seeding && waited < CopyFeeds::keeper_wait) return;
  context_.log.info("{} sessions on this disk have gone on elsewhere", context_.journal.size());
  stage_ = Stage::giving_up;
  context_.journal.give_up_restored();
  context_.journal.await_workers([this](Now at) { serve(at); });
}

void SessionCopies::serve(Now now) {
  if (std::exchange(stage_, Stage::serving) == Stage::serving) return;
  feeds_.begin(now);
  moves_.resume(now);
}

bool SessionCopies::wind_up() {
  ending_ = true;
  const std::vector<std::string> lasting = context_.cluster.lasting();
  return waking_.busy() || std::ranges::any_of(held_.all(), [&](const auto& item) {
           return item.second.state == CopyInfo::State::fed &&
                  std::ranges::count(lasting, item.second.home) != 0;
         });
}

// ---------------------------------------------------------------- other nodes

void SessionCopies::frame(const std::string& node, std::string_view bytes, Now now) {
  if (stage_ == Stage::off) return;
  auto frame = copy_wire::decode(bytes);
  if (!frame) return context_.log.warning("From {}: {}", node, frame.error().message);
  std::visit([&](auto& f) { hear(node, f, now); }, *frame);
}

void SessionCopies::hear(const std::string& node, copy_wire::Report& f, Now now) {
  const bool precedes_fence = std::ranges::any_of(
      f.copies, [](const CopyInfo& copy) { return copy.state == CopyInfo::State::routed; });
  census_.hear(node, std::move(f));
  review_due_ = true;
  if (precedes_fence) review(now);
}

void SessionCopies::hear(const std::string& node, const copy_wire::Rows& f, Now) {
  held_.handle(node, absences_.incarnation_of(node), f);
}

void SessionCopies::hear(const std::string&, const copy_wire::Wake& f, Now now) {
  absences_.wish(f.home, now);
  review_due_ = true;
}

void SessionCopies::hear(const std::string&, const copy_wire::Twice& f, Now now) {
  for (const std::uint64_t id : f.ids) twice_.try_emplace(id, now.mono + context_.config.forward_keep);
  tell_workers(context_.ports, context_.config.workers, ExpectTwice{twice_ids()});
}

void SessionCopies::hear(const std::string& node, const copy_wire::Verify& f, Now now) {
  const auto answer = [this, node](const copy_wire::Verified& found, Now at) {
    node == context_.config.name ? hear(node, found, at) : context_.send(node, found);
  };
  comparisons_.begin(f, answer, now);
}

void SessionCopies::verify(OperationId operation, const cluster::VerifyReport& tables, Now now) {
  hear(context_.config.name, verification_.begin(operation, tables, now), now);
  verification_.advance(now);
}

std::vector<std::uint64_t> SessionCopies::twice_ids() const {
  std::vector<std::uint64_t> ids;
  ids.reserve(twice_.size());
  for (const auto& [id, until] : twice_) ids.push_back(id);
  return ids;
}

void SessionCopies::peer(const PeerEvent& event, Now now) {
  if (stage_ == Stage::off) return;
  absences_.peer(event, now);
  review_due_ = true;
  if (std::holds_alternative<PeerCame>(event.what)) {
    context_.changed = true;
    if (!twice_.empty()) context_.send(event.node, copy_wire::Twice{twice_ids()});
  }
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  census_.peer_down(event.node);
  feeds_.peer_down(event.node, now);
  held_.detach(event.node);
  // A node that leaves takes its sessions along. One that another has removed may be dead, unnoticed here.
  const cluster::MemberRecords& records = context_.cluster.membership().records();
  const auto record = records.find(event.node);
  if (record != records.end() && (record->second.is_member() || record->second.stamp.writer != event.node))
    return;
  for (auto it = held_.all().begin(); it != held_.all().end();) {
    const auto& [id, copy] = *it++;
    if (copy.home == event.node && copy.state == CopyInfo::State::resting) held_.erase(id);
  }
}

bool SessionCopies::wake_copy(const std::string& home) {
  if (!census_.any_durable() || !told_ || (home.empty() && told_->complete)) return false;
  const cluster::Cluster& cluster = context_.cluster;
  return census_.any_copy([&](const CopyInfo& copy) {
    const bool meant = home.empty() ? absences_.incarnation_of(copy.home) == 0 && !cluster.running(copy.home)
                                    : copy.home == home;
    // A home that is back with less has no row for what it lacks.
    if (!meant)
      return home.empty() &&
             (copy.state >= CopyInfo::State::waking || std::ranges::count(told_->unsure, copy.home) != 0);
    const bool runs_elsewhere = !cluster.running(copy.home) && cluster.seen_by_others(copy.home) &&
                                absences_.age_of(copy.home, now_) > SessionMoves::answer_wait;
    if (runs_elsewhere) return false;
    if (absences_.wish(copy.home, now_)) {
      context_.broadcast(copy_wire::Wake{copy.home});
      review_due_ = true;
    }
    return true;
  });
}

bool SessionCopies::rows_are_missing() {
  if (!census_.any_durable() || !told_ || (told_->complete && !review_due_)) return false;
  return census_.any_copy([&](const CopyInfo& copy) {
    const copy_wire::Report* home = census_.report_of(copy.home);
    const bool is_back =
        home != nullptr ? copy.included_by != home->incarnation : context_.knows_copies(copy.home);
    // A copy that cannot wake must not hold up all clients.
    return (is_back || !context_.cluster.membership().is_member(copy.home)) &&
           absences_.age_of(copy.home, now_) < SessionMoves::answer_wait;
  });
}

// ---------------------------------------------------------------- standing checks

void SessionCopies::write_rows(Now now) {
  if (stage_ == Stage::off) return;
  now_ = now;
  if (context_.journal.size() != 0 && !census_.any_durable()) context_.changed = true;
  if (stage_ != Stage::serving) settle(now);
  feeds_.advance(now);
  waking_.advance(now);
  comparisons_.advance(now);
  verification_.advance(now);
  if (review_due_ || context_.changed) review(now);
  held_.advance(now);
}

void SessionCopies::review(Now now) {
  review_due_ = false;
  reviewed_at_ = now.mono;
  feeds_.choose(candidates(), now);
  cuts_.review(now);
  if (context_.changed) report();
  for (auto it = held_.all().begin(); it != held_.all().end();) {
    auto& [id, copy] = *it++;
    if (copy.state == CopyInfo::State::resting) judge(id, copy, now);
  }
  if (context_.changed) report();
  if (Whereabouts found = whereabouts(now); found != told_) {
    told_ = std::move(found);
    tell_workers(context_.ports, context_.config.workers,
                 WhereaboutsChanged{std::make_shared<const Whereabouts>(*told_)});
  }
  moves_.copies_changed(now);
}

/// The names form a ring, so that every node keeps as many copies as it has.
std::vector<std::string> SessionCopies::candidates() const {
  std::vector<std::string> nodes = context_.cluster.lasting();
  std::erase_if(nodes, [this](const std::string& node) {
    const copy_wire::Report* report = census_.report_of(node);
    return !context_.knows_copies(node) || (report != nullptr && !report->has_room);
  });
  std::rotate(nodes.begin(), std::upper_bound(nodes.begin(), nodes.end(), context_.config.name), nodes.end());
  return nodes;
}

void SessionCopies::judge(CopyId id, HeldCopy& copy, Now now) {
  if (census_.has_woken(copy.position) || copy.cluster != context_.cluster.membership().id())
    return held_.erase(id);
  const copy_wire::Report* home = census_.home_of(copy);
  if (home != nullptr && (copy.included_by == home->incarnation || home->start.includes(copy.position))) {
    if (std::exchange(copy.included_by, home->incarnation) != home->incarnation) {
      // The home goes on from its last batch, which nobody had been promised and the copy may lack.
      copy.exact = copy.exact && home->start == copy.position;
      context_.changed = true;
    }
    if (home->settled && !home->seeding) held_.erase(id);
    return;
  }
  // A home that runs has less on its disk than the copy.
  const bool due =
      home != nullptr || absences_.lets_wake(copy.home, copy.exact && !census_.is_outdated(copy), now);
  const bool able = stage_ == Stage::serving && !ending_ && !waking_.busy() && held_.is_on_disk(copy);
  if (due && able && census_.all_have_reported() && census_.is_best(copy)) waking_.begin(id);
}

void SessionCopies::report() {
  context_.changed = false;
  const LogPosition& own = feeds_.position();
  LogFates own_fate;
  if (own.term != 0) own_fate[own.log] = {context_.config.name, own.term, {own.log}};
  census_.note(own_fate, context_.journal.size() != 0);
  copy_wire::Report report{incarnation_,     feeds_.start(), feeds_.settled(),
                           feeds_.seeding(), has_room_,      census_.any_durable()};
  // A damaged disk may lack rows of any term, so it makes no copy needless.
  if (damaged_) report.start.term = 0;
  for (const auto& [id, copy] : held_.all()) {
    if (copy.complete) report.copies.push_back(copy);
  }
  report.cuts = cuts_.known();
  census_.hear(context_.config.name, report);
  report.fates = census_.fates();
  context_.broadcast(report);
}

void SessionCopies::tick(Now now) {
  if (stage_ == Stage::off) return;
  if (!told_->complete || reviewed_at_ + std::chrono::seconds(1) <= now.mono) review_due_ = true;
  if (!cuts_.known().empty() || !context_.cluster.replicator().late_peers().empty()) review_due_ = true;
  const bool has_room = !ending_ && context_.journal.disk().complaint().empty();
  if (std::exchange(has_room_, has_room) != has_room) context_.changed = true;
  if (std::erase_if(twice_, [&](const auto& item) { return item.second <= now.mono; }) != 0)
    hear({}, copy_wire::Twice{}, now);
  watch_copies(now);
}

void SessionCopies::watch_copies(Now now) {
  const Config& config = context_.config;
  const cluster::Membership& membership = context_.cluster.membership();
  const std::size_t there = told_->keepers.size();
  std::size_t wanted = std::max(config.session_copies, config.session_copies_min);
  if (there < wanted)
    wanted = std::clamp(membership.others().size() + membership.cleaned().size(), config.session_copies_min,
                        wanted);
  if (there >= wanted || context_.journal.size() == 0 || ending_) copied_at_ = now.mono;
  std::string text;
  if (copied_at_ + alarm_wait <= now.mono) {
    text = fmt::format("durable sessions have {} of {} copies on other nodes (cluster.session_copies)", there,
                       wanted);
    if (there < config.session_copies_min) text += "; their publishers wait (cluster.session_copies_min)";
  }
  alarms_.set("session_copies_missing", text, now);
}

}  // namespace meshmq::node
