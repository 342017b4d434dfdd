// Keys that EMQX added after 5.8, with the values at which ignoring them allows no client more than EMQX
// does.

#include <algorithm>

#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

struct LaterKey {
  std::string_view ending;
  std::string_view values{};  ///< separated by blanks; empty: any
};

constexpr LaterKey later_keys[] = {
    {".ssl_options.session_tickets"},
    {".ssl_options.middlebox_comp_mode"},
    {".allow_log_packet_data_from"},
    {".on_missing_jwt", "ignore"},
    {".autogenerate_password", "false"},
    {".oauth2.enable", "false"},
    {".compatibility_mode", "disabled"},
    {".total_latency_metric_buckets"},
    {".topic_template_allow.plus", "false"},
    {".topic_template_allow.hash", "false"},
    {".topic_template_allow.slash", "false"},
    {".hostname_resolution"},
    {".application_name"},
    {".builtin_record_count_refresh_interval"},
    {".delivery_messages_rate", "infinity"},
    {".delivery_bytes_rate", "infinity"},
    {".delivery_messages_burst"},
    {".delivery_bytes_burst"},
    {".subscribes_rate", "infinity"},
    {".subscribes_burst"},
    {"mqtt.limiter.max_conn_rate", "infinity"},
    {"mqtt.limiter.messages_rate", "infinity"},
    {"mqtt.limiter.bytes_rate", "infinity"},
    {"mqtt.limiter.max_conn_burst"},
    {"mqtt.limiter.messages_burst"},
    {"mqtt.limiter.bytes_burst"},
    {"mqtt.namespace_as_mountpoint", "false"},
    {"mqtt.subscription_message_filter", "disable"},
    {"mqtt.max_session_expiry_interval", "infinity"},
    {"dashboard.default_mfa", "none"},
    {"dashboard.password_expired_time", "0 0s"},
    {"dashboard.hwmark_expire_time"},
    // MeshMQ has its own limit on failed logins.
    {"dashboard.unsuccessful_login_max_attempts"},
    {"dashboard.unsuccessful_login_lock_duration"},
    {"dashboard.unsuccessful_login_interval"},
};

}  // namespace

bool is_harmless_later_key(const Place& place) {
  return std::ranges::any_of(later_keys, [&](const LaterKey& key) {
    return place.path.ends_with(key.ending) &&
           (key.values.empty() || std::ranges::count(words_of(key.values), place.value->text) > 0);
  });
}

}  // namespace meshmq::config::emqx5
