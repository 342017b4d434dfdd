#pragma once
// The hooks of EMQX's ExHook protocol.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace meshmq::exhook {

/// v1: EMQ X 4.3 and 4.4. v2: EMQX 5.0 to 5.8. v3: from 5.9.
enum class Version : std::uint8_t { v1 = 1, v2, v3 };

enum class Hook : std::uint8_t {
  client_connect,
  client_connack,
  client_connected,
  client_disconnected,
  client_authenticate,
  client_authorize,
  client_subscribe,
  client_unsubscribe,
  session_created,
  session_subscribed,
  session_unsubscribed,
  session_resumed,
  session_discarded,
  session_takenover,
  session_terminated,
  message_publish,
  message_delivered,
  message_acked,
  message_dropped,
};

/// Only these hooks have topic filters.
constexpr bool is_about_message(Hook hook) {
  return hook >= Hook::message_publish;
}
/// Nothing waits for the response to an event.
constexpr bool is_event(Hook hook) {
  return hook != Hook::client_authenticate && hook != Hook::client_authorize && hook != Hook::message_publish;
}

/// How many bytes of events may be buffered in one place before an event of this hook is dropped. A flood of
/// messages leaves room for the events from which platforms derive which clients are online.
constexpr std::size_t event_bytes_max(Hook hook) {
  return std::size_t{is_about_message(hook) ? 24U : 32U} << 20;
}

/// As in v2: `client.authorize`.
std::string_view name_of(Hook hook);
/// Accepts the names of all versions.
std::optional<Hook> hook_named(std::string_view name);
/// `/emqx.exhook.v2.HookProvider/OnClientAuthorize`
std::string path_of(Version version, Hook hook);
std::string path_of(Version version, std::string_view method);

}  // namespace meshmq::exhook
