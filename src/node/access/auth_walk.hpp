#pragma once
// One client's pass through the chain: which source to query next, and the combined result.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "broker/acl/rights.hpp"
#include "broker/contract/ports/admission.hpp"
#include "node/access/auth_member.hpp"

namespace meshmq::node {

struct AuthOutcome {
  broker::Admission admission;
  std::string member{};  ///< the member that decided; empty: allow_anonymous
  AuthAnswer answer{.decision = AuthAnswer::Decision::unknown};  ///< the last result for CONNECT
};

/// The first CONNECT result other than `unknown` decides; if there is none, allow_anonymous does. For an
/// accepted client, the walk then determines its superuser status, its ACL rules and its topics.
class AuthWalk {
 public:
  struct Plan {
    broker::AdmissionRequest request;
    std::optional<broker::Admission> proven{};  ///< by SCRAM: only ACL rules are requested
    bool trial = false;                         ///< an operator's test: no cache, no counters
    std::string only{};                         ///< of a trial: the only member to query
  };

  /// `hashes` compares slow passwords; nullptr: they are compared in place.
  AuthWalk(const GateContext& context, std::deque<AuthMember>& members, AuthSource* hashes, Plan plan);

  /// The source to send question() to; nullptr when the walk is over.
  AuthSource* source() const { return steps_.empty() ? nullptr : steps_.front().source; }
  const AuthQuestion& question();
  void take(AuthAnswer answer);
  /// Ends the walk after a timeout.
  void give_up();
  AuthOutcome finish();
  const Plan& plan() const { return plan_; }

 private:
  struct Step {
    AuthQuestion::About about;
    AuthMember* member;
    AuthSource* source;
    std::size_t index = 0;  ///< of rules: the layer; of a topic: which one
    bool uncached = false;
  };

  const broker::Config& zone() const { return context_.config.broker.zone(plan_.request.zone); }
  std::vector<AuthMember*> members(const std::vector<std::string>& order) const;
  std::vector<AuthMember*> acl_members() const;
  void plan_login();
  void take_row(const Step& step, AuthAnswer row);
  void take_comparison(const Step& step, bool fits);
  void take_verdict(const Step& step, AuthAnswer answer);
  void take_rights(const Step& step, const AuthAnswer& answer);
  bool tolerates_failure(const AuthMember& member, const AuthAnswer& answer) const;
  void count(const Step& step, AuthAnswer::Decision decision) const;
  void accept(AuthMember& member);
  void decide_unknown();
  /// Puts the attributes into the mountpoint of the zone. False: the client is refused.
  bool mount();
  void plan_acl();
  void plan_layers(AuthMember& member);
  void plan_topics(const std::vector<AuthMember*>& order);
  void refuse(const AuthMember& member, const AuthAnswer& answer);

  const GateContext& context_;
  std::deque<AuthMember>& members_;
  AuthSource* const hashes_;
  Plan plan_;
  AuthQuestion question_;
  std::deque<Step> steps_;
  broker::LoginProof built_in_proof_;
  AuthOutcome outcome_;
  broker::Rights rights_;
  const AuthMember* ignored_ = nullptr;  ///< it has failed to authenticate, with on_error = ignore
  const AuthMember* forbids_anonymous_ = nullptr;
  /// The refusal or failure of a member without a veto. It applies if no other member accepts the client.
  std::optional<std::pair<const AuthMember*, AuthAnswer>> objection_;
};

}  // namespace meshmq::node
