#pragma once
// The control thread's shell: passes events to node::Control, and its requests to the mesh, the workers and
// the disk.

#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "discovery/provider.hpp"
#include "mesh/mesh.hpp"
#include "net/io/step_meter.hpp"
#include "net/loop/worker_thread.hpp"
#include "node/contract/ports.hpp"
#include "node/control.hpp"
#include "os/system_entropy.hpp"
#include "server/system/work_pool.hpp"

namespace meshmq::server {

class NodeStore;

/// Decides nothing. Events end in a turn: end_of_turn() runs once for all events that came together.
/// Thread rule: the control thread.
class ControlShell final : public node::ControlPorts {
 public:
  /// Makes the image durable; called on the control thread.
  using Save = std::function<void(const std::string& image)>;

  ControlShell(boost::asio::io_context& io, std::span<net::WorkerThread* const> workers, WorkPool& pool,
               Save save);

  /// Second half of construction: `mesh` and `control` must outlive the last event.
  void attach(mesh::Mesh& mesh) { mesh_ = &mesh; }
  void attach(node::Control& control) {
    control_ = &control;
    control.jobs().on_start = [this] { end_turn_soon(); };
  }
  void attach(NodeStore& store) { store_ = &store; }
  /// nullptr: there is no discovery.
  void attach(discovery::Provider* provider) { provider_ = provider; }
  /// Called for each finished operation, always from the loop.
  std::function<void(node::OperationId, Result<void>)> on_operation_done;
  std::function<void(node::OperationId, std::vector<node::QueryReply>)> on_query_done;
  std::function<void(node::OperationId, const cluster::VerifyReport&)> on_verified;
  std::function<void(node::OperationId, const Result<std::string>&)> on_peer_answered;
  std::function<void(const node::PeerCall&, const std::string& question)> on_peer_asks;
  std::function<void()> on_settings_changed;
  std::function<void()> on_event;
  std::function<void()> on_turn_end;
  std::function<void(const std::vector<std::string>& names)> on_traces;

  /// Runs an event and lets its turn end soon, together with what else has come by then.
  template <class Event>
  void event(Event&& run) {
    if (on_event) on_event();
    routine(run);
  }
  /// Like event(), for routine work that an idle node does too.
  template <class Event>
  void routine(Event&& run) {
    run(*control_);
    end_turn_soon();
  }
  void end_turn_soon();
  /// Runs the event loop until it is stopped.
  void run_loop(net::StepMeter& steps);

  // --- node::ControlPorts
  Entropy& entropy() override { return entropy_; }
  void to_worker(node::WorkerIndex worker, node::ToWorker message) override;
  void dial(const std::string& node) override { mesh_->dial(node); }
  void hang_up(const std::string& node) override { mesh_->hang_up(node); }
  bool workers_respond(const std::string& node) const override { return mesh_->workers_respond(node); }
  void call_back(const std::string& node) override;
  void send(const std::string& node, std::string frame) override { mesh_->send(node, frame); }
  bool is_congested(const std::string& node) override {
    return mesh_->is_congested(node, [this] { end_turn_soon(); });
  }
  void save(std::string image) override { save_(image); }
  void store(node::StoreBatch batch) override;
  node::JournalPort* journal_disk() override { return &journal_disk_; }
  void operation_done(node::OperationId operation, Result<void> result) override;
  void query_done(node::OperationId operation, std::vector<node::QueryReply> replies) override;
  void verified(node::OperationId operation, const cluster::VerifyReport& report) override;
  void peer_asks(const node::PeerCall& call, std::string question) override;
  void peer_answered(node::OperationId operation, Result<std::string> answer) override;
  void settings_changed() override;
  void check_password(node::PasswordCheckId id, std::string password,
                      std::vector<std::string> hashes) override;
  void traces_changed(const std::vector<std::string>& names) override {
    if (on_traces) on_traces(names);
  }
  void ask_provider() override {
    if (provider_ != nullptr) provider_->ask();
  }
  void discovery_settled() override {
    if (provider_ != nullptr) provider_->settled();
  }
  void discovery_withdraw() override {
    if (provider_ != nullptr) provider_->withdraw();
  }

 private:
  struct JournalDisk final : node::JournalPort {
    explicit JournalDisk(ControlShell& owner) : shell(owner) {}
    void store(node::StoreBatch batch) override;
    void read(node::StoreQuery query) override;
    void answer(node::ToControl message);
    ControlShell& shell;
  };

  /// Orders share one wake-up of their worker until the iteration ends, or until there are this many.
  static constexpr std::size_t unannounced_max = 16;

  void wake_workers();
  void end_turn_at(TimePoint due);

  boost::asio::io_context& io_;
  boost::asio::steady_timer turn_timer_{io_};
  std::vector<net::WorkerThread*> workers_;
  std::vector<std::size_t> unannounced_ = std::vector<std::size_t>(workers_.size());
  WorkPool& pool_;
  Save save_;
  JournalDisk journal_disk_{*this};
  NodeStore* store_ = nullptr;
  mesh::Mesh* mesh_ = nullptr;
  node::Control* control_ = nullptr;
  discovery::Provider* provider_ = nullptr;
  bool turn_due_ = false;
  bool ending_turn_ = false;
  bool settings_due_ = false;
  os::SystemEntropy entropy_;
};

}  // namespace meshmq::server
