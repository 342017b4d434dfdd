#include "node/contract/submissions.hpp"

#include "node/contract/ports.hpp"

namespace meshmq::node {

void Submissions::submit(const mqtt::MessagePtr& message, broker::Origin origin, Done done, Now now) {
  if (paused_) return done(broker::PublishRefusal::paused, now);
  const Token token = message->qos() == mqtt::QoS::at_most_once ? 0 : ++last_token_;
  ports_.to_worker(WorkerIndex(0), PublishRequest{message, false, origin, token});
  if (token == 0) return done(broker::PublishRefusal::none, now);
  waiting_.emplace(token, std::move(done));
}

void Submissions::handle(const PublishDone& m, Now now) {
  if (const auto found = waiting_.extract(m.token)) found.mapped()(m.refusal, now);
}

}  // namespace meshmq::node
