#include "server/wiring/node_process.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "admin/commands/command_table.hpp"
#include "admin/context/context.hpp"
#include "admin/monitor/metrics.hpp"
#include "admin/monitor/os_monitor.hpp"
#include "admin/monitor/sys_topics.hpp"
#include "base/block_cache.hpp"
#include "cluster/contract/routine_frame.hpp"
#include "discovery/provider.hpp"
#include "mesh/mesh.hpp"
#include "net/io/clock.hpp"
#include "net/io/control_mailbox.hpp"
#include "net/loop/worker_thread.hpp"
#include "net/routes/route_table.hpp"
#include "net/tls/dist_tls.hpp"
#include "node/calls/peer_calls.hpp"
#include "node/control.hpp"
#include "node/integration/integration.hpp"
#include "os/resolver_thread.hpp"
#include "server/auth/access_wiring.hpp"
#include "server/auth/bootstrap.hpp"
#include "server/auth/hook_wiring.hpp"
#include "server/backup/backup_service.hpp"
#include "server/control/await_orders.hpp"
#include "server/control/clock_wiring.hpp"
#include "server/control/control_shell.hpp"
#include "server/control/control_ticker.hpp"
#include "server/diagnostics/node_diagnostics.hpp"
#include "server/disk/backup_directory.hpp"
#include "server/disk/membership_file.hpp"
#include "server/disk/node_store.hpp"
#include "server/management/call_audit.hpp"
#include "server/management/management.hpp"
#include "server/management/node_files.hpp"
#include "server/management/process_host.hpp"
#include "server/management/remote_calls.hpp"
#include "server/management/rpc_service.hpp"
#include "server/management/statsd_push.hpp"
#include "server/peers/drift_source.hpp"
#include "server/peers/former_member.hpp"
#include "server/peers/forward_bridge.hpp"
#include "server/peers/invitations.hpp"
#include "server/peers/original_node.hpp"
#include "server/peers/pin_exchange.hpp"
#include "server/peers/ticket_key_exchange.hpp"
#include "server/settings/component_settings.hpp"
#include "server/settings/conf_keeper.hpp"
#include "server/settings/configuration.hpp"
#include "server/settings/exported_settings.hpp"
#include "server/settings/listener_setup.hpp"
#include "server/system/periodic_timer.hpp"
#include "server/system/process_signals.hpp"
#include "server/system/service_manager.hpp"
#include "server/system/system_load.hpp"
#include "server/system/unpredictable.hpp"
#include "server/wiring/sink_wiring.hpp"

namespace meshmq::server {

namespace {

// Figures of all worker threads, which any thread may read.
std::vector<std::uint64_t> turns_of(const std::vector<net::WorkerThread*>& workers) {
  std::vector<std::uint64_t> result;
  result.reserve(workers.size());
  for (const net::WorkerThread* worker : workers) result.push_back(worker->stats().turns);
  return result;
}

std::size_t connections_of(const std::vector<net::WorkerThread*>& workers) {
  std::size_t sum = 0;
  for (const net::WorkerThread* worker : workers) sum += worker->stats().connections;
  return sum;
}

// What `systemctl status` shows of a node.
std::string status_line(const admin::Context& context, std::size_t connections) {
  if (const std::string damage = context.control.alarms().message(node::store_damaged_alarm); !damage.empty())
    return fmt::format("{} refuses all clients: {}", context.name, damage);
  if (const std::string why = context.not_ready_reason(); !why.empty())
    return fmt::format("{} is not ready: {}", context.name, why);
  const node::ClusterStatus status = context.control.status();
  return fmt::format("{} is accepting clients, {} connected; {} of {} nodes running", context.name,
                     connections, status.running_nodes.size(),
                     status.running_nodes.size() + status.stopped_nodes.size());
}

}  // namespace

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

constexpr auto sample_interval = std::chrono::seconds(30);
/// How often certificate files are checked for changes.
constexpr auto certificate_interval = std::chrono::seconds(10);
/// How long a stopping node waits for its connections and links to close, and how often it checks.
constexpr auto drain_wait = std::chrono::seconds(5);
constexpr auto drain_interval = std::chrono::milliseconds(20);

}  // namespace

