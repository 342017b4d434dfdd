#include "rest/server/api_server.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>
#include <utility>

#include "admin/commands/command_table.hpp"
#include "admin/context/accounts.hpp"
#include "admin/context/effect.hpp"
#include "admin/context/listing.hpp"
#include "admin/context/when_committed.hpp"
#include "admin/operations/administrators.hpp"
#include "base/json.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/call_audit.hpp"
#include "rest/server/redaction.hpp"
#include "rest/server/v5_request.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::rest {

namespace {

/// By default, nginx accepts 4 KB for all headers of a response.
constexpr std::size_t effect_header_bytes_max = 2560;

std::string ascii_json_list(const std::vector<std::string>& lines) {
  const Json list = Json::strings(lines);
  std::string text;
  for (const char c : list.text()) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte >= 0x7F || c == '%' ? fmt::format("%{:02X}", byte) : std::string(1, c);
  }
  return text;
}

/// `MeshMQ-Warnings` is a JSON array of strings, in which `%` and bytes outside ASCII are percent-encoded.
void add_effect_header(http::Response& response, const admin::Effect& effect) {
  std::vector<std::string> lines = effect.warnings();
  if (lines.empty()) return;
  for (std::size_t count = lines.size(); ascii_json_list(lines).size() > effect_header_bytes_max; --count) {
    lines.resize(count);
    lines.back() = "further warnings are in the node's log";
  }
  response.headers.emplace_back("MeshMQ-Warnings", ascii_json_list(lines));
}

http::Response plain(unsigned status, std::string body) {
  return {.status = status, .content_type = "text/plain", .body = std::move(body)};
}

/// [RFC 9110 15.5.6]
http::Response not_allowed(const std::string& methods) {
  http::Response response = plain(405, "Method Not Allowed\n");
  response.headers = {{"Allow", methods}};
  return response;
}

/// Not 400 or 404, which clients of EMQX 5 take for "already exists" and "create it".
http::Response api_v5_not_implemented(std::string_view path) {
  const std::string message = fmt::format("MeshMQ does not serve this route. Use {}.", v5_alternative(path));
  return {.status = 501, .body = Json::object({{"code", "NOT_IMPLEMENTED"}, {"message", message}}).text()};
}

/// As minirest answers.
http::Response unauthorized() {
  http::Response response = plain(401, "UNAUTHORIZED");
  response.headers = {{"WWW-Authenticate", "Basic Realm=\"minirest-server\""}};
  return response;
}

void refuse_credentials(const Call& call) {
  if (!call.v5) return call.respond(unauthorized());
  call.refuse(401, "BAD_API_KEY_OR_SECRET", "Check the API key and its secret.");
}

void refuse_default_password(const Call& call, std::string_view username) {
  if (!call.v5) return call.fail(Code::wrong_password, "The default password must be changed first.", 403);
  call.refuse(
      403, "FORBIDDEN",
      fmt::format("The default password must be changed first: call POST /api/v5/users/{}/change_pwd, or "
                  "start the node with EMQX_DASHBOARD__DEFAULT_PASSWORD.",
                  username));
}

http::Response too_many(Duration wait) {
  http::Response response = plain(429, "Too many failed login attempts.\n");
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(wait).count();
  response.headers = {{"Retry-After", std::to_string(seconds)}};
  return response;
}

/// A page of another site that makes a browser send what it remembers.
bool comes_from_elsewhere(const http::Request& request) {
  const bool reads = request.method == "GET" || request.method == "HEAD";
  return !reads && has_foreign_origin(request);
}

/// EMQX's exporter takes any broker that serves /api/v4 for EMQ X 4, and then reads no access figures.
bool is_misled_by_v4(const admin::Context& context, const http::Request& request) {
  return request.header("user-agent") == "EMQX-Exporter" && context.defaults.hides_v4_from_exporter;
}

