#pragma once
// What an HTTP service is asked about clients, and what its answers mean.

#include <string>
#include <utility>
#include <vector>

#include "access/web_address.hpp"
#include "http/message.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// One of auth_req, super_req and acl_req.
class HttpQuestion {
 public:
  static Result<HttpQuestion> read(const BackendSettings& settings, const std::string& name);

  const http::Url& server() const { return address_; }
  node::AuthTemplate described() const;
  http::Request request(const node::AuthQuestion& question) const;

 private:
  Result<void> read_headers(const BackendSettings& settings, const std::string& name);

  http::Url address_;
  bool posts_ = true;
  bool as_json_ = false;
  http::Headers headers_;
  std::vector<std::pair<std::string, std::string>> params_;
};

node::AuthAnswer read_http_answer(node::AuthQuestion::About about, const http::Response& response);

}  // namespace meshmq::access
