#include "node/copies/copy_feeds.hpp"

#include <algorithm>

namespace meshmq::node {

namespace {

constexpr std::size_t piece_bytes = 256 * 1024;
constexpr Duration slow_keeper_pause = std::chrono::seconds(30);

std::string position_key() {
  return row_key(broker::RowKind::position, 0);
}

bool is_copied(const StoreChange& change) {
  return change.area == StoreArea::journal &&
         static_cast<broker::RowKind>(change.key.front()) < broker::RowKind::position;
}

}  // namespace

// ---------------------------------------------------------------- terms

bool CopyFeeds::load(ByteReader& r) {
  start_ = copy_wire::read_position(r);
  owner_ = r.bytes16();
  return r.ok();
}

void CopyFeeds::begin(Now now) {
  next_ = start_;
  // A directory that was cloned for another node must not share the fate of its original.
  if (owner_ != context_.config.name) next_.log = context_.random.next();
  begin_term(now);
  first_term_change_ = term_change_;
}

void CopyFeeds::begin_term(Now now) {
  next_.term = std::max(next_.term + 1, context_.cluster.row_stamp(now).time);
  // The value is that of writing().
  term_change_ = context_.journal.writer().write(StoreArea::journal, position_key(), {});
  context_.changed = true;
}

// ---------------------------------------------------------------- keepers

void CopyFeeds::choose(std::vector<std::string> candidates, Now now) {
  if (!begun()) return;
  std::erase_if(candidates, [this](const std::string& node) { return slow_.contains(node); });
  const Config& config = context_.config;
  const std::size_t wanted = std::max(config.session_copies, config.session_copies_min);
  candidates.resize(std::min(candidates.size(), wanted));
  const bool lacks_copies = keepers().size() < wanted;
  bool all_complete = true;
  for (const std::string& node : candidates) {
    if (!feeds_.contains(node)) {
      read_page(node,
                feeds_[node] = {.copy = context_.random.next(), .began = now.mono, .awaited = lacks_copies});
      context_.changed = true;
    }
    all_complete = all_complete && feeds_[node].stage == Stage::complete;
  }
  for (auto it = feeds_.begin(); it != feeds_.end();) {
    const auto& [node, feed] = *it++;
    const bool chosen = std::find(candidates.begin(), candidates.end(), node) != candidates.end();
    if (!chosen && (all_complete || feed.stage == Stage::seeding)) release(node, now);
  }
}

void CopyFeeds::release(const std::string& node, Now now) {
  const auto feed = feeds_.extract(node);
  if (!feed) return;
  context_.send(node, copy_wire::Released{feed.mapped().copy});
  begin_term(now);
}

void CopyFeeds::peer_down(const std::string& node, Now now) {
  slow_.erase(node);
  release(node, now);
}

void CopyFeeds::advance(Now now) {
  lag_ = Duration(0);
  for (auto it = feeds_.begin(); it != feeds_.end();) {
    auto& [node, feed] = *it++;
    if (feed.stage == Stage::seeding && feed.began + snapshot_wait <= now.mono) feed.awaited = false;
    if (feed.unanswered.empty()) continue;
    const Duration waited = now.mono - feed.unanswered.front().at;
    lag_ = std::max(lag_, waited);
    if (waited < keeper_wait) continue;
    context_.log.warning("{} does not answer for its copy of this node's sessions, and is replaced", node);
    slow_[node] = now.mono + slow_keeper_pause;
    release(node, now);
  }
  if (std::erase_if(slow_, [&](const auto& item) { return item.second <= now.mono; }) != 0)
    context_.changed = true;
  if (!settled_ && begun() && !context_.changed && first_term_change_ <= kept())
    settled_ = context_.changed = true;
}

std::vector<std::string> CopyFeeds::keepers() const {
  std::vector<std::string> nodes;
  for (const auto& [node, feed] : feeds_) {
    if (feed.stage == Stage::complete) nodes.push_back(node);
  }
  return nodes;
}

std::vector<std::string> CopyFeeds::chosen() const {
  std::vector<std::string> nodes;
  nodes.reserve(feeds_.size());
  for (const auto& [node, feed] : feeds_) nodes.push_back(node);
  return nodes;
}

CopyId CopyFeeds::complete_copy(const std::string& node) const {
  const auto it = feeds_.find(node);
  return it != feeds_.end() && it->second.stage == Stage::complete ? it->second.copy : 0;
}

// ---------------------------------------------------------------- rows

std::string CopyFeeds::end_of_copied() {
  return position_key();
}

void CopyFeeds::read_page(const std::string& node, const Feed& feed) {
  const auto has_come = [this, node, copy = feed.copy](const StorePage& page, Now now) {
    const auto it = feeds_.find(node);
    if (it != feeds_.end() && it->second.copy == copy) send_page(node, it->second, page, now);
  };
  context_.journal.reads().read({.from = feed.next_key, .to = end_of_copied()}, has_come);
}

void CopyFeeds::send_page(const std::string& node, Feed& feed, const StorePage& page, Now now) {
  std::string rows;
  for (const StoreChange& row : page.rows) copy_wire::write_row(rows, row);
  if (page.more) {
    feed.next_key = page.next_key();
  } else {
    feed.stage = Stage::sent;
    feed.awaited = true;
  }
  send(node, feed, rows, now);
  feed.page_number = feed.last_number;
}

void CopyFeeds::send(const std::string& node, Feed& feed, std::string_view rows, Now now) {
  for (; rows.size() > piece_bytes; rows.remove_prefix(piece_bytes))
    context_.send(node, copy_wire::Rows{.copy = feed.copy, .rows = rows.substr(0, piece_bytes)});
  // A copy has no position before the disk has one of this process.
  const bool complete = feed.stage != Stage::seeding && written_.term != 0;
  context_.send(node, copy_wire::Rows{feed.copy, ++feed.last_number, complete, written_, rows});
  feed.unanswered.push_back({feed.last_number, complete ? context_.journal.writer().durable() : 0, now.mono});
}

void CopyFeeds::handle(const std::string& node, const copy_wire::Copied& f) {
  if (slow_.erase(node) != 0) context_.changed = true;
  const auto it = feeds_.find(node);
  if (it == feeds_.end() || it->second.copy != f.copy) return;
  Feed& feed = it->second;
  for (; !feed.unanswered.empty() && feed.unanswered.front().number <= f.number;
       feed.unanswered.pop_front()) {
    feed.copied = feed.unanswered.front().change;
    if (feed.stage == Stage::seeding && feed.unanswered.front().number == feed.page_number)
      read_page(node, feed);
  }
  if (feed.copied != 0 && std::exchange(feed.stage, Stage::complete) != Stage::complete)
    context_.changed = true;
}

void CopyFeeds::writing(StoreBatch& batch) {
  if (!begun() || (next_ == written_ && std::none_of(batch.begin(), batch.end(), is_copied))) return;
  ++next_.batch;
  writing_ = next_;
  rows_.clear();
  for (const StoreChange& change : batch) {
    if (!feeds_.empty() && is_copied(change)) copy_wire::write_row(rows_, change);
  }
  StoreChange position{StoreArea::journal, position_key(), broker::new_row_value()};
  ByteWriter w(*position.value);
  copy_wire::write_position(w, writing_);
  w.bytes16(context_.config.name);
  std::erase_if(batch, [&](const StoreChange& change) { return change.key == position.key; });
  batch.push_back(std::move(position));
}

void CopyFeeds::written(Now now) {
  if (written_ == writing_) return;
  if (written_.term != writing_.term) context_.changed = true;
  written_ = writing_;
  const std::string rows = std::exchange(rows_, {});
  for (auto& [node, feed] : feeds_) send(node, feed, rows, now);
}

std::uint64_t CopyFeeds::kept() const {
  std::uint64_t kept = context_.journal.writer().durable();
  if (!begun()) return kept;
  if (kept < term_change_) return 0;
  std::size_t complete = 0;
  for (const auto& [node, feed] : feeds_) {
    complete += feed.stage == Stage::complete ? 1 : 0;
    if (feed.awaited && (feed.stage != Stage::complete || !feed.unanswered.empty()))
      kept = std::min(kept, feed.copied);
  }
  return complete < context_.config.session_copies_min ? 0 : kept;
}

}  // namespace meshmq::node