std::string trimmed(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

/// What a command said that it has not done.
std::string reason_of(const admin::Answer& answer) {
  boost::system::error_code error;
  const auto value = boost::json::parse(answer.text, error);
  const auto* object = error ? nullptr : value.if_object();
  const auto* reason = object == nullptr ? nullptr : object->if_contains("error");
  return reason != nullptr && reason->is_string() ? std::string(reason->get_string()) : trimmed(answer.text);
}

void finish(const Call& call, const Result<admin::Answer>& answer) {
  if (!answer) return call.fail(Code::badrpc, answer.error().message);
  if (answer->outcome != admin::Outcome::done)
    return call.fail(call.v5 ? Code::bad_request : Code::unknown, reason_of(*answer));
  call.endpoint->data.empty() ? call.ok() : call.ok(Json::raw(trimmed(answer->text)));
}

}  // namespace

ApiServer::ApiServer(admin::Context& context, Settings settings, Logger log)
    : context_(context), settings_(std::move(settings)), log_(log) {}

std::shared_ptr<boost::json::value> ApiServer::parse(const http::Request& request) {
  if (request.body.empty()) return nullptr;
  const Found found = find_endpoint(request.method, request.target.substr(0, request.target.find('?')));
  if (found.endpoint == nullptr || found.endpoint->body.empty() || found.endpoint->body == file_body)
    return nullptr;
  boost::system::error_code error;
  auto value = std::make_shared<boost::json::value>(boost::json::parse(request.body, error));
  return error ? nullptr : value;
}

void ApiServer::handle(const http::Request& request, Now now, http::Respond respond,
                       std::shared_ptr<boost::json::value> parsed) {
  const std::string_view target = request.target;
  const std::size_t mark = std::min(target.find('?'), target.size());
  const std::string_view path = target.substr(0, mark);
  const Found found = find_endpoint(request.method, path);
  if (found.endpoint == nullptr || (found.endpoint->is_sso && sso_ == nullptr)) {
    if (is_v5_path(path)) return respond(api_v5_not_implemented(path));
    if (!found.allowed.empty()) return respond(not_allowed(found.allowed));
    return respond(plain(path.starts_with("/api/v4") ? 404 : 400, "Not found."));
  }
  Call call{.endpoint = found.endpoint,
            .params = found.params,
            .body = std::move(parsed),
            .peer = request.peer,
            .now = now,
            .respond = std::move(respond),
            .v5 = is_v5_path(path)};
  if (request.abandoned) call.caller_gone = [flag = request.abandoned](Now) { return flag->load(); };
  auto query = parse_query(target.substr(std::min(mark + 1, target.size())));
  if (!query && call.v5) return call.refuse(400, "BAD_REQUEST", "malformed query string");
  if (!query) return call.respond(plain(400, "Bad Request"));
  // Programs send the filters that they do not use as empty ones.
  std::erase_if(*query, [&](const auto& given) {
    const auto narrows = [&](const Parameter& known) { return known.narrows && known.name == given.first; };
    return call.v5 && given.second.empty() && std::ranges::none_of(call.endpoint->query, narrows);
  });
  call.params.merge(*query);
  if (!call.v5 && is_misled_by_v4(context_, request)) return call.respond(plain(404, "Use /api/v5."));
  if (comes_from_elsewhere(request))
    return call.respond(plain(403, "Cross-origin requests are not allowed.\n"));
  const bool harmless = call.endpoint->credentials == Credentials::none && request.method == "GET";
  if (!harmless && !is_meant(request) && !(call.v5 && needs_private_secret(*call.endpoint, request))) {
    return call.fail(
        Code::unknown,
        fmt::format("{} is not an allowed host name: add it to dashboard.hosts", request.header("host")),
        403);
  }
  admit(request, std::move(call));
}

