#include "cluster/contract/membership.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {

namespace {

constexpr std::uint32_t image_magic = 0x4D4D5132;  // "MMQ2"

}  // namespace

bool supersedes(const MemberRecord& a, const MemberRecord& b) {
  if (a.term != b.term) return a.term > b.term;
  const bool a_removed = a.status == MemberStatus::removed;
  const bool b_removed = b.status == MemberStatus::removed;
  if (a_removed != b_removed) return a_removed;
  return b.stamp < a.stamp;
}

bool Membership::is_member(std::string_view node) const {
  const auto it = records_.find(std::string(node));
  return it != records_.end() && it->second.is_member();
}

bool Membership::is_cleaned(std::string_view node) const {
  const auto it = records_.find(std::string(node));
  return it != records_.end() && it->second.status == MemberStatus::cleaned;
}

bool Membership::is_removed(std::string_view node) const {
  const auto it = records_.find(std::string(node));
  return it != records_.end() && it->second.status == MemberStatus::removed;
}

bool Membership::alone() const {
  return std::none_of(records_.begin(), records_.end(),
                      [this](const auto& item) { return item.second.is_member() && item.first != self_; });
}

std::vector<std::string> Membership::others() const {
  std::vector<std::string> result;
  for (const auto& [name, record] : records_) {
    if (record.is_member() && name != self_) result.push_back(name);
  }
  return result;
}

std::vector<std::string> Membership::cleaned() const {
  std::vector<std::string> result;
  for (const auto& [name, record] : records_) {
    if (record.status == MemberStatus::cleaned) result.push_back(name);
  }
  return result;
}

std::vector<std::string> Membership::missing() const {
  std::vector<std::string> result = cleaned();
  std::erase_if(result, [this](const std::string& node) { return was_stopped(node); });
  return result;
}

bool Membership::was_stopped(const std::string& node) const {
  const auto it = records_.find(node);
  return it != records_.end() && it->second.was_stopped();
}

void Membership::set(const std::string& node, MemberStatus status, std::uint32_t term, Stamp stamp) {
  MemberRecord& record = records_[node];
  MESHMQ_ASSERT(record.stamp < stamp, "a row is never set with an older stamp");
  record = {.status = status, .term = term, .stamp = std::move(stamp)};
}

void Membership::join(const std::string& node, Stamp stamp) {
  const auto known = records_.find(node);
  set(node, MemberStatus::member, known == records_.end() ? 1 : known->second.term + 1, std::move(stamp));
}

void Membership::remove(const std::string& node, Stamp stamp) {
  set(node, MemberStatus::removed, records_.at(node).term, std::move(stamp));
}

void Membership::clean(const std::string& node, Stamp stamp) {
  MESHMQ_ASSERT(is_member(node), "only a member can be removed by autoclean");
  if (was_stopped(node)) stamp.writer += MemberRecord::stopped_mark;
  set(node, MemberStatus::cleaned, records_.at(node).term, std::move(stamp));
}

void Membership::revive(const std::string& node, Stamp stamp) {
  MESHMQ_ASSERT(is_cleaned(node), "only a node removed by autoclean can be revived");
  set(node, MemberStatus::member, records_.at(node).term, std::move(stamp));
}

void Membership::set_stopped(bool stopped, Stamp stamp) {
  if (stopped) stamp.writer += MemberRecord::stopped_mark;
  set(self_, MemberStatus::member, records_.at(self_).term, std::move(stamp));
}

void Membership::set_stopped_empty(Stamp stamp) {
  stamp.writer += MemberRecord::empty_mark;
  set(self_, MemberStatus::member, records_.at(self_).term, std::move(stamp));
}

void Membership::set_renamed(const std::string& former) {
  if (!is_member(former) || was_stopped(former)) return;
  const MemberRecord& record = records_.at(former);
  set(former, MemberStatus::member, record.term,
      {record.stamp.time + 1, self_ + std::string(MemberRecord::renamed_mark)});
}

