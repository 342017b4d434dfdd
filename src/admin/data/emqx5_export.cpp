#include "admin/data/emqx5_export.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "admin/data/tar_archive.hpp"
#include "hocon/reader.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view export_meta_file = "META.hocon";

std::string_view base_name_of(const TarFile& file) {
  return std::string_view(file.path).substr(file.path.rfind('/') + 1);
}

tl::unexpected<Error> not_an_emqx5_export() {
  return fail(Errc::malformed, "the archive is not an EMQX 5 export: it must contain one META.hocon");
}

/// Checks the version, and returns the directory of the export within the archive.
Result<std::string> export_directory(const std::vector<TarFile>& files) {
  if (std::ranges::count(files, export_meta_file, base_name_of) != 1) return not_an_emqx5_export();
  const TarFile& file = *std::ranges::find(files, export_meta_file, base_name_of);
  const auto meta = hocon::read(hocon::File{std::string(export_meta_file), std::string(file.bytes)});
  if (!meta) return tl::unexpected(meta.error());
  const hocon::Value* version = meta->member("version");
  if (version == nullptr || !version->text.starts_with("5.")) {
    return fail(Errc::unsupported,
                fmt::format("META.hocon: the version is '{}', and only exports of EMQX 5 are supported",
                            version == nullptr ? "" : printable(shortened(version->text, 80))));
  }
  return file.path.substr(0, file.path.size() - export_meta_file.size());
}

Result<Emqx5Export> read_export_files(const std::vector<TarFile>& files) {
  const auto directory = export_directory(files);
  if (!directory) return tl::unexpected(directory.error());
  Emqx5Export result;
  for (const TarFile& file : files) {
    const std::string name = printable(shortened(base_name_of(file), 200));
    // macOS adds hidden files to an archive that is packed again.
    if (name == export_meta_file || name.starts_with('.')) continue;
    if (file.path == *directory + "cluster.hocon") {
      result.cluster_hocon = file.bytes;
    } else if (file.path != fmt::format("{}mnesia/{}", *directory, name)) {
      result.skipped.add("files", file.path, "not part of an EMQX 5 export");
    } else if (const auto read = read_emqx5_table(name, file.bytes, result); !read) {
      return fail(read.error().code, fmt::format("mnesia/{}: {}", name, read.error().message));
    }
  }
  return result;
}

}  // namespace

Result<void> check_emqx5_archive(const FileSource& file, std::size_t bytes_max) {
  std::size_t bytes = 0;
  bool has_meta_file = false;
  std::string recent;
  auto read = unpack(file, [&](std::string_view piece) {
    // The name may span two pieces.
    recent.erase(0, recent.size() - std::min(recent.size(), export_meta_file.size())).append(piece);
    has_meta_file = has_meta_file || recent.find(export_meta_file) != std::string::npos;
    bytes += piece.size();
    return bytes <= bytes_max;
  });
  if (bytes > bytes_max)
    return fail(
        Errc::limit_exceeded,
        fmt::format("the archive expands to more than {} bytes (management.max_import_size)", bytes_max));
  if (read && !has_meta_file && bytes > small_file_bytes) return not_an_emqx5_export();
  return read;
}

Result<Emqx5Export> read_emqx5_export(std::string_view archive, std::size_t bytes_max) {
  // Some browsers decompress what they download.
  if (!is_gzip(archive)) return read_tar(archive).and_then(read_export_files);
  return gunzip(archive, bytes_max).and_then([](const std::string& tar) {
    return read_tar(tar).and_then(read_export_files);
  });
}

}  // namespace meshmq::admin
