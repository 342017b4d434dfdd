// Subscribers that only acknowledge are read together, a little later.

#include "net/connection/connection_table.hpp"

namespace meshmq::net {

void ConnectionTable::note_habit(Connection& c, std::string_view packets, bool answered) {
  c.habit = habit_after(c.habit, {packets, answered, c.deferred});
  if (c.habit == Habit::acknowledges && defers_acks_) deferred_.note_read(host_.turn().mono);
}

bool ConnectionTable::poll_deferred() {
  const TimePoint now = host_.turn().mono;
  bool found = false;
  // Clients that never stop sending must not keep this turn going.
  for (std::size_t polls = known_ / Poller::events_max + 1; polls > 0; --polls) {
    read_gathered();
    const std::size_t count = deferred_.poll(now);
    found = found || count != 0;
    if (count < Poller::events_max) break;
  }
  read_gathered();
  return found;
}

}  // namespace meshmq::net
