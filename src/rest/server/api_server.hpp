#pragma once
// The management API of one node: requests are answered here, for the whole cluster where they ask for it.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/context/context.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "http/message.hpp"
#include "node/access/api_accounts.hpp"
#include "rest/contract/endpoint.hpp"
#include "rest/contract/report.hpp"
#include "rest/monitor/counter_rates.hpp"
#include "rest/monitor/rate_history.hpp"
#include "rest/monitor/round_trips.hpp"
#include "rest/monitor/week_history.hpp"
#include "rest/server/credentials.hpp"
#include "rest/server/single_sign_on.hpp"

namespace meshmq::rest {

struct Settings {
  std::size_t rows_max = 10000;                     ///< management.max_row_limit
  bool emqx_names = false;                          ///< prometheus.emqx_names
  bool metrics_need_login = false;                  ///< prometheus.auth
  Duration token_lifetime = std::chrono::hours(1);  ///< dashboard.token_lifetime
  std::vector<std::string> hosts;                   ///< the node's own names, and dashboard.hosts
  std::vector<std::string> zones;                   ///< names, as broker::ClientInfo::zone counts them
  std::uint64_t (*monotonic_us)() = nullptr;        ///< a clock for round trips; nullptr: they are not known
};

/// What all nodes say to one question.
struct Gathered {
  std::vector<std::pair<std::string, Report>> reports;  ///< this node first, the others by name
  std::vector<std::string> unanswered;                  ///< nodes that did not answer in time

  /// For an answer's `meta`.
  Call::Members notes() const;
  /// The failure of the first node that has one; nullptr: none.
  const Report* failure() const;
};

/// Decides nothing about MQTT or the cluster: it asks the context, here and on other nodes. Thread rule: one
/// owner, the control thread.
class ApiServer {
 public:
  /// `context` must outlive it.
  ApiServer(admin::Context& context, Settings settings, Logger log);

  /// `respond` is called once, perhaps before this returns.
  void handle(const http::Request& request, Now now, http::Respond respond,
              std::shared_ptr<boost::json::value> parsed = nullptr);
  /// Parses a JSON body ahead of handle(), on any thread. nullptr: the route takes none, or it is invalid.
  static std::shared_ptr<boost::json::value> parse(const http::Request& request);
  /// A question of another node; `done` gets the encoded Report.
  void serve(std::string_view question, Now now, const std::function<void(const std::string&)>& done);

  /// This node or another one. Fails with what a caller is to be told.
  using Answered = std::function<void(Result<Report>)>;
  void ask(const std::string& node, const Question& question, Now now, Answered done);
  using AllAnswered = std::function<void(Gathered)>;
  void ask_all(const Question& question, Now now, AllAnswered done);

  /// Applies new settings. Existing logins keep their expiry times.
  void reconfigure(Settings settings) { settings_ = std::move(settings); }

  /// nullptr: it is disabled.
  void set_single_sign_on(SingleSignOn* sso) { sso_ = sso; }
  SingleSignOn* single_sign_on() const { return sso_; }

  admin::Context& context() { return context_; }
  const Settings& settings() const { return settings_; }
  RoundTrips& round_trips() { return round_trips_; }
  RateHistory& history() { return history_; }
  /// Of backend_figures().
  CounterRates& backend_rates() { return backend_rates_; }
  WeekHistory& week() { return week_; }
  const admin::Context& context() const { return context_; }
  /// Percent of the machine's processors since the last call; 0 at first.
  double cpu_use(const admin::SystemLoad& load);
  /// False: a page of a name that is not the node's may have made the browser ask.
  bool is_meant(const http::Request& request) const { return is_meant(request, settings_.hosts); }
  static bool is_meant(const http::Request& request, const std::vector<std::string>& hosts) {
    // Over TLS, the certificate already protects against DNS rebinding.
    return request.secure || may_mean_this_node(request.header("host"), hosts);
  }
  /// Whether the token is of a login that may look, whatever its role.
  bool logged_in(std::string_view token, Now now) const;

  // --- guessing of passwords
  /// True: it has to wait, and has been told so.
  bool slow_down(const Call& call, LoginAccount account);
  void failed(const Call& call, LoginAccount account);
  void succeeded(const Call& call, LoginAccount account) { guard_.succeeded(call.peer, account); }

 private:
  void admit(const http::Request& request, Call call);
  /// Nothing: id or secret is wrong.
  std::optional<node::Role> role_of(const Credential& credential, Now now);
  /// Checks a request that uses the default secret. False: it has been refused.
  bool admit_well_known(const http::Request& request, const Call& call, const Credential& credential);
  bool admit_token(Call& call);
  void run(const http::Request& request, Call call);

  admin::Context& context_;
  Settings settings_;
  const Logger log_;
  LoginThrottle guard_;
  SingleSignOn* sso_ = nullptr;
  RoundTrips round_trips_;
  RateHistory history_;
  CounterRates backend_rates_;
  WeekHistory week_;
  std::optional<admin::SystemLoad> seen_load_;
  TimePoint next_warning_{};  ///< about the default secret
};

// --- how routes are written

/// Lets `answer` build a response from this many rows, on another thread unless they are few. It must use
/// only values of its own and the Call that it is given.
void answer_in_background(ApiServer& api, const Call& call, std::size_t rows,
                          std::function<void(const Call&)> answer);
/// The one node that the path names: its only value is `data`. `silence`: the code if it does not answer.
void answer_of_node(ApiServer& api, const Call& call, const Question& question, Code silence = Code::badrpc);
/// Values of the one node that the path names, as a list.
void answer_rows_of_node(ApiServer& api, const Call& call, const Question& question);
/// Values of all nodes one behind the other.
void answer_rows_of_all(ApiServer& api, const Call& call, const Question& question);
/// What a command of meshmq_ctl does there, and its JSON if the endpoint has `data`.
void answer_command(ApiServer& api, const Call& call, const std::string& node,
                    std::vector<std::string> words);

}  // namespace meshmq::rest
