#pragma once
// meshmq_ctl: asks a running node to carry out an operator's command.

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "mesh/rpc_connection.hpp"

namespace meshmq::ctl {

/// Exit statuses beyond those of the command itself (admin::Outcome: 0 done, 1 refused, 2 usage).
inline constexpr int usage_error = 2;
inline constexpr int unreachable = 3;

struct CtlRequest {
  mesh::RpcTarget target;
  std::string tls_file = {};  ///< node.ssl_dist_optfile, where nodes speak TLS
  std::vector<std::string> words = {};
  bool json = false;
  bool table = false;
  std::string note = {};  ///< what could not be found out about the node: said if it does not answer
};

/// The program is to end at once: help was printed, or what is wrong.
struct ExitStatus {
  int code = 0;
};

/// Who to ask: the node that runs in --data-dir; the one that --node names, wherever it is; otherwise the
/// one on this machine whose configuration is --config or that of the package. Complains on standard error.
std::variant<CtlRequest, ExitStatus> parse_request(int argc, const char* const* argv);

struct NodeAnswer {
  int status = 0;
  std::string text;
};
/// Says `words` to the node. Nothing: it has been told on standard error why.
std::optional<NodeAnswer> call_node(const CtlRequest& request, const std::vector<std::string>& words);

/// Asks and prints. Returns the exit status.
int ask(const CtlRequest& request);
/// The same for `--table`.
int ask_for_table(CtlRequest request);
/// After one node's listing: tells on standard error how to list the cluster, if there is one.
void hint_at_other_nodes(CtlRequest request);

/// `support-bundle FILE`. Returns the exit status.
int save_bundle(const CtlRequest& request);

/// `data backup DIR`. Returns the exit status.
int take_backup(const CtlRequest& request);

/// `data import mqtt://...`: reads the messages here and gives them to the node. Returns the exit status.
int import_from_broker(const CtlRequest& request);

}  // namespace meshmq::ctl
