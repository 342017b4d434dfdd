#include "broker/unused_zones.hpp"

#include "broker/channel/passes.hpp"

namespace meshmq::broker {

void UnusedZones::collect() {
  used_.clear();
  const auto mark = [this](const Session& session) { used_.insert(session.zone); };
  // A session may return to the registry behind the pass.
  world_.sessions.on_adopt = mark;
  channels_ = channel_pass(world_.channels, [this](Channel& channel, Now) { used_.insert(channel.zone); });
  sessions_ = session_pass(world_.sessions, mark, [this](Now) { free_unmarked(); });
  if (Budget budget(Jobs::slice_units); is_job_ || advance(budget, {})) return;
  is_job_ = true;
  world_.jobs.start("freeing old settings", std::bind_front(&UnusedZones::advance, this));
}

bool UnusedZones::advance(Budget& budget, Now now) {
  return channels_(budget, now) && sessions_(budget, now);
}

void UnusedZones::free_unmarked() {
  world_.sessions.on_adopt = nullptr;
  // Between slices, any session may have been given a substitute.
  if (std::exchange(is_job_, false)) world_.zones.add_substitutes(used_);
  transfer_.add_zones_of_forwarders(used_);
  life_.add_zones(used_);
  world_.zones.keep_only(used_);
}

}  // namespace meshmq::broker
