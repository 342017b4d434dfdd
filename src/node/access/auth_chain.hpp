#pragma once
// Backends of authentication, asked one after the other until one knows the client.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "node/access/auth_backend.hpp"
#include "node/contract/config.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// The first answer other than `unknown` decides; without one, allow_anonymous does. Limits:
/// Config::auth_timeout for the whole chain, Config::auth_pending_max open questions for each backend. Thread
/// rule: one owner.
class AuthChain {
 public:
  using Asker = std::pair<WorkerIndex, Token>;
  /// The receiver of decisions; it does not call back.
  using Decided = std::function<void(const Asker&, broker::Admission)>;

  AuthChain(const Config& config, Decided decided) : config_(config), decided_(std::move(decided)) {}

  /// `backend` becomes the last one, and must outlive the last event.
  void add(AuthBackend& backend) { members_.push_back({&backend}); }
  /// One decision follows, at once or later, unless the question is withdrawn.
  void ask(const Asker& asker, broker::AdmissionRequest request, Now now);
  /// The answer that AuthBackend::ask() has put off.
  void answered(AuthQuestionId id, AuthAnswer answer);
  void withdraw(const Asker& asker);
  void tick(Now now);

 private:
  struct Member {
    AuthBackend* backend = nullptr;
    std::size_t open = 0;  ///< questions
  };
  struct Client {
    Asker asker;
    broker::AdmissionRequest request;
    TimePoint deadline;
    std::size_t member = 0;  ///< whose turn it is
  };

  void ask_members(Client client);
  void decide(const Client& client, AuthAnswer answer);
  void decide_unknown(const Client& client);
  /// The askers whose questions were cancelled.
  std::vector<Asker> cancel_if(const std::function<bool(const Client&)>& is_over);

  const Config& config_;
  const Decided decided_;
  std::vector<Member> members_;
  std::map<AuthQuestionId, Client> waiting_;
  std::uint64_t last_question_ = 0;
};

}  // namespace meshmq::node
