#pragma once
// mosquitto's dynamic security, as a replicated member of the authentication chain.

#include <bitset>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "node/access/access_admin.hpp"
#include "node/dynsec/client_rules.hpp"
#include "node/dynsec/table.hpp"

namespace meshmq::node {

/// Every node disconnects its own clients when a row that concerns them changes. admin/dynsec runs the
/// commands. Thread rule: one owner.
class DynamicSecurity final : public ControlPart {
 public:
  /// Of this node, since it started.
  struct Counters {
    std::uint64_t commands = 0;
    std::uint64_t failed = 0;      ///< of them
    std::uint64_t over_limit = 0;  ///< messages, commands and logins that a limit has refused
  };

  DynamicSecurity(AccessAdmin& access, SharedTables& shared, SharedWriter& writer, ControlPorts& ports,
                  Logger log);

  /// Must lead to one respond().
  std::function<void(CommandRequest, Now)> on_commands;
  /// Acknowledges the request, and publishes the response.
  void respond(const CommandRequest& request, std::string_view response, Now now);

  bool enabled() const { return access_.config().access.dynsec; }
  std::unique_ptr<AuthBackend> make_backend(dynsec::Placeholders placeholders,
                                            dynsec::Wildcards wildcards = dynsec::Wildcards::lenient);
  dynsec::Table& table() { return table_; }
  const dynsec::Directory& directory() const { return directory_; }
  Counters& counters() { return counters_; }

  /// Another node is about to join this one's cluster.
  void node_is_joining() { is_being_joined_ = true; }

  void handle(CommandRequest& m, Now now) {
    if (on_commands) on_commands(std::move(m), now);
  }
  void write_rows(Now now) override;
  /// The rows of other nodes are applied after write_rows().
  bool answer_waiting(Now now) override {
    write_rows(now);
    return false;
  }

 private:
  class Backend;
  void note_change(dynsec::Kind kind, std::string_view name, bool is_new);
  void watch_seed(Now now);

  AccessAdmin& access_;
  ControlPorts& ports_;
  const Logger log_;
  dynsec::Directory directory_;
  dynsec::CompiledRoles roles_{directory_};
  dynsec::Table table_;
  Counters counters_;
  std::set<std::pair<dynsec::Kind, std::string>> changed_;
  /// By hash: user names that have connected without an entry. Creating any other client needs no pass over
  /// the connections.
  std::bitset<1 << 16> unknown_users_;
  std::set<std::string, std::less<>> roles_with_placeholders_;
  std::set<std::string, std::less<>> roles_with_leading_wildcards_;
  std::uint64_t seed_ = 0;  ///< the complete seed that applied last
  bool has_answered_ = false;
  bool is_being_joined_ = false;
};

}  // namespace meshmq::node
