#include "sim/disk.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "node/segments/segment_store.hpp"

namespace meshmq::sim {

namespace {

bool is_of_journals(node::StoreArea area) {
  return area == node::StoreArea::journal || area == node::StoreArea::replicas;
}

bool may_be_left_out(const node::StoreChange& row, const node::StoreQuery& query) {
  if (!query.receivers || !node::segments::is_packable(row.area, row.key)) return false;
  std::vector<std::uint64_t> named;
  node::segments::list_receivers(*row.value, named);
  return !named.empty() && std::ranges::find_first_of(named, *query.receivers) == named.end();
}

}  // namespace

Disk::Disk(Scheduler& scheduler, Random& random) : scheduler_(scheduler), random_(random) {
  load_segments();
}

Disk::~Disk() = default;

void Disk::load_segments() {
  constexpr node::segments::Limits small{
      .segment_bytes = 600, .rows_min = 2, .loose_rows = 4, .sparse_max = 1};
  const auto read_packed = [this](const node::StoreQuery& query) { return packed_.read(query); };
  segments_ = node::segments::SegmentStore::load(read_packed, small).value();
}

void Disk::restore(const Rows& rows) {
  packed_.rows = model_.rows = rows;
  std::erase_if(packed_.rows, [](const auto& row) { return !is_of_journals(row.first.first); });
  load_segments();
}

node::StorePage Disk::read_checked(node::StoreQuery query) {
  node::StorePage page = segments_->read(query).value();
  if (page.more) query.to = page.next_key();
  query.bytes_max = SIZE_MAX;
  auto found = page.rows.begin();
  for (const node::StoreChange& row : model_.read(query).rows) {
    const bool is_there = found != page.rows.end() && found->key == row.key;
    MESHMQ_ASSERT(is_there ? query.keys_only || *found == row : may_be_left_out(row, query),
                  "segments return what was written");
    if (is_there) ++found;
  }
  MESHMQ_ASSERT(found == page.rows.end(), "segments return no erased row");
  return page;
}

void Disk::write(node::StoreBatch batch, Done done) {
  pending_.push_back({std::move(batch), std::move(done)});
  const Micros wait = static_cast<Micros>(random_.below(static_cast<std::uint64_t>(2 * delay_)));
  last_ = std::max(last_ + 1, scheduler_.now_us() + wait);
  scheduler_.at(last_, [this, process = processes_] { finish_first(process); });
}

void Disk::read(node::StoreQuery query, std::function<void(node::StorePage)> done) {
  hang(std::exchange(read_hang_, 0));
  write({}, [this, query = std::move(query), done = std::move(done)](const node::StoreOutcome&) mutable {
    query.bytes_max = 64 * (1 + random_.below(random_.percent(50) ? 20 : 2000));
    if (!query.receivers) query.bytes_max = std::min(query.bytes_max, page_bytes_);
    done(read_checked(std::move(query)));
  });
}

void Disk::finish_first(std::uint64_t process) {
  if (process != processes_) return;
  Pending first = std::move(pending_.front());
  pending_.pop_front();
  if (full_) return first.done({fail(Errc::io, "the disk is full"), std::move(first.batch)});
  apply(first.batch);
  node::StoreOutcome outcome;
  if (capacity_ != 0) outcome.free_bytes = capacity_ - std::min(capacity_, used());
  exhausted_ = exhausted_ || outcome.free_bytes == 0;
  first.done(std::move(outcome));
}

std::size_t Disk::used() const {
  std::size_t bytes = 0;
  for (const auto& [key, value] : model_.rows) bytes += value.size();
  return bytes;
}

void Disk::crash() {
  ++processes_;
  const std::uint64_t written = full_ ? 0 : random_.below(pending_.size() + 1);
  for (std::uint64_t i = 0; i < written; ++i) apply(pending_[i].batch);
  pending_.clear();
  load_segments();
  for (const node::StoreArea area : {node::StoreArea::journal, node::StoreArea::replicas})
    (void)read_checked({.area = area, .to = std::string(9, '\xFF'), .bytes_max = SIZE_MAX});
}

void Disk::apply(const node::StoreBatch& batch) {
  model_.write(batch);
  if (std::ranges::any_of(batch, is_of_journals, &node::StoreChange::area))
    packed_.write(segments_->pack(batch));
}

}  // namespace meshmq::sim
