// Clients that bring a signed token: the keys auth.jwt.* of EMQ X 4.3.

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <map>

#include <fmt/ranges.h>
#include "access/backends.hpp"
#include "access/jwt_token.hpp"
#include "access/web_address.hpp"
#include "base/text.hpp"
#include "http/client.hpp"
#include "node/access/auth_placeholders.hpp"
#include "sasl/base64.hpp"
#include "tls/file_stamps.hpp"
#include "tls/files.hpp"
#include "url/url.hpp"

namespace meshmq::access {

namespace {

/// The keys at auth.jwt.jwks. Those of the last good answer stay while the server fails.
class RemoteKeySet {
 public:
  static constexpr Duration fetch_timeout = std::chrono::seconds(5);
  static constexpr int redirects_max = 5;

  RemoteKeySet(const BackendContext& context, http::Url address, http::ClientOptions options,
               std::function<void()> fetched)
      : address_(std::move(address)),
        interval_(context.settings.duration("jwks.refresh_interval")),
        key_ids_(context.key_ids),
        fetched_(std::move(fetched)),
        client_(context.io, std::move(options)),
        timer_(context.io) {}
  ~RemoteKeySet() {
    if (request_) request_();
  }

  Result<void> read_certificates() { return address_.tls ? client_.read_certificates() : Result<void>(); }
  void fetch() {
    if (request_) return;
    request_ = client_.send(address_, {"GET", {}, {{"accept", "application/json"}}, {}, {}},
                            [this](const Result<http::Response>& response) { take(response); });
  }
  /// Whether newer keys are on their way. Anybody can invent a key id, so that fetches once in ten seconds.
  bool fetch_early() {
    if (!error_.empty()) return false;
    const auto now = std::chrono::steady_clock::now();
    if (!request_ && now >= next_early_) {
      next_early_ = now + std::chrono::seconds(10);
      fetch();
    }
    return request_ != nullptr;
  }
  const std::vector<JwtKey>& keys() const { return keys_; }
  bool take_withdrawn_key() { return std::exchange(has_withdrawn_key_, false); }
  /// Of the last fetch; empty: none.
  const std::string& error() const { return error_; }

 private:
  static Result<std::vector<JwtKey>> keys_of(const http::Response& response) {
    if (response.status != 200) return fail(Errc::refused, fmt::format("status {}", response.status));
    return read_key_set(meshmq::plain_text(response.body));
  }
  void take(const Result<http::Response>& response) {
    request_ = nullptr;
    const auto found = response.and_then(keys_of);
    if (found) {
      const std::set<std::string> former = std::exchange(*key_ids_, {});
      for (const JwtKey& key : *found) key_ids_->insert(key.id);
      has_withdrawn_key_ = has_withdrawn_key_ || !std::ranges::includes(*key_ids_, former);
      keys_ = *found;
    }
    error_ = found ? std::string() : "auth.jwt.jwks: " + found.error().message;
    retry_ = found ? Duration()
                   : std::clamp<Duration>(2 * retry_, std::chrono::seconds(1), std::chrono::seconds(30));
    timer_.expires_after(found ? interval_ : std::min(interval_, retry_));
    timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code cancelled) {
      if (!cancelled && !alive.expired()) fetch();
    });
    fetched_();
  }

  const http::Url address_;
  const Duration interval_;
  const std::shared_ptr<std::set<std::string>> key_ids_;
  const std::function<void()> fetched_;
  http::Client client_;
  boost::asio::steady_timer timer_;
  http::Cancel request_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();  ///< an expired timer cannot be cancelled
  std::vector<JwtKey> keys_;
  std::string error_;
  bool has_withdrawn_key_ = false;
  Duration retry_{};
  std::chrono::steady_clock::time_point next_early_;
};

/// Base64 in either alphabet, with or without padding.
std::optional<std::string> decode_secret(std::string text) {
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  text.erase(text.find_last_not_of('=') + 1);
  return sasl::from_base64url(text);
}

class JwtBackend final : public node::AuthBackend {
 public:
  explicit JwtBackend(const BackendContext& context)
      : context_(context),
        from_username_(context.settings.text("from") == "username"),
        policy_{.rules_claim = context.settings.text("acl_claim_name"),
                .disconnects = context.settings.flag("disconnect_after_expire"),
                .leeway = context.settings.duration("leeway"),
                .client_claims = context.settings.flag("client_claims")} {
    if (!context.settings.flag("verify_claims")) return;
    for (const auto& [claim, value] : context.settings.below("verify_claims"))
      policy_.expected[url::decode(claim).value_or(claim)] = value;
  }

  Result<void> read_keys() {
    const BackendSettings& settings = context_.settings;
    if (settings.has("secret")) {
      const auto secret =
          settings.flag("secret_base64") ? decode_secret(settings.text("secret")) : settings.text("secret");
      if (!secret || secret->empty())
        return settings.wrong("secret", "expected Base64, because auth.jwt.secret_base64 is on");
      own_keys_.push_back({.secret = *secret});
      sources_.push_back(settings.key("secret"));
    }
    if (settings.has("pubkey")) {
      std::string written = settings.text("pubkey");
      const bool is_pem = written.starts_with("-----BEGIN");
      // A cluster-wide value is a single line.
      for (std::size_t at = 0; is_pem && (at = written.find("\\n", at)) != std::string::npos;)
        written.replace(at, 2, "\n");
      if (!is_pem) key_file_.take({written});
      const auto pem =
          is_pem ? Result<std::string>(written) : tls::read_text({settings.key("pubkey"), written});
      if (!pem) return tl::unexpected(pem.error());
      const auto key = read_pem_key(*pem);
      if (!key) return settings.wrong("pubkey", "expected a public key or a certificate in PEM");
      own_keys_.push_back(*key);
      sources_.push_back(is_pem ? settings.key("pubkey") : written);
    }
    if (!settings.has("jwks")) return {};
    const auto address = read_web_address(settings, "jwks");
    if (!address) return tl::unexpected(address.error());
    auto options = read_client_options(settings);
    if (!options) return tl::unexpected(options.error());
    options->timeout = RemoteKeySet::fetch_timeout;
    options->redirects_max = RemoteKeySet::redirects_max;
    sources_.push_back(settings.describe_server(shown_address(*address), address->tls));
    return remote_.emplace(context_, *address, *std::move(options), [this] { answer_waiting(); })
        .read_certificates();
  }

