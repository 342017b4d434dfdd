#pragma once
// A node without peers, for tests of those who serve operators: its two workers are answered for by the test.

#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/context.hpp"
#include "base/seeded_entropy.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"
#include "node/control.hpp"
#include "node/queues/messages.hpp"

namespace meshmq::admin::testing {

/// Keeps what is written in memory.
class TestRecords final : public Records {
 public:
  std::vector<LogHandler> log_handlers() const override { return handlers; }
  void set_primary_level(LogLevel level) override { primary = level; }
  bool set_handler_level(std::string_view id, LogLevel level) override {
    for (LogHandler& handler : handlers) {
      if (handler.id == id) handler.level = level;
    }
    return find(id);
  }
  bool start_handler(std::string_view id, bool on) override {
    for (LogHandler& handler : handlers) {
      if (handler.id == id) handler.started = on;
    }
    return find(id);
  }
  std::string trace_path(std::string_view name) const override { return "/traces/" + std::string(name); }
  std::uint64_t trace_bytes(std::string_view) const override { return trace.size(); }
  Result<std::string> read_trace(std::string_view, std::uint64_t position, std::size_t count) const override {
    return position >= trace.size() ? std::string() : trace.substr(position, count);
  }
  void write_audit(const std::string& line) override { audit += line; }

  LogLevel primary = LogLevel::warning;
  std::vector<LogHandler> handlers = {{"file", LogLevel::warning, "/log/meshmq.log", true}};
  std::string trace;
  std::string audit;

 private:
  bool find(std::string_view id) const { return !handlers.empty() && handlers.front().id == id; }
};

class ContextTest : public ::testing::Test, public node::ControlPorts, public Host {
 protected:
  SeededEntropy seeded{1};
  Entropy& entropy() override { return seeded; }
  ContextTest() {
    config_.name = "meshmq@127.0.0.1";
    config_.workers = 2;
    control_.emplace(config_, "", 1, routes_, *this, Logger(), 5, now_);
    context_.emplace(config_.name, *control_, *this, now_);
  }

  /// Lets answers of the control core and of the workers find their way.
  void settle() {
    do {
      while (!queue_.empty()) {
        const auto next = std::move(queue_.front());
        queue_.pop_front();
        next();
        if (after_step_) after_step_();
      }
      (void)control_->end_of_turn(now_);
      if (after_step_) after_step_();
    } while (!queue_.empty() || !control_->jobs().idle());
  }
  void pass(Duration time) {
    now_.mono += time;
    now_.wall += time.count();
  }
  void subscribe(const std::string& filter) {
    control_->handle(node::SubscribeRequest{node::WorkerIndex(0), 1, {{filter, true, true}}}, now_);
    for (int i = 0; i < 3; ++i) (void)control_->end_of_turn(now_);
  }
  void retain(const std::string& topic) {
    control_->handle(
        node::RetainRequest{mqtt::Message::make({.topic = topic, .payload = "x", .retain = true})}, now_);
  }

