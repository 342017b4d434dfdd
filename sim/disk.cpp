#include "sim/disk.hpp"

#include <algorithm>

namespace meshmq::sim {

void Disk::write(node::StoreBatch batch, Done done) {
  pending_.push_back({std::move(batch), std::move(done)});
  const Micros wait = static_cast<Micros>(random_.below(static_cast<std::uint64_t>(2 * delay_)));
  last_ = std::max(last_ + 1, scheduler_.now_us() + wait);
  scheduler_.at(last_, [this, process = processes_] { finish_first(process); });
}

void Disk::read(node::StoreQuery query, std::function<void(node::StorePage)> done) {
  hang(std::exchange(read_hang_, 0));
  write({}, [this, query = std::move(query), done = std::move(done)](const node::StoreOutcome&) {
    node::StorePage page;
    for (const std::string& key : query.keys) {
      const auto row = rows_.find({query.area, key});
      page.rows.push_back({query.area, key, row == rows_.end() ? std::nullopt : std::optional(row->second)});
    }
    auto row = rows_.lower_bound({query.area, query.from});
    const auto end = rows_.lower_bound({query.area, query.to});
    for (std::uint64_t left = 1 + random_.below(random_.percent(50) ? 20 : 2000); left > 0 && row != end;
         --left, ++row)
      page.rows.push_back({query.area, row->first.second, row->second});
    page.more = row != end;
    done(std::move(page));
  });
}

void Disk::finish_first(std::uint64_t process) {
  if (process != processes_) return;
  Pending first = std::move(pending_.front());
  pending_.pop_front();
  if (full_) return first.done({fail(Errc::io, "the disk is full"), std::move(first.batch)});
  apply(first.batch);
  first.done({});
}

void Disk::crash() {
  ++processes_;
  const std::uint64_t written = full_ ? 0 : random_.below(pending_.size() + 1);
  for (std::uint64_t i = 0; i < written; ++i) apply(pending_[i].batch);
  pending_.clear();
}

void Disk::apply(const node::StoreBatch& batch) {
  for (const node::StoreChange& change : batch) {
    if (change.value) {
      rows_[{change.area, change.key}] = *change.value;
    } else {
      rows_.erase({change.area, change.key});
    }
  }
}

}  // namespace meshmq::sim
