#pragma once
// Backends of src/access, joined to the chain of the control thread.

#include <set>
#include <string>

#include "config/contract/config.hpp"
#include "node/access/access_admin.hpp"
#include "server/control/control_shell.hpp"
#include "server/system/work_pool.hpp"

namespace meshmq::server {

/// Thread rule: the control thread.
class AuthBackends {
 public:
  AuthBackends(boost::asio::io_context& io, ControlShell& shell, WorkPool& pool, node::Control& control,
               Logger log);

  /// Gives the suspended chain the backends of `config`. Those without a key among `changed` stay, with their
  /// connections and caches. Returns whether an ACL source is affected. After an error, the chain is
  /// unchanged.
  Result<bool> configure(const config::Config& config, const std::set<std::string>& changed);
  /// The same for the backend of the hook servers, which may be nullptr.
  bool replace_hooks(std::unique_ptr<node::AuthBackend> backend);

 private:
  using Made = std::vector<std::pair<std::unique_ptr<node::AuthBackend>, node::OnError>>;
  bool install(const std::vector<std::string>& kept, Made made);
  void answer(node::AuthQuestionId id, const node::AuthAnswer& said);

  boost::asio::io_context& io_;
  ControlShell& shell_;
  node::AccessAdmin& access_;
  node::DynamicSecurity& dynsec_;
  const Logger log_;
  std::vector<std::string> names_;  ///< in the default order, without the hook servers
  std::map<std::string, std::shared_ptr<std::set<std::string>>> key_ids_;  ///< see BackendContext
};

}  // namespace meshmq::server
