#include "node/copies/held_copies.hpp"

namespace meshmq::node {

StoreQuery HeldCopies::rows_of(CopyId id) {
  StoreQuery query{StoreArea::copies};
  ByteWriter(query.from).u64(id);
  query.to = query.from + '\xFF';
  return query;
}

bool HeldCopies::load(CopyId id, ByteReader& r) {
  HeldCopy copy;
  copy.home = r.bytes16();
  copy.position = copy_wire::read_position(r);
  copy.cluster = cluster::ClusterId(r.u64());
  copy.included_by = r.u64();
  copy.complete = r.u8() != 0;
  if (r.ok()) copies_[id] = std::move(copy);
  return r.ok();
}

void HeldCopies::write_head(CopyId id, HeldCopy& copy) {
  std::string value = broker::new_row_value();
  ByteWriter w(value);
  w.bytes16(copy.home);
  copy_wire::write_position(w, copy.position);
  w.u64(copy.cluster.value);
  w.u64(copy.included_by);
  w.u8(copy.complete ? 1 : 0);
  copy.last_change = context_.journal.writer().write(StoreArea::journal, row_key(broker::RowKind::copy, id),
                                                     std::move(value));
}

void HeldCopies::loaded(bool damaged) {
  for (auto it = copies_.begin(); it != copies_.end();) {
    auto& [id, copy] = *it++;
    if (!copy.complete) {
      erase(id);
    } else if (damaged) {
      copy.position = {copy.position.log, copy.position.term - 1, 0};
      write_head(id, copy);
    }
  }
}

void HeldCopies::handle(const std::string& node, std::uint64_t incarnation, const copy_wire::Rows& f) {
  if (f.number <= 1)
    copies_.try_emplace(f.copy, HeldCopy{{node, {}, CopyInfo::State::fed, true, incarnation}});
  const auto it = copies_.find(f.copy);
  if (it == copies_.end() || it->second.state != CopyInfo::State::fed || it->second.home != node) return;
  HeldCopy& copy = it->second;
  copy.pieces += f.rows;
  if (f.number == 0) return;
  const std::size_t bytes = copy.pieces.size();
  auto rows = copy_wire::read_rows(std::exchange(copy.pieces, {}));
  if (!rows || f.number != copy.received + 1) return detach(node, f.copy);
  StoreWriter& writer = context_.journal.writer();
  const std::string prefix = rows_of(f.copy).from;
  for (StoreChange& row : *rows) {
    checks_.note_change(f.copy, row.key);
    row.value ? writer.write(row.area, prefix + row.key, std::move(*row.value))
              : writer.erase(row.area, prefix + row.key);
  }
  if (copy.complete != f.complete) context_.changed = true;
  copy.complete = f.complete;
  copy.position = f.position;
  copy.cluster = context_.cluster.membership().id();
  copy.received = f.number;
  write_head(f.copy, copy);
  unwritten_.emplace_back(copy.last_change, bytes);
  unwritten_bytes_ += bytes;
}

void HeldCopies::handle(const std::string& node, copy_wire::Sums sums, Now now) {
  std::string prefix = rows_of(sums.copy).from;
  checks_.begin(node, std::move(sums), std::move(prefix), now);
}

void HeldCopies::answer(CopyId id, HeldCopy& copy) {
  if (unwritten_bytes_ <= unwritten_bytes_max && std::exchange(copy.answered, copy.received) != copy.received)
    context_.send(copy.home, copy_wire::Copied{id, copy.received});
}

void HeldCopies::detach(const std::string& node, CopyId id) {
  for (auto it = copies_.begin(); it != copies_.end();) {
    auto& [number, copy] = *it++;
    if (copy.home != node || copy.state != CopyInfo::State::fed || (id != 0 && id != number)) continue;
    answer(number, copy);
    copy.state = CopyInfo::State::resting;
    copy.pieces = {};
    context_.changed = true;
    if (!copy.complete) erase(number);
  }
}

void HeldCopies::erase(CopyId id) {
  HeldCopy& copy = copies_.at(id);
  copy.complete = false;
  write_head(id, copy);
  erasing_.push_back({id, rows_of(id), copy.last_change});
  copies_.erase(id);
  context_.changed = true;
}

void HeldCopies::erase_page() {
  erasing_.front().after_change = UINT64_MAX;
  context_.journal.reads().read(erasing_.front().rest, [this](const StorePage& page, Now) {
    StoreWriter& writer = context_.journal.writer();
    Erasing& first = erasing_.front();
    for (const StoreChange& row : page.rows) first.after_change = writer.erase(StoreArea::copies, row.key);
    if (page.more) {
      first.rest.from = page.next_key();
      return;
    }
    writer.erase(StoreArea::journal, row_key(broker::RowKind::copy, first.id));
    erasing_.pop_front();
  });
}

void HeldCopies::advance(Now now) {
  checks_.advance(now);
  const std::uint64_t durable = context_.journal.writer().durable();
  for (; !unwritten_.empty() && unwritten_.front().first <= durable; unwritten_.pop_front())
    unwritten_bytes_ -= unwritten_.front().second;
  for (auto& [id, copy] : copies_) answer(id, copy);
  if (!erasing_.empty() && erasing_.front().after_change <= durable) erase_page();
}

}  // namespace meshmq::node
