#pragma once
// The counters that have a fixed name, with their help texts, in the order in which they are listed.

#include <cstdint>
#include <string_view>

#include "admin/context/sso_counters.hpp"
#include "broker/contract/metrics.hpp"
#include "node/access/password_counters.hpp"
#include "node/integration/status.hpp"

namespace meshmq::admin {

template <class Counted>
struct CounterRow {
  std::uint64_t Counted::*member;
  std::string_view name;
  std::string_view help;
};

inline constexpr CounterRow<broker::Metrics> worker_counter_rows[] = {
#define MESHMQ_COUNTER(member, name, help) {&broker::Metrics::member, name, help},
#define MESHMQ_COUNTER_ALIAS MESHMQ_COUNTER
#include "broker/contract/counters.inc"
};

inline constexpr CounterRow<node::PasswordCounters> password_counter_rows[] = {
    {&node::PasswordCounters::cache_full, "passwords.cache.full",
     "Verified passwords not remembered because of auth.login_cache.max_entries"},
    {&node::PasswordCounters::cache_hits, "passwords.cache.hits", "Logins verified by the login cache"},
    {&node::PasswordCounters::dropped, "passwords.checks.dropped",
     "Password checks not started because the client left or timed out"},
    {&node::PasswordCounters::matched, "passwords.checks.matched", "Passwords that were hashed and correct"},
    {&node::PasswordCounters::mismatched, "passwords.checks.mismatched",
     "Passwords that were hashed and wrong"},
    {&node::PasswordCounters::refused, "passwords.checks.refused",
     "Password checks refused because too many were waiting"},
    {&node::PasswordCounters::reused, "passwords.checks.reused",
     "Logins verified by the check of an earlier attempt"},
};

inline constexpr CounterRow<node::SparkplugCounters> sparkplug_counter_rows[] = {
    {&node::SparkplugCounters::births_dropped, "sparkplug.births.dropped",
     "Sparkplug births that were malformed, too large, or evicted from the full table"},
    {&node::SparkplugCounters::births, "sparkplug.births.received",
     "Sparkplug NBIRTH and DBIRTH messages that this node has read"},
    {&node::SparkplugCounters::unresolved, "sparkplug.metrics.unresolved",
     "Sparkplug metrics whose name or integer type no birth declares"},
    {&node::SparkplugCounters::rebirth_requests, "sparkplug.rebirths.requested",
     "Rebirth requests sent to Sparkplug edge nodes"},
};

inline constexpr CounterRow<SsoCounters> sso_counter_rows[] = {
    {&SsoCounters::denied, "sso.logins.denied",
     "Single sign-ons of users who have no role, or whom the provider refused"},
    {&SsoCounters::failed, "sso.logins.failed",
     "Single sign-ons for which the provider was unreachable or gave an unusable response"},
    {&SsoCounters::invalid, "sso.logins.invalid",
     "Single sign-on requests that were expired, repeated, or from another browser"},
    {&SsoCounters::overloaded, "sso.logins.overloaded",
     "Single sign-on requests refused because too many were waiting for the provider"},
    {&SsoCounters::succeeded, "sso.logins.succeeded", "Single sign-ons that ended with a login token"},
};

}  // namespace meshmq::admin
