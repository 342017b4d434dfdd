#pragma once
// One source of knowledge about clients: a list of users, a database, a service.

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

/// One question to one source; never reused.
using AuthQuestionId = StrongId<struct AuthQuestionIdTag, std::uint64_t>;

/// A stored password. `fits` owns what it needs, because it is cached and may run on any thread.
struct StoredPassword {
  std::function<bool(std::string_view password)> fits{};
  bool slow = false;         ///< bcrypt, PBKDF2: too slow for the control thread
  std::uint64_t serial = 0;  ///< set by the chain, to tell rows apart
};

/// What a template can name (auth_placeholders.hpp). An empty text is one that the client lacks.
struct AuthQuestion {
  enum class About : std::uint8_t {
    connect,    ///< answers: allow, deny, check, unknown
    superuser,  ///< asked of the backend that has accepted the client; answers: allow, unknown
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
  std::string mountpoint{};
  std::uint16_t port = 0;  ///< of the listener
  broker::AclAction action = broker::AclAction::publish;
  std::string topic{};
  // --- for the chain itself
  TimePoint since{};  ///< of the client's first question: its next ones do not go to the end of the queue
  bool uncached = false;
  StoredPassword stored{};  ///< for SlowHashes
};

struct AuthAnswer {
  enum class Says : std::uint8_t {
    allow,
    deny,
    unknown,  ///< the next backend is asked
    failed,   ///< refused with 0x88, because a backend that is down might have denied
    check,    ///< allow if the client's password fits `password`, otherwise deny
  };
  Says says = Says::failed;
  mqtt::ReasonCode reason = mqtt::ReasonCode::not_authorized;  ///< of deny and check
  std::string why{};     ///< for the log and for operators, without secrets: the client is not told
  bool reached = false;  ///< of failed: the server did answer, so the circuit breaker stays closed
  bool provoked =
      false;  ///< of failed: by the client's own values, so on_error = ignore does not pass it over
  StoredPassword password{};
  std::optional<bool> superuser{};  ///< of connect; if set, About::superuser is not asked
  broker::AclRulesPtr rules{};      ///< of connect too: About::rules and About::topic come behind them
  std::optional<std::string> mountpoint{};
  std::optional<WallMillis> until{};  ///< when the client's rights end
  bool stays_after = false;           ///< of `until`: the client stays connected, without rights
  std::optional<Duration> keep{};     ///< how long it may be cached; not set: as auth.cache.* say
  // --- set by the chain
  broker::AnswerOriginPtr origin{};
  TimePoint fresh_until{};

  static AuthAnswer allow() { return {.says = Says::allow}; }
  static AuthAnswer deny(mqtt::ReasonCode code, std::string text) {
    return {Says::deny, code, std::move(text)};
  }
  static AuthAnswer unknown(std::string text = {}) { return {.says = Says::unknown, .why = std::move(text)}; }
  /// The user's row. The chain compares, and refuses a client that brings no password.
  static AuthAnswer check(StoredPassword stored) {
    return {.says = Says::check, .password = std::move(stored)};
  }
  /// The first rule that fits decides. A whitelist ends with broker::AclRule::deny_the_rest().
  static AuthAnswer with_rules(broker::AclRules list) {
    return {.says = Says::allow, .rules = std::make_shared<const broker::AclRules>(std::move(list))};
  }
  /// The server is away, or refuses the node.
  static AuthAnswer failed(std::string text) { return {.says = Says::failed, .why = std::move(text)}; }
  /// The server's answer to this one question is an error or makes no sense. One client with an odd name
  /// must not open the circuit breaker for all.
  static AuthAnswer unusable(std::string text) {
    return {.says = Says::failed, .why = std::move(text), .reached = true};
  }
  /// The server cannot use a value of the client, who must not shed its rules by choosing such a name.
  static AuthAnswer provoked_error(std::string text) {
    return {.says = Says::failed, .why = std::move(text), .reached = true, .provoked = true};
  }
  static AuthAnswer busy() {
    return deny(mqtt::ReasonCode::server_busy, "too many pending authentications (auth.max_pending)");
  }
};

/// Whoever answers questions. Thread rule: the control thread, so no call may block.
class AuthSource {
 public:
  AuthSource() = default;
  AuthSource(const AuthSource&) = delete;
  AuthSource& operator=(const AuthSource&) = delete;
  virtual ~AuthSource() = default;

  /// The answer, or nullopt if it is given after this call has returned. `question` is borrowed.
  virtual std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) = 0;
  /// An answer that comes nevertheless is ignored. An AuthBackend hears this only when its time is over, and
  /// should give up that connection: the next question may follow at once.
  virtual void cancel(AuthQuestionId) {}
};

/// One kind of question, as it is configured.
struct AuthTemplate {
  std::string text;  ///< for operators, without secrets: `select password from users where name = '%u'`
  /// The letters of all placeholders on which the answer depends: `uP`. Their values are the key of cache and
  /// coalescing, so a missing letter hands one client's answer to another.
  std::string placeholders;
};

/// What the chain has to know of a backend.
struct AuthTraits {
  std::string name;      ///< as auth_order and the keys say it
  std::string server{};  ///< for operators, without secrets: `db:5432, TLS verified`
  std::map<AuthQuestion::About, AuthTemplate> questions{};  ///< no others are asked
  std::size_t parallel = 8;                    ///< open questions at most; others wait in the chain
  Duration timeout = std::chrono::seconds(5);  ///< from ask() to cancel()
  /// Whether it is asked about a client that lacks a placeholder's value; if not, that client is unknown.
  bool takes_missing_values = false;
  std::string secrets = "P";  ///< placeholders whose values operators are not shown
};

/// A source outside the node. Queue, time limit, cache, coalescing and circuit breaker are the chain's.
class AuthBackend : public AuthSource {
 public:
  virtual AuthTraits traits() const = 0;
  /// No I/O happens before this call, because `check-config` makes backends too.
  virtual void start() {}
  /// What is wrong apart from any question, for the alarm; empty: nothing.
  virtual std::string trouble() const { return {}; }
};

}  // namespace meshmq::node