/// Members are destroyed in reverse order: users before what they use. Threads end in stop_threads().
class NodeProcess::Impl final : public mesh::MeshHandler {
 public:
  Impl(NodeOptions options, const DataDir& data, LogOutput& log, ProcessRecords& records)
      : options_(std::move(options)),
        data_(data),
        log_(&log),
        log_output_(log),
        routes_(config_.node.workers, unpredictable()),
        mailbox_(io_, [this](std::vector<node::ToControl>& batch) { handle(batch); }),
        mesh_(io_, mesh_options(config_), *this, log_),
        bridge_(io_, {.node = config_.node.name, .tick_time = config_.mesh.net_ticktime}, log_),
        workers_(make_workers()),
        worker_pointers_(pointers()),
        acl_(config_.access, log_),
        pool_(io_, config_.node.workers),
        host_(worker_pointers_, log, records, acl_, pool_),
        shell_(io_, worker_pointers_, pool_,
               [this](const std::string& image) {
                 membership_.replace(image);
                 pins_.set_membership(image);
               }),
        conf_(options_.request, options_.settings, config_.node.name, data, log_,
              [this](const RuntimeConfig::Applied& applied) { reconfigure(applied); }) {
    bridge_.attach(mesh_);
    shell_.attach(mesh_);
    conf_.on_reload = [&records] { records.reopen(); };
    bridge_.on_called = [this](const std::string& node, const std::optional<cluster::LinkFailure>& failure) {
      shell_.event([&](node::Control& c) { c.forward_called(node, failure, net::read_clock()); });
    };
    bridge_.on_accepted = [this](const std::string& node) {
      shell_.event([&](node::Control& c) { c.forward_accepted(node); });
    };
    shell_.on_traces = [&records](const std::vector<std::string>& names) { records.keep_traces(names); };
  }
  ~Impl() override { stop_threads(); }

  Result<void> start();
  Error with_source(Error error) const {
    error.message = with_origin(error.message, conf_.running(), conf_.current());
    return error;
  }
  std::string run() {
    shell_.run_loop(host_.control_steps());
    return control_->alarms().message("changes_lost");
  }

  // --- mesh::MeshHandler
  void link_up(const std::string& node) override {
    ++links_;
    tickets_.link_up(node);
    shell_.event([&](node::Control& c) { c.link_up(node, net::read_clock()); });
  }
  void link_frame(const std::string& node, std::string_view frame) override {
    net::StepMeter::name_step("a frame of another node");
    if (!cluster::wire::is_routine(frame)) ticker_.note_activity();
    shell_.routine([&](node::Control& c) { c.link_frame(node, frame, net::read_clock()); });
  }
  void link_down(const std::string& node, cluster::LinkError error, const std::string& detail) override {
    log_.debug("Link to {} down: {} ({})", node, to_string(error), detail);
    --links_;
    shell_.event([&](node::Control& c) { c.link_down(node, error, detail, net::read_clock()); });
  }
  void forward_accepted(const std::string& origin, std::uint16_t worker,
                        mesh::AdoptedSocket socket) override {
    bridge_.accepted(worker_pointers_, origin, worker, std::move(socket));
  }
  void rpc_call(RpcId id, const erldist::RpcCall& call) override;
  bool is_damaged() const { return control_->alarms().is_active(node::store_damaged_alarm); }

 private:
  std::vector<std::unique_ptr<net::WorkerThread>> make_workers();
  std::vector<net::WorkerThread*> pointers() const;
  Result<void> secure_mesh();
  Result<void> start_store_and_mesh();
  Result<void> start_store();
  Result<void> start_control();
  Result<void> start_discovery();
  Result<void> start_listeners();
  Result<void> open_listeners();
  void open_listeners_when_ready();
  Result<void> write_ports() const;

