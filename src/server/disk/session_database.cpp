#include "server/disk/session_database.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "store/repair.hpp"

namespace meshmq::server {

Result<void> SessionDatabase::set_aside() {
  std::error_code error;
  if (!std::filesystem::exists(path_, error)) return {};
  const std::string directory = std::filesystem::path(path_).parent_path();
  const std::string aside = store::dated_name(directory + ".stale");
  std::filesystem::remove(reserve_, error);
  std::filesystem::rename(directory, aside, error);
  if (error) return fail(Errc::io, fmt::format("cannot rename the stale {}: {}", directory, error.message()));
  log_.warning(
      "{} is stale: a version without durable sessions has since used this data directory. Moved it to {}",
      directory, aside);
  return {};
}

Result<void> SessionDatabase::read(node::Control& control, std::string& last) {
  auto opened = store::open_using_reserve(path_, node_, store::Contents::journal, reserve_);
  if (!opened) return tl::unexpected<Error>(std::move(opened.error()));
  database_ = std::move(*opened);
  // Copies are not read again until they wake, and then their home cannot give another.
  auto copies = database_->for_each(node::StoreArea::replicas, [](std::string_view, std::string_view) {});
  if (!copies) return copies;
  const auto visit = [&](std::string_view key, std::string_view value) {
    last = key;
    control.load(node::StoreArea::journal, key, value);
  };
  return database_->for_each(node::StoreArea::journal, visit, std::string(last));
}

Result<void> SessionDatabase::load(node::Control& control, const NoteDamage& note) {
  store::keep_files(path_);
  std::string last;
  Result<void> result = read(control, last);
  if (!result && result.error().code == Errc::malformed) {
    const std::string damage = result.error().message;
    database_.reset();
    if (auto noted = note(damage); !noted) return noted;
    const auto repaired = store::repair(path_, node_, damage, store::Stamped::no);
    if (!repaired) return fail(repaired.error().code, damage + "; " + repaired.error().message);
    log_.critical(
        "{}. The damaged store was moved to {}; recovered {} rows of sessions and messages into a new one",
        damage, repaired->kept, repaired->sessions);
    result = read(control, last);
  }
  store::forget_kept_files(path_);
  return result;
}

Result<void> SessionDatabase::downgrade() const {
  const auto opened = store::Database::open(path_, node_, store::Contents::journal);
  if (!opened) return tl::unexpected<Error>(opened.error());
  return (*opened)->downgrade();
}

void SessionDatabase::begin(store::CommitOptions options) {
  options.reserve = reserve_;
  options.thread_name = "journal-writer";
  // Freeing rows takes a tenth of this busy thread's time. Larger batches would delay the control thread.
  options.returned_rows_max = 10'000;
  thread_ = std::make_unique<store::CommitThread>(std::move(database_), std::move(options), log_);
}

}  // namespace meshmq::server
