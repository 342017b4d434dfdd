#include "server/settings/bootstrap_files.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "base/read_all.hpp"
#include "sasl/foreign_hash.hpp"

namespace meshmq::server {

namespace {

constexpr std::size_t bootstrap_megabytes_max = 256;

/// `warnings`: nullptr if the file must exist.
template <class Rows, class Parse>
Result<void> read_bootstrap_file(std::string_view key, const std::string& path, const Parse& parse,
                                 Rows& rows, std::vector<std::string>* warnings) {
  if (path.empty()) return {};
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  const auto bytes = read_at_most(file, bootstrap_megabytes_max, path);
  if (!bytes) return fail(bytes.error().code, fmt::format("{}: {}", key, bytes.error().message));
  if (!file.is_open() || file.bad()) {
    const int code = errno != 0 ? errno : EIO;
    std::string problem = fmt::format("{}: cannot read {}: {}", key, path, std::strerror(code));
    if (code != ENOENT || warnings == nullptr) return fail(Errc::io, std::move(problem));
    warnings->push_back(std::move(problem));
    return {};
  }
  auto parsed = parse(*bytes);
  if (!parsed) return fail(Errc::malformed, fmt::format("{}: {}: {}", key, path, parsed.error().message));
  rows = *std::move(parsed);
  return {};
}

}  // namespace

Result<admin::Bootstrap> read_bootstrap_files(const config::Config& config,
                                              std::vector<std::string>& warnings) {
  const config::Access& keys = config.access;
  const admin::UserImport how{.hashed = keys.users_file_has_hashes, .scheme = config.node.access.import_hash};
  if (const auto known = sasl::check_foreign_scheme(how.scheme); !known)
    return fail(Errc::invalid_argument, "auth.mnesia.import_hash: expected " + known.error().message);
  admin::Bootstrap files{.hashed = how.hashed};
  const auto read_users = [&](std::string_view bytes) { return admin::read_users(bytes, how); };
  auto read =
      read_bootstrap_file("auth.mnesia.bootstrap_file", keys.users_file, read_users, files.users, &warnings);
  if (read)
    read = read_bootstrap_file("management.bootstrap_apps_file", keys.api_keys_file, admin::read_api_keys,
                               files.api_keys, &warnings);
  if (read)
    read =
        read_bootstrap_file("banned.bootstrap_file", keys.bans_file, admin::read_bans, files.bans, nullptr);
  if (read && config.node.access.dynsec)
    read = read_bootstrap_file("auth.dynsec.bootstrap_file", keys.dynsec_file, admin::dynsec::read_file,
                               files.security, &warnings);
  if (!config.node.access.dynsec && !keys.dynsec_file.empty())
    warnings.emplace_back("auth.dynsec.bootstrap_file is not read, because auth.dynsec.enable is false");
  warnings.insert(warnings.end(), files.security.warnings.begin(), files.security.warnings.end());
  if (!read) return tl::unexpected(read.error());
  return files;
}

}  // namespace meshmq::server
