#pragma once
// One source of knowledge about clients: a list of users, a database, a service.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/strong_id.hpp"
#include "broker/contract/admission.hpp"
#include "mqtt/reason_code.hpp"

namespace meshmq::node {

/// One question to one backend; never reused.
using AuthQuestionId = StrongId<struct AuthQuestionIdTag, std::uint64_t>;

struct AuthAnswer {
  enum class Says : std::uint8_t {
    allow,
    deny,
    unknown,  ///< the next backend is asked
    failed,   ///< refused with 0x88, because a backend that is down might have denied
  };
  Says says = Says::failed;
  mqtt::ReasonCode reason = mqtt::ReasonCode::not_authorized;  ///< of deny
  std::string why{};  ///< of deny and failed, for the log: the client is not told

  static AuthAnswer allow() { return {.says = Says::allow}; }
  static AuthAnswer deny(mqtt::ReasonCode code, std::string text) {
    return {Says::deny, code, std::move(text)};
  }
  static AuthAnswer unknown() { return {.says = Says::unknown}; }
  static AuthAnswer failed(std::string text) { return {.says = Says::failed, .why = std::move(text)}; }
  static AuthAnswer busy() {
    return deny(mqtt::ReasonCode::server_busy, "more clients wait than auth.max_pending");
  }
};

/// A member of AuthChain, which keeps the deadline and counts who waits. Thread rule: the control thread, so
/// no call may block.
class AuthBackend {
 public:
  AuthBackend() = default;
  AuthBackend(const AuthBackend&) = delete;
  AuthBackend& operator=(const AuthBackend&) = delete;
  virtual ~AuthBackend() = default;

  /// The name under which the log tells of its failures.
  virtual std::string_view name() const = 0;
  /// The answer, or nullopt if AuthChain::answered() gets it after this call. `request` is borrowed.
  virtual std::optional<AuthAnswer> ask(AuthQuestionId id, const broker::AdmissionRequest& request) = 0;
  /// The client is gone or its time is over. An answer that comes nevertheless is ignored.
  virtual void cancel(AuthQuestionId) {}
  /// Whether the backend keeps to auth.max_pending by itself, in order to choose who has to go.
  virtual bool limits_itself() const { return false; }
};

}  // namespace meshmq::node
