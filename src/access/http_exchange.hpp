#pragma once
// The requests that an HTTP backend gets.

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "access/go_auth/http.hpp"
#include "access/web_address.hpp"
#include "http/message.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// One of auth_req, super_req and acl_req.
class HttpQuestion {
 public:
  struct Filled {
    http::Url url;
    http::Request request;
  };

  static Result<HttpQuestion> read(const BackendSettings& settings, const std::string& name);

  const http::Url& server() const { return address_; }
  node::AuthTemplate described() const;
  /// Fails if one of the client's values cannot be escaped for its place.
  Result<Filled> fill(const node::AuthQuestion& question) const;

 private:
  Result<void> read_url(const BackendSettings& settings, const std::string& name);
  Result<void> read_headers(const BackendSettings& settings, const std::string& name);
  Result<void> read_params(const BackendSettings& settings, const std::string& name);
  Result<http::Url> fill_url(const node::AuthQuestion& question) const;
  /// JSON or a form.
  std::string fill_params(const node::AuthQuestion& question) const;

  http::Url address_;
  std::string target_;  ///< path and query, if they have placeholders
  std::string method_;
  bool of_go_auth_ = false;
  go_auth::RequestFormat request_format_{};
  bool posts_ = true;  ///< the parameters go in the body
  bool as_json_ = false;
  http::Headers headers_;
  std::optional<boost::json::object> body_;
  std::vector<std::pair<std::string, std::string>> params_;  ///< of `params`, or of `body` as a form
};

}  // namespace meshmq::access
