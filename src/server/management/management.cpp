#include "server/management/management.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/context/diagnostics.hpp"
#include "admin/monitor/node_findings.hpp"
#include "config/anonymous.hpp"
#include "net/io/clock.hpp"
#include "net/io/step_meter.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/base64.hpp"
#include "server/disk/data_dir.hpp"
#include "server/settings/descriptors.hpp"
#include "server/settings/listener_setup.hpp"

namespace meshmq::server {

namespace {

constexpr Duration feed_interval = std::chrono::seconds(1);
/// Tick interval while a dashboard waits for its first update.
constexpr Duration feed_hurry = std::chrono::milliseconds(100);

/// By which names people know this node, besides addresses.
std::vector<std::string> hosts_of(const config::Config& config) {
  const std::string& name = config.node.name;
  std::vector<std::string> hosts = {name.substr(name.find('@') + 1)};
  char machine[HOST_NAME_MAX + 1] = {};
  if (::gethostname(machine, sizeof machine - 1) == 0 && machine[0] != '\0') hosts.emplace_back(machine);
  std::string more = config.management.hosts;
  std::replace(more.begin(), more.end(), ',', ' ');
  std::istringstream words(more);
  for (std::string host; words >> host;) hosts.push_back(host);
  if (const config::Oidc& oidc = config.management.oidc; oidc.on) {
    if (const auto dashboard = http::Url::parse(oidc.dashboard_addr)) hosts.push_back(dashboard->host);
  }
  return hosts;
}

/// Nothing: there is no such file.
Result<std::optional<std::string>> read_secret_of(const std::string& path) {
  std::error_code error;
  const bool there = std::filesystem::exists(path, error);
  if (!there && !error) return std::nullopt;
  std::ifstream file(path);
  std::string secret;
  if (file >> secret) return secret;
  return fail(Errc::io,
              fmt::format("management.default_application.secret_file: {} is empty or cannot be read", path));
}

rest::Settings settings_of(const config::Config& config) {
  const config::Management& from = config.management;
  return {.rows_max = from.rows_max,
          .emqx_names = from.emqx_names,
          .metrics_need_login = from.metrics_need_login,
          .token_lifetime = from.token_lifetime,
          .hosts = hosts_of(config),
          .zones = config.zone_names,
          .monotonic_us = net::monotonic_us};
}

std::string address(const std::string& host, std::uint16_t port) {
  const bool ipv6 = host.find(':') != std::string::npos;
  return fmt::format(fmt::runtime(ipv6 ? "[{}]:{}" : "{}:{}"), host, port);
}

void note_configured_administrator(admin::Context& context) {
  const admin::Defaults::Pair& user = context.defaults.user;
  context.control.access().accounts().configured_administrator =
      user.secret == admin::well_known_password ? "" : user.id;
}

}  // namespace

Management::Management(boost::asio::io_context& io, const config::Config& config, Logger log)
    : io_(io),
      config_(config),
      log_(log),
      pages_(config.management.pages, config.management.pages_directory),
      hosts_(hosts_of(config)),
      feed_timer_(io),
      history_timer_(io) {
  const config::Management& from = config.management;
  add_http_listener("dashboard", from.dashboard, false);
  add_http_listener("dashboard", from.dashboard_tls, true);
  add_http_listener("management", from.api, false);
  add_http_listener("management", from.api_tls, true);
}

void Management::add_http_listener(std::string_view name, const config::HttpListener& listener, bool tls) {
  const std::string_view protocol = tls ? "https" : "http";
  if (!listener.on) return;
  http_listeners_.push_back({.id = fmt::format("{}:{}", protocol, name),
                             .key = fmt::format("{}.listener.{}", name, protocol),
                             .config = listener,
                             .pages = name == "dashboard",
                             .port = listener.port});
}

void Management::attach(admin::Context& context, Event event) {
  event_ = std::move(event);
  context.defaults = defaults_of(config_);
  note_configured_administrator(context);
  api_ = std::make_unique<rest::ApiServer>(context, settings_of(config_), log_);
  feed_ = std::make_unique<rest::Feed>(*api_, net::read_clock);
  configure_sso(config_.management.oidc);
}

void Management::reconfigure(const config::Config& config) {
  api_->context().defaults = defaults_of(config);
  note_configured_administrator(api_->context());
  api_->reconfigure(settings_of(config));
  http_.post([this, hosts = api_->settings().hosts] { hosts_ = hosts; });
  configure_sso(config.management.oidc);
  record_sso_settings();
}

void Management::record_sso_settings() {
  event_([this] {
    node::SsoTokens& tokens = api_->context().control.access().accounts().sso_tokens();
    const auto saved = sso_record_.change_to(sso_ ? sso_->settings().hash : "", tokens, net::read_clock());
    if (!saved) log_.warning("Cannot record the settings of single sign-on: {}", saved.error().message);
  });
}

void Management::configure_sso(const config::Oidc& keys) {
  if (sso_ ? sso_->settings().keys == keys : !keys.on) return;
  std::unique_ptr<OidcLogin> next;
  if (auto settings = OidcSettings::read(keys); keys.on && settings) {
    next = std::make_unique<OidcLogin>(io_, *api_, std::move(*settings), event_, log_);
  } else if (keys.on) {
    log_.error("Single sign-on is disabled: {}", settings.error().message);
  }
  if (sso_) event_([&] { sso_->retire(); });
  sso_ = std::move(next);
  api_->set_single_sign_on(sso_.get());
  http_.post([this, offered = sso_ != nullptr] { pages_.offer_single_sign_on(offered); });
}

admin::Defaults Management::defaults_of(const config::Config& config) const {
  const config::Management& from = config.management;
  const bool has_own = made_secret_.empty() || from.application_secret != config::default_application_secret;
  const auto is_remote = [](const HttpListener& one) { return !config::is_loopback(one.config.host); };
  return {.application = {from.application_id, has_own ? from.application_secret : made_secret_},
          .user = {from.default_user, from.default_password},
          .remote_management = std::ranges::any_of(http_listeners_, is_remote),
          .zone_names = config.zone_names,
          .hides_v4_from_exporter = from.hides_v4_from_exporter};
}

Result<void> Management::read_secret(const std::function<void(const std::string&)>& say) {
  const config::Management& from = config_.management;
  if (from.application_secret_file.empty() || from.application_secret != config::default_application_secret)
    return {};
  const std::string path = (std::filesystem::path(config_.data_dir) / from.application_secret_file).string();
  auto known = read_secret_of(path);
  if (!known) return tl::unexpected<Error>(std::move(known.error()));
  admin::Context& context = api_->context();
  made_secret_ = *known ? **known : sasl::to_base64(context.control.access().new_secret());
  if (!*known) {
    if (auto kept = replace_file(path, made_secret_ + "\n", 0600); !kept) return kept;
    say(fmt::format("Generated a secret for the management API: user {}, password {} (saved in {})",
                    from.application_id, made_secret_, path));
  }
  context.defaults = defaults_of(config_);
  return {};
}

Result<void> Management::start(const std::function<void(const std::string&)>& say, bool dashboard_asked) {
  if (auto read = read_secret(say); !read) return read;
  record_sso_settings();
  for (HttpListener& entry_point : http_listeners_) {
    if (auto opened = open(entry_point); !opened) {
      if (!dashboard_asked && entry_point.id == "http:dashboard") {
        log_.warning(
            "The dashboard and the API are disabled: cannot listen on {}: {}. Set {} to another address",
            address(entry_point.config.host, entry_point.port), opened.error().message, entry_point.key);
        continue;
      }
      return fail(opened.error().code,
                  fmt::format("Failed to start {} listener on {}: {}", entry_point.id,
                              address(entry_point.config.host, entry_point.port), opened.error().message));
    }
    say(fmt::format("Start {} listener on {} successfully.", entry_point.id, entry_point.port));
  }
  history_file_ = std::make_unique<HistoryFile>(config_.data_dir, api_->week(), log_);
  arm_history();
  return {};
}

Result<void> Management::open(HttpListener& entry_point) {
  if (auto read = read_certificates(entry_point); !read) return read;
  http::ServerOptions options{.host = entry_point.config.host,
                              .port = entry_point.port,
                              .connections_max = entry_point.config.connections_max,
                              .body_bytes_max = config_.management.body_bytes_max,
                              .scarce_from = descriptor_marks().scarce};
  options.upgrade = [this](const http::Request& request) { return upgrade(request); };
  options.streams_body = rest::streams_body;
  if (entry_point.tls) {
    options.make_tls = [tls = entry_point.tls] {
      auto [ssl, tls_context] = tls->make_ssl();
      return http::TlsSession{ssl, std::move(tls_context)};
    };
  }
  auto server = http_.listen(options, std::bind_front(&Management::receive, this, entry_point.pages), log_);
  if (!server) return tl::unexpected<Error>(std::move(server.error()));
  entry_point.server = std::move(*server);
  // The next start takes the same port.
  entry_point.port = entry_point.server->port();
  return {};
}

/// Those of a start are new, those of a restart too.
Result<void> Management::read_certificates(HttpListener& entry_point) {
  if (!entry_point.id.starts_with("https:")) return {};
  std::vector<std::string> warnings;
  auto opened = net::TlsListener::open(entry_point.config.tls, warnings);
  for (const std::string& warning : warnings) log_.warning("{}", warning);
  if (!opened) return tl::unexpected<Error>(std::move(opened.error()));
  entry_point.tls = std::move(*opened);
  return {};
}

void Management::receive(bool has_pages, http::Request request, http::Respond respond) {
  if (has_pages) {
    if (auto page = pages_.answer(request)) return respond(std::move(*page));
  }
  auto handler = std::bind_front(&Management::handle, this, rest::ApiServer::parse(request));
  http_.pass_request(std::move(request), std::move(respond), std::move(handler));
}

void Management::handle(std::shared_ptr<boost::json::value> body, const http::Request& request,
                        http::Respond respond) {
  net::StepMeter::name_step("an API request");
  recheck_default_password();
  event_([&] { api_->handle(request, net::read_clock(), std::move(respond), std::move(body)); });
}

// ---------------------------------------------------------------- the feed

http::WebSocketOpened Management::upgrade(const http::Request& request) {
  if (!rest::Feed::wants(request) || !rest::ApiServer::is_meant(request, hosts_)) return nullptr;
  return [this](const std::shared_ptr<http::WebSocket>& socket) {
    http_.pass_socket(socket, std::bind_front(&Management::add_to_feed, this));
  };
}

void Management::add_to_feed(const std::shared_ptr<http::WebSocket>& socket) {
  feed_->opened(socket);
  // Opening many feeds must not postpone the tick repeatedly.
  const auto soon = boost::asio::steady_timer::clock_type::now() + feed_hurry;
  if (!std::exchange(feeding_, true) || feed_timer_.expiry() > soon) arm_feed();
}

void Management::arm_feed() {
  feed_timer_.expires_after(feed_->in_hurry() ? feed_hurry : feed_interval);
  feed_timer_.async_wait([this](boost::system::error_code error) {
    if (error) return;
    recheck_default_password();
    event_([this] { feed_->tick(net::read_clock()); });
    feeding_ = feed_->listeners() > 0;
    if (feeding_) arm_feed();
  });
}

/// Polled, because the password may be changed on another node. An alarm that an operator ends stays off.
void Management::watch_default_password() {
  const auto finding = admin::default_password_finding(api_->context());
  const std::string warning = finding ? finding->text() : "";
  if (std::exchange(password_warning_, warning) == warning) return;
  event_([&] { api_->context().control.alarms().set("default_password", warning, net::read_clock()); });
}

/// Otherwise the dashboard would show the alarm to the user who has just changed the password.
void Management::recheck_default_password() {
  if (!password_warning_.empty()) watch_default_password();
}

void Management::serve_peer(const std::string& question,
                            const std::function<void(const std::string&)>& done) {
  recheck_default_password();
  api_->serve(question, net::read_clock(), done);
}

/// Also on a node without an HTTP listener, because other nodes request its history.
void Management::arm_history() {
  constexpr Duration interval = rest::RateHistory::interval;
  history_timer_.expires_at(
      std::chrono::steady_clock::time_point(net::next_beat(interval).time_since_epoch()));
  history_timer_.async_wait([this](boost::system::error_code error) {
    if (error || !history_file_) return;
    history_file_->tick(net::read_clock().wall);
    if (admin::Diagnostics* diagnostics = api_->context().diagnostics)
      diagnostics->check_stored_passwords([] {});
    watch_default_password();
    // No event: this only asks the workers, and an idle node stays idle.
    rest::record_rates(*api_, net::read_clock());
    arm_history();
  });
}

// ---------------------------------------------------------------- listeners

void Management::stop() {
  feed_timer_.cancel();
  history_timer_.cancel();
  history_file_.reset();
  for (HttpListener& entry_point : http_listeners_) entry_point.server.reset();
  if (sso_) api_->set_single_sign_on(nullptr);
  sso_.reset();
  http_.stop();
  responses_.stop();
}

void Management::for_each_tls(
    const std::function<void(const std::string& id, net::TlsListener&)>& act) const {
  for (const HttpListener& entry_point : http_listeners_) {
    if (entry_point.tls && entry_point.server) act(entry_point.id, *entry_point.tls);
  }
}

Management::HttpListener* Management::find(std::string_view id) {
  for (HttpListener& entry_point : http_listeners_) {
    if (entry_point.id == id) return &entry_point;
  }
  return nullptr;
}

std::vector<admin::ListenerInfo> Management::listeners() const {
  std::vector<admin::ListenerInfo> result;
  for (const HttpListener& entry_point : http_listeners_) {
    if (!entry_point.server) continue;
    result.push_back({.id = entry_point.id,
                      .listen_on = address(entry_point.config.host, entry_point.port),
                      .acceptors = 1,
                      .connections_max = entry_point.config.connections_max,
                      .connections = entry_point.server->connections(),
                      .shutdown_counts = {}});
  }
  return result;
}

std::vector<admin::ListenerInfo> Management::stopped_listeners() const {
  std::vector<admin::ListenerInfo> result;
  for (const HttpListener& entry_point : http_listeners_) {
    if (entry_point.server) continue;
    result.push_back({.id = entry_point.id,
                      .listen_on = address(entry_point.config.host, entry_point.port),
                      .acceptors = 1,
                      .connections_max = entry_point.config.connections_max,
                      .connections = 0,
                      .shutdown_counts = {},
                      .running = false});
  }
  return result;
}

Result<void> Management::start_listener(std::string_view id) {
  HttpListener* entry_point = find(id);
  if (entry_point == nullptr) return fail(Errc::not_found, "no such listener");
  if (entry_point->server) return fail(Errc::already_exists, "the listener is already running");
  return open(*entry_point);
}

Result<void> Management::stop_listener(std::string_view id) {
  HttpListener* entry_point = find(id);
  if (entry_point == nullptr || !entry_point->server) return fail(Errc::not_found, "no such listener");
  entry_point->server.reset();
  return {};
}

std::vector<std::pair<std::string, std::uint16_t>> Management::ports() const {
  std::vector<std::pair<std::string, std::uint16_t>> result;
  for (const HttpListener& entry_point : http_listeners_) {
    if (entry_point.server) result.emplace_back(entry_point.key, entry_point.port);
  }
  return result;
}

}  // namespace meshmq::server
