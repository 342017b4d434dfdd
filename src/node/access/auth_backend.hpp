#pragma once
// The interface of an authentication source: a list of users, a database or a service.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/strong_id.hpp"
#include "base/time.hpp"
#include "broker/acl/rights.hpp"
#include "mqtt/reason_code.hpp"

namespace meshmq::node {

/// Identifies one request to one source; never reused.
using AuthQuestionId = StrongId<struct AuthQuestionIdTag, std::uint64_t>;

/// A stored password. `fits` owns its data, because it is cached and may run on any thread.
struct StoredPassword {
  std::function<bool(std::string_view password)> fits{};
  bool slow = false;         ///< bcrypt, PBKDF2: too slow for the control thread
  std::string identity{};    ///< equal only if the same passwords fit; empty: unknown
  std::uint64_t serial = 0;  ///< set by the chain, to distinguish rows
};

/// The values that a template can refer to (auth_placeholders.hpp). An empty string means that the client has
/// none.
struct AuthQuestion {
  enum class About : std::uint8_t {
    connect,    ///< answers: allow, deny, check, unknown
    superuser,  ///< sent to the backend that accepted the client; answers: allow, unknown
    rules,      ///< answers: with_rules(), unknown
    topic,      ///< whether `action` on `topic` is allowed; answers: allow, deny, unknown
  };
  About about = About::connect;
  std::string client_id{};
  std::string username{};
  std::optional<std::string> password{};
  std::string address{};  ///< without the port
  std::string cn{};
  std::string dn{};
  std::string certificate{};
  std::string mountpoint{};
  std::uint16_t port = 0;  ///< of the listener
  broker::AclAction action = broker::AclAction::publish;
  std::string topic{};
  broker::AclFlags flags{};
  std::string peer_port{};
  std::string zone{};
  topic::Attributes attributes{};
  bool attributes_allow_empty = true;  ///< false: an empty attribute counts as missing
  // --- for the chain itself
  TimePoint since{};  ///< of the client's first request, so that its later ones keep their place in the queue
  bool uncached = false;
  StoredPassword stored{};  ///< for SlowHashes
};

struct AuthAnswer {
  enum class Decision : std::uint8_t {
    allow,
    deny,
    unknown,  ///< the chain continues with the next backend
    failed,   ///< refused with 0x88, because a backend that is down might have denied
    check,    ///< allow if the client's password matches `password`, otherwise deny
  };
  Decision decision = Decision::failed;
  mqtt::ReasonCode reason = mqtt::ReasonCode::not_authorized;  ///< of deny and check
  std::string why{};      ///< for the log and for operators, without secrets; not sent to the client
  bool reached = false;   ///< of failed: the server responded, so the circuit breaker stays closed
  bool provoked = false;  ///< of failed: caused by the client's values, so on_error = ignore does not skip it
  StoredPassword password{};
  std::optional<bool> superuser{};  ///< of connect; if set, About::superuser is not requested
  broker::AclRulesPtr rules{};      ///< also of connect; evaluated before About::rules and About::topic
  std::optional<std::string> mountpoint{};
  std::optional<WallMillis> until{};  ///< when the client's rights expire
  bool stays_after = false;           ///< of `until`: the client stays connected, without rights
  std::optional<Duration> keep{};     ///< how long it may be cached; not set: auth.cache.* applies
  topic::Attributes attributes{};     ///< of connect
  bool forbids_anonymous = false;     ///< of unknown: the client is refused unless a later backend accepts it
  // --- set by the chain
  broker::AnswerOriginPtr origin{};
  TimePoint fresh_until{};

