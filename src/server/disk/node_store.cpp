#include "server/disk/node_store.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <utility>

#include "net/io/clock.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "server/disk/data_dir.hpp"
#include "server/disk/former_name.hpp"
#include "store/last_opening.hpp"
#include "store/repair.hpp"

namespace meshmq::server {

namespace {

/// In node::about_store: the new name of the node, as an operator has said.
constexpr const char* heir_note = "heir";

store::CommitOptions commit_options(const config::Config& config) {
  const config::Store& store = config.store;
  using store::SyncPolicy;
  SyncPolicy policy = SyncPolicy::every;
  if (store.sync == "interval") policy = SyncPolicy::interval;
  if (store.sync == "off") policy = SyncPolicy::never;
  return {.sync = policy, .sync_interval = store.sync_interval, .reserve = config.data_dir + "/reserve"};
}

/// Opening a store rewrites files, which the node could not read if they belonged to another user.
Result<void> check_offline_access(const std::string& path, std::string_view command) {
  if (is_missing(path + "/CURRENT")) return fail(Errc::not_found, "no store at " + path);
  if (struct stat status{}; ::stat(path.c_str(), &status) == 0 && status.st_uid != ::geteuid()) {
    return fail(Errc::io, fmt::format("{} belongs to user ID {}: run `meshmq {}` as that user", path,
                                      status.st_uid, command));
  }
  return {};
}

}  // namespace

bool NodeStore::exists(const config::Config& config) {
  std::error_code error;
  return std::filesystem::exists(config.data_dir + "/store", error);
}

Result<std::unique_ptr<NodeStore>> NodeStore::open(const config::Config& config, Logger log) {
  std::unique_ptr<NodeStore> result(new NodeStore(config.data_dir, config.node.name, log));
  const bool known = !is_missing(config.data_dir + "/membership." + config.node.name);
  if (auto opened = result->open(known); !opened) return tl::unexpected<Error>(std::move(opened.error()));
  return result;
}

Result<void> NodeStore::open(bool known) {
  if (store::opened_by_version_without_journal(path_)) {
    if (auto moved = sessions_.set_aside(); !moved) return moved;
  }
  store::keep_files(path_);
  const bool missing = known && is_missing(path_ + "/CURRENT");
  auto opened = store::open_using_reserve(path_, node_, store::Contents::tables,
                                          std::filesystem::path(path_).replace_filename("reserve"));
  if (!opened && opened.error().code == Errc::malformed) return repair(opened.error().message);
  if (opened && may_have(**opened)) {
    database_ = std::move(*opened);
    return missing ? note(fmt::format("the store {} is missing, although {} has used this data directory",
                                      path_, node_))
                   : Result<void>();
  }
  store::forget_kept_files(path_);
  if (!opened) return tl::unexpected<Error>(std::move(opened.error()));
  return fail(
      Errc::refused,
      fmt::format("the store {0} belongs to node {1}, not to {2}. If {1} was renamed to {2}, run `meshmq "
                  "adopt` with this configuration to take over the data. Otherwise use another node.data_dir",
                  path_, (*opened)->owner(), node_));
}

bool NodeStore::may_have(const store::Database& database) const {
  const std::string& owner = database.owner();
  if (owner == node_ || only_address_differs(node_, owner)) return true;
  std::string heir;
  (void)database.for_each(node::about_store, [&](std::string_view key, std::string_view value) {
    if (key == heir_note) heir = value;
  });
  return heir == node_;
}

Result<void> NodeStore::note(const std::string& damage) {
  const node::StoreBatch batch{{node::about_store, node::damage_note, damage}};
  return database_->write({&batch, 1}, store::Sync::yes);
}

Result<std::string> NodeStore::adopt(const config::Config& config) {
  const std::string path = config.data_dir + "/store";
  if (auto allowed = check_offline_access(path, "adopt"); !allowed)
    return tl::unexpected<Error>(allowed.error());
  const auto opened = store::Database::open(path, config.node.name);
  if (!opened) return tl::unexpected<Error>(opened.error());
  const node::StoreBatch batch{{node::about_store, heir_note, config.node.name}};
  if (auto written = (*opened)->write({&batch, 1}, store::Sync::yes); !written)
    return tl::unexpected<Error>(written.error());
  return (*opened)->owner();
}

Result<void> NodeStore::downgrade(const config::Config& config) {
  const std::string directory = config.data_dir + "/sessions";
  if (auto allowed = check_offline_access(directory + "/store", "downgrade"); !allowed) return allowed;
  return SessionDatabase(directory, config.node.name, Logger()).downgrade();
}

Result<void> NodeStore::repair(const std::string& damage) {
  database_.reset();
  const auto repaired = store::repair(path_, node_, damage);
  if (!repaired) return fail(repaired.error().code, damage + "; " + repaired.error().message);
  log_.critical("{}. The damaged store was moved to {}; recovered {} rows and {} sessions into a new one",
                damage, repaired->kept, repaired->rows, repaired->sessions);
  auto opened = store::Database::open(path_, node_);
  if (!opened) return tl::unexpected<Error>(std::move(opened.error()));
  database_ = std::move(*opened);
  return {};
}

Result<void> NodeStore::load(node::Control& control) {
  auto journal = sessions_.load(control, [this](const std::string& damage) { return note(damage); });
  if (!journal) return journal;
  bool complete = true;
  for (const node::StoreArea area : {node::StoreArea::rows, node::StoreArea::sessions, node::about_store}) {
    const auto whole = load(control, area);
    if (!whole) return tl::unexpected<Error>(whole.error());
    complete = complete && *whole;
  }
  if (!former().empty()) {
    log_.warning("Adopted the data of {} as {}", former(), node_);
    if (auto taken = database_->set_owner(node_); !taken) return taken;
  }
  store::forget_kept_files(path_);
  control.loaded(complete, net::read_clock());
  return {};
}

/// False: it had to be repaired on the way.
Result<bool> NodeStore::load(node::Control& control, node::StoreArea area) {
  std::string last;
  const auto visit = [&](std::string_view key, std::string_view value) {
    last = key;
    control.load(area, key, value);
  };
  auto read = database_->for_each(area, visit);
  if (read) return true;
  if (read.error().code != Errc::malformed) return tl::unexpected<Error>(read.error());
  if (auto repaired = repair(read.error().message); !repaired) return tl::unexpected<Error>(repaired.error());
  read = database_->for_each(area, visit, last);
  return read ? Result<bool>(false) : tl::unexpected<Error>(read.error());
}

void NodeStore::begin(const config::Config& config) {
  thread_ = std::make_unique<store::CommitThread>(std::move(database_), commit_options(config), log_);
  sessions_.begin(commit_options(config));
}

void NodeStore::put(node::StoreBatch batch, store::CommitThread::Done done) {
  if (thread_) thread_->put(std::move(batch), std::move(done));
}

void NodeStore::close() {
  if (thread_) thread_->stop();
  sessions_.close();
}

}  // namespace meshmq::server
