#include "store/last_opening.hpp"

#include <filesystem>
#include <fstream>
#include <utility>

#include "store/confirmed.hpp"

namespace meshmq::store {

namespace {

/// RocksDB writes an OPTIONS file each time it opens a database.
std::string newest_options_file(const std::string& path) {
  std::string newest;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with("OPTIONS-") || entry.path().has_extension()) continue;
    if (std::pair(name.size(), name) > std::pair(newest.size(), newest)) newest = name;
  }
  return path + "/" + newest;
}

}  // namespace

/// That version writes no marker, and sequence numbers cannot distinguish its writes from those before a
/// crash. It is recognized by a RocksDB default that database_options() overrides.
bool opened_by_version_without_journal(const std::string& path) {
  if (Confirmed::read(path)) return false;
  std::ifstream file(newest_options_file(path));
  for (std::string word; file >> word;) {
    if (word == "max_bgerror_resume_count=2147483647") return true;
  }
  return false;
}

}  // namespace meshmq::store