  void reconfigure(const RuntimeConfig::Applied& applied);
  void change_listeners();
  void take_cluster_settings();
  admin::Author author_of(const SettingChange& change) const;
  void handle(std::vector<node::ToControl>& batch);
  void tick(std::chrono::microseconds late);
  void sample();
  std::string service_status() const { return status_line(*context_, connections_of(worker_pointers_)); }
  void reload();
  void shut_down();
  void stop_when_quiet(std::chrono::steady_clock::time_point deadline);
  void stop_threads();

  const NodeOptions options_;
  const config::Config& config_ = options_.config;
  const DataDir& data_;
  const Logger log_;
  LogOutput& log_output_;
  const std::uint64_t incarnation_ = new_incarnation();
  const MembershipFile membership_{data_, config_.node.name, log_};
  asio::io_context io_{1};
  bool stopping_ = false;
  ProcessSignals signals_{io_, stopping_};
  PeriodicTimer sample_timer_{io_};
  asio::steady_timer drain_timer_{io_};
  PeriodicTimer certificate_timer_{io_};
  net::SharedRouteTable routes_;
  net::ControlMailbox mailbox_;
  mesh::Mesh mesh_;
  ForwardBridge bridge_;
  std::vector<std::unique_ptr<net::WorkerThread>> workers_;
  std::vector<net::WorkerThread*> worker_pointers_;
  AclSource acl_;
  WorkPool pool_;
  Invitations invitations_{io_, config_};
  ProcessHost host_;
  ControlShell shell_;
  ClockWiring clock_{data_, shell_, worker_pointers_, log_};
  ControlTicker ticker_{io_, worker_pointers_, [this](auto late) { tick(late); }};
  FormerMember former_{data_, membership_, shell_, log_};
  std::unique_ptr<discovery::Provider> provider_;
  std::unique_ptr<NodeStore> store_;
  std::unique_ptr<node::Control> control_;
  std::unique_ptr<admin::Context> context_;
  std::unique_ptr<admin::CommandTable> commands_;
  std::unique_ptr<admin::SysTopics> sys_topics_;
  std::unique_ptr<admin::OsMonitor> os_monitor_;
  std::unique_ptr<RemoteCalls> remote_calls_;
  SinkWiring sinks_{io_, shell_, config_.node.name, log_};
  HookWiring hooks_{io_, shell_, worker_pointers_, log_};
  Management management_{io_, config_, log_};
  ServiceManager service_{io_, [this] { return turns_of(worker_pointers_); }, log_};
  Duration handover_wait_ = config_.node.handover_wait;  ///< can change at run time
  RuntimeConfig conf_;
  PinExchange pins_{config_, conf_, shell_, worker_pointers_, log_};
  std::unique_ptr<AccessWiring> access_;
  NodeDiagnostics diagnostics_{conf_, acl_, log_output_};
  DriftSource drift_{config_, conf_.running(), acl_};
  BackupDirectory backups_{
      config_.data_dir, config_.management.import_bytes_max,
      [this](std::string_view text) { return exported_settings(text, conf_.sources(), conf_.running()); }};
  StatsdPush statsd_{io_, config_, log_};
  TicketKeyExchange tickets_{config_, net::read_clock()};
  std::ptrdiff_t links_ = 0;   ///< open control links
  bool clients_wait_ = false;  ///< for the end of a quarantine
  bool listening_ = false;
  MemoryMeter memory_;
};

// ---------------------------------------------------------------- start

