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

Jobs::Step changing_session_pass(const SessionRegistry& sessions, std::function<void(Session&, Now)> visit) {
  return [&sessions, visit = std::move(visit), next = std::string()](Budget& budget, Now now) mutable {
    while (!sessions.scan(next, [](const Session&) { return false; })) {
      if (budget.exhausted()) return false;
      Session& session = *sessions.find(next);
      next.push_back('\0');  // the smallest id after this one
      budget.spend(Budget::heavy_row + 2 * session.subscription_count());
      visit(session, now);
    }
    return true;
  };
}

Jobs::Step followed_by(Jobs::Step step, std::function<void(Now)> done) {
  return [step = std::move(step), done = std::move(done)](Budget& budget, Now now) {
    if (!step(budget, now)) return false;
    done(now);
    return true;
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
