#pragma once
// All hook servers together, as one backend for authentication and authorization.

#include <functional>
#include <utility>

#include "broker/contract/config.hpp"
#include "exhook/requests.hpp"
#include "exhook/status.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::node {

/// Whether clients must be checked by this hook. A server that has never loaded may turn out to have it.
bool may_have_hook(const exhook::Status& status, exhook::Hook hook);

/// Thread rule: the control thread.
class HookBackend final : public AuthBackend {
 public:
  /// Passes a job to the exhook::Dispatcher. Its token is the AuthQuestionId.
  using Send = std::function<void(exhook::Job)>;

  /// The owner keeps `status` and `zones` current.
  HookBackend(exhook::BrokerInfo broker, const exhook::Status& status, const broker::Config& zones, Send send)
      : requests_(std::move(broker)), status_(status), zones_(zones), send_(std::move(send)) {}

  AuthTraits traits() const override;
  bool serves(AuthQuestion::About about) const override;
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  static AuthAnswer answer_of(const exhook::Outcome& outcome);

 private:
  const exhook::Requests requests_;
  const exhook::Status& status_;
  const broker::Config& zones_;
  const Send send_;
};

}  // namespace meshmq::node
