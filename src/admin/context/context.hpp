#pragma once
// The management interfaces' access to the node: sends requests and dispatches their responses.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "admin/context/access_control.hpp"
#include "admin/context/affected_count.hpp"
#include "admin/context/answer.hpp"
#include "admin/context/audit.hpp"
#include "admin/context/configuration.hpp"
#include "admin/context/effect.hpp"
#include "admin/context/host.hpp"
#include "admin/context/sso_counters.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/contract/verify_report.hpp"
#include "exhook/status.hpp"
#include "node/control.hpp"

namespace meshmq::admin {

/// The state of a user import that runs in the background.
struct ImportProgress {
  bool running = true;
  std::size_t total = 0;  ///< passwords to hash
  std::size_t hashed = 0;
  std::size_t stored = 0;  ///< users, once it has finished
};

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
  Context(std::string node_name, node::Control& node_control, Host& node_host, Now node_started);

  node::OperationId await(OperationDone done);
  /// Asks all workers.
  void query(node::QueryKind kind, std::string client_id, Now now, QueryDone done);
  void ask_workers(node::Query query, Now now, QueryDone done);
  /// Runs a command on another node. An error means that the transport failed, not the command.
  void ask_peer(const std::string& node, const RemoteCommand& command, Now now, PeerAnswered done);
  /// The same for any request: docs/wire/call-v1.md.
  void ask_node(const std::string& node, const std::string& question, Now now, NodeAnswered done);
  void peer_answered(node::OperationId id, const Result<std::string>& answer);
  void operation_done(node::OperationId id, Result<void> result);
  /// That of the request being dispatched; an operation that continues later must keep it. Outside of a
  /// request, it only logs.
  std::shared_ptr<Effect> effect() const;
  /// Counts cluster-wide writes. A response waits for the commit if this changed during its request.
  std::uint64_t write_count() const;
  bool has_written_since(std::uint64_t count) const { return write_count() != count; }
  /// For retained and delayed messages, whose rows node::OperatorWrites does not count.
  void note_message_write() { ++message_writes_; }
  /// `done` is called when all running nodes have what this node has written.
  void when_known(Now now, std::function<void()> done);
  void verify(Now now, Verified done);
  void verified(node::OperationId id, const cluster::VerifyReport& report);
  void query_done(node::OperationId id, std::vector<node::QueryReply> replies);
  /// Why this node is not ready for clients; empty if it is ready.
  std::string not_ready_reason() const;
  /// The largest value that each counter has had, this one included.
  std::uint64_t peak(const std::string& counter, std::uint64_t value);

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
