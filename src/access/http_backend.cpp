// Clients that an HTTP service knows: the keys auth.http.* of EMQ X 4.3.

#include <fmt/format.h>

#include <map>
#include <set>

#include <fmt/ranges.h>
#include "access/backends.hpp"
#include "access/http_answer.hpp"
#include "access/http_exchange.hpp"
#include "http/client.hpp"

namespace meshmq::access {

namespace {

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
                         .takes_missing_values = true};
    std::set<std::string> servers;
    for (const auto& [about, question] : questions_) {
      own.questions[about] = question.described();
      servers.insert(settings.describe_server(question.server().authority(), question.server().tls));
    }
    own.server = fmt::format("{}", fmt::join(servers, "; "));
    return own;
  }

  std::optional<node::AuthAnswer> ask(node::AuthQuestionId id, const node::AuthQuestion& question) override {
    auto filled = questions_.at(question.about).fill(question);
    if (!filled) return node::AuthAnswer::provoked_error(filled.error().message);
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
  http::Client client_;
  std::map<node::AuthQuestionId, http::Cancel> open_;
};

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_http_backend(const BackendContext& context) {
  using About = node::AuthQuestion::About;
  const std::pair<About, std::string> names[] = {
      {About::connect, "auth_req"}, {About::superuser, "super_req"}, {About::topic, "acl_req"}};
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
