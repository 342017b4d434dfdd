#include "admin/context/listing.hpp"

#include "node/calls/peer_calls.hpp"

namespace meshmq::admin {

Result<void> may_continue(const CallerGone& caller_gone, Now now) {
  if (caller_gone && caller_gone(now))
    return fail(Errc::timed_out, "the listing was cancelled: its caller has disconnected or timed out");
  return {};
}

CallerGone peer_timeout(Now asked) {
  return [until = asked.mono + node::PeerCalls::answer_wait](Now now) { return now.mono > until; };
}

void process_rows(Context& context, std::size_t rows, std::function<void()> work,
                  std::function<void()> done) {
  if (rows > few_rows) return context.host.offload_response(std::move(work), std::move(done));
  work();
  done();
}

}  // namespace meshmq::admin
