#pragma once
// One client's way through the chain: whom to ask next, and what the answers add up to.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "broker/acl/rights.hpp"
#include "broker/contract/admission.hpp"
#include "node/access/auth_member.hpp"

namespace meshmq::node {

struct AuthOutcome {
  broker::Admission admission;
  std::string member{};                                  ///< who has decided; empty: allow_anonymous
  AuthAnswer answer{.says = AuthAnswer::Says::unknown};  ///< the last one about CONNECT
};

/// The first answer about CONNECT other than `unknown` decides; without one, allow_anonymous does. For a
/// client that may come in follow: whether it is a superuser, its rules, its topics.
class AuthWalk {
 public:
  struct Plan {
    broker::AdmissionRequest request;
    std::optional<broker::Admission> proven{};  ///< by SCRAM: only rules are asked for
    bool trial = false;                         ///< an operator asks: no cache, no counters
    std::string only{};                         ///< of a trial: the one member that is asked
  };

  /// `hashes` compares slow passwords; nullptr: they are compared in place.
  AuthWalk(const GateContext& context, std::deque<AuthMember>& members, AuthSource* hashes, Plan plan);

  /// Who is to be asked question(); nullptr: the walk is over.
  AuthSource* source() const { return steps_.empty() ? nullptr : steps_.front().source; }
  const AuthQuestion& question();
  void take(AuthAnswer answer);
  /// The time is over.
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
  void take_row(const Step& step, AuthAnswer row);
  void take_comparison(const Step& step, bool fits);
  void take_verdict(const Step& step, AuthAnswer answer);
  void take_rights(const Step& step, const AuthAnswer& answer);
  void count(const Step& step, AuthAnswer::Says says) const;
  void accept(AuthMember& member);
  void decide_unknown();
  void plan_acl();
  void plan_topics(const std::vector<AuthMember*>& order);
  void refuse(const AuthMember& member, const AuthAnswer& answer);

  const GateContext& context_;
  std::deque<AuthMember>& members_;
  AuthSource* const hashes_;
  Plan plan_;
  AuthQuestion question_;
  std::deque<Step> steps_;
  AuthOutcome outcome_;
  broker::Rights rights_;
};

}  // namespace meshmq::node
