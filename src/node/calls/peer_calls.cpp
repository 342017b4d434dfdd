#include "node/calls/peer_calls.hpp"

#include <utility>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "node/contract/peer_frames.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

void PeerCalls::ask(OperationId operation, const std::string& node, std::string_view question, Now now) {
  const std::uint64_t id = ++last_;
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::question);
  w.u64(id);
  w.bytes(question);
  asked_[id] = {operation, node, now.mono + answer_wait};
  if (!send_(node, std::move(bytes))) end(id, fail(Errc::unreachable, node + " is not running"));
}

void PeerCalls::answer(const PeerCall& call, std::string_view answer) {
  do {
    const std::string_view part = answer.substr(0, part_bytes);
    answer.remove_prefix(part.size());
    std::string bytes;
    ByteWriter w(bytes);
    write(w, PeerFrame::reply);
    w.u64(call.id);
    w.u8(answer.empty() ? 1 : 0);
    w.bytes(part);
    if (!send_(call.node, std::move(bytes))) return;
  } while (!answer.empty());
}

void PeerCalls::frame(const std::string& node, std::string_view bytes, Now) {
  ByteReader r(bytes);
  const PeerFrame kind = read_frame(r);
  const std::uint64_t id = r.u64();
  if (kind == PeerFrame::question && r.ok()) return ports_.peer_asks({node, id}, std::string(r.rest()));
  const auto asked = asked_.find(id);
  if (kind != PeerFrame::reply || asked == asked_.end() || asked->second.node != node) return;
  const bool last = r.u8() != 0;
  std::string& answer = asked->second.answer;
  if (!r.ok() || answer.size() + r.rest().size() > answer_bytes_max) {
    return end(id, fail(Errc::malformed, "the response of " + node + " is malformed"));
  }
  answer += r.rest();
  if (last) end(id, std::move(answer));
}

void PeerCalls::end(std::uint64_t id, Result<std::string> result) {
  const auto asked = asked_.extract(id);
  ports_.peer_answered(asked.mapped().operation, std::move(result));
}

void PeerCalls::peer(const PeerEvent& event, Now) {
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  std::vector<std::uint64_t> lost;
  for (const auto& [id, asked] : asked_) {
    if (asked.node == event.node) lost.push_back(id);
  }
  for (const std::uint64_t id : lost) end(id, fail(Errc::unreachable, event.node + " went down"));
}

void PeerCalls::tick(Now now) {
  while (!asked_.empty() && asked_.begin()->second.deadline <= now.mono) {
    end(asked_.begin()->first, fail(Errc::timed_out, asked_.begin()->second.node + " is not responding"));
  }
}

}  // namespace meshmq::node
