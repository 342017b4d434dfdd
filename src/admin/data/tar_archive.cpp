#include "admin/data/tar_archive.hpp"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <utility>

#include "base/bytes.hpp"
#include "base/printable.hpp"
#include "base/text.hpp"
#include "compression/compression.hpp"

namespace meshmq::admin {

namespace {

constexpr std::size_t tar_block_bytes = 512;

std::string_view up_to_nul(std::string_view field) {
  return field.substr(0, field.find('\0'));
}

std::optional<std::size_t> tar_number(std::string_view field) {
  field = trim(up_to_nul(field));
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(field.begin(), field.end(), number, 8);
  return error == std::errc() && end == field.end() ? std::optional(number) : std::nullopt;
}

struct TarHeader {
  std::string path;
  std::size_t size;
  char type;
};

/// The offsets are those of POSIX ustar.
std::optional<TarHeader> read_tar_header(std::string_view block) {
  std::size_t sum = 0;
  for (std::size_t i = 0; i < block.size(); ++i)
    sum += static_cast<unsigned char>(i >= 148 && i < 156 ? ' ' : block[i]);
  const auto size = tar_number(block.substr(124, 12));
  if (!size || tar_number(block.substr(148, 8)) != sum) return std::nullopt;
  std::string path(up_to_nul(block.substr(345, 155)));
  if (!path.empty()) path += '/';
  path += up_to_nul(block.substr(0, 100));
  return TarHeader{std::move(path), *size, block[156]};
}

std::string_view pax_path(std::string_view records) {
  constexpr std::string_view key = " path=";
  const std::size_t at = records.find(key);
  if (at == std::string_view::npos) return {};
  records.remove_prefix(at + key.size());
  return records.substr(0, records.find('\n'));
}

Result<void> inflate_file(const FileSource& file, const std::function<bool(std::string_view)>& take) {
  Result<std::string> input;
  const auto read = [&](std::uint64_t offset) -> Result<std::string_view> {
    input = file.read(offset, file_piece_bytes);
    if (!input) return tl::unexpected(input.error());
    return std::string_view(*input);
  };
  const auto end = compression::decompress_stream(compression::Format::gzip, read, take);
  if (!end) return tl::unexpected(end.error());
  if (*end == compression::StreamEnd::damaged)
    return fail(Errc::malformed, "the gzip data is damaged or truncated");
  return {};
}

}  // namespace

bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1f\x8b");
}

bool is_tar(std::string_view bytes) {
  return bytes.size() >= tar_block_bytes && read_tar_header(bytes.substr(0, tar_block_bytes));
}

Result<void> unpack(const FileSource& file, const std::function<bool(std::string_view)>& take) {
  for (std::uint64_t offset = 0; offset < file.size; offset += file_piece_bytes) {
    const auto piece = file.read(offset, file_piece_bytes);
    if (!piece) return tl::unexpected(piece.error());
    if (offset == 0 && is_gzip(*piece)) return inflate_file(file, take);
    if (!take(*piece)) break;
  }
  return {};
}

Result<std::string> gunzip(std::string_view bytes, std::size_t bytes_max) {
  const auto read = [bytes](std::uint64_t offset, std::size_t count) {
    return std::string(bytes.substr(offset, count));
  };
  std::string out;
  bool fits = true;
  const auto inflated = inflate_file({"the archive", bytes.size(), read}, [&](std::string_view piece) {
    fits = out.size() + piece.size() <= bytes_max;
    if (fits) out += piece;
    return fits;
  });
  if (!fits)
    return fail(Errc::limit_exceeded, fmt::format("the archive expands to more than {} bytes", bytes_max));
  return inflated.map([&] { return std::move(out); });
}

Result<std::vector<TarFile>> read_tar(std::string_view bytes) {
  std::vector<TarFile> files;
  std::string_view long_path;  // of the next entry
  ByteReader reader(bytes);
  for (std::size_t count = 0; count <= tar_entries_max; ++count) {
    const std::string_view block = reader.bytes(tar_block_bytes);
    if (reader.ok() && block.find_first_not_of('\0') == std::string_view::npos) return files;
    auto header = reader.ok() ? read_tar_header(block) : std::nullopt;
    if (!header) return fail(Errc::malformed, "the tar archive is damaged or truncated");
    if (!long_path.empty()) header->path = std::exchange(long_path, {});
    const std::string_view content = reader.bytes(header->size);
    reader.bytes((tar_block_bytes - header->size % tar_block_bytes) % tar_block_bytes);
    if (header->type == '0' || header->type == '\0') {
      files.push_back({std::move(header->path), content});
    } else if (header->type == 'x' || header->type == 'L') {
      long_path = header->type == 'x' ? pax_path(content) : up_to_nul(content);
    } else if (header->type != '5' && header->type != 'g') {
      return fail(Errc::malformed, printable(shortened(header->path, 200)) + " is not a regular file");
    }
  }
  return fail(Errc::limit_exceeded, fmt::format("the archive has more than {} entries", tar_entries_max));
}

}  // namespace meshmq::admin
