#pragma once
// The worker's side of access control: authentication, authorization and revocation.

#include <string>
#include <utility>

#include "broker/channel/authorizing.hpp"
#include "broker/channel/connect/connecting.hpp"
#include "broker/contract/ports/admission_port.hpp"
#include "node/access/revocation.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

class WorkerAccess final : public broker::AdmissionPort {
 public:
  explicit WorkerAccess(const WorkerContext& worker) : worker_(worker) {}

  void ask(broker::AdmissionToken token, broker::AdmissionRequest request) override {
    worker_.ports.to_control(
        std::make_unique<AdmitRequest>(AdmitRequest{worker_.self, token.value, std::move(request)}));
  }
  void ask_more(broker::AdmissionToken token, std::string data) override {
    worker_.ports.to_control(AdmitMore{worker_.self, token.value, std::move(data)});
  }
  void withdraw(broker::AdmissionToken token) override {
    worker_.ports.to_control(AdmitNoMore{worker_.self, token.value});
  }
  void abandon(broker::AdmissionToken token) override {
    worker_.ports.to_control(AdmitAbandoned{worker_.self, token.value});
  }
  void flapping(broker::FlappingClient client) override {
    worker_.ports.to_control(ClientFlapping{std::move(client)});
  }
  void run_commands(broker::PublishToken token, broker::SecurityCommands commands) override {
    worker_.ports.to_control(
        std::make_unique<CommandRequest>(CommandRequest{worker_.self, token.value, std::move(commands)}));
  }

  void handle(const CommandsDone& m, Now) {
    worker_.broker.publishing().settled(broker::PublishToken(m.token));
  }
  void handle(Admitted& m, Now now) {
    const broker::AdmissionToken token(m.token);
    if (broker::Authorizing::owns(token))
      return worker_.broker.authorizing().answered(token, m.admission, now);
    worker_.broker.connecting().admission_done(token, std::move(m.admission), now);
  }
  void handle(const AnswersForgotten& m, Now now) { worker_.broker.authorizing().forget(m.what, now); }
  void handle(const AclSourcesChanged& m, Now now) {
    worker_.broker.authorizing().sources_changed(m.has_backends, now);
  }
  void handle(AccessChanged& m, Now) { worker_.broker.access().set(std::move(m.policy)); }
  void handle(AclChanged& m, Now) {
    for (auto& [whom, name, rules] : m.changes) worker_.broker.access().set_acl(whom, name, std::move(rules));
  }
  void handle(const ReviewAccess& m, Now now) {
    worker_.broker.clients().review_access(*m.options, now, [this](const broker::AccessFindings& found) {
      worker_.ports.to_control(AccessReviewed{found});
    });
  }
  void handle(const AccessRevoked& m, Now now) {
    disconnect_revoked(worker_.broker.clients(), worker_.config, m, now);
  }
  void handle(const AccessPolicyFailed&, Now now) {
    worker_.broker.clients().send_away(SIZE_MAX, now, [](std::size_t) {});
  }

 private:
  const WorkerContext worker_;
};

}  // namespace meshmq::node
