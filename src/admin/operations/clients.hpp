#pragma once
// Disconnecting clients, and subscribing on their behalf.

#include <functional>
#include <string>

#include "admin/context/context.hpp"
#include "admin/operations/field_error.hpp"

namespace meshmq::admin {

/// Disconnects the client on any node, and deletes its session.
void kick_client(Context& context, const std::string& client_id, Now now,
                 const std::function<void(bool found)>& done);

struct SubscriptionChange {
  bool subscribe = true;  ///< false: unsubscribe
  std::string client_id{};
  std::string filter{};
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool no_local = false;
  bool retain_as_published = false;
  mqtt::RetainHandling retain_handling = mqtt::RetainHandling::send;

  /// What can be checked without the client.
  Checked<void> check() const;
};

/// Fails with Errc::not_found unless the client is connected to this node, and with Errc::refused if it could
/// not have done this itself. Removing a missing subscription succeeds.
void change_subscription(Context& context, const SubscriptionChange& change, Now now,
                         const std::function<void(const Checked<void>&)>& done);

}  // namespace meshmq::admin