  static AuthAnswer allow() { return {.decision = Decision::allow}; }
  static AuthAnswer deny(mqtt::ReasonCode code, std::string text) {
    return {Decision::deny, code, std::move(text)};
  }
  static AuthAnswer unknown(std::string text = {}) {
    return {.decision = Decision::unknown, .why = std::move(text)};
  }
  /// The user's stored password. The chain compares it, and refuses a client without a password.
  static AuthAnswer check(StoredPassword stored) {
    return {.decision = Decision::check, .password = std::move(stored)};
  }
  /// The first matching rule decides. An allowlist ends with broker::AclRule::deny_the_rest().
  static AuthAnswer with_rules(broker::AclRules list) {
    return {.decision = Decision::allow, .rules = broker::compile_acl(std::move(list))};
  }
  /// The server is unreachable, or refuses the node.
  static AuthAnswer failed(std::string text) {
    return {.decision = Decision::failed, .why = std::move(text)};
  }
  /// The server's response to this one request is an error or is invalid. One client with an odd name must
  /// not open the circuit breaker for all.
  static AuthAnswer unusable(std::string text) {
    return {.decision = Decision::failed, .why = std::move(text), .reached = true};
  }
  /// The server cannot process one of the client's values. The client must not escape its rules by choosing
  /// such a name.
  static AuthAnswer provoked_error(std::string text) {
    return {.decision = Decision::failed, .why = std::move(text), .reached = true, .provoked = true};
  }
  static AuthAnswer busy() {
    return deny(mqtt::ReasonCode::server_busy, "too many pending authentications (auth.max_pending)");
  }
};

/// Computes the attributes that a client has before it is authenticated (client_attrs.*).
using InitialAttributes =
    std::function<topic::Attributes(const AuthQuestion&, std::string_view user_properties)>;

/// Whether a backend authenticates this client (auth.*.precondition). Nothing: the expression has failed.
using Precondition = std::function<std::optional<bool>(const AuthQuestion&)>;
/// By the name of the backend.
using Preconditions = std::map<std::string, Precondition, std::less<>>;

/// Responds to authentication and ACL requests. Thread rule: the control thread, so no call may block.
class AuthSource {
 public:
  AuthSource() = default;
  AuthSource(const AuthSource&) = delete;
  AuthSource& operator=(const AuthSource&) = delete;
  virtual ~AuthSource() = default;

  /// Returns the result, or nullopt if it is delivered asynchronously. `question` is borrowed.
  virtual std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) = 0;
  /// A result that still arrives is ignored. An AuthBackend gets this call only on a timeout, and should
  /// close that connection, because the next request may follow immediately.
  virtual void cancel(AuthQuestionId) {}
  /// The client has closed its connection. True: the request is still queued, and should be cancelled.
  virtual bool abandon(AuthQuestionId) { return false; }
};

/// One kind of request, as configured.
struct AuthTemplate {
  std::string text;  ///< for operators, without secrets: `select password from users where name = '%u'`
  /// The letters of all placeholders on which the result depends, such as `uP`. Their values are the key for
  /// caching and coalescing, so a missing letter gives one client's result to another.
  std::string placeholders;
};

/// What the chain needs to know about a backend.
struct AuthTraits {
  std::string name;      ///< as in auth_order and the keys
  std::string server{};  ///< for operators, without secrets: `db:5432, TLS verified`
  std::map<AuthQuestion::About, AuthTemplate> questions{};  ///< no other kinds are sent
  std::size_t parallel = 8;                    ///< maximum concurrent requests; others wait in the chain
  Duration timeout = std::chrono::seconds(5);  ///< from ask() to cancel()
  /// Whether the backend is queried for a client that lacks a placeholder's value. If not, that client is
  /// unknown.
  bool takes_missing_values = false;
  bool needs_password = false;  ///< a client without one is refused without a query
  std::string secrets = "P";    ///< placeholders whose values are hidden from operators
  /// It answers from memory, and announces its changes itself: nothing is queued, cached or refreshed.
  bool is_local = false;
  /// As in mosquitto-go-auth, its refusal or failure leaves other backends free to allow.
  bool cannot_veto = false;
};

/// An external source. The chain provides the queue, timeout, cache, coalescing and circuit breaker.
class AuthBackend : public AuthSource {
 public:
  virtual AuthTraits traits() const = 0;
  /// False while the backend has no use for a kind of request that its traits name.
  virtual bool serves(AuthQuestion::About) const { return true; }
  /// No I/O may happen before this call, because `check-config` also constructs backends.
  virtual void start() {}
  /// No client waits for this request any more. True: its work had not begun, and is dropped.
  virtual bool withdraw(AuthQuestionId) { return false; }
  /// Polled. True: a key was withdrawn since the last call, so earlier logins may no longer be valid.
  virtual bool take_withdrawn_key() { return false; }
  /// A problem that is independent of any request, for the alarm; empty if there is none.
  virtual std::string trouble() const { return {}; }
};

}  // namespace meshmq::node