void ApiServer::admit(const http::Request& request, Call call) {
  const bool metrics = settings_.metrics_need_login && call.endpoint->is_metrics;
  if (call.endpoint->credentials == Credentials::none && !metrics) return run(request, std::move(call));
  call.token = bearer_token(request.header("authorization"));
  if (!call.token.empty()) {
    if (admit_token(call)) run(request, std::move(call));
    return;
  }
  const auto credential = basic_credential(request.header("authorization"));
  if (!credential) return refuse_credentials(call);
  const LoginAccount account{LoginAccount::Kind::api_key, credential->id};
  if (slow_down(call, account)) return;
  const auto role = role_of(*credential, call.now);
  if (!role) {
    failed(call, account);
    return refuse_credentials(call);
  }
  if (credential->secret == admin::well_known_password && !admit_well_known(request, call, *credential))
    return;
  succeeded(call, account);
  call.who = credential->id;
  call.all_rights = role == node::Role::administrator;
  call.only_publishes = role == node::Role::publisher;
  run(request, std::move(call));
}

/// False: it has been refused.
bool ApiServer::admit_token(Call& call) {
  if (const auto login = sso_ != nullptr ? sso_->find_login(call.token, call.now) : std::nullopt) {
    call.who = login->name;
    call.sso_subject = login->subject;
    call.all_rights = login->is_administrator;
    return true;
  }
  const auto session = admin::find_login(context_, call.token, call.now);
  if (!session && call.v5) {
    call.refuse(401, "BAD_TOKEN", "The token is invalid or has expired. Log in again.");
  } else if (!session) {
    // A page that asks with a token has its own way to ask for a password: no dialogue of the browser.
    http::Response response = unauthorized();
    response.headers.clear();
    call.respond(std::move(response));
  } else if (session->must_change_password && !call.endpoint->changes_password) {
    refuse_default_password(call, session->username);
  } else {
    call.who = session->username;
    call.all_rights = admin::role_of(context_, call.who) == node::Role::administrator;
    return true;
  }
  return false;
}

bool ApiServer::logged_in(std::string_view token, Now now) const {
  if (sso_ != nullptr && sso_->find_login(token, now)) return true;
  const auto session = admin::find_login(context_, token, now);
  return session && !session->must_change_password;
}

double ApiServer::cpu_use(const admin::SystemLoad& load) {
  const auto before = std::exchange(seen_load_, load);
  if (!before || load.cpu_ticks <= before->cpu_ticks || load.cpu_busy_ticks < before->cpu_busy_ticks)
    return 0;
  const auto busy = static_cast<double>(load.cpu_busy_ticks - before->cpu_busy_ticks);
  return 100 * busy / static_cast<double>(load.cpu_ticks - before->cpu_ticks);
}

bool ApiServer::slow_down(const Call& call, LoginAccount account) {
  const Duration wait = guard_.wait(call.peer, account, call.now);
  if (wait.count() > 0) call.respond(too_many(wait));
  return wait.count() > 0;
}

void ApiServer::failed(const Call& call, LoginAccount account) {
  const std::string_view who = account.name;
  guard_.failed(call.peer, account, call.now);
  log_.about({who, call.peer, {}}, LogLevel::warning,
             "Management API: authentication failed for '{}' from {}", who, call.peer);
}

std::optional<node::Role> ApiServer::role_of(const Credential& credential, Now now) {
  const auto application = admin::application_of(context_, credential.id);
  const bool fits = application && application->usable(context_.control.now_for_credentials(now)) &&
                    !application->secret.empty() && application->accepts(credential.secret);
  return fits ? std::optional(application->role) : std::nullopt;
}

bool ApiServer::admit_well_known(const http::Request& request, const Call& call,
                                 const Credential& credential) {
  if (comes_from_here(request) && admin::well_known_secret_counts(context_)) return true;
  const std::string why = fmt::format(
      "'{}' has the default secret, which is accepted only from localhost and only until the dashboard "
      "password is changed: set management.default_application.secret",
      credential.id);
  if (call.now.mono >= next_warning_) {
    log_.warning("Management API: request from {} refused: {}", call.peer, why);
    next_warning_ = call.now.mono + std::chrono::minutes(1);
  }
  if (call.v5) {
    call.refuse(401, "BAD_API_KEY_OR_SECRET", why);
    return false;
  }
  http::Response response = unauthorized();
  response.body += ": " + why + "\n";
  call.respond(std::move(response));
  return false;
}