std::vector<std::unique_ptr<net::WorkerThread>> NodeProcess::Impl::make_workers() {
  std::vector<std::unique_ptr<net::WorkerThread>> workers;
  for (std::uint16_t i = 0; i < config_.node.workers; ++i) {
    net::WorkerThreadOptions options;
    options.node = config_.node;
    options.self = broker::WorkerIndex(i);
    options.incarnation = incarnation_;
    options.seed = unpredictable();
    options.io_uring = config_.io_uring;
    options.wake_moderation = config_.wake_moderation;
    options.mailbox = {.messages_max = config_.mailbox_messages, .bytes_max = config_.mailbox_bytes};
    workers.push_back(
        std::make_unique<net::WorkerThread>(std::move(options), routes_, mailbox_, bridge_, log_));
  }
  return workers;
}

std::vector<net::WorkerThread*> NodeProcess::Impl::pointers() const {
  std::vector<net::WorkerThread*> result;
  for (const auto& worker : workers_) result.push_back(worker.get());
  return result;
}

Result<void> NodeProcess::Impl::start() {
  options_.say("Starting meshmq on node " + config_.node.name);
  if (auto started = os::start_resolver_thread(io_, "resolver"); !started) return started;
  if (auto secured = secure_mesh(); !secured) return secured;
  if (auto started = start_store_and_mesh(); !started) return started;
  if (auto started = start_discovery(); !started) return started;
  for (const auto& worker : workers_) {
    if (auto started = worker->start(worker_pointers_); !started) return started;
  }
  if (auto started = start_control(); !started) return started;
  if (auto started = access_->start(); !started) return started;
  // The API answers from here on, and reports that the node is not ready yet.
  if (auto started = management_.start(options_.say, options_.settings.dashboard_named); !started)
    return started;
  if (auto written = write_run_file(data_, config_, mesh_); !written) return written;
  shell_.on_event = [this] { ticker_.note_activity(); };
  ticker_.arm();
  signals_.on_stop([this] { shut_down(); });
  shell_.end_turn_soon();
  // Stored sessions and all nodes' routes are loaded before the first client connects.
  while (!control_->ready() && !is_damaged() && !stopping_) io_.run_one();
  clock_.review();
  take_cluster_settings();
  while (hooks_.is_loading() && !stopping_) io_.run_one();
  if (auto done = bootstrap(io_, config_, *context_, shell_, log_, stopping_); !done) return done;
  if (stopping_) return {};
  if (auto started = start_listeners(); !started) return started;
  if (auto written = write_ports(); !written) return written;
  sample_timer_.start(sample_interval, [this] { sample(); });
  certificate_timer_.start(certificate_interval, [this] { host_.reload_changed_certificates(); });
  statsd_.start(*context_);
  signals_.on_reload([this] { reload(); });
  options_.say(fmt::format("MeshMQ Broker {} is running now!", host_.version()));
  service_.ready(service_status());
  return {};
}

Result<void> NodeProcess::Impl::secure_mesh() {
  const std::string file = config_.mesh.tls_file();
  if (file.empty()) return {};
  net::DistTls::Warnings warnings;
  auto tls = net::DistTls::open(file, warnings);
  for (const std::string& warning : warnings) log_.warning("{}", warning);
  if (!tls) return tl::unexpected<Error>(std::move(tls.error()));
  mesh_.secure(*tls);
  host_.add_dist_tls(std::move(*tls));
  return {};
}

/// An existing store is opened before other nodes can see this one, because it may be unusable. A new
/// store is created only once the name is registered, or it would keep a name that has to be changed.
Result<void> NodeProcess::Impl::start_store_and_mesh() {
  if (NodeStore::exists(config_)) return start_store().and_then([this] { return mesh_.start(); });
  return mesh_.start().and_then([this] { return start_store(); });
}

Result<void> NodeProcess::Impl::start_store() {
  auto store = NodeStore::open(config_, log_);
  if (!store) return tl::unexpected<Error>(std::move(store.error()));
  store_ = std::move(*store);
  record_opened_store(data_, log_);
  shell_.attach(*store_);
  return former_.decide(store_->former(), config_, host_.dist_tls(), unpredictable());
}

