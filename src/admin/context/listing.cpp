#include "admin/context/listing.hpp"

#include <fmt/format.h>

namespace meshmq::admin {

Result<void> may_continue(const Context& context, const CallerGone& caller_gone, std::size_t rows, Now now) {
  if (caller_gone && caller_gone(now))
    return fail(Errc::timed_out, "the listing was cancelled: its caller has disconnected or timed out");
  if (rows <= scarce_rows_max || !context.control.lacks_memory()) return {};
  return fail(Errc::limit_exceeded,
              fmt::format("memory limit reached (node.memory_mark): listings are limited to {} rows",
                          scarce_rows_max));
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
