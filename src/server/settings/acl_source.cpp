#include "server/settings/acl_source.hpp"

#include <algorithm>

#include "node/access/access_admin.hpp"

namespace meshmq::server {

access::AclFile read_acl(const std::string& path) {
  if (path.empty()) return access::parse_acl(access::default_acl(), "default rules");
  return access::is_acl_path(path) ? access::read_acl_file(path)
                                   : access::parse_acl(path == "none" ? "" : path, "acl_file");
}

std::string unreachable_nomatch(const std::string& path, const broker::AclRules& rules,
                                const broker::Config& zones) {
  const auto last = std::ranges::find_if(rules, [](const broker::AclRule& rule) {
    return rule.everywhere && rule.who.kind == broker::AclWho::Kind::everybody;
  });
  const auto denies = [](const broker::Config& zone) { return zone.enable_acl && !zone.acl_nomatch_allow; };
  if (path.empty() || last == rules.end() || !last->allow || !zones.in_any_zone(denies)) return {};
  return "acl_nomatch = deny has no effect, because {allow, all} in " +
         (access::is_acl_path(path) ? path : "acl_file") + " matches everything. Remove that rule.";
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
  admin_->set_file_acl(file.rules, /*built_in=*/path_.empty());
  if (const std::string warning = unreachable_nomatch(path_, *file.rules, admin_->config().broker);
      !warning.empty())
    log_.warning("{}", warning);
  if (on_loaded) on_loaded(path_);
  return file.rules->size();
}

}  // namespace meshmq::server
