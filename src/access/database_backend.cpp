#include "access/database_backend.hpp"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <set>

#include "access/named_rows.hpp"
#include "base/printable.hpp"
#include "db/load_driver.hpp"
#include "db/pool.hpp"
#include "node/access/auth_placeholders.hpp"
#include "tls/context.hpp"

namespace meshmq::access {

namespace {

using TlsContextPtr = std::shared_ptr<const tls::Context>;

/// Drivers that read the files by themselves would find a mistake only when the first client comes.
Result<TlsContextPtr> load_database_tls(const BackendContext& context, const db::TlsOptions& wanted) {
  if (!wanted.on) return nullptr;
  tls::Options options = tls::client_options(context.settings.key("ssl"), wanted.cacertfile);
  options.certificate.certfile = wanted.certfile;
  options.certificate.keyfile = wanted.keyfile;
  options.verify_peer = wanted.verify;
  options.tls_versions = wanted.versions;
  const auto loaded = tls::Context::load(std::move(options));
  if (!loaded) return db::error_of(loaded);
  for (const std::string& warning : loaded->warnings) context.log.warning("{}", warning);
  return loaded->context;
}

class DatabaseBackend final : public node::AuthBackend {
 public:
  DatabaseBackend(BackendContext context, Lookups lookups, std::unique_ptr<db::Pool> pool)
      : context_(std::move(context)),
        lookups_(std::move(lookups)),
        options_(pool->options()),
        pool_(std::move(pool)) {}

  node::AuthTraits traits() const override {
    // The pool's deadline comes before the chain's, because its error says more.
    constexpr Duration head_start{2000};
    std::string servers;
    for (const db::Server& server : options_.servers) servers += (servers.empty() ? "" : ",") + server.text();
    node::AuthTraits traits{.name = context_.settings.name(),
                            .server = context_.settings.describe_server(servers, options_.tls.on),
                            .parallel = options_.pool,
                            .timeout = options_.timeout + head_start,
                            .takes_missing_values = true,
                            .needs_password = reads_by_name(context_.settings),
                            .cannot_veto = reads_go_auth_rows(context_.settings)};
    for (const auto& [about, lookup] : lookups_) traits.questions.emplace(about, lookup.question);
    return traits;
  }

  /// One connection is made at once, so that the log tells of a mistake before clients come.
  void start() override {
    const auto report = [this](const Result<void>& done) {
      if (!done) on_loop([this, why = describe(done.error())] { warn_once(why); });
    };
    pool_->submit(UINT64_MAX, {[](db::Connection&) { return Result<void>(); }, report});
  }

  std::optional<node::AuthAnswer> ask(node::AuthQuestionId id, const node::AuthQuestion& question) override {
    const Lookup& lookup = lookups_.at(question.about);
    for (const char letter : lookup.required) {
      if (!node::placeholder_value(letter, question))
        return node::AuthAnswer::unknown(fmt::format("the client has no value for %{}", letter));
    }
    const auto answer = std::make_shared<node::AuthAnswer>();
    const auto work = [&lookup, question, answer](db::Connection& connection) -> Result<void> {
      auto found = lookup.run(connection, question);
      if (!found) return db::error_of(found);
      *answer = std::move(*found);
      return {};
    };
    const auto finish = [this, id, answer](const Result<void>& done) {
      if (!done) *answer = failure(done.error());
      on_loop([this, id, answer] { deliver(id, std::move(*answer)); });
    };
    pool_->submit(id.value, {work, finish});
    return std::nullopt;
  }

  void cancel(node::AuthQuestionId id) override { pool_->cancel(id.value); }

 private:
  static constexpr std::size_t warnings_kept_max = 256;

  // --- on the threads of the pool
  void on_loop(std::function<void()> action) const {
    boost::asio::post(context_.io, [alive = std::weak_ptr(alive_), act = std::move(action)] {
      if (!alive.expired()) act();
    });
  }
  std::string describe(const Error& error) const {
    if (error.code != Errc::timed_out) return error.message;
    return fmt::format("{} ({} = {}ms)", error.message, context_.settings.key(timeout_key(context_.settings)),
                       options_.timeout.count());
  }
  node::AuthAnswer failure(const Error& error) const {
    if (error.code == Errc::invalid_argument)
      return node::AuthAnswer::provoked_error(printable(error.message));
    if (error.code == Errc::refused) return node::AuthAnswer::unusable(printable(error.message));
    return node::AuthAnswer::failed(describe(error));
  }

  // --- on the control thread
  void deliver(node::AuthQuestionId id, node::AuthAnswer answer) {
    if (answer.rules && !answer.why.empty()) warn_once(answer.why);
    context_.answer(id, std::move(answer));
  }
  void warn_once(const std::string& text) {
    if (warned_.size() == warnings_kept_max) warned_.clear();
    if (warned_.insert(text).second)
      context_.log.warning("auth.{}: {}", context_.settings.name(), printable(text));
  }

  const BackendContext context_;
  const Lookups lookups_;
  const db::Options options_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  std::set<std::string> warned_;
  std::unique_ptr<db::Pool> pool_;  ///< last, because its threads use the others
};

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_database_backend(const BackendContext& context,
                                                                 db::Options options, Lookups lookups) {
  const auto driver = db::load_driver(options.name, "auth." + context.settings.name());
  if (!driver) return db::error_of(driver);
  const auto tls = load_database_tls(context, options.tls);
  if (!tls) return db::error_of(tls);
  return std::make_unique<DatabaseBackend>(
      context, std::move(lookups),
      std::make_unique<db::Pool>(**driver, std::move(options), *tls, context.log));
}

}  // namespace meshmq::access
