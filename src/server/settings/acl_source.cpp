#include "server/settings/acl_source.hpp"

#include "node/access/access_admin.hpp"

namespace meshmq::server {

access::AclFile read_acl(const std::string& path) {
  return path.empty() ? access::parse_acl(access::default_acl(), "default rules")
                      : access::read_acl_file(path);
}

Result<std::size_t> AclSource::load() {
  access::AclFile file = read_acl(path_);
  // A full disk or an editor has emptied it.
  if (file.errors.empty() && file.rules->empty() && had_rules_)
    file.errors.push_back(path_ + " contains no rules: keeping the previous rules");
  if (!file.errors.empty()) {
    std::string lines;
    for (const std::string& error : file.errors) {
      log_.error("{}", error);
      lines += (lines.empty() ? "" : "\n") + error;
    }
    return fail(Errc::invalid_argument, lines);
  }
  had_rules_ = !file.rules->empty();
  admin_->set_file_acl(file.rules);
  if (on_loaded) on_loaded(path_);
  return file.rules->size();
}

}  // namespace meshmq::server
