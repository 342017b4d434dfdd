#include "node/replication/page_reuse.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/hash.hpp"
#include "node/replication/replica_store.hpp"

namespace meshmq::node {

using replica_wire::PageReused;

std::uint64_t PageReuse::checksum(const StoreBatch& rows, std::size_t prefix_bytes) {
  std::uint64_t sum = 0;
  for (const StoreChange& row : rows)
    sum += hash_mix(hash_bytes(std::string_view(row.key).substr(prefix_bytes)), hash_bytes(*row.value));
  return sum;
}

void PageReuse::begin(const std::string& primary, const replica_wire::PageOffer& offer, ReplicaId older) {
  const std::string prefix = ReplicaStore::rows_of(older).from;
  StoreQuery range{StoreArea::replicas, prefix + offer.from, prefix + offer.to};
  range.bytes_max *= 2;
  range.for_copy = true;
  if (copies_.try_emplace(offer.replica, Copy{primary, offer, std::move(range)}).second) read(offer.replica);
}

void PageReuse::note_change(ReplicaId replica, const std::string& key) {
  const auto it = copies_.find(replica);
  if (it != copies_.end() && it->second.offer.from <= key && key < it->second.offer.to)
    it->second.changed.insert(key);
}

void PageReuse::read(ReplicaId replica) {
  context_.journal.reads().read(
      copies_.at(replica).unread, [this, replica](StorePage& page, Now) { take_page(replica, page); },
      [this, replica](Now) { end(replica, PageReused::Outcome::no_replica); });
}

void PageReuse::take_page(ReplicaId replica, StorePage& page) {
  const auto it = copies_.find(replica);
  if (it == copies_.end()) return;
  Copy& copy = it->second;
  if (page.more) copy.unread.from = page.next_key();
  std::ranges::move(page.rows, std::back_inserter(copy.rows));
  if (page.more && copy.rows.size() <= copy.offer.rows) return read(replica);
  if (copy.rows.size() != copy.offer.rows || checksum(copy.rows, sizeof(ReplicaId)) != copy.offer.checksum)
    return end(replica, PageReused::Outcome::differs);
  for (StoreChange& row : copy.rows) {
    if (copy.changed.contains(std::string_view(row.key).substr(sizeof(ReplicaId)))) continue;
    put_integer<sizeof(ReplicaId)>(row.key.data(), replica);
    context_.journal.writer().write(StoreArea::replicas, row.key, std::move(*row.value));
  }
  // This needs no backpressure: the read for the next offer waits for the disk.
  end(replica, PageReused::Outcome::copied);
}

void PageReuse::end(ReplicaId replica, PageReused::Outcome outcome) {
  if (const auto copy = copies_.extract(replica))
    context_.send(copy.mapped().primary, PageReused{replica, outcome});
}

}  // namespace meshmq::node
