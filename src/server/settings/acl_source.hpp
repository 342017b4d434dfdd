#pragma once
// Loads the rules of acl_file, at the start and on reload.

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "access/acl_file.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "broker/contract/config.hpp"
#include "config/contract/access_options.hpp"

namespace meshmq::node {
class AccessAdmin;
}

namespace meshmq::server {

/// The value of acl_file, or the cluster's copy if this node lacks that file.
std::string acl_file_or_copy(const config::Access& options);
/// The same, or `none` if the file is disabled.
std::string effective_acl(const config::Access& options);
/// The value of cluster.acl_copy for a file; empty if it is too large. Fails if it cannot be read.
Result<std::string> make_acl_copy(const std::string& path);
/// The file, or the default rules if `path` is empty.
access::AclFile read_acl(const std::string& path);
/// Reads the ACL as it is enforced, with acl_strict_patterns applied.
access::AclFile read_acl(const std::string& path, const config::Access& options);

/// A warning if a rule of the file keeps acl_nomatch = deny from ever applying; otherwise empty.
std::string unreachable_nomatch(const std::string& path, const broker::AclRules& rules,
                                const broker::Config& zones);

/// Thread rule: the control thread.
class AclSource {
 public:
  AclSource(config::Access options, Logger log) : options_(std::move(options)), log_(log) {}

  /// Completes construction. `admin` receives the rules and must outlive the last load().
  void attach(node::AccessAdmin& admin) { admin_ = &admin; }
  /// Reads the file, applies its rules and returns their number. On failure there is a line for each mistake,
  /// and the rules are unchanged.
  Result<std::size_t> load();
  /// Called with the path of rules that have been put in force.
  std::function<void(const std::string&)> on_loaded;
  /// The rules in force; nullptr for the default ones.
  broker::AclRulesPtr own_rules() const { return own_rules_; }
  /// load() must follow.
  void configure(const config::Access& options) { options_ = options; }
  struct Copy {
    std::string path;
    std::string value;       ///< for cluster.acl_copy
    bool is_edited = false;  ///< it differs from an earlier load that was not taken
  };
  /// Once after each load of a file.
  std::optional<Copy> take_copy() { return std::exchange(copy_, {}); }

 private:
  config::Access options_;
  std::string path_;
  broker::AclRulesPtr own_rules_;
  std::optional<Copy> copy_;
  bool had_rules_ = false;
  Logger log_;
  node::AccessAdmin* admin_ = nullptr;
};

}  // namespace meshmq::server