void ApiServer::run(const http::Request& request, Call call) {
  const admin::Audit::Acting acting(context_.audit, {call.who, call.peer});
  const std::string_view dry_run = call.endpoint->dry_run_parameter;
  const bool is_dry_run = !dry_run.empty() && call.get(dry_run) == "true";
  if (changes_something(*call.endpoint) && !is_dry_run) audit_call(context_.audit, request, call);
  const bool is_open =
      call.only_publishes ? call.endpoint->open_to_publishers : call.endpoint->open_to_viewers();
  if (!call.all_rights && !is_open) return call.forbid();
  // Redaction would hide the configured URLs that a browser needs to log in.
  if (!call.all_rights && !call.endpoint->is_sso) {
    call.respond = [&context = context_, respond = std::move(call.respond)](http::Response response) {
      const auto held = std::make_shared<http::Response>(std::move(response));
      admin::process_rows(context, held->body.size() / Budget::bytes_per_unit,
                          redaction_of(*held, context.configuration),
                          [held, respond] { respond(std::move(*held)); });
    };
  }
  if (call.endpoint->is_sso) {
    call.cookies = request.header("cookie");
  } else if (call.v5) {
    if (const auto read = read_v5_request(request, call); !read)
      return call.fail(Code::bad_request, read.error().message);
  } else if (request.stream) {
    call.body_stream = request.stream;
  } else if (!call.endpoint->body.empty()) {
    auto body = call.body ? call.body : parse_body(request.body);
    if (!body) return call.fail(Code::not_json, "Bad Request: " + body.error().message, 400);
    call.body = std::move(*body);
    call.body_text = request.body;
  }
  const admin::EffectScope scope(context_);
  if (call.all_rights) {
    call.respond = [complete = scope.completion(changes_something(*call.endpoint)),
                    respond = std::move(call.respond)](http::Response result) {
      complete([respond, response = std::move(result)](const admin::Effect& effect) mutable {
        add_effect_header(response, effect);
        respond(std::move(response));
      });
    };
  }
  const std::uint64_t count = context_.write_count();
  const bool needs_commit = call.endpoint->needs_commit;
  call.respond = [&context = context_, count, needs_commit, now = call.now, v5 = call.v5,
                  respond = std::move(call.respond)](http::Response response) {
    if (!context.has_written_since(count)) return respond(std::move(response));
    if (!needs_commit) return context.when_known(now, [response, respond] { respond(response); });
    admin::when_committed(
        context, now, [response = std::move(response), respond, v5](const Result<void>& committed) mutable {
          if (committed || response.status >= 300) return respond(std::move(response));
          Call refusal{};
          refusal.respond = respond;
          refusal.v5 = v5;
          refusal.fail(Code::unknown, committed.error().message, 503);
        });
  };
  call.endpoint->run(*this, call);
}

void ApiServer::serve(std::string_view question, Now now,
                      const std::function<void(const std::string&)>& done) {
  auto decoded = decode_question(question);
  const Reporter* reporter = decoded ? find_reporter(decoded->name) : nullptr;
  if (reporter == nullptr)
    return done(encode(Report::failure(Code::unknown, "this node does not support the request")));
  decoded->caller_gone = admin::peer_timeout(now);
  reporter->run(*this, *decoded, now, [done](const Report& report) { done(encode(report)); });
}

void answer_command(ApiServer& api, const Call& call, const std::string& node,
                    std::vector<std::string> words) {
  const admin::RemoteCommand command{std::move(words), {.json = true, .caller_gone = call.caller_gone}};
  admin::Context& context = api.context();
  if (node != context.name)
    return context.ask_peer(node, command, call.now,
                            [call](const Result<admin::Answer>& answer) { finish(call, answer); });
  admin::CommandTable(context).run(command.words, command.options, call.now,
                                   [call](const admin::Answer& answer) { finish(call, answer); });
}

}  // namespace meshmq::rest
