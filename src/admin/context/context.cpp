#include "admin/context/context.hpp"

#include <algorithm>
#include <utility>

#include "node/calls/peer_calls.hpp"
#include "node/tables/operator_writes.hpp"

namespace meshmq::admin {

Context::Context(std::string node_name, node::Control& node_control, Host& node_host, Now node_started)
    : name(std::move(node_name)),
      control(node_control),
      host(node_host),
      started(node_started),
      audit(name, host.records()) {}

node::OperationId Context::await(OperationDone done) {
  const node::OperationId id(++last_);
  operations_.emplace(id, std::move(done));
  return id;
}

void Context::query(node::QueryKind kind, std::string client_id, Now now, QueryDone done) {
  node::Query query;
  query.kind = kind;
  query.client_id = std::move(client_id);
  ask_workers(std::move(query), now, std::move(done));
}

void Context::ask_workers(node::Query query, Now now, QueryDone done) {
  const node::OperationId id(++last_);
  queries_.emplace(id, std::move(done));
  control.query(id, std::move(query), now);
}

void Context::ask_peer(const std::string& node, const RemoteCommand& command, Now now, PeerAnswered done) {
  ask_node(node, encode(command), now, [done = std::move(done)](const Result<std::string>& answer) {
    if (!answer) return done(tl::unexpected<Error>(answer.error()));
    done(decode_answer(*answer));
  });
}

void Context::ask_node(const std::string& node, const std::string& question, Now now, NodeAnswered done) {
  const node::OperationId id(++last_);
  asked_.emplace(id, std::move(done));
  control.calls().ask(id, node, question, now);
}

void Context::peer_answered(node::OperationId id, const Result<std::string>& answer) {
  if (auto waiting = asked_.extract(id)) waiting.mapped()(answer);
}

void Context::operation_done(node::OperationId id, Result<void> result) {
  if (auto waiting = operations_.extract(id)) waiting.mapped()(std::move(result));
}

std::shared_ptr<Effect> Context::effect() const {
  return effect_ ? effect_ : std::make_shared<Effect>(log);
}

std::uint64_t Context::write_count() const {
  return control.operator_writes().count() + message_writes_;
}

void Context::when_known(Now now, std::function<void()> done) {
  control.operator_writes().await(await([done = std::move(done)](const Result<void>&) { done(); }), now);
}

void Context::verify(Now now, Verified done) {
  const node::OperationId id(++last_);
  verifications_.emplace(id, std::move(done));
  control.verify(id, now);
}

void Context::verified(node::OperationId id, const cluster::VerifyReport& report) {
  if (auto waiting = verifications_.extract(id)) waiting.mapped()(report);
}

void Context::query_done(node::OperationId id, std::vector<node::QueryReply> replies) {
  if (auto waiting = queries_.extract(id)) waiting.mapped()(std::move(replies));
}

std::string Context::not_ready_reason() const {
  if (host.stopping()) return "stopping";
  if (control.stats().store_refusing) return "disk writes are failing";
  if (std::string why = control.not_ready_reason(); !why.empty()) return why;
  return access == nullptr ? "" : access->not_ready_reason();
}

std::uint64_t Context::peak(const std::string& counter, std::uint64_t value) {
  return peaks_[counter] = std::max(peaks_[counter], value);
}

}  // namespace meshmq::admin
