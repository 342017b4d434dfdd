#pragma once
// The management interfaces' access to the node: sends requests and dispatches their responses.

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/access_control.hpp"
#include "admin/context/affected_count.hpp"
#include "admin/context/answer.hpp"
#include "admin/context/audit.hpp"
#include "admin/context/configuration.hpp"
#include "admin/context/effect.hpp"
#include "admin/context/host.hpp"
#include "admin/context/import_progress.hpp"
#include "admin/context/sso_counters.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/verify_report.hpp"
#include "exhook/status.hpp"
#include "node/control.hpp"

namespace meshmq::admin {

class BackupFiles;
class Diagnostics;

struct Defaults {
  struct Pair {
    std::string id{};  ///< empty: there is none
    std::string secret{};
  };
  Pair application{};                                  ///< management.default_application.*
  Pair user{};                                         ///< dashboard.default_user.*
  bool remote_management = false;                      ///< a management listener is not on a loopback address
  std::vector<std::string> zone_names = {"external"};  ///< by number
  bool hides_v4_from_exporter = false;
};

/// Matches responses of node::Control to their requests by OperationId, which only this class assigns. The
/// owner forwards the calls of node::ControlPorts (operation_done(), query_done(), verified(),
/// peer_answered()), but never from within a call into node::Control. Thread rule: one owner, the control
/// thread.
class Context {
 public:
  using OperationDone = std::function<void(Result<void>)>;
  using Verified = std::function<void(const cluster::VerifyReport&)>;
  using PeerAnswered = std::function<void(const Result<Answer>&)>;
  using NodeAnswered = std::function<void(const Result<std::string>&)>;
  using QueryDone = std::function<void(std::vector<node::QueryReply>)>;

  /// `node_name` is this node's; `node_control` and `node_host` must outlive the context.
  Context(std::string node_name, node::Control& node_control, Host& node_host, Now node_started)
      : name(std::move(node_name)),
        control(node_control),
        host(node_host),
        started(node_started),
        audit(name, host.records()) {}

  node::OperationId await(OperationDone done) {
    const node::OperationId id(++last_);
    operations_.emplace(id, std::move(done));
    return id;
  }
  /// Asks all workers.
  void query(node::QueryKind kind, std::string client_id, Now now, QueryDone done) {
    node::Query query;
    query.kind = kind;
    query.client_id = std::move(client_id);
    ask_workers(std::move(query), now, std::move(done));
  }
  void ask_workers(node::Query query, Now now, QueryDone done) {
    const node::OperationId id(++last_);
    queries_.emplace(id, std::move(done));
    control.query(id, std::move(query), now);
  }
  /// Runs a command on another node. An error means that the transport failed, not the command.
  void ask_peer(const std::string& node, const RemoteCommand& command, Now now, PeerAnswered done) {
    ask_node(node, encode(command), now, [done = std::move(done)](const Result<std::string>& answer) {
      if (!answer) return done(tl::unexpected<Error>(answer.error()));
      done(decode_answer(*answer));
    });
  }
  /// The same for any request: docs/wire/call-v1.md.
  void ask_node(const std::string& node, const std::string& question, Now now, NodeAnswered done) {
    const node::OperationId id(++last_);
    asked_.emplace(id, std::move(done));
    control.calls().ask(id, node, question, now);
  }
  void peer_answered(node::OperationId id, const Result<std::string>& answer) {
    if (auto waiting = asked_.extract(id)) waiting.mapped()(answer);
  }
  void operation_done(node::OperationId id, Result<void> result) {
    if (auto waiting = operations_.extract(id)) waiting.mapped()(std::move(result));
  }
  /// That of the request being dispatched; an operation that continues later must keep it. Outside of a
  /// request, it only logs.
  std::shared_ptr<Effect> effect() const { return effect_ ? effect_ : std::make_shared<Effect>(log); }
  /// Counts cluster-wide writes. A response waits for the commit if this changed during its request.
  std::uint64_t write_count() const { return control.operator_writes().count() + message_writes_; }
  bool has_written_since(std::uint64_t count) const { return write_count() != count; }
  /// For retained and delayed messages, whose rows node::OperatorWrites does not count.
  void note_message_write() { ++message_writes_; }
  /// `done` is called when all running nodes have what this node has written.
  void when_known(Now now, std::function<void()> done) {
    control.operator_writes().await(await([done = std::move(done)](const Result<void>&) { done(); }), now);
  }
  void verify(Now now, Verified done) {
    const node::OperationId id(++last_);
    verifications_.emplace(id, std::move(done));
    control.verify(id, now);
  }
  void verified(node::OperationId id, const cluster::VerifyReport& report) {
    if (auto waiting = verifications_.extract(id)) waiting.mapped()(report);
  }
  void query_done(node::OperationId id, std::vector<node::QueryReply> replies) {
    if (auto waiting = queries_.extract(id)) waiting.mapped()(std::move(replies));
  }
  /// Why this node is not ready for clients; empty if it is ready.
  std::string not_ready_reason() const {
    if (host.stopping()) return "stopping";
    if (control.stats().store_refusing) return "disk writes are failing";
    if (std::string why = control.not_ready_reason(); !why.empty()) return why;
    return access == nullptr ? "" : access->not_ready_reason();
  }
  /// The largest value that each counter has had, this one included.
  std::uint64_t peak(const std::string& counter, std::uint64_t value) {
    return peaks_[counter] = std::max(peaks_[counter], value);
  }

  Logger log{};
  /// The configured accounts of the management API, which stored ones override.
  Defaults defaults{};
  /// Kept current by the owner.
  exhook::Status hook_servers{};
  /// Set once single sign-on has been enabled.
  std::optional<SsoCounters> sso_logins{};
  /// The last one on this node.
  std::optional<ImportProgress> background_import{};

  /// nullptr if not set.
  Configuration* configuration = nullptr;
  AccessControl* access = nullptr;
  Diagnostics* diagnostics = nullptr;
  /// nullptr: this node keeps no exported files.
  BackupFiles* backups = nullptr;
  /// Tells a node that is no member to join this one, within the time limit. It may be empty.
  std::function<void(const std::string& node, Duration limit, OperationDone)> invite;
  /// Above node.memory_mark, the first of these listings runs; calling another one resumes it.
  std::deque<std::function<void()>> large_listings{};
  CountAllowance counts{};
  /// The latest creation time that this node has given to an ACL rule.
  WallMillis newest_acl_rule = 0;

  const std::string name;
  node::Control& control;
  Host& host;
  const Now started;
  Audit audit;  ///< shared by all management interfaces

 private:
  friend class EffectScope;

  std::shared_ptr<Effect> effect_;
  std::uint64_t last_ = 0;
  std::uint64_t message_writes_ = 0;
  std::map<node::OperationId, OperationDone> operations_;
  std::map<node::OperationId, QueryDone> queries_;
  std::map<node::OperationId, Verified> verifications_;
  std::map<node::OperationId, NodeAnswered> asked_;
  std::map<std::string, std::uint64_t> peaks_;
};

}  // namespace meshmq::admin
