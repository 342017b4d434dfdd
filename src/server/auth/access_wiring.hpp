#pragma once
// Applies the access settings to a running node, and keeps clients out while it cannot.

#include "admin/context/context.hpp"
#include "admin/dynsec/command_queue.hpp"
#include "net/loop/worker_thread.hpp"
#include "net/tls/tls_listener.hpp"
#include "node/access/access_reviews.hpp"
#include "node/access/login_gate.hpp"
#include "server/auth/auth_backends.hpp"
#include "server/auth/hook_wiring.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/conf_keeper.hpp"

namespace meshmq::server {

/// It loads files and starts backends, and reports its progress to the LoginGate.
/// Thread rule: the control thread.
class AccessWiring final : public admin::AccessControl {
 public:
  using TlsOf = std::function<std::shared_ptr<net::TlsListener>(std::string_view listener_id)>;
  struct Parts {
    boost::asio::io_context& io;
    ControlShell& shell;
    WorkPool& pool;
    const std::vector<net::WorkerThread*>& workers;
    admin::Context& context;
    RuntimeConfig& conf;
    AclSource& acl;
    HookWiring& hooks;
    TlsOf tls_of;
    Logger log;
  };
  explicit AccessWiring(const Parts& parts);

  Result<void> start();
  /// Also gives the node its new configuration, at the right moment.
  void reconfigure(const RuntimeConfig::Applied& applied);
  /// Applies what has changed in the cluster's table of settings.
  void take_cluster_settings();
  /// The same, if the node has joined a cluster whose tables have now arrived.
  void follow_join();
  void certificates_reloaded() { access_.affected() = {}; }
  void tick(Now now);

  std::string not_ready_reason() const override;
  void review(broker::ReviewOptions options, node::AccessReviews::Done done) override;
  Result<broker::ReviewOptions> preview_of(const admin::ConfigValues& values) const override;
  std::string warning() const override { return reviews_.warning(); }
  void test(const admin::GroupTest& request, std::function<void(const Result<std::string>&)> done) override;

 private:
  Result<void> apply_changed();
  void describe_listeners(broker::ReviewOptions& options) const;
  Result<void> apply_acl_file();
  void apply_or_close();
  /// Resumes or suspends the chain.
  void update_gate();
  std::string refusal() const;
  void publish_acl_copy(Now now);

  const Parts parts_;
  node::AccessAdmin& access_ = parts_.context.control.access();
  AuthBackends backends_{parts_.io, parts_.shell, parts_.pool, parts_.context.control, parts_.log};
  admin::dynsec::CommandQueue dynsec_commands_{parts_.context, parts_.log};
  node::AccessReviews& reviews_ = parts_.context.control.reviews();
  node::LoginGate gate_{access_};
  std::set<std::string> arrived_;                 ///< keys of the cluster's table that are not taken yet
  std::set<std::string> changed_;                 ///< keys that are not applied yet
  std::string failure_;                           ///< why applying them has failed
  std::vector<node::LoginChange> login_changes_;  ///< caused by `changed_`
  /// Listener IDs by port; empty if several listeners share the port. Former ports stay, because a connection
  /// knows only the port on which it arrived.
  std::map<std::uint16_t, std::string> listener_of_port_;
};

}  // namespace meshmq::server
