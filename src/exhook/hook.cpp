#include "exhook/hook.hpp"

#include <fmt/format.h>

#include <iterator>

namespace meshmq::exhook {

namespace {

struct HookNames {
  std::string_view name;
  std::string_view method;
  std::string_view v1_name = name;
  std::string_view v1_method = method;
};

/// In the order of Hook.
constexpr HookNames hook_names[] = {
    {"client.connect", "OnClientConnect"},
    {"client.connack", "OnClientConnack"},
    {"client.connected", "OnClientConnected"},
    {"client.disconnected", "OnClientDisconnected"},
    {"client.authenticate", "OnClientAuthenticate"},
    {"client.authorize", "OnClientAuthorize", "client.check_acl", "OnClientCheckAcl"},
    {"client.subscribe", "OnClientSubscribe"},
    {"client.unsubscribe", "OnClientUnsubscribe"},
    {"session.created", "OnSessionCreated"},
    {"session.subscribed", "OnSessionSubscribed"},
    {"session.unsubscribed", "OnSessionUnsubscribed"},
    {"session.resumed", "OnSessionResumed"},
    {"session.discarded", "OnSessionDiscarded"},
    {"session.takenover", "OnSessionTakenover", "session.takeovered", "OnSessionTakeovered"},
    {"session.terminated", "OnSessionTerminated"},
    {"message.publish", "OnMessagePublish"},
    {"message.delivered", "OnMessageDelivered"},
    {"message.acked", "OnMessageAcked"},
    {"message.dropped", "OnMessageDropped"},
};
static_assert(std::size(hook_names) == static_cast<std::size_t>(Hook::message_dropped) + 1);

}  // namespace

std::string_view name_of(Hook hook) {
  return hook_names[static_cast<std::size_t>(hook)].name;
}

std::optional<Hook> hook_named(std::string_view name) {
  for (std::size_t i = 0; i < std::size(hook_names); ++i) {
    if (name == hook_names[i].name || name == hook_names[i].v1_name) return static_cast<Hook>(i);
  }
  return std::nullopt;
}

std::string path_of(Version version, Hook hook) {
  const HookNames& names = hook_names[static_cast<std::size_t>(hook)];
  return path_of(version, version == Version::v1 ? names.v1_method : names.method);
}

std::string path_of(Version version, std::string_view method) {
  return fmt::format("/emqx.exhook.v{}.HookProvider/{}", static_cast<int>(version), method);
}

}  // namespace meshmq::exhook
