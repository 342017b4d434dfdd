#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <utility>

#include "discovery/etcd_api.hpp"
#include "sasl/base64.hpp"

namespace meshmq::discovery {

namespace json = boost::json;
using boost::system::error_code;

std::string json_text_at(const std::string& body, std::string_view pointer) {
  error_code error;
  const json::value value = json::parse(body, error);
  if (error) return {};
  const json::value* found = value.find_pointer(pointer, error);
  if (found == nullptr) return {};
  return found->is_string() ? std::string(found->get_string()) : json::serialize(*found);
}

std::int64_t EtcdNames::ttl_s() const {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(options.node_ttl).count();
  return std::max<std::int64_t>(seconds, 1);
}

namespace {

/// The name of the member depends on the version of etcd's gateway.
std::string etcd_error(const std::string& body) {
  const std::string error = json_text_at(body, "/error");
  return error.empty() ? json_text_at(body, "/message") : error;
}

/// Names live as long as a lease, which every question renews.
class V3 final : public EtcdApi {
 public:
  V3(const EtcdNames& names, EtcdCaller& caller) : names_(names), caller_(caller) {}

  void log_in(Next next) override {
    if (names_.options.user.empty() || !token_.empty()) return next();
    const json::object body{{"name", names_.options.user}, {"password", names_.options.password}};
    caller_.call(request("/v3/auth/authenticate", body),
                 [this, next = std::move(next)](const http::Response& answer) {
                   const std::string why = etcd_error(answer.body);
                   // A server without authentication accepts the request anyway.
                   if (why.find("authentication is not enabled") != std::string::npos) return next();
                   token_ = answer.status == 200 ? json_text_at(answer.body, "/token") : std::string();
                   if (token_.empty()) return caller_.refused(answer, why.empty() ? "no token" : why);
                   next();
                 });
  }

  /// The key is created only if absent, and expires with its lease.
  void lock(std::function<void(bool)> next) override {
    post("/v3/lease/grant", json::object{{"TTL", EtcdNames::lock_ttl_s}},
         [this, next = std::move(next)](const http::Response& granted) {
           lock_lease_ = json_text_at(granted.body, "/ID");
           const std::string key = sasl::to_base64(names_.directory + "/lock");
           const json::object free{{"key", key}, {"target", "CREATE"}, {"create_revision", "0"}};
           const json::object put{
               {"request_put",
                json::object{{"key", key}, {"value", sasl::to_base64(names_.node)}, {"lease", lock_lease_}}}};
           post("/v3/kv/txn", json::object{{"compare", json::array{free}}, {"success", json::array{put}}},
                [this, next](const http::Response& answer) {
                  const bool mine = json_text_at(answer.body, "/succeeded") == "true";
                  if (!mine) unlock();
                  next(mine);
                });
         });
  }
  void unlock() override { revoke(std::exchange(lock_lease_, {})); }

  void enroll(Next next) override {
    if (lease_.empty()) return grant(std::move(next));
    post("/v3/lease/keepalive", json::object{{"ID", lease_}},
         [this, next = std::move(next)](const http::Response& answer) {
           const std::string left = json_text_at(answer.body, "/result/TTL");
           if (left.empty() || left == "0") return grant(next);
           next();
         });
  }

  void list(std::function<void(std::vector<std::string>)> next) override {
    const std::string begin = names_.directory + "/nodes/";
    std::string end = begin;
    ++end.back();
    post("/v3/kv/range", json::object{{"key", sasl::to_base64(begin)}, {"range_end", sasl::to_base64(end)}},
         [this, next = std::move(next)](const http::Response& answer) {
           error_code error;
           const json::value value = json::parse(answer.body, error);
           if (error) return caller_.refused(answer, "the key list is not valid JSON");
           std::vector<std::string> nodes;
           const json::value* found = value.find_pointer("/kvs", error);
           if (found == nullptr || !found->is_array()) return next(std::move(nodes));
           for (const json::value& entry : found->get_array()) {
             const json::value* name = entry.find_pointer("/value", error);
             if (name != nullptr && name->is_string())
               nodes.push_back(sasl::from_base64(name->get_string()).value_or(std::string()));
           }
           next(std::move(nodes));
         });
  }

  void withdraw() override { revoke(std::exchange(lease_, {})); }
  void forget() override {
    lease_.clear();
    token_.clear();
  }

 private:
  void grant(Next next) {
    lease_.clear();
    post("/v3/lease/grant", json::object{{"TTL", names_.ttl_s()}},
         [this, next = std::move(next)](const http::Response& answer) {
           lease_ = json_text_at(answer.body, "/ID");
           if (lease_.empty()) return caller_.refused(answer, "no lease");
           const std::string key = sasl::to_base64(names_.directory + "/nodes/" + names_.node);
           post("/v3/kv/put",
                json::object{{"key", key}, {"value", sasl::to_base64(names_.node)}, {"lease", lease_}},
                [next](const http::Response&) { next(); });
         });
  }

  void revoke(const std::string& lease) {
    if (!lease.empty()) caller_.tell(request("/v3/lease/revoke", json::object{{"ID", lease}}));
  }

  http::Request request(std::string path, const json::object& body) const {
    http::Request request;
    request.method = "POST";
    request.target = std::move(path);
    request.headers.emplace_back("content-type", "application/json");
    if (!token_.empty()) request.headers.emplace_back("authorization", token_);
    request.body = json::serialize(body);
    return request;
  }

  void post(const std::string& path, const json::object& body, EtcdCaller::Next next) {
    caller_.call(request(path, body),
                 [this, path, body, next = std::move(next)](const http::Response& answer) {
                   if (answer.status == 200) return next(answer);
                   // Tokens end after some minutes, and with their server.
                   const bool had_token = !std::exchange(token_, {}).empty();
                   if (answer.status == 401 && had_token)
                     return log_in([this, path, body, next] { post(path, body, next); });
                   caller_.refused(answer, etcd_error(answer.body));
                 });
  }

  const EtcdNames& names_;
  EtcdCaller& caller_;
  std::string lease_;  ///< a number; empty: none
  std::string lock_lease_;
  std::string token_;
};

}  // namespace

std::unique_ptr<EtcdApi> make_etcd_v3(const EtcdNames& names, EtcdCaller& caller) {
  return std::make_unique<V3>(names, caller);
}

}  // namespace meshmq::discovery
