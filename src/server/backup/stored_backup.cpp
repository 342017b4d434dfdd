#include "server/backup/stored_backup.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "compression/crc32.hpp"
#include "node/backup/transfer.hpp"
#include "os/large_file.hpp"
#include "server/disk/data_dir.hpp"
#include "server/upgrade/release.hpp"
#include "store/database.hpp"

namespace meshmq::server {

namespace {

Result<std::uint64_t> size_in_backup(const std::string& path) {
  if (is_missing(path))
    return fail(Errc::not_found, fmt::format("the backup is incomplete: {} is missing", path));
  std::error_code error;
  const std::uint64_t bytes = std::filesystem::file_size(path, error);
  if (error) return fail(Errc::io, fmt::format("cannot read {}: {}", path, error.message()));
  return bytes;
}

Result<std::string> read_backup_metadata(const std::string& path) {
  return size_in_backup(path).and_then([&](std::uint64_t bytes) -> Result<std::string> {
    if (bytes <= node::backup::manifest_bytes_max) return os::read_piece(path, 0, bytes);
    return fail(Errc::malformed, fmt::format("{} is damaged: it is larger than {} MB", path,
                                             node::backup::manifest_bytes_max >> 20));
  });
}

/// Reads a file in order. The last piece fails if the checksum differs.
os::NextPiece checked_pieces(const std::string& path, const node::backup::File& file) {
  return [path, file, crc = std::uint32_t{0}](std::uint64_t offset) mutable -> Result<std::string> {
    Result<std::string> piece = os::read_piece(path, offset, node::backup::piece_bytes(file.bytes, offset));
    if (!piece) return piece;
    crc = compression::extend_crc32(crc, *piece);
    if (offset + piece->size() < file.bytes || crc == file.crc) return piece;
    return fail(Errc::malformed, path + " is damaged (checksum mismatch)");
  };
}

Result<void> verify_backup_file(const std::string& path, const node::backup::File& file) {
  const Result<std::uint64_t> bytes = size_in_backup(path);
  if (!bytes) return tl::unexpected(bytes.error());
  if (*bytes != file.bytes)
    return fail(Errc::malformed,
                fmt::format("{} is damaged: it has {} bytes instead of {}", path, *bytes, file.bytes));
  const os::NextPiece next = checked_pieces(path, file);
  for (std::uint64_t offset = 0; offset < file.bytes;) {
    const Result<std::string> piece = next(offset);
    if (!piece) return tl::unexpected(piece.error());
    offset += piece->size();
  }
  return {};
}

}  // namespace

Result<StoredBackup> StoredBackup::open(const std::string& directory) {
  if (std::error_code error; !std::filesystem::is_directory(directory, error)) {
    return fail(Errc::not_found,
                fmt::format("{}: {}", directory,
                            error ? error.message()
                                  : "a backup is a directory; for an export, use `meshmq_ctl data import`"));
  }
  const std::string path = fmt::format("{}/{}", directory, node::backup::manifest_name);
  const Result<std::string> text = read_backup_metadata(path);
  if (!text) return tl::unexpected(text.error());
  auto decoded = node::backup::Manifest::decode(*text);
  if (!decoded)
    return fail(decoded.error().code, fmt::format("cannot use {}: {}", path, decoded.error().message));
  for (const node::backup::Part& part : decoded->parts) {
    if (const auto written_by = parse_version(part.version);
        !written_by || parse_version(MESHMQ_VERSION) < written_by) {
      return fail(Errc::unsupported, fmt::format("{} ran version {}, which is newer than this one ({})",
                                                 part.node, part.version, MESHMQ_VERSION));
    }
  }
  StoredBackup backup;
  backup.directory_ = directory;
  backup.manifest_ = *std::move(decoded);
  return backup;
}

std::string StoredBackup::path_of(const node::backup::Part& part, std::string_view path) const {
  return fmt::format("{}/{}/{}/{}", directory_, node::backup::parts_directory, part.node, path);
}

Result<node::backup::Inventory> StoredBackup::verify(WallMillis now) const {
  node::backup::Inventory inventory(now);
  for (const node::backup::Part& part : manifest_.parts) {
    for (const node::backup::File& file : part.files) {
      if (auto intact = verify_backup_file(path_of(part, file.path), file); !intact)
        return tl::unexpected(intact.error());
    }
    if (auto counted = count(part, inventory); !counted) return tl::unexpected(counted.error());
  }
  return inventory;
}

Result<void> StoredBackup::count(const node::backup::Part& part, node::backup::Inventory& inventory) const {
  const auto tables =
      store::Database::open_read_only(path_of(part, node::backup::tables_path), store::Contents::tables);
  if (!tables) return tl::unexpected(tables.error());
  const auto journal =
      store::Database::open_read_only(path_of(part, node::backup::journal_path), store::Contents::journal);
  if (!journal) return tl::unexpected(journal.error());
  auto counted =
      inventory.add_journal([&](const node::StoreQuery& query) { return (*journal)->read(query); });
  if (!counted || &part != &manifest_.parts.front()) return counted;
  return inventory.add_tables([&](const node::StoreQuery& query) { return (*tables)->read(query); });
}

Result<cluster::Membership> StoredBackup::membership_of(const node::backup::Part& part) const {
  return read_backup_metadata(path_of(part, node::backup::membership_path))
      .and_then([&](const std::string& image) { return cluster::Membership::restore(image, part.node); });
}

Result<void> StoredBackup::copy(const node::backup::Part& part, const node::backup::File& file,
                                const std::string& to) const {
  return os::write_pieces(to, file.bytes, checked_pieces(path_of(part, file.path), file));
}

}  // namespace meshmq::server
