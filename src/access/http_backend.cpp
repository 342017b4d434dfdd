// Clients that an HTTP service knows: the keys auth.http.* of EMQ X 4.3.

#include <fmt/format.h>

#include <map>
#include <set>

#include <fmt/ranges.h>
#include "access/backends.hpp"
#include "access/go_auth/http.hpp"
#include "access/http_answer.hpp"
#include "access/http_exchange.hpp"
#include "http/client.hpp"

namespace meshmq::access {

namespace {

bool has_go_auth_format(const BackendSettings& settings) {
  return settings.text("response_format").starts_with(go_auth::format_prefix);
}

/// Frameworks redirect `/user` to `/user/`. Passwords never follow to another server.
std::optional<http::Url> redirection(const http::Url& from, const http::Response& response) {
  if (response.status != 307 && response.status != 308) return std::nullopt;
  for (const auto& [name, value] : response.headers) {
    if (name != "location") continue;
    const auto to = http::Url::parse(value.starts_with('/') ? from.origin() + value : value);
    if (to && to->origin() == from.origin()) return *to;
  }
  return std::nullopt;
}

class HttpBackend final : public node::AuthBackend {
 public:
  using Questions = std::map<node::AuthQuestion::About, HttpQuestion>;

  HttpBackend(const BackendContext& context, Questions questions, http::ClientOptions options)
      : context_(context),
        questions_(std::move(questions)),
        client_(context.io, with_limits(std::move(options), context.settings)) {}
  ~HttpBackend() override {
    for (const auto& [id, end] : open_) end();
  }

  Result<void> read_certificates() {
    for (const auto& [about, question] : questions_) {
      if (question.server().tls) return client_.read_certificates();
    }
    return {};
  }

  node::AuthTraits traits() const override {
    const BackendSettings& settings = context_.settings;
    node::AuthTraits own{.name = settings.name(),
                         .parallel = static_cast<std::size_t>(settings.number("pool_size")),
                         .timeout = settings.duration("timeout"),
                         .takes_missing_values = true,
                         .cannot_veto = of_go_auth_};
    std::set<std::string> servers;
    for (const auto& [about, question] : questions_) {
      own.questions[about] = question.described();
      if (of_go_auth_) own.questions[about].placeholders += go_auth::request_placeholders(about);
      servers.insert(settings.describe_server(question.server().authority(), question.server().tls));
    }
    own.server = fmt::format("{}", fmt::join(servers, "; "));
    return own;
  }

  std::optional<node::AuthAnswer> ask(node::AuthQuestionId id, const node::AuthQuestion& question) override {
    if (auto answer = of_go_auth_ ? go_auth::answer_unsent(question, request_format_) : std::nullopt)
      return answer;
    auto filled = questions_.at(question.about).fill(question);
    if (!filled) return node::AuthAnswer::provoked_error(filled.error().message);
    if (of_go_auth_) {
      send_to_go_auth(id, question, *filled, /*follows=*/true);
      return std::nullopt;
    }
    const auto answered = [this, id, about = question.about](const Result<http::Response>& response) {
      open_.erase(id);
      context_.answer(id, response ? read_http_answer(about, *response, format_)
                                   : node::AuthAnswer::failed(response.error().message));
    };
    open_[id] = client_.send(filled->url, std::move(filled->request), answered);
    return std::nullopt;
  }

  void cancel(node::AuthQuestionId id) override {
    if (const auto request = open_.extract(id)) request.mapped()();
  }

 private:
  void send_to_go_auth(node::AuthQuestionId id, const node::AuthQuestion& question,
                       const HttpQuestion::Filled& sent, bool follows) {
    open_[id] = client_.send(sent.url, sent.request, [=, this](const Result<http::Response>& response) {
      const auto next = response && follows ? redirection(sent.url, *response) : std::nullopt;
      next ? send_to_go_auth(id, question, {*next, sent.request}, false)
           : go_auth_answered(id, question, response);
    });
  }

  void go_auth_answered(node::AuthQuestionId id, node::AuthQuestion question,
                        const Result<http::Response>& response) {
    open_.erase(id);
    if (!response) return context_.answer(id, node::AuthAnswer::failed(response.error().message));
    std::optional answer =
        go_auth::read_response(question.about, *response, context_.settings.text("response_format"));
    // A delivery cannot wait for the service, so the right to receive is requested for the whole filter.
    if (answer->decision == node::AuthAnswer::Decision::allow &&
        question.about == node::AuthQuestion::About::topic &&
        question.action == broker::AclAction::subscribe) {
      question.action = broker::AclAction::receive;
      answer = ask(id, question);
    }
    if (answer) context_.answer(id, *std::move(answer));
  }

  static http::ClientOptions with_limits(http::ClientOptions options, const BackendSettings& settings) {
    // The chain enforces the timeout, and counts it as such.
    options.timeout = settings.duration("timeout") + std::chrono::seconds(1);
    options.connect_timeout = std::min(settings.duration("connect_timeout"), options.timeout);
    options.connections_max = static_cast<std::size_t>(settings.number("pool_size"));
    return options;
  }

  const BackendContext context_;
  const Questions questions_;
  const ResponseFormat format_ =
      context_.settings.text("response_format") == "result" ? ResponseFormat::result : ResponseFormat::status;
  const bool of_go_auth_ = has_go_auth_format(context_.settings);
  const go_auth::RequestFormat request_format_ =
      go_auth::request_format(context_.settings.text("request_format"));
  http::Client client_;
  std::map<node::AuthQuestionId, http::Cancel> open_;
};

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_http_backend(const BackendContext& context) {
  using About = node::AuthQuestion::About;
  const std::pair<About, std::string> names[] = {
      {About::connect, "auth_req"},
      {has_go_auth_format(context.settings) ? About::rules : About::superuser, "super_req"},
      {About::topic, "acl_req"}};
  HttpBackend::Questions questions;
  for (const auto& [about, name] : names) {
    if (!context.settings.has(name + ".url")) continue;
    auto question = HttpQuestion::read(context.settings, name);
    if (!question) return tl::unexpected(question.error());
    questions.emplace(about, *std::move(question));
  }
  if (questions.empty()) return nullptr;
  auto options = read_client_options(context.settings);
  if (!options) return tl::unexpected(options.error());
  auto backend = std::make_unique<HttpBackend>(context, std::move(questions), *std::move(options));
  if (auto read = backend->read_certificates(); !read) return tl::unexpected(read.error());
  return backend;
}

}  // namespace meshmq::access