bool Membership::merge(const MemberRecords& records) {
  bool changed = false;
  for (const auto& [name, incoming] : records) {
    const auto [it, inserted] = records_.try_emplace(name, incoming);
    if (inserted) {
      changed = true;
    } else if (supersedes(incoming, it->second)) {
      it->second = incoming;
      changed = true;
    }
  }
  return changed;
}

void Membership::adopt(ClusterId id, const MemberRecords& records) {
  id_ = id;
  records_ = records;
  left_.erase(id);
  removed_from_.erase(id);
  set_stays_out(false);
}

void Membership::stand_alone(ClusterId fresh, Stamp when, bool sent_away) {
  left_[id_] = {std::move(when), records_.at(self_).term};
  if (sent_away) removed_from_.insert(id_);
  set_stays_out(sent_away);
  while (left_.size() > left_max) {
    auto oldest = left_.begin();
    for (auto it = left_.begin(); it != left_.end(); ++it) {
      if (it->second.when < oldest->second.when) oldest = it;
    }
    removed_from_.erase(oldest->first);
    left_.erase(oldest);
  }
  id_ = fresh;
  records_.clear();
  features_.clear();
  records_[self_] = {.status = MemberStatus::member};
}

const Membership::LeftCluster* Membership::left(ClusterId id) const {
  const auto it = left_.find(id);
  return it == left_.end() ? nullptr : &it->second;
}

bool Membership::set_features(const std::string& node, std::uint64_t bits) {
  std::erase_if(features_, [this](const auto& one) { return !is_member(one.first); });
  return std::exchange(features_[node], bits) != bits;
}

std::string Membership::image() const {
  std::string out;
  ByteWriter w(out);
  w.u32(image_magic);
  w.bytes16(self_);
  w.u64(id_.value);
  wire::write(w, records_);
  w.u16(static_cast<std::uint16_t>(left_.size()));
  for (const auto& [id, left] : left_) {
    w.u64(id.value);
    wire::write(w, left.when);
    w.u32(left.term);
  }
  w.u8(was_removed_ ? 2 : stays_out_ ? 1 : 0);
  w.u16(static_cast<std::uint16_t>(removed_from_.size()));
  for (const ClusterId id : removed_from_) w.u64(id.value);
  for (const auto& [node, bits] : features_) {
    w.bytes16(node);
    w.u64(bits);
  }
  w.u64(hash_bytes(out));
  return out;
}

Result<Membership> Membership::restore(std::string_view image, const std::string& self) {
  if (image.size() < 8) return fail(Errc::malformed, "the membership file is truncated");
  const std::string_view body = image.substr(0, image.size() - 8);
  if (ByteReader(image.substr(body.size())).u64() != hash_bytes(body)) {
    return fail(Errc::malformed, "the membership file is damaged (checksum mismatch)");
  }
  ByteReader r(body);
  if (r.u32() != image_magic) return fail(Errc::malformed, "the membership file has an unknown format");
  const std::string_view owner = r.bytes16();
  if (owner != self) {
    return fail(Errc::invalid_argument, "the membership file belongs to node '" + std::string(owner) + "'");
  }
  Membership result(self, ClusterId(r.u64()));
  result.records_ = wire::read_records(r);
  const std::size_t count = r.u16();
  for (std::size_t i = 0; i < count && r.ok(); ++i) {
    const ClusterId id(r.u64());
    LeftCluster& left = result.left_[id];
    left.when = wire::read_stamp(r);
    left.term = r.u32();
  }
  const std::uint8_t out = r.u8();
  result.stays_out_ = out != 0;
  result.was_removed_ = out == 2;
  const std::size_t removed = r.u16();
  for (std::size_t i = 0; i < removed && r.ok(); ++i) result.removed_from_.insert(ClusterId(r.u64()));
  while (r.ok() && !r.at_end()) {
    const std::string node(r.bytes16());
    result.features_[node] = r.u64();
  }
  if (!r.ok()) return fail(Errc::malformed, "the membership file is truncated");
  return result;
}

}  // namespace meshmq::cluster
