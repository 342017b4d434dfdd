#include "server/backup/restore.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <csignal>

#include "admin/context/rfc3339.hpp"
#include "net/io/clock.hpp"
#include "node/backup/transfer.hpp"
#include "server/backup/restore_target.hpp"
#include "server/backup/stored_backup.hpp"
#include "server/disk/membership_file.hpp"
#include "server/system/unpredictable.hpp"
#include "server/upgrade/release_record.hpp"
#include "store/database.hpp"

namespace meshmq::server {

namespace {

/// Which part this machine gets, and as what.
struct RestorePlan {
  const node::backup::Part* part = nullptr;
  std::string name;
  node::backup::NewNames names;
  bool is_copy = false;
};

Result<RestorePlan> plan_restore(const node::backup::Manifest& manifest, const RestoreOptions& options,
                                 const std::string& name) {
  auto names = node::backup::parse_new_names(options.renames, manifest);
  if (!names) return tl::unexpected(names.error());
  std::string source = options.from.value_or(manifest.parts.size() == 1 ? manifest.parts.front().node : name);
  if (!names->empty()) {
    const auto own = std::ranges::find_if(*names, [&](const auto& one) { return one.second == name; });
    if (own == names->end())
      return fail(Errc::invalid_argument,
                  fmt::format("--rename: no node gets the name {}, which is this node.name", name));
    source = own->first;
  }
  if (source != name) names->emplace(source, name);
  if (const node::backup::Part* part = manifest.find(source))
    return RestorePlan{part, name, *names, options.copy};
  const char* remedy = options.copy ? "Choose one with --from NODE"
                       : std::ranges::count(manifest.absent, name) != 0
                           ? "This member was not running: start it with an empty data directory"
                           : "Set node.name to one of them, or list all new names with --rename OLD=NEW,...";
  return fail(Errc::not_found, fmt::format("the backup has no node {}, only {}. {}", source,
                                           fmt::join(manifest.nodes(), ", "), remedy));
}

Result<void> verify_and_describe(const StoredBackup& backup) {
  const auto inventory = backup.verify(net::read_clock().wall);
  if (!inventory) return tl::unexpected(inventory.error());
  fmt::print("The backup of {} is intact.\n", admin::format_rfc3339(backup.manifest().taken_at));
  for (const node::backup::Part& part : backup.manifest().parts)
    fmt::print("node {}: version {}, {:.1f} MB\n", part.node, part.version,
               node::backup::megabytes(part.bytes()));
  for (const std::string& name : backup.manifest().absent) fmt::print("node {}: was not running\n", name);
  fmt::print("{}", inventory->text());
  std::fflush(stdout);
  if (const std::size_t expired = inventory->expired_sessions(); expired != 0)
    fmt::print(stderr,
               "warning: {} sessions have expired since the backup; a restored node discards them with their "
               "messages\n",
               expired);
  return {};
}

Result<void> restore_databases(const DataDir& data, const RestorePlan& plan, cluster::ClusterId cluster_id) {
  const auto tables = store::Database::open(data.path() + "/" + node::backup::tables_path, plan.name);
  if (!tables) return tl::unexpected(tables.error());
  record_opened_store(data, Logger());
  const auto opened = store::Database::open(data.path() + "/" + node::backup::journal_path, plan.name,
                                            store::Contents::journal);
  if (!opened) return tl::unexpected(opened.error());
  store::Database& journal = **opened;
  return node::backup::restore_journal(
             plan.part->node, plan.names, cluster_id,
             [&](const node::StoreQuery& query) { return journal.read(query); },
             [&](const node::StoreBatch& batch) {
               return journal.write({&batch, 1}, store::Sync::no);
             })
      .and_then([&] { return journal.sync(); })
      .and_then([&] { return (*tables)->set_owner(plan.name); });
}

Result<cluster::ClusterId> restore_membership(const StoredBackup& backup, const RestorePlan& plan,
                                              const DataDir& data) {
  const MembershipFile file(data, plan.name, Logger());
  if (plan.is_copy) {
    const cluster::ClusterId own(unpredictable());
    return file.detach_from(plan.part->node, own.value).map([&](const std::string&) { return own; });
  }
  return backup.membership_of(*plan.part).and_then([&](cluster::Membership members) {
    if (!plan.names.empty())
      members = node::backup::renamed_cluster(members, plan.names, backup.manifest().taken_at);
    return file.save(members.image()).map([&] { return members.id(); });
  });
}

Result<void> restore_part(const StoredBackup& backup, const RestorePlan& plan, const DataDir& data) {
  for (const node::backup::File& file : plan.part->files) {
    if (file.path == node::backup::membership_path) continue;
    if (auto copied = backup.copy(*plan.part, file, fmt::format("{}/{}", data.path(), file.path)); !copied)
      return copied;
  }
  return restore_membership(backup, plan, data).and_then([&](cluster::ClusterId id) {
    return restore_databases(data, plan, id);
  });
}

void print_restored(const node::backup::Manifest& manifest, const RestorePlan& plan,
                    const std::string& data_dir) {
  fmt::print("Restored {}{} into {}.\n", plan.part->node,
             plan.name == plan.part->node ? "" : " as " + plan.name, data_dir);
  if (plan.is_copy)
    return fmt::print("It will start as a copy: outside its cluster, with sinks and bridges stopped.\n");
  if (manifest.parts.size() > 1)
    fmt::print("Restore the other nodes from the same backup before you start any of them.\n");
  if (plan.names.empty() && !manifest.absent.empty())
    fmt::print("Start these members with empty data directories, or remove them: {}\n",
               fmt::join(manifest.absent, ", "));
}

}  // namespace

Result<void> check_backup(const RestoreOptions& options) {
  return StoredBackup::open(options.directory).and_then(verify_and_describe);
}

Result<void> restore_backup(const RestoreOptions& options, const config::Config& config) {
  std::signal(SIGXFSZ, SIG_IGN);
  const Result<StoredBackup> backup = StoredBackup::open(options.directory);
  if (!backup) return tl::unexpected(backup.error());
  const Result<RestorePlan> plan = plan_restore(backup->manifest(), options, config.node.name);
  if (!plan) return tl::unexpected(plan.error());
  const auto fill = [&](const DataDir& data) { return restore_part(*backup, *plan, data); };
  return check_restore_target(config.data_dir)
      .and_then([&] { return verify_and_describe(*backup); })
      .and_then([&] { return fill_restore_target(config.data_dir, fill); })
      .map([&] { print_restored(backup->manifest(), *plan, config.data_dir); });
}

}  // namespace meshmq::server
