#pragma once
// Submits the slow password hashes that backends return to PasswordChecks.

#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>

#include "node/access/auth_backend.hpp"
#include "node/access/password_checks.hpp"

namespace meshmq::node {

/// Runs `work` on another thread, and hands its result to AuthChain::backend_answered().
using AuthOffload = std::function<void(AuthQuestionId, std::function<AuthAnswer()> work)>;

/// Implemented as a backend, so that a gate caches and coalesces its work: a thousand clients with the same
/// name and password cost one bcrypt.
class SlowHashes final : public AuthBackend {
 public:
  using Refuse = std::function<void(AuthQuestionId)>;
  SlowHashes(PasswordChecks& checks, AuthOffload offload, Refuse refuse)
      : checks_(checks), offload_(std::move(offload)), refuse_(std::move(refuse)) {}

  AuthTraits traits() const override {
    return {.name = "hashes",
            .questions = {{AuthQuestion::About::connect, {"", "P"}}},
            .parallel = SIZE_MAX,
            .timeout = std::chrono::hours(1)};
  }
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override {
    const auto compare = [fits = question.stored.fits, password = question.password.value_or("")] {
      return fits(password) ? AuthAnswer::allow() : AuthAnswer::unknown();
    };
    checks_.submit(
        id, question, [this, id, compare] { offload_(id, compare); }, [this, id] { refuse_(id); });
    return std::nullopt;
  }
  bool withdraw(AuthQuestionId id) override {
    if (checks_.is_running(id)) return false;
    checks_.cancel(id);
    return true;
  }

 private:
  PasswordChecks& checks_;
  const AuthOffload offload_;
  const Refuse refuse_;
};

}  // namespace meshmq::node
