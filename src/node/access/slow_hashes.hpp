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
  using Skip = std::function<void(AuthQuestionId, PasswordChecks::Skipped)>;
  SlowHashes(PasswordChecks& checks, AuthOffload offload, Skip skip)
      : checks_(checks), offload_(std::move(offload)), skip_(std::move(skip)) {}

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
    checks_.submit(id, question, question.stored.identity,
                   {[this, id, compare] { offload_(id, compare); }, std::bind_front(skip_, id)});
    return std::nullopt;
  }
  bool abandon(AuthQuestionId id) override { return checks_.abandon(id); }
  bool withdraw(AuthQuestionId id) override {
    if (!checks_.abandon(id)) return false;
    checks_.cancel(id);
    return true;
  }

 private:
  PasswordChecks& checks_;
  const AuthOffload offload_;
  const Skip skip_;
};

}  // namespace meshmq::node