Result<void> NodeProcess::Impl::start_control() {
  const Now now = net::read_clock();
  pins_.set_membership(former_.membership_image());
  control_ = std::make_unique<node::Control>(config_.node, former_.membership_image(), incarnation_, routes_,
                                             shell_, log_, unpredictable(), now);
  shell_.attach(*control_);
  clock_.attach(*control_);
  control_->integration().set_sink_port(sinks_.service());
  host_.attach(sinks_.service());
  drift_.attach(control_->profiles());
  host_.client_certificates().watch(conf_.running());
  acl_.attach(control_->access());
  if (const auto loaded = acl_.load(); !loaded) return tl::unexpected<Error>(loaded.error());
  if (auto loaded = store_->load(*control_); !loaded) return loaded;
  former_.loaded(*control_);
  store_->begin(config_);
  control_->integration().set_configured(config_.rules, now);
  context_ = std::make_unique<admin::Context>(config_.node.name, *control_, host_, now);
  context_->log = log_;
  context_->invite = std::bind_front(&Invitations::invite, &invitations_);
  context_->audit.configure(audit_settings(config_));
  commands_ = std::make_unique<admin::CommandTable>(*context_);
  sys_topics_ = std::make_unique<admin::SysTopics>(*context_, sys_intervals(config_));
  os_monitor_ = std::make_unique<admin::OsMonitor>(host_, control_->alarms(), os_monitor_settings(config_));
  remote_calls_ = std::make_unique<RemoteCalls>(*commands_, *control_, context_->audit);
  remote_calls_->data_id = ensure_data_id(data_);
  remote_calls_->backup = make_backup_service({io_, shell_, *store_, *context_, data_});
  management_.attach(
      *context_, [this](const std::function<void()>& run) { shell_.event([&](node::Control&) { run(); }); });
  host_.attach(management_);
  context_->configuration = &conf_;
  access_ = std::make_unique<AccessWiring>(
      AccessWiring::Parts{io_, shell_, pool_, worker_pointers_, *context_, conf_, acl_, hooks_,
                          std::bind_front(&ProcessHost::tls_of, &host_), log_});
  host_.on_certificates_reloaded = [this] { access_->certificates_reloaded(); };
  context_->access = access_.get();
  context_->backups = &backups_;
  diagnostics_.attach(*context_);
  conf_.on_change = [this](const SettingChange& change) {
    audit_setting(context_->audit, author_of(change), change, net::read_clock());
  };
  shell_.on_settings_changed = [this] { take_cluster_settings(); };
  shell_.on_operation_done = [this](node::OperationId operation, Result<void> result) {
    access_->follow_join();
    context_->operation_done(operation, std::move(result));
  };
  shell_.on_peer_answered = [this](node::OperationId operation, const Result<std::string>& answer) {
    context_->peer_answered(operation, answer);
  };
  shell_.on_peer_asks = [this](const node::PeerCall& call, const std::string& question) {
    const auto answered = [this, call](const std::string& answer) { control_->calls().answer(call, answer); };
    if (rest::is_question(question)) return management_.serve_peer(question, answered);
    if (TicketKeyExchange::is_request(question)) return answered(tickets_.serve(question, net::read_clock()));
    commands_->serve(question, net::read_clock(), answered);
  };
  shell_.on_query_done = [this](node::OperationId operation, std::vector<node::QueryReply> replies) {
    context_->query_done(operation, std::move(replies));
  };
  shell_.on_verified = [this](node::OperationId operation, const cluster::VerifyReport& report) {
    context_->verified(operation, report);
  };
  return {};
}

/// The first tick starts the discovery itself.
Result<void> NodeProcess::Impl::start_discovery() {
  auto provider = discovery::make_provider(
      io_, discovery_options(config_),
      [this](const Result<cluster::Discovered>& found) {
        shell_.event([&](node::Control& control) { control.discovered(found, net::read_clock()); });
      },
      log_);
  if (!provider) return tl::unexpected<Error>(std::move(provider.error()));
  provider_ = std::move(*provider);
  shell_.attach(provider_.get());
  return {};
}

