#include "server/control/control_shell.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <optional>
#include <utility>

#include "base/block_cache.hpp"
#include "net/io/clock.hpp"
#include "sasl/password_hash.hpp"
#include "server/disk/node_store.hpp"

namespace meshmq::server {

namespace asio = boost::asio;

ControlShell::ControlShell(asio::io_context& io, std::span<net::WorkerThread* const> workers, WorkPool& pool,
                           Save save)
    : io_(io), workers_(workers.begin(), workers.end()), pool_(pool), save_(std::move(save)) {}

void ControlShell::run_loop(net::StepMeter& steps) {
  const BlockCache blocks;
  net::StepMeter::restart();
  while (io_.run_one() != 0) steps.end_step(net::monotonic_us());
}

void ControlShell::end_turn_soon() {
  if (std::exchange(turn_due_, true)) return;
  asio::post(io_, [this] {
    turn_due_ = false;
    const node::Jobs& jobs = control_->jobs();
    net::StepMeter::name_step(jobs.idle() ? "replication and commits" : jobs.next_kind());
    wake_workers();
    ending_turn_ = true;
    if (control_->end_of_turn(net::read_clock())) end_turn_soon();
    ending_turn_ = false;
    if (on_turn_end) on_turn_end();
    if (const auto due = control_->next_turn()) end_turn_at(*due);
    wake_workers();
  });
}

void ControlShell::end_turn_at(TimePoint due) {
  const asio::steady_timer::time_point expiry(due.time_since_epoch());
  if (turn_timer_.expiry() == expiry) return;
  turn_timer_.expires_at(expiry);
  turn_timer_.async_wait([this](boost::system::error_code error) {
    if (!error) end_turn_soon();
  });
}

void ControlShell::wake_workers() {
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    if (std::exchange(unannounced_[i], 0) != 0) workers_[i]->wake();
  }
}

void ControlShell::to_worker(node::WorkerIndex worker, node::ToWorker message) {
  workers_[worker.value]->leave(std::move(message));
  if (++unannounced_[worker.value] == unannounced_max) wake_workers();
  if (!ending_turn_) end_turn_soon();
}

void ControlShell::store(node::StoreBatch batch) {
  store_->put(std::move(batch), [this](node::StoreOutcome outcome) {
    boost::asio::post(io_, [this, outcome = std::move(outcome)]() mutable {
      event([&](node::Control& c) { c.stored(std::move(outcome), net::read_clock()); });
    });
  });
}

void ControlShell::JournalDisk::store(node::StoreBatch batch) {
  shell.store_->sessions().put(std::move(batch), [this](node::StoreOutcome outcome) {
    answer(node::JournalStored{std::move(outcome)});
  });
}

void ControlShell::JournalDisk::read(node::StoreQuery query) {
  shell.store_->sessions().query([this, query = std::move(query)](const store::Database& database) mutable {
    database.read(std::move(query),
                  [this](Result<node::StorePage> page) { answer(node::JournalRead{std::move(page)}); });
  });
}

void ControlShell::JournalDisk::answer(node::ToControl message) {
  boost::asio::post(shell.io_, [this, message = std::move(message)]() mutable {
    shell.event([&](node::Control& c) { c.handle(std::move(message), net::read_clock()); });
  });
}

void ControlShell::operation_done(node::OperationId operation, Result<void> result) {
  asio::post(io_, [this, operation, result = std::move(result)] {
    if (on_operation_done) on_operation_done(operation, result);
  });
}

void ControlShell::call_back(const std::string& node) {
  mesh_->call_back(node, [this, node](const std::optional<mesh::DialError>& failed) {
    event([&](node::Control& control) {
      std::optional<cluster::LinkFailure> failure;
      if (failed) failure = cluster::LinkFailure{failed->error, failed->detail};
      control.called_back(node, failure, net::read_clock());
    });
  });
}

void ControlShell::settings_changed() {
  if (std::exchange(settings_due_, true)) return;
  asio::post(io_, [this] {
    settings_due_ = false;
    if (on_settings_changed) on_settings_changed();
  });
}

void ControlShell::check_password(node::PasswordCheckId id, std::string password,
                                  std::vector<std::string> hashes) {
  const auto fits = std::make_shared<bool>(false);
  pool_.run_check(
      [fits, password = std::move(password), hashes = std::move(hashes)] {
        *fits = std::any_of(hashes.begin(), hashes.end(),
                            [&](const std::string& hash) { return sasl::password_fits(hash, password); });
      },
      [this, id, fits] { event([&](node::Control& control) { control.password_checked(id, *fits); }); });
}

void ControlShell::query_done(node::OperationId operation, std::vector<node::QueryReply> replies) {
  asio::post(io_, [this, operation, replies = std::move(replies)]() mutable {
    net::StepMeter::name_step("a report of the workers");
    if (on_query_done) on_query_done(operation, std::move(replies));
  });
}

void ControlShell::verified(node::OperationId operation, const cluster::VerifyReport& report) {
  asio::post(io_, [this, operation, report] {
    if (on_verified) on_verified(operation, report);
  });
}

void ControlShell::peer_asks(const node::PeerCall& call, std::string question) {
  asio::post(io_, [this, call, question = std::move(question)] {
    net::StepMeter::name_step("a request of another node");
    if (on_peer_asks) on_peer_asks(call, question);
  });
}

void ControlShell::peer_answered(node::OperationId operation, Result<std::string> answer) {
  asio::post(io_, [this, operation, answer = std::move(answer)] {
    if (on_peer_answered) on_peer_answered(operation, answer);
  });
}

}  // namespace meshmq::server