  std::function<void()> after_step_;
  node::QueryReply worker_replies_[2];
  std::vector<mqtt::MessagePtr> published_;
  std::vector<node::Query> changes_;  ///< subscribe and unsubscribe; the client `known` is on worker 1
  std::optional<cluster::VerifyReport> verify_report_;  ///< instead of what the cluster finds
  std::vector<std::string> dialled_;
  std::vector<ListenerInfo> listeners_;
  std::vector<CertificateReload> certificate_reloads_;
  Result<std::size_t> acl_reload_ = 4;
  SystemLoad load_;
  RuntimeInfo runtime_;
  bool stopping_ = false;
  LogLevel log_level_ = LogLevel::warning;
  TestRecords records_;
  Now now_{TimePoint(Duration(10'000)), 1'700'000'000'000};
  std::optional<node::Control> control_;
  std::optional<Context> context_;

 private:
  static void select(const node::Query& query, node::QueryReply& reply) {
    const auto keep = [&](auto& rows, const auto& wants) {
      std::erase_if(rows, [&](const auto& row) {
        return (!query.client_id.empty() && row.client_id != query.client_id) || (wants && !wants(row));
      });
    };
    keep(reply.clients, query.selection->wants_client);
    keep(reply.subscriptions, query.selection->wants_subscription);
    reply.progress.complete = true;
  }

  // --- node::ControlPorts
  void to_worker(node::WorkerIndex worker, node::ToWorker message) override {
    if (const auto* publish = get_if<node::PublishRequest>(&message)) {
      published_.push_back(publish->message);
      if (const node::Token token = publish->token; token != 0)
        queue_.push_back([this, token] { control_->handle(node::PublishDone{token}, now_); });
    }
    if (const auto* queues = get_if<node::ToWorkerQueues>(&message)) answer_backlog(*queues->command);
    const auto* query = get_if<node::Query>(&message);
    if (query == nullptr) return;
    queue_.push_back([this, worker, query = *query] {
      node::QueryReply reply = worker_replies_[worker.value];
      reply.query = query.query;
      reply.worker = worker;
      if (query.selection) select(query, reply);
      const bool changes =
          query.kind == node::QueryKind::subscribe || query.kind == node::QueryKind::unsubscribe;
      if (changes) changes_.push_back(query);
      reply.done =
          (changes || query.kind == node::QueryKind::kick) && query.client_id == "known" && worker.value == 1;
      control_->handle(std::make_unique<node::QueryReply>(std::move(reply)), now_);
    });
  }
  void answer_backlog(const node::QueueCommand& command) {
    const auto* asked = std::get_if<node::AskBacklog>(&command.what);
    if (asked == nullptr) return;
    const auto report =
        std::make_shared<node::QueueReport>(node::QueueReport{node::BacklogAnswered{asked->operation, {}}});
    queue_.push_back([this, report] { control_->handle(node::ToControlQueues{report}, now_); });
  }
  void dial(const std::string& node) override { dialled_.push_back(node); }
  void hang_up(const std::string&) override {}
  void send(const std::string&, std::string) override {}
  void store(node::StoreBatch) override {
    queue_.push_back([this] { control_->stored({}, now_); });
  }
  void save(std::string) override {}
  void operation_done(node::OperationId operation, Result<void> result) override {
    queue_.push_back([this, operation, result] { context_->operation_done(operation, result); });
  }
  void query_done(node::OperationId operation, std::vector<node::QueryReply> replies) override {
    queue_.push_back([this, operation, replies] { context_->query_done(operation, replies); });
  }
  void peer_answered(node::OperationId operation, Result<std::string> answer) override {
    queue_.push_back([this, operation, answer] { context_->peer_answered(operation, answer); });
  }
  void verified(node::OperationId operation, const cluster::VerifyReport& report) override {
    queue_.push_back([this, operation, report = verify_report_.value_or(report)] {
      context_->verified(operation, report);
    });
  }

  // --- Host
  Result<std::size_t> reload_acl() override { return acl_reload_; }
  void offload(std::function<void()> work, std::function<void()> done) override {
    work();
    queue_.push_back(std::move(done));
  }
  std::vector<CertificateReload> reload_certificates() override { return certificate_reloads_; }
  std::string_view version() const override { return "1.2.3"; }
  bool stopping() const override { return stopping_; }
  std::vector<ListenerInfo> listeners() const override { return listeners_; }
  Result<void> stop_listener(std::string_view id) override {
    if (id == "mqtt:tcp:external") return {};
    return fail(Errc::not_found, "");
  }
  Result<void> start_listener(std::string_view id) override {
    if (id == "mqtt:ws:external") return {};
    if (id == "mqtt:tcp:external") return fail(Errc::already_exists, "the listener is already running");
    return fail(Errc::not_found, "");
  }
  Result<void> restart_listener(std::string_view id) override {
    if (id == "mqtt:tcp:external") return fail(Errc::already_exists, "address in use");
    return fail(Errc::not_found, "");
  }
  RuntimeInfo runtime() const override {
    RuntimeInfo info = runtime_;
    info.load1 = 1.294;
    return info;
  }
  SystemLoad system_load() const override { return load_; }
  LogLevel log_level() const override { return log_level_; }
  void set_log_level(LogLevel level) override { log_level_ = level; }
  Records& records() override { return records_; }

  node::Config config_;
  cluster::RouteTable routes_;
  std::deque<std::function<void()>> queue_;
};

}  // namespace meshmq::admin::testing