Result<void> NodeProcess::Impl::start_listeners() {
  take_cluster_settings();
  // Workers must get the access rules before the first client connects.
  if (control_->end_of_turn(net::read_clock())) shell_.end_turn_soon();
  clients_wait_ = !control_->ready();
  return clients_wait_ ? Result<void>() : open_listeners();
}

/// Ends the wait of a node that started with a damaged store.
void NodeProcess::Impl::open_listeners_when_ready() {
  if (!clients_wait_ || stopping_ || !control_->ready()) return;
  clients_wait_ = false;
  take_cluster_settings();
  auto started = open_listeners();
  if (started) started = write_ports();
  if (!started) log_.critical("{}", started.error().message);
}

Result<void> NodeProcess::Impl::open_listeners() {
  await_orders(worker_pointers_);
  listening_ = true;
  host_.set_ticket_keys(tickets_.keys());
  for (const config::Listener& listener : conf_.current().listeners) {
    if (auto started = host_.add_listener(listener); !started) return started;
    const std::string id = listener_id(listener);
    options_.say(fmt::format("Start {} listener on {} successfully.", id, host_.address_of(id)));
  }
  return {};
}

Result<void> NodeProcess::Impl::write_ports() const {
  if (options_.ports_file.empty()) return {};
  return write_ports_file(options_.ports_file, conf_.current(), host_, management_, mesh_.port());
}

// ---------------------------------------------------------------- settings that change

void NodeProcess::Impl::reconfigure(const RuntimeConfig::Applied& applied) {
  const config::Config& config = applied.config;
  access_->reconfigure(applied);
  shell_.event(
      [&](node::Control& control) { control.integration().set_configured(config.rules, net::read_clock()); });
  sys_topics_->reconfigure(sys_intervals(config));
  os_monitor_->reconfigure(os_monitor_settings(config));
  management_.reconfigure(config);
  if (config.listeners != applied.former.listeners) change_listeners();
  host_.client_certificates().watch(conf_.running());
  context_->audit.configure(audit_settings(config));
  statsd_.reconfigure(config);
  drift_.reconfigure(config);
  diagnostics_.log_new_findings();
  handover_wait_ = config.node.handover_wait;
  if (applied.keys.contains("log.level") || applied.keys.contains("log.primary_log_level")) {
    host_.set_log_level(config.log.level);
    if (config.log.primary_level) host_.records().set_primary_level(*config.log.primary_level);
  }
}

void NodeProcess::Impl::change_listeners() {
  (void)write_run_file(data_, conf_.current(), mesh_);
  if (!listening_ || stopping_) return;
  // A worker takes an unknown zone for the default one.
  await_orders(worker_pointers_);
  host_.reconfigure(conf_.current().listeners);
  (void)write_ports();
}

void NodeProcess::Impl::take_cluster_settings() {
  pins_.run(*context_);
  access_->take_cluster_settings();
}

/// Without a local author, the change was made cluster-wide.
admin::Author NodeProcess::Impl::author_of(const SettingChange& change) const {
  const admin::Author& acting = context_->audit.author();
  if (!acting.who.empty()) return acting;
  return author_here(control_->shared_settings().author(change.key), config_.node.name);
}

// ---------------------------------------------------------------- running

void NodeProcess::Impl::handle(std::vector<node::ToControl>& batch) {
  Now now = net::read_clock();
  shell_.routine([&](node::Control& control) {
    for (node::ToControl& message : batch) {
      if (!holds_alternative<std::unique_ptr<node::QueryReply>>(message)) ticker_.note_activity();
      control.handle(std::move(message), now);
      if (pool_.finish_checks()) now = net::read_clock();
    }
  });
}

