#pragma once
// The etcd protocols: API v3 through its JSON gateway, and API v2. Internal to this module.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/provider.hpp"
#include "http/client.hpp"

namespace meshmq::discovery {

/// Sends requests. Responses and failures belong to the current query, and are ignored once it is over.
class EtcdCaller {
 public:
  using Next = std::function<void(const http::Response&)>;

  virtual ~EtcdCaller() = default;
  /// Sends a request to the current server. `next` receives the response, whatever its status; without a
  /// response the query fails.
  virtual void call(http::Request request, Next next) = 0;
  /// Sends a request and ignores the response.
  virtual void tell(http::Request request) = 0;
  /// Fails the query at this server.
  virtual void refused(const http::Response& answer, const std::string& why) = 0;
};

/// One API. Each step calls its `next`, or EtcdCaller::refused(). Thread rule: the loop's thread.
class EtcdApi {
 public:
  using Next = std::function<void()>;

  virtual ~EtcdApi() = default;
  /// Authenticates, if a user is configured.
  virtual void log_in(Next next) = 0;
  /// Tries to take the lock; `next` receives whether this node holds it.
  virtual void lock(std::function<void(bool)> next) = 0;
  virtual void unlock() = 0;
  /// Registers this node's name, or renews it.
  virtual void enroll(Next next) = 0;
  virtual void list(std::function<void(std::vector<std::string>)> next) = 0;
  /// Removes this node's name.
  virtual void withdraw() = 0;
  /// Forgets what etcd granted, because this node's name is missing from the list.
  virtual void forget() = 0;
};

/// The names that both APIs need; outlives them.
struct EtcdNames {
  std::string node;
  std::string directory;  ///< <prefix>/<cluster>
  cluster::EtcdOptions options;

  std::int64_t ttl_s() const;
  /// A lock that its holder did not give back is free after so long, as in EMQ X 4.3.
  static constexpr std::int64_t lock_ttl_s = 30;
};

std::unique_ptr<EtcdApi> make_etcd_v3(const EtcdNames& names, EtcdCaller& caller);
std::unique_ptr<EtcdApi> make_etcd_v2(const EtcdNames& names, EtcdCaller& caller);

/// The text or number at this place of a JSON text; empty if there is none.
std::string json_text_at(const std::string& body, std::string_view pointer);

}  // namespace meshmq::discovery
