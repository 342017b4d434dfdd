#pragma once
// Loads the rules of acl_file, at the start and on reload.

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "access/acl_file.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "broker/contract/config.hpp"

namespace meshmq::node {
class AccessAdmin;
}

namespace meshmq::server {

/// The file, or the default rules if `path` is empty.
access::AclFile read_acl(const std::string& path);

/// A warning if a rule of the file keeps acl_nomatch = deny from ever applying; otherwise empty.
std::string unreachable_nomatch(const std::string& path, const broker::AclRules& rules,
                                const broker::Config& zones);

/// Thread rule: the control thread.
class AclSource {
 public:
  AclSource(std::string path, Logger log) : path_(std::move(path)), log_(log) {}

  /// Completes construction. `admin` receives the rules and must outlive the last load().
  void attach(node::AccessAdmin& admin) { admin_ = &admin; }
  /// Reads the file, applies its rules and returns their number. On failure there is a line for each mistake,
  /// and the rules are unchanged.
  Result<std::size_t> load();
  /// Called with the path of rules that have been put in force.
  std::function<void(const std::string&)> on_loaded;
  /// Changes the path; load() must follow.
  void set_path(std::string path) {
    path_ = std::move(path);
    had_rules_ = false;
  }

 private:
  std::string path_;
  bool had_rules_ = false;
  Logger log_;
  node::AccessAdmin* admin_ = nullptr;
};

}  // namespace meshmq::server
