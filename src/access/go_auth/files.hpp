#pragma once
// The password file and the ACL file of mosquitto-go-auth.

#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access::go_auth {

/// Errors start with the line.
class Files {
 public:
  Result<void> read_passwords(const std::string& text);
  Result<void> read_acl(const std::string& text);

  /// nullptr: the user is unknown.
  const std::string* hash_of(const std::string& username) const;
  broker::AclRules rules_of(const node::AuthQuestion& question) const;

 private:
  struct Line {
    std::string access;
    std::string filter;
  };

  bool has_passwords_ = false;
  std::map<std::string, std::string> hashes_;
  std::map<std::string, std::vector<Line>> of_users_;
  std::vector<Line> of_everybody_;  ///< patterns, and the topics before the first user
};

}  // namespace meshmq::access::go_auth
