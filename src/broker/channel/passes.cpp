#include "broker/channel/passes.hpp"

namespace meshmq::broker {

Jobs::Step channel_pass(const ChannelTable& channels, std::function<void(Channel&, Now)> visit) {
  return [&channels, visit = std::move(visit), next = ConnId(0), end = channels.id_limit()](Budget& budget,
                                                                                            Now now) mutable {
    for (; next.value < end && !budget.exhausted(); ++next.value) {
      Channel* channel = channels.find(next);
      if (channel != nullptr) visit(*channel, now);
      budget.spend(channel != nullptr && channel->state == ChannelState::closed ? Budget::heavy_row : 1);
    }
    return next.value == end;
  };
}

Jobs::Step session_pass(const SessionRegistry& sessions, std::function<void(const Session&)> visit,
                        std::function<void(Now)> done) {
  return [&sessions, visit = std::move(visit), done = std::move(done), next = std::string()](
             Budget& budget, Now now) mutable {
    const bool at_end = sessions.scan(next, [&](const Session& session) {
      if (budget.exhausted()) return false;
      budget.spend(1);
      visit(session);
      return true;
    });
    if (at_end) done(now);
    return at_end;
  };
}

}  // namespace meshmq::broker