  node::AuthTraits traits() const override {
    std::string letters = "ucP";
    for (const auto& [claim, value] : policy_.expected)
      letters += node::placeholders_in(value, topic::client_placeholders.without(topic::name_placeholders));
    // Tokens that wait for the key set must not keep others from being checked.
    return {.name = context_.settings.name(),
            .server = fmt::format("{}", fmt::join(sources_, "; ")),
            .questions = {{node::AuthQuestion::About::connect, {"the token", letters}}},
            .parallel = waiting_max + 1,
            .timeout = 2 * RemoteKeySet::fetch_timeout,
            .takes_missing_values = true,
            .secrets = from_username_ ? "uP" : "P"};
  }
  void start() override {
    if (from_username_)
      context_.log.warning(
          "auth.jwt.from = username: tokens appear as usernames in logs and in the API, where viewers can "
          "read them");
    if (remote_) remote_->fetch();
  }
  std::string trouble() const override {
    return remote_ && key_file_error_.empty() ? remote_->error() : key_file_error_;
  }
  bool take_withdrawn_key() override {
    return reload_key_file() || (remote_ && remote_->take_withdrawn_key());
  }

  std::optional<node::AuthAnswer> ask(node::AuthQuestionId id, const node::AuthQuestion& question) override {
    Checked checked = check(question);
    if (!checked.lacks_key || !remote_->fetch_early()) return uncached(std::move(checked.answer));
    if (waiting_.size() >= waiting_max)
      return uncached(node::AuthAnswer::deny(mqtt::ReasonCode::server_busy,
                                             "too many clients are waiting for auth.jwt.jwks"));
    waiting_.emplace(id, question);
    return std::nullopt;
  }
  void cancel(node::AuthQuestionId id) override { waiting_.erase(id); }

 private:
  static constexpr std::size_t waiting_max = 1000;

  struct Checked {
    node::AuthAnswer answer;
    bool lacks_key = false;  ///< a newer key set might change the answer
  };

  /// True: the file of auth.jwt.pubkey has changed. An invalid one leaves the former key in use.
  bool reload_key_file() {
    if (key_file_error_.empty() && !key_file_.changed()) return false;
    const std::string path = context_.settings.text("pubkey");
    key_file_.take({path});
    const auto key = read_pem_key(tls::read_text({context_.settings.key("pubkey"), path}).value_or(""));
    key_file_error_ = key ? "" : path + " is unreadable or has no public key: keeping the previous one";
    if (key) own_keys_.back() = *key;
    return key.has_value();
  }

  /// A key that is withdrawn stops counting at once.
  static node::AuthAnswer uncached(node::AuthAnswer answer) {
    answer.keep = Duration();
    return answer;
  }

  Checked check(const node::AuthQuestion& question) const {
    const auto token = JwtToken::parse(from_username_ ? question.username : question.password.value_or(""));
    if (!token) return {node::AuthAnswer::unknown("no token provided")};
    std::vector<JwtKey> keys = remote_ ? remote_->keys() : std::vector<JwtKey>();
    std::erase_if(keys, [&](const JwtKey& key) { return !token->key_id.empty() && key.id != token->key_id; });
    const bool lacks_key = remote_ && (keys.empty() || token->key_id.empty());
    keys.insert(keys.end(), own_keys_.begin(), own_keys_.end());
    if (std::any_of(keys.begin(), keys.end(), [&](const JwtKey& key) { return token->is_signed_by(key); })) {
      const auto now =
          std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch());
      return {policy_.judge(token->claims, question, now.count())};
    }
    if (lacks_key && !remote_->error().empty()) return {node::AuthAnswer::unusable(remote_->error())};
    if (keys.empty())
      return {node::AuthAnswer::unknown("the token's key is not in auth.jwt.jwks"), lacks_key};
    if (context_.settings.text("on_bad_signature") == "ignore")
      return {node::AuthAnswer::unknown("invalid token signature"), lacks_key};
    return {node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "invalid token signature"), lacks_key};
  }

  void answer_waiting() {
    for (const auto& [id, question] : std::exchange(waiting_, {}))
      context_.answer(id, uncached(check(question).answer));
  }

  const BackendContext context_;
  const bool from_username_;
  JwtPolicy policy_;
  std::vector<JwtKey> own_keys_;  ///< the secret first
  tls::FileStamps key_file_;
  std::string key_file_error_;
  std::vector<std::string> sources_;  ///< of keys, for operators
  std::optional<RemoteKeySet> remote_;
  std::map<node::AuthQuestionId, node::AuthQuestion> waiting_;
};

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_jwt_backend(const BackendContext& context) {
  const BackendSettings& settings = context.settings;
  if (!settings.has("secret") && !settings.has("pubkey") && !settings.has("jwks")) return nullptr;
  auto backend = std::make_unique<JwtBackend>(context);
  if (auto read = backend->read_keys(); !read) return tl::unexpected(read.error());
  return backend;
}

}  // namespace meshmq::access
