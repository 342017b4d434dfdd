#pragma once
// All hook servers together, as one backend for authentication and authorization.

#include <functional>
#include <utility>

#include "exhook/requests.hpp"
#include "exhook/status.hpp"
#include "node/access/auth_backend.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

/// Whether clients must be checked by this hook. A server that has never loaded may turn out to have it.
bool may_have_hook(const exhook::Status& status, exhook::Hook hook);

/// Thread rule: the control thread.
class HookBackend final : public AuthBackend {
 public:
  /// Passes a job to the exhook::Dispatcher. Its token is the AuthQuestionId.
  using Send = std::function<void(exhook::Job)>;

  /// The owner keeps `status` and `config` current.
  HookBackend(exhook::BrokerInfo broker, const exhook::Status& status, const Config& config, Send send)
      : requests_(std::move(broker)), status_(status), config_(config), send_(std::move(send)) {}

  AuthTraits traits() const override;
  bool serves(AuthQuestion::About about) const override;
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  static AuthAnswer answer_of(const exhook::Outcome& outcome);

 private:
  Duration order_wait() const;

  const exhook::Requests requests_;
  const exhook::Status& status_;
  const Config& config_;
  const Send send_;
};

}  // namespace meshmq::node
