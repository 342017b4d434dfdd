#include "node/access/auth_walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/contract/reports/backend_text.hpp"
#include "broker/session/topic_view.hpp"
#include "node/access/revocation.hpp"

namespace meshmq::node {

using About = AuthQuestion::About;
using Decision = AuthAnswer::Decision;
using broker::AclLayer;
using broker::AdmissionPurpose;
using mqtt::ReasonCode;

namespace {

AuthQuestion question_of(const broker::AdmissionRequest& request) {
  std::string address = host_of(request.peername);
  if (address.starts_with('[')) address = address.substr(1, address.size() - 2);
  return {.client_id = request.client_id,
          .username = request.username,
          .password = request.password,
          .address = std::move(address),
          .cn = request.cn,
          .dn = request.dn,
          .certificate = request.certificate,
          .mountpoint = request.mountpoint,
          .port = request.port,
          .peer_port = request.peername.starts_with("unix:")
                           ? ""
                           : request.peername.substr(request.peername.rfind(':') + 1),
          .attributes = request.attributes};
}

/// A full queue is not a backend failure: with on_error = ignore, a flood must not bypass the backend.
bool is_busy(const AuthAnswer& answer) {
  return answer.decision == Decision::deny && answer.reason == ReasonCode::server_busy;
}

bool authenticates(AdmissionPurpose purpose) {
  return purpose == AdmissionPurpose::connect || purpose == AdmissionPurpose::review;
}

bool is_ignored(const AuthMember& member, const AuthAnswer& answer) {
  return answer.decision == Decision::failed && member.on_error == OnError::ignore && !answer.provoked;
}

}  // namespace

std::vector<AuthMember*> in_order(std::deque<AuthMember>& members, const std::vector<std::string>& order) {
  const auto place = [&](const std::string& name) { return std::find(order.begin(), order.end(), name); };
  std::vector<AuthMember*> chosen;
  for (AuthMember& member : members) {
    if (!broker::excludes(order, member.name)) chosen.push_back(&member);
  }
  std::ranges::stable_sort(chosen, {}, [&](const AuthMember* member) { return place(member->name); });
  return chosen;
}

bool lacks_built_in(const std::vector<std::string>& order) {
  return broker::excludes(order, built_in_member);
}

bool is_after_file(const std::vector<std::string>& order, std::string_view member) {
  if (member == hook_member && std::ranges::count(order, member) == 0) return true;
  return std::find(std::find(order.begin(), order.end(), "file"), order.end(), member) != order.end();
}

AuthWalk::AuthWalk(const GateContext& context, std::deque<AuthMember>& all, AuthSource* hashes, Plan plan)
    : context_(context),
      members_(all),
      hashes_(hashes),
      plan_(std::move(plan)),
      question_(question_of(plan_.request)) {
  question_.since = context.now.mono;
  question_.zone = zone().configured_zone();
  question_.attributes_allow_empty = zone().attributes_allow_empty;
  const AdmissionPurpose purpose = plan_.request.purpose;
  if (purpose == AdmissionPurpose::connect && context.initial_attributes)
    question_.attributes = plan_.request.attributes =
        context.initial_attributes(question_, plan_.request.user_properties);
  if (!context.refusal.empty()) {
    outcome_.admission = {.reason = ReasonCode::server_unavailable, .why = context.refusal};
  } else if (context.suspension != nullptr) {
    steps_.push_back({About::rules, &all.front(), context.suspension});
  } else if (purpose == AdmissionPurpose::topics) {
    plan_topics(acl_members());
  } else if (plan_.proven || purpose == AdmissionPurpose::rules) {
    outcome_.admission = plan_.proven.value_or(broker::Admission());
    plan_acl();
  } else if (zone().quick_deny && question_.username.empty()) {
    outcome_.admission = {.reason = ReasonCode::not_authorized,
                          .why = "no username, and allow_anonymous is false_quick_deny"};
  } else {
    plan_login();
  }
}

void AuthWalk::plan_login() {
  // A password may be replaced while it is being checked, so the proof is taken first.
  if (context_.proofs) built_in_proof_ = context_.proofs(members_.front().name, question_);
  for (AuthMember* member : zone().bypass_auth ? std::vector<AuthMember*>() : members(zone().auth_order)) {
    if (member->gate && !member->is_asked(About::connect)) continue;
    if (const auto condition = context_.preconditions.find(member->name);
        condition != context_.preconditions.end()) {
      const std::optional<bool> applies = condition->second(question_);
      // A client must not get past a backend by making its precondition fail.
      if (!applies.has_value()) {
        forbids_anonymous_ = member;
        break;
      }
      if (!*applies) continue;
    }
    for (AuthSource* one : member->sources) steps_.push_back({About::connect, member, one});
  }
  if (steps_.empty()) decide_unknown();
}

std::vector<AuthMember*> AuthWalk::members(const std::vector<std::string>& order) const {
  std::vector<AuthMember*> chosen = in_order(members_, order);
  std::erase_if(chosen,
                [&](const AuthMember* one) { return !plan_.only.empty() && one->name != plan_.only; });
  return chosen;
}

/// mosquitto 2.1 asks no plugin about a client whose names would add levels to a pattern. The backends of
/// go-auth can only add rights, so leaving them out denies.
std::vector<AuthMember*> AuthWalk::acl_members() const {
  std::vector<AuthMember*> chosen = members(zone().acl_order);
  if (context_.config.access.strict_patterns &&
      (question_.username + question_.client_id).find('/') != std::string::npos)
    std::erase_if(chosen, [](const AuthMember* one) { return one->cannot_veto(); });
  return chosen;
}

const AuthQuestion& AuthWalk::question() {
  const Step& step = steps_.front();
  question_.about = step.about;
  question_.uncached = step.uncached || plan_.trial || plan_.request.uncached;
  question_.stored = step.source == hashes_ ? outcome_.answer.password : StoredPassword();
  if (step.about == About::topic) {
    question_.action = rights_.topics[step.index].action;
    question_.topic = rights_.topics[step.index].topic;
    question_.flags = rights_.topics[step.index].flags;
  }
  return question_;
}

void AuthWalk::take(AuthAnswer answer) {
  const Step step = steps_.front();
  steps_.pop_front();
  if (step.about != About::connect) return take_rights(step, answer);
  if (step.member->gate) rights_.reviewable = true;
  if (step.source == hashes_ && !is_busy(answer))
    return take_comparison(step, answer.decision == Decision::allow);
  if (answer.decision == Decision::check) return take_row(step, std::move(answer));
  take_verdict(step, std::move(answer));
}

// ---------------------------------------------------------------- authentication

void AuthWalk::take_row(const Step& step, AuthAnswer row) {
  if (!question_.password) {
    row.decision = Decision::deny;
    row.why = "no password provided";
    return take_verdict(step, std::move(row));
  }
  outcome_.answer = std::move(row);
  const StoredPassword& stored = outcome_.answer.password;
  if (!stored.slow || hashes_ == nullptr) return take_comparison(step, stored.fits(*question_.password));
  steps_.push_front(step);
  steps_.front().source = hashes_;
}

void AuthWalk::take_comparison(const Step& step, bool fits) {
  AuthAnswer row = outcome_.answer;
  // The password may have been changed since the row was cached.
  const bool is_old = question_.since - row.origin->at > context_.config.auth_cache.negative_ttl;
  if (!fits && is_old && !step.uncached) {
    return steps_.push_front({.about = About::connect,
                              .member = step.member,
                              .source = step.member->gate.get(),
                              .uncached = true});
  }
  row.decision = fits ? Decision::allow : Decision::deny;
  if (!fits) row.why = "wrong password";
  take_verdict(step, std::move(row));
}

void AuthWalk::take_verdict(const Step& step, AuthAnswer answer) {
  if (answer.decision == Decision::allow && answer.until && *answer.until <= context_.now.wall) {
    answer.decision = Decision::deny;
    answer.why = "its credentials have expired";
  }
  const Decision decision = answer.decision;
  count(step, is_busy(answer) ? Decision::failed : decision);
  if (answer.forbids_anonymous) forbids_anonymous_ = step.member;
  outcome_.answer = std::move(answer);
  if (decision == Decision::allow) return accept(*step.member);
  if (is_ignored(*step.member, outcome_.answer)) ignored_ = step.member;
  if (decision != Decision::unknown && !is_ignored(*step.member, outcome_.answer)) {
    if (!step.member->cannot_veto() || is_busy(outcome_.answer)) return refuse(*step.member, outcome_.answer);
    if (!objection_ || decision == Decision::failed) objection_.emplace(step.member, outcome_.answer);
  }
  if (steps_.empty()) decide_unknown();
}

void AuthWalk::count(const Step& step, Decision decision) const {
  if (plan_.trial) return;
  AuthMember::Verdicts& verdicts = step.member->verdicts;
  if (decision == Decision::allow) ++verdicts.allow;
  if (decision == Decision::deny) ++verdicts.deny;
  if (decision == Decision::failed) ++verdicts.failed;
  if (decision == Decision::unknown && step.source == step.member->sources.back()) ++verdicts.unknown;
}

void AuthWalk::accept(AuthMember& member) {
  const AuthAnswer& answer = outcome_.answer;
  steps_.clear();
  outcome_.member = member.name;
  outcome_.admission.proof =
      member.gate && context_.proofs ? context_.proofs(member.name, question_) : built_in_proof_;
  rights_ = {.accepted_by = answer.origin,
             .reviewable = rights_.reviewable,
             .superuser = answer.superuser.value_or(false),
             .stays_after = answer.stays_after,
             .until = answer.until,
             .mountpoint = answer.mountpoint};
  for (const auto& attribute : answer.attributes) {
    std::erase_if(question_.attributes, [&](const auto& own) { return own.first == attribute.first; });
    question_.attributes.push_back(attribute);
  }
  if (answer.mountpoint) question_.mountpoint = *answer.mountpoint;
  if (answer.superuser || !member.is_asked(About::superuser) || !zone().enable_acl) return plan_acl();
  steps_.push_back({About::superuser, &member, member.gate.get()});
}

void AuthWalk::decide_unknown() {
  const bool may_be_anonymous =
      zone().allow_anonymous && (!zone().refuses_unknown_usernames() || question_.username.empty());
  // The backend that has failed may be the one that knows the connected client.
  if (ignored_ != nullptr && plan_.request.purpose == AdmissionPurpose::review &&
      (objection_ || forbids_anonymous_ != nullptr || !may_be_anonymous))
    return refuse(*ignored_, AuthAnswer::failed("the login could not be checked again"));
  if (objection_) return refuse(*objection_->first, objection_->second);
  if (forbids_anonymous_ != nullptr && plan_.only.empty()) {
    const char* why = forbids_anonymous_->name == broker::dynsec_member ? "unknown user, or no password"
                                                                        : "no server has accepted the client";
    return refuse(*forbids_anonymous_, AuthAnswer::deny(ReasonCode::not_authorized, why));
  }
  if (!may_be_anonymous && plan_.only.empty()) {
    outcome_.admission = {.reason = ReasonCode::not_authorized,
                          .why = zone().allow_anonymous ? "unknown user, and strict_anonymous is on"
                                                        : "unknown user, and allow_anonymous is false"};
    return;
  }
  outcome_.admission.anonymous = true;
  rights_.login_failed = ignored_ != nullptr;
  plan_acl();
}

// ---------------------------------------------------------------- authorization

bool AuthWalk::mount() {
  const std::string& pattern = zone().mountpoint;
  if (rights_.mountpoint || question_.attributes.empty() ||
      !topic::uses_placeholder(pattern, topic::attribute_letter))
    return true;
  const topic::ClientNames names{question_.client_id, question_.username};
  topic::Attributes attributes = question_.attributes;
  if (!zone().mountpoint_allow_empty)
    std::erase_if(attributes, [](const auto& one) { return one.second.empty(); });
  rights_.mountpoint = broker::expand_mountpoint(pattern, names.client_id, names.username, attributes);
  if (rights_.mountpoint &&
      (zone().mountpoint_allow_slash || !topic::names_add_levels(pattern, names, question_.attributes))) {
    question_.mountpoint = *rights_.mountpoint;
    return true;
  }
  outcome_.admission = {.reason = ReasonCode::not_authorized,
                        .why = "a client attribute is not valid in zone.*.mountpoint"};
  return false;
}

void AuthWalk::plan_acl() {
  if (authenticates(plan_.request.purpose) && !mount()) return;
  const AccessSettings& settings = context_.config.access;
  rights_.unchecked_will = rights_.superuser && !settings.check_superuser_will;
  const bool checks_topics = !rights_.unchecked_will && !plan_.request.topics.empty();
  if (!zone().enable_acl || (rights_.superuser && !checks_topics)) return rights_.layers.push_back({});
  const std::vector<AuthMember*> order = acl_members();
  const auto add_given = [&](const AuthMember& member) {
    if (member.name == outcome_.member && outcome_.answer.rules)
      rights_.layers.push_back(
          {AclLayer::Kind::given, member.number, outcome_.answer.rules, outcome_.answer.origin});
  };
  if (settings.strict_acl_order) std::ranges::for_each(members_, add_given);
  bool file_is_open = settings.strict_acl_order;
  for (AuthMember* member : order) {
    if (file_is_open && is_after_file(zone().acl_order, member->name)) {
      rights_.layers.push_back({AclLayer::Kind::file});
      file_is_open = false;
    }
    if (!settings.strict_acl_order) add_given(*member);
    plan_layers(*member);
  }
  // Workers take rights without any rules for the default order, which has the built-in database.
  if (lacks_built_in(zone().acl_order)) rights_.layers.push_back({AclLayer::Kind::file});
  plan_topics(order);
}

void AuthWalk::plan_layers(AuthMember& member) {
  if (!member.gate) rights_.layers.push_back({});
  if (member.is_asked(About::rules)) {
    steps_.push_back({About::rules, &member, member.gate.get(), rights_.layers.size()});
    rights_.layers.push_back(
        {AclLayer::Kind::fetched, member.number, nullptr, nullptr, member.cannot_veto()});
  }
  if (member.is_asked(About::topic)) {
    rights_.layers.push_back(
        {AclLayer::Kind::asked, member.number, nullptr,
         std::make_shared<const broker::AnswerOrigin>(broker::AnswerOrigin{member.name, {}}),
         member.cannot_veto()});
  }
}

void AuthWalk::plan_topics(const std::vector<AuthMember*>& order) {
  for (const broker::TopicUse& use : plan_.request.topics) {
    for (AuthMember* member : order) {
      if (member->is_asked(About::topic))
        steps_.push_back({About::topic, member, member->gate.get(), rights_.topics.size()});
    }
    rights_.topics.push_back({use.subscribe ? broker::AclAction::subscribe : broker::AclAction::publish,
                              use.topic,
                              {.fresh_until = TimePoint::max()},
                              {use.qos, use.retain}});
  }
}

/// A member without a veto could only add rights, so the users of other members can connect without it.
bool AuthWalk::tolerates_failure(const AuthMember& member, const AuthAnswer& answer) const {
  if (is_ignored(member, answer)) return true;
  if (!member.cannot_veto() || outcome_.member.empty()) return false;
  // Such rules only say whether it is a superuser; its topics are still requested one by one.
  if (question_.about == About::rules && member.is_asked(About::topic)) return true;
  return outcome_.member != member.name && member.is_asked(About::connect);
}

void AuthWalk::take_rights(const Step& step, const AuthAnswer& answer) {
  const bool failed = answer.decision == Decision::failed;
  const bool denies_all = answer.decision == Decision::deny && step.about == About::rules;
  if (is_busy(answer) || denies_all || (failed && !tolerates_failure(*step.member, answer)))
    return refuse(*step.member, answer);
  // A result without a query, because the client lacks a value, never changes.
  const TimePoint good_until = answer.origin ? answer.fresh_until : TimePoint::max();
  const TimePoint fresh_until = failed ? context_.now.mono + std::chrono::seconds(1) : good_until;
  if (step.about == About::superuser) {
    rights_.superuser = answer.decision == Decision::allow;
    rights_.login_failed = failed;
    plan_acl();
  } else if (step.about == About::rules) {
    rights_.layers[step.index].rules = answer.rules;
    rights_.layers[step.index].origin = answer.origin;
    rights_.layers[step.index].failed = failed;
    if (!rights_.superuser) rights_.fresh_until = std::min(rights_.fresh_until, fresh_until);
    if (!rights_.superuser && answer.origin && context_.config.auth_cache.refresh_on_subscribe) {
      rights_.fresh_for_subscribe_until =
          std::min(rights_.fresh_for_subscribe_until, answer.origin->at + std::chrono::seconds(1));
    }
  } else {
    broker::TopicVerdict& verdict = rights_.topics[step.index].verdict;
    verdict.fresh_until = std::min(verdict.fresh_until, fresh_until);
    verdict.failed = verdict.failed || failed;
    if (failed || answer.decision == Decision::unknown) return;
    verdict.allow = answer.decision == Decision::allow;
    verdict.origin = answer.origin;
    verdict.member = step.member->number;
    while (!steps_.empty() && steps_.front().index == step.index) steps_.pop_front();
  }
}

// ---------------------------------------------------------------- completion

void AuthWalk::refuse(const AuthMember& member, const AuthAnswer& answer) {
  steps_.clear();
  outcome_.member = member.name;
  broker::Admission& admission = outcome_.admission;
  if (answer.decision == Decision::failed) {
    admission = {
        .reason = answer.reason == ReasonCode::server_busy ? answer.reason : ReasonCode::server_unavailable,
        .why = broker::backend_failed_text(member.name, answer.why)};
    return;
  }
  // Workers act on the reason code alone: a denial with a success code would accept the client, and one with
  // a retry code would leave it connected.
  const bool keeps_code =
      plan_.request.purpose == AdmissionPurpose::connect ? mqtt::is_error(answer.reason) : is_busy(answer);
  admission = {.reason = keeps_code ? answer.reason : ReasonCode::not_authorized,
               .why = member.gate ? fmt::format("{}: {}", member.name, answer.why) : answer.why,
               .is_ambiguous = answer.reason == ReasonCode::server_unavailable};
}

void AuthWalk::give_up() {
  const Step step = steps_.front();
  if (step.about == About::connect) count(step, Decision::failed);
  outcome_.answer = AuthAnswer::failed("no response within auth.timeout");
  refuse(*step.member, outcome_.answer);
  if (!step.member->gate) outcome_.admission.why = "the password was not checked within auth.timeout";
  if (context_.suspension != nullptr)
    outcome_.admission.why = "the access policy was not loaded within auth.timeout";
}

AuthOutcome AuthWalk::finish() {
  const bool backends_speak = rights_.reviewable || !rights_.has_only_tables();
  rights_.checked_at = question_.since;
  rights_.attributes = std::move(question_.attributes);
  if (rights_.reviewable) rights_.initial_attributes = plan_.request.attributes;
  rights_.uncached = !context_.config.auth_cache.rules;
  const bool is_wanted = backends_speak || rights_.superuser || !rights_.attributes.empty() ||
                         plan_.request.purpose != AdmissionPurpose::connect;
  if (is_wanted && outcome_.admission.reason == ReasonCode::success)
    outcome_.admission.rights = std::make_shared<const broker::Rights>(std::move(rights_));
  return std::move(outcome_);
}

}  // namespace meshmq::node
