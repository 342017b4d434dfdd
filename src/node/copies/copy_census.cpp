#include "node/copies/copy_census.hpp"

#include <algorithm>

namespace meshmq::node {

bool CopyCensus::load(ByteReader& r) {
  any_durable_ = r.u8() != 0;
  fates_ = copy_wire::read_fates(r);
  return r.ok();
}

void CopyCensus::note(const LogFates& fates, bool any_durable) {
  bool news = any_durable && !std::exchange(any_durable_, true);
  for (const auto& [log, heard] : fates) {
    LogFate& fate = fates_.try_emplace(log, LogFate{heard.home, 0, {log}}).first->second;
    news = news || fate.term < heard.term || !fate.woken.includes(heard.woken);
    fate.term = std::max(fate.term, heard.term);
    if (heard.woken.includes(fate.woken)) fate.woken = heard.woken;
    // A node with an old disk learns here which terms it has had.
    context_.cluster.observe({fate.term, 0});
  }
  if (!news) return;
  const auto is_older = [](const auto& a, const auto& b) { return a.second.term < b.second.term; };
  while (fates_.size() > fates_max) fates_.erase(std::min_element(fates_.begin(), fates_.end(), is_older));
  std::string value = broker::new_row_value();
  ByteWriter w(value);
  w.u8(any_durable_ ? 1 : 0);
  copy_wire::write_fates(w, fates_);
  context_.journal.writer().write(StoreArea::journal, row_key(broker::RowKind::fates, 0), std::move(value));
}

void CopyCensus::hear(const std::string& node, copy_wire::Report report) {
  note(std::exchange(report.fates, {}), report.any_durable);
  reports_[node] = std::move(report);
}

const copy_wire::Report* CopyCensus::report_of(const std::string& node) const {
  const auto it = reports_.find(node);
  return it == reports_.end() ? nullptr : &it->second;
}

bool CopyCensus::all_have_reported() const {
  return std::ranges::all_of(context_.cluster.membership().others(), [this](const std::string& node) {
    return !context_.knows_copies(node) || reports_.contains(node);
  });
}

const copy_wire::Report* CopyCensus::home_of(const CopyInfo& copy) const {
  if (const copy_wire::Report* named = report_of(copy.home)) return named;
  for (const auto& [node, report] : reports_) {
    if (report.start.includes(copy.position)) return &report;
  }
  return nullptr;
}

bool CopyCensus::has_woken(const LogPosition& position) const {
  const auto it = fates_.find(position.log);
  return it != fates_.end() && it->second.woken.includes(position);
}

bool CopyCensus::is_outdated(const CopyInfo& copy) const {
  const auto it = fates_.find(copy.position.log);
  return it != fates_.end() && it->second.term > copy.position.term;
}

bool CopyCensus::has_woken(const std::string& home) const {
  const LogFate* latest = nullptr;
  for (const auto& [log, fate] : fates_) {
    if (fate.home == home && (latest == nullptr || latest->term < fate.term)) latest = &fate;
  }
  return latest != nullptr && latest->woken.term >= latest->term;
}

bool CopyCensus::is_best(const CopyInfo& own) const {
  const copy_wire::Report* home = home_of(own);
  for (const auto& [node, report] : reports_) {
    for (const CopyInfo& other : report.copies) {
      if (other.position.log != own.position.log) continue;
      if (home != nullptr && other.included_by == home->incarnation) continue;
      if (other.state != CopyInfo::State::resting || !own.reach().includes(other.reach())) return false;
      if (own.reach() == other.reach() && node < context_.config.name) return false;
    }
  }
  return true;
}

bool CopyCensus::is_contested(const std::string& home) const {
  const copy_wire::Report& report = reports_.at(home);
  return any_copy([&](const CopyInfo& copy) {
    return (copy.state >= CopyInfo::State::waking || copy.included_by != report.incarnation) &&
           home_of(copy) == &report;
  });
}

}  // namespace meshmq::node
