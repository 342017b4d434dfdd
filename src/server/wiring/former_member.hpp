#pragma once
// The name that a node had before, among the members of its cluster.

#include <string>

#include "admin/context/context.hpp"
#include "base/log.hpp"
#include "server/wiring/control_shell.hpp"

namespace meshmq::server {

/// The data of the former name are here, so it leaves the cluster when the others have been met. If it runs
/// all the same, somebody has copied them. Thread rule: the control thread.
class FormerMember {
 public:
  FormerMember(ControlShell& shell, Logger log) : shell_(shell), log_(log) {}

  /// Empty: the node has had no other name.
  const std::string& name() const { return name_; }
  void set_name(std::string name) { name_ = std::move(name); }
  void tick(admin::Context& context);

 private:
  ControlShell& shell_;
  const Logger log_;
  std::string name_;
};

}  // namespace meshmq::server
