#pragma once
// Password comparisons that are too slow for the control thread.

#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>

#include "node/access/auth_backend.hpp"

namespace meshmq::node {

/// Runs `work` on another thread, and hands its result to AuthChain::backend_answered().
using AuthOffload = std::function<void(AuthQuestionId, std::function<AuthAnswer()> work)>;

/// Implemented as a backend, so that a gate queues and coalesces its work: a thousand clients with the same
/// name and password cost one bcrypt.
class SlowHashes final : public AuthBackend {
 public:
  SlowHashes(AuthOffload offload, std::size_t threads) : offload_(std::move(offload)), threads_(threads) {}

  AuthTraits traits() const override {
    return {.name = "hashes",
            .questions = {{AuthQuestion::About::connect, {"", "P"}}},
            .parallel = threads_,
            .timeout = std::chrono::hours(1)};
  }
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override {
    offload_(id, [fits = question.stored.fits, password = question.password.value_or("")] {
      return fits(password) ? AuthAnswer::allow() : AuthAnswer::unknown();
    });
    return std::nullopt;
  }

 private:
  const AuthOffload offload_;
  const std::size_t threads_;
};

}  // namespace meshmq::node
