#pragma once
// cluster.discovery = k8s: the pods behind a service, as Kubernetes' API server knows them.

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "discovery/k8s_objects.hpp"
#include "discovery/provider.hpp"
#include "http/client.hpp"

namespace meshmq::discovery {

/// Each query lists, then watches from there for as long as the server allows; watch events are reported
/// without a query. EndpointSlices are tried first; if the server or the role lacks them, Endpoints are used,
/// and a role that may only get the one object gets no watch. Token and CA are read for each request, because
/// Kubernetes rotates them. A failing server is skipped.
///
///     ask -> list --200--> answer, watch --event--> answer
///              |             | 410, end: list or watch again, after a pause that grows
///              +--401, 403, 404, 5xx, nobody--> answer is an error; the next question tries again
class K8s : public std::enable_shared_from_this<K8s> {
 public:
  K8s(boost::asio::io_context& io, const Options& options, std::vector<http::Url> servers, OnAnswer on_answer,
      Logger log);
  void ask();
  void stop();

 private:
  /// The resources to request, the preferred one first.
  enum class Source : std::uint8_t { slices, endpoints, one_object };

  void list();
  void listed(const Result<http::Response>& got);
  void refused(const http::Response& got);
  void next_source(const std::string& why);
  /// Errc::refused: the server has rejected the request, so trying again is unlikely to help.
  void failed(const std::string& why, Errc code = Errc::unreachable);
  void watch();
  void watched(std::string_view line);
  void watch_ended(const Result<http::Response>& got);
  void again_soon();
  void answer_now();
  void answer(const Result<Discovered>& found);
  void look_for_self(const Discovered& found);
  std::string collection() const;
  std::string selector() const;
  http::Request request(std::string path) const;
  std::string token() const;

  boost::asio::io_context& io_;
  http::Client client_;
  Options options_;
  K8sNaming naming_;
  std::vector<http::Url> servers_;
  OnAnswer on_answer_;
  Logger log_;
  boost::asio::steady_timer timer_;
  http::Cancel cancel_watch_;
  Source source_ = Source::slices;
  std::size_t server_ = 0;
  std::vector<std::string> failures_;         ///< of servers, in this query
  std::map<std::string, K8sObject> objects_;  ///< by name
  std::string version_;                       ///< the newest that was seen
  Duration pause_{0};                         ///< before the next list or watch
  TimePoint watch_began_{};
  bool rejected_ = false;  ///< by some server, in this query
  bool listing_ = false;
  bool watching_ = false;
  bool stopped_ = false;
  bool may_watch_ = true;
  bool told_self_ = false;
};

}  // namespace meshmq::discovery
