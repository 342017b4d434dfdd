#pragma once
// The process as operators see it: its listeners, its log, its use of the machine.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/context/host.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "net/io/step_meter.hpp"
#include "net/listeners/listener.hpp"
#include "net/loop/worker_thread.hpp"
#include "net/tls/dist_tls.hpp"
#include "net/tls/tls_listener.hpp"
#include "server/log/log_output.hpp"
#include "server/management/client_certificates.hpp"
#include "server/management/management.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/listener_setup.hpp"
#include "server/system/system_load.hpp"
#include "server/system/work_pool.hpp"
#include "sinks/service.hpp"

namespace meshmq::server {

/// Thread rule: one owner, the control thread.
class ProcessHost final : public admin::Host {
 public:
  /// `workers`, `log`, `records`, `acl` and `pool` must outlive it.
  ProcessHost(std::span<net::WorkerThread* const> workers, LogOutput& log, admin::Records& records,
              AclSource& acl, WorkPool& pool)
      : workers_(workers), log_(log), records_(records), acl_(acl), pool_(pool) {}

  /// Fails with `Failed to start <id> listener on <address>: <reason>`.
  Result<void> add_listener(const config::Listener& settings);
  void set_ticket_keys(std::shared_ptr<const tls::TicketKeys> keys) { ticket_keys_ = std::move(keys); }
  /// TLS between nodes; its certificates are looked after as those of listeners.
  void add_dist_tls(std::shared_ptr<net::DistTls> tls) { dist_tls_ = std::move(tls); }
  std::shared_ptr<net::DistTls> dist_tls() const { return dist_tls_; }
  ClientCertificates& client_certificates() { return client_certificates_; }
  /// The listeners of the management API, shown and stopped with the others; it must outlive them.
  void attach(Management& management) { management_ = &management; }
  /// Runs the tests of resources.
  void attach(sinks::Service& service) { sinks_ = &service; }
  /// Opens, changes and closes listeners. Only the clients of one that is gone are disconnected.
  void reconfigure(const std::vector<config::Listener>& listeners);
  void stop_listeners();
  /// Reports the node as stopping from now on.
  void set_stopping() { stopping_ = true; }
  /// The port of a running listener; otherwise 0.
  std::uint16_t port_of(std::string_view id) const;
  std::string address_of(std::string_view id) const;
  /// nullptr: there is no such listener, or it has no TLS.
  std::shared_ptr<net::TlsListener> tls_of(std::string_view id) {
    return find(id) != nullptr ? find(id)->tls : nullptr;
  }
  std::function<void()> on_certificates_reloaded = [] {};
  /// Reads the certificates whose files have changed or failed to load, and logs it.
  void reload_changed_certificates();

  std::string_view version() const override;
  bool stopping() const override { return stopping_; }
  std::vector<admin::ListenerInfo> listeners() const override;
  std::vector<admin::ListenerInfo> stopped_listeners() const override;
  Result<void> stop_listener(std::string_view id) override;
  Result<void> start_listener(std::string_view id) override;
  Result<void> restart_listener(std::string_view id) override;
  std::vector<admin::CertificateReload> reload_certificates() override;
  std::vector<admin::CertificateExpiry> certificates() const override;
  Result<std::size_t> reload_acl() override { return acl_.load(); }
  void offload(std::function<void()> work, std::function<void()> done) override {
    pool_.run(std::move(work), std::move(done));
  }
  double hashing_share() const override { return pool_.cpu_share(); }
  void offload_response(std::function<void()> work, std::function<void()> done) override {
    management_->responses().run(std::move(work), std::move(done));
  }
  void test_resource(const rule::Resource& resource, const std::string& statement,
                     std::function<void(Result<void>)> done) override {
    sinks_->test(resource, statement, std::move(done));
  }
  admin::RuntimeInfo runtime() const override;
  admin::SystemLoad system_load() const override { return read_system_load(); }
  LogLevel log_level() const override { return log_.level(); }
  void set_log_level(LogLevel level) override { log_.set_level(level); }
  admin::Records& records() override { return records_; }
  net::StepMeter& control_steps() { return control_steps_; }
  /// Records how late a tick of the control thread was.
  void note_lateness(std::chrono::microseconds late) {
    lateness_.add(static_cast<std::uint64_t>(std::max<std::int64_t>(late.count(), 0)));
  }

 private:
  /// `listener` is nullptr while it is stopped.
  struct Entry {
    net::ListenerOptions options;
    std::shared_ptr<net::TlsListener> tls;
    std::unique_ptr<net::Listener> listener;
    config::Listener settings{};
    bool stopped_by_operator = false;
    /// Closed by a change of settings, but they still have clients.
    std::vector<std::unique_ptr<net::Listener>> former{};
  };
  /// Stops accepting, unless only limits differ.
  static void close_if_changed(Entry& entry, const config::Listener& settings);
  Result<void> open(Entry& entry, const config::Listener& settings);
  Result<void> start(Entry& entry);
  static void stop(Entry& entry);
  Entry* find(std::string_view id);
  bool manages(std::string_view id) const { return management_ != nullptr && Management::is_one(id); }
  template <class Tls>
  Result<void> reload(Tls& tls, const std::string& whose);
  template <class Tls>
  void reload_if_due(Tls& tls, const std::string& whose);

  std::span<net::WorkerThread* const> workers_;
  LogOutput& log_;
  admin::Records& records_;
  Histogram lateness_;
  net::StepMeter control_steps_{"control", Logger(&log_)};
  AclSource& acl_;
  WorkPool& pool_;
  std::vector<Entry> entries_;
  std::shared_ptr<const tls::TicketKeys> ticket_keys_;
  std::shared_ptr<net::DistTls> dist_tls_;
  std::set<std::string> failed_reloads_;
  ClientCertificates client_certificates_;
  Management* management_ = nullptr;
  sinks::Service* sinks_ = nullptr;
  bool stopping_ = false;
};

}  // namespace meshmq::server
