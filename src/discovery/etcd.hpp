#pragma once
// cluster.discovery = etcd: nodes write their names into etcd, through its API v3 or v2.

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "discovery/etcd_api.hpp"
#include "discovery/provider.hpp"
#include "http/client.hpp"

namespace meshmq::discovery {

/// Each query writes or renews `<prefix>/<cluster.name>/nodes/<node>`, then lists the nodes. A key that is
/// gone, because etcd lost its data or the lease expired, is written again. A failing server is skipped; the
/// query fails when all have failed. The API is that of cluster.etcd.version, or the newest that the server
/// supports. Nodes that start together need no lock, because all rank clusters alike
/// (cluster/discovery/discovery.hpp); with cluster.etcd.lock the first query waits for one, for at most
/// `lock_tries` seconds.
class Etcd : public std::enable_shared_from_this<Etcd>, private EtcdCaller {
 public:
  static constexpr int lock_tries = 10;

  static Result<std::unique_ptr<Provider>> make(boost::asio::io_context& io, const Options& options,
                                                OnAnswer on_answer);

  Etcd(boost::asio::io_context& io, const Options& options, std::vector<http::Url> servers,
       OnAnswer on_answer);
  void ask();
  void settled();
  void withdraw();
  void stop();

 private:
  void begin();
  void choose_api();
  void use_api(bool v3);
  void lock();
  void enroll();
  void listed(std::vector<std::string> nodes);
  void failed(const std::string& why, bool spoke, bool rejected = false);
  void answer(const Result<Discovered>& found);

  // --- EtcdCaller
  void call(http::Request request, EtcdCaller::Next next) override;
  void tell(http::Request request) override;
  void refused(const http::Response& answer, const std::string& why) override;

  boost::asio::io_context& io_;
  http::Client client_;
  EtcdNames names_;
  Duration interval_;
  std::vector<http::Url> servers_;
  OnAnswer on_answer_;
  boost::asio::steady_timer timer_;
  std::unique_ptr<EtcdApi> api_;
  bool is_v3_ = true;
  bool choose_again_ = false;  ///< it may be another etcd by now
  std::size_t server_ = 0;
  std::vector<std::string> failures_;  ///< of servers, in this query
  std::uint64_t question_ = 0;         ///< responses to earlier ones are ignored
  int lock_tries_left_ = lock_tries;   ///< 0: the lock is no longer awaited
  bool holds_lock_ = false;
  bool asking_ = false;
  bool rejected_ = false;  ///< a server rejected the credentials in this query
  bool stopped_ = false;
};

}  // namespace meshmq::discovery
