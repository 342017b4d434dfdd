#include "server/settings/acl_source.hpp"

#include <algorithm>
#include <filesystem>

#include "access/mosquitto_acl.hpp"
#include "node/access/access_admin.hpp"
#include "server/settings/setting_warnings.hpp"

namespace meshmq::server {

std::string acl_file_or_copy(const config::Access& options) {
  const std::string copy = node::from_inline_acl(options.acl_copy).value_or("");
  const std::string heading = options.acl_file + "\n";
  if (std::error_code error; !copy.starts_with(heading) || std::filesystem::exists(options.acl_file, error))
    return options.acl_file;
  return node::to_inline_acl(copy.substr(heading.size()));
}

std::string effective_acl(const config::Access& options) {
  return options.acl_file_enabled ? acl_file_or_copy(options) : "none";
}

Result<std::string> make_acl_copy(const std::string& path) {
  return access::acl_text(path).map([&](const std::string& text) {
    return text.size() > node::inline_acl_bytes_max ? std::string() : node::to_inline_acl(path + "\n" + text);
  });
}

access::AclFile read_acl(const std::string& path) {
  return path.empty() ? access::parse_acl(access::default_acl(), "default rules")
                      : access::read_acl_file(path);
}

access::AclFile read_acl(const std::string& path, const config::Access& options) {
  access::AclFile file = read_acl(path);
  if (options.acl_strict_patterns && file.errors.empty())
    file.rules = access::with_strict_patterns(*file.rules);
  return file;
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
  if (const std::string path = effective_acl(options_); std::exchange(path_, path) != path)
    had_rules_ = false;
  access::AclFile file = read_acl(path_, options_);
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
  own_rules_ = path_.empty() ? nullptr : file.rules;
  admin_->set_file_acl(file.rules, /*built_in=*/path_.empty());
  if (const std::string warning = unreachable_nomatch(path_, *file.rules, admin_->config().broker);
      !warning.empty())
    log_.warning("{}", warning);
  if (const std::string warning = ineffective_rules(*file.rules); !warning.empty() && path_ != "none")
    log_.warning("{}", warning);
  const std::optional<Copy> former = take_copy();
  if (!path_.empty() && access::is_acl_path(path_)) {
    if (auto copy = make_acl_copy(path_))
      copy_ = {path_, *copy,
               former && former->path == path_ && (former->is_edited || former->value != *copy)};
  }
  if (on_loaded) on_loaded(path_);
  return file.rules->size();
}

}  // namespace meshmq::server
