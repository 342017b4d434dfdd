#include "node/wills/clearing_wills.hpp"

#include "base/bytes.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

void ClearingWills::published(const mqtt::Message& will, cluster::RowStamp deletion, TimePoint now) {
  std::string encoded;
  will.encode(encoded);
  std::string& notice = notices_.emplace_back(now, std::string()).second;
  ByteWriter w(notice);
  w.u64(deletion.time);
  w.u64(deletion.writer);
  w.bytes32(encoded);
  bytes_ += notice.size();
  while (bytes_ > bytes_max_) forget_oldest_notice();
}

void ClearingWills::forget_oldest_notice() {
  bytes_ -= notices_.front().second.size();
  notices_.pop_front();
}

std::vector<std::string> ClearingWills::frames() const {
  constexpr std::size_t full_frame = 64 * 1024;
  std::vector<std::string> all;
  for (const auto& [time, notice] : notices_) {
    if (all.empty() || all.back().size() >= full_frame)
      all.emplace_back(1, static_cast<char>(PeerFrame::cleared));
    all.back() += notice;
  }
  return all;
}

ClearingWills::Match& ClearingWills::half(cluster::RowStamp deletion, TimePoint now) {
  const auto [it, is_new] = halves_.try_emplace(deletion);
  if (is_new) halves_by_age_.emplace_back(now, deletion);
  return it->second;
}

std::vector<ClearingWills::Match> ClearingWills::receive(std::string_view frame, TimePoint now) {
  std::vector<Match> matches;
  ByteReader r(frame);
  (void)read_frame(r);
  while (!r.at_end()) {
    const cluster::RowStamp deletion{r.u64(), r.u64()};
    const auto will = mqtt::Message::decode(r.bytes32());
    if (!r.ok() || !will) break;
    Match& match = half(deletion, now);
    match.will = *will;
    if (match.previous) matches.push_back(std::exchange(match, {}));
  }
  return matches;
}

std::optional<ClearingWills::Match> ClearingWills::deleted(const mqtt::MessagePtr& previous,
                                                           cluster::RowStamp of_previous,
                                                           cluster::RowStamp deletion, TimePoint now) {
  Match& match = half(deletion, now);
  match.previous = previous;
  match.of_previous = of_previous;
  return match.will ? std::optional(std::exchange(match, {})) : std::nullopt;
}

void ClearingWills::tick(bool keep_notices, TimePoint now) {
  while (!keep_notices && !notices_.empty() && notices_.front().first + retention <= now)
    forget_oldest_notice();
  for (; !halves_by_age_.empty() && halves_by_age_.front().first + retention <= now;
       halves_by_age_.pop_front())
    halves_.erase(halves_by_age_.front().second);
}

}  // namespace meshmq::node