void NodeProcess::Impl::rpc_call(RpcId id, const erldist::RpcCall& call) {
  shell_.event([&](node::Control&) { serve_rpc(*remote_calls_, mesh_, host_, id, call); });
}

void NodeProcess::Impl::tick(std::chrono::microseconds late) {
  host_.note_lateness(late);
  clock_.review();
  shell_.routine([this](node::Control& control) {
    const Now now = net::read_clock();
    control.memory(memory_.read(now), now);
    control.tick(now);
    sys_topics_->tick(now);
    os_monitor_->tick(now);
    tickets_.tick(*context_, now);
  });
  open_listeners_when_ready();
  pins_.tick(*context_);
  if (!stopping_) access_->tick(net::read_clock());
  former_.tick(*context_);
  const bool recovers = !service_.has_started() && !stopping_ && !control_->status().recovery.empty();
  if (recovers && service_.starting(service_status())) options_.on_progress();
  BlockCache::trim();
}

void NodeProcess::Impl::sample() {
  shell_.routine([this](node::Control&) { admin::sample(*context_, net::read_clock()); });
  log_output_.tell_repeats();
  if (!stopping_) service_.status(service_status());
}

void NodeProcess::Impl::reload() {
  service_.reloading();
  {
    const admin::Audit::Acting acting(context_->audit, {"signal", "SIGHUP"});
    conf_.reload();
  }
  host_.reload_certificates();
  if (const auto loaded = host_.reload_acl())
    log_.log(LogLevel::notice, "Loaded {} ACL rules from acl_file", *loaded);
  service_.ready(service_status());
}

// ---------------------------------------------------------------- stop

void NodeProcess::Impl::shut_down() {
  stopping_ = true;
  host_.set_stopping();
  service_.stopping(handover_wait_);
  log_.info("Stopping");
  for (const admin::ListenerInfo& listener : host_.listeners()) {
    options_.say(fmt::format("Stop {} listener on {} successfully.", listener.id, listener.listen_on));
  }
  host_.stop_listeners();
  if (provider_) provider_->withdraw();
  shell_.event([](node::Control& control) { control.shut_down(net::read_clock()); });
  stop_when_quiet(std::chrono::steady_clock::now() + drain_wait);
}

void NodeProcess::Impl::stop_when_quiet(std::chrono::steady_clock::time_point deadline) {
  drain_timer_.expires_after(drain_interval);
  drain_timer_.async_wait([this, deadline](error_code error) {
    if (error) return;
    const std::size_t connections = connections_of(worker_pointers_);
    // The core ends by itself, however long its sessions take.
    const bool late = std::chrono::steady_clock::now() >= deadline;
    const bool waits = !control_->stopped() || ((connections > 0 || links_ > 0) && !late);
    if (waits) return stop_when_quiet(deadline);
    if (connections > 0) log_.warning("Timed out sending DISCONNECT to {} clients", connections);
    stop_threads();
    io_.stop();
  });
}

void NodeProcess::Impl::stop_threads() {
  host_.stop_listeners();
  management_.stop();
  statsd_.stop();
  sinks_.service().stop();
  hooks_.stop();
  mesh_.stop();
  pool_.stop();
  for (const auto& worker : workers_) worker->stop();
  mailbox_.close();
  clock_.stop();
  if (store_) store_->close();
}

NodeProcess::NodeProcess(NodeOptions options, const DataDir& data, LogOutput& log, ProcessRecords& records)
    : impl_(std::make_unique<Impl>(std::move(options), data, log, records)) {}
NodeProcess::~NodeProcess() = default;
Result<void> NodeProcess::start() {
  return impl_->start().map_error([this](const Error& error) { return impl_->with_source(error); });
}
bool NodeProcess::store_is_damaged() const {
  return impl_->is_damaged();
}
std::string NodeProcess::run() {
  return impl_->run();
}

}  // namespace meshmq::server
