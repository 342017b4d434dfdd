#include "admin/operations/setting_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "node/access/inline_acl.hpp"
#include "node/tables/shared_settings.hpp"

namespace meshmq::admin {

namespace {

/// Those that are set.
Result<std::vector<ConfigEntry>> entries_of_group(const Context& context, const std::string& group) {
  std::vector<ConfigEntry> entries = context.configuration->entries();
  // Of a hook server, only the keys that are set are listed.
  const bool has_switch = group.starts_with("exhook.server.") ||
                          std::ranges::count(entries, group + ".enable", &ConfigEntry::key) > 0;
  std::erase_if(entries, [&](const ConfigEntry& entry) {
    return setting_group(entry.key) != group || (entry.source == "default" && entry.key != group);
  });
  if (has_switch && !entries.empty()) return entries;
  return fail(Errc::not_found, group +
                                   " is not a configured listener, backend or hook server, such as "
                                   "listener.tcp.external, auth.http or exhook.server.NAME");
}

/// Tries group after group, and then sets the accepted ones in a single change.
class GroupSelection : public std::enable_shared_from_this<GroupSelection> {
 public:
  GroupSelection(Context& context, const ConfigValues& values, ConfigChanged done)
      : context_(context), groups_(by_setting_group(values)), done_(std::move(done)) {}

  void try_next() {
    context_.control.jobs().start("checking settings", [self = shared_from_this()](Budget&, Now now) {
      self->next_ == self->groups_.size() ? self->apply(now) : self->try_group(now);
      return true;
    });
  }

 private:
  void try_group(Now now) {
    const ConfigValues& group = groups_[next_++];
    ConfigValues values = accepted_;
    values.insert(values.end(), group.begin(), group.end());
    change_cluster_config(
        context_, values, {.dry_run = true}, now,
        [self = shared_from_this(), values, name = setting_group(group.front().first)](const auto& changes) {
          if (!any_refused(changes)) self->accepted_ = values;
          for (const ConfigChange& change : changes) {
            if (change.result == ConfigResult::refused && setting_group(change.key) == name)
              self->refused_.push_back(change);
          }
          self->try_next();
        });
  }

  void apply(Now now) {
    if (accepted_.empty()) return done_(refused_);
    const Audit::Acting acting(context_.audit, author_);
    change_cluster_config(context_, accepted_, {}, now,
                          [self = shared_from_this()](std::vector<ConfigChange> changes) {
                            changes.insert(changes.end(), self->refused_.begin(), self->refused_.end());
                            self->done_(changes);
                          });
  }

  Context& context_;
  const Author author_ = context_.audit.author();
  const std::vector<ConfigValues> groups_;
  const ConfigChanged done_;
  std::size_t next_ = 0;
  ConfigValues accepted_;
  std::vector<ConfigChange> refused_;
};

}  // namespace

Result<ConfigValues> group_switch(const Context& context, const std::string& group, bool enable) {
  return entries_of_group(context, group).map([&](const auto&) {
    return ConfigValues{{group + ".enable", enable ? "true" : "false"}};
  });
}

Result<ConfigValues> group_deletion(Context& context, const std::string& group) {
  const auto entries = entries_of_group(context, group);
  if (!entries) return tl::unexpected(entries.error());
  ConfigValues values;
  for (const ConfigEntry& entry : *entries) {
    if (context.configuration->has_own_value(entry.key)) return ConfigValues{{group + ".enable", "false"}};
  }
  for (const auto& [key, value] : context.control.shared_settings().all()) {
    if (setting_group(key) == group) values.emplace_back(key, "");
  }
  if (values.empty()) values.emplace_back(group + ".enable", "false");
  return values;
}

Result<ConfigValues> acl_file_replacement(std::string_view text) {
  if (text.size() > node::inline_acl_bytes_max) {
    return fail(Errc::limit_exceeded,
                fmt::format("the rules exceed {} KB; set acl_file to the path of a file instead",
                            node::inline_acl_bytes_max / 1024));
  }
  // An unset shell variable must not remove all rules.
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos)
    return fail(Errc::invalid_argument, "the rules are empty; to have none, set acl_file = none");
  return ConfigValues{{"acl_file", node::to_inline_acl(text)}};
}

void test_group(Context& context, const GroupTest& request, Now now,
                const std::function<void(const Result<std::string>&)>& done) {
  if (context.access == nullptr) return done(fail(Errc::unsupported, "this node cannot test settings"));
  if (request.changes.empty()) return context.access->test(request, done);
  change_cluster_config(context, request.changes, {.live = true, .dry_run = true}, now,
                        [&context, request, done](const auto& changes) {
                          if (any_refused(changes))
                            return done(fail(Errc::invalid_argument, describe_refusals(changes)));
                          context.access->test(request, done);
                        });
}

void apply_usable_groups(Context& context, const ConfigValues& values, Now now, const ConfigChanged& done) {
  const auto selection = std::make_shared<GroupSelection>(context, values, done);
  change_cluster_config(context, values, {}, now, [selection, done](const auto& changes) {
    any_refused(changes) ? selection->try_next() : done(changes);
  });
}

}  // namespace meshmq::admin
