#include "exhook/call_limits.hpp"

#include <algorithm>

namespace meshmq::exhook {

bool CallLimits::has_room(CallClass kind, PoolIndex index, std::size_t stream_limit) const {
  const Streams& used = streams_[index];
  const std::size_t running = running_[static_cast<std::size_t>(kind)];
  if (used.all == 0) stream_limit = std::max<std::size_t>(stream_limit, 2);
  if (used.all >= stream_limit) return false;
  if (kind == CallClass::access) return running < access_max;
  if (used.all - used.access >= stream_limit - std::max<std::size_t>(stream_limit / 8, 1)) return false;
  if (kind < CallClass::awaited_event) return running < window_max;
  return running < events_max && used.events < stream_limit / 2;
}

void CallLimits::began(const Call& call) {
  Streams& used = streams_[call.sent_on];
  ++used.all;
  if (call.kind == CallClass::access) ++used.access;
  if (is_event(call.hook)) ++used.events;
  ++running_[static_cast<std::size_t>(call.kind)];
}

void CallLimits::ended(const Call& call) {
  Streams& used = streams_[call.sent_on];
  --used.all;
  if (call.kind == CallClass::access) --used.access;
  if (is_event(call.hook)) --used.events;
  --running_[static_cast<std::size_t>(call.kind)];
}

}  // namespace meshmq::exhook
