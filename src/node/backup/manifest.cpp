#include "node/backup/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "compression/compression.hpp"

namespace meshmq::node::backup {

namespace {

constexpr std::string_view manifest_magic = "meshmq-backup";
constexpr unsigned manifest_format = 1;
/// Bounds sizes and times, so that their sums cannot overflow.
constexpr std::uint64_t manifest_number_max = std::uint64_t{1} << 43;

std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return taken;
}

template <class Number>
bool take_number(std::string_view& line, Number& number, int base = 10) {
  const std::string_view word = take_until(line, ' ');
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number, base);
  return error == std::errc() && end == word.data() + word.size() &&
         std::cmp_less(number, manifest_number_max) && std::cmp_greater_equal(number, 0);
}

bool is_file_name(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         std::ranges::all_of(name, [](unsigned char c) { return c > ' ' && c != 0x7F && c != '/'; });
}

bool is_part_path(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos)
    return path == membership_path || std::ranges::count(optional_paths, path) != 0;
  const std::string_view directory = path.substr(0, slash);
  return (directory == tables_path || directory == journal_path) && is_file_name(path.substr(slash + 1));
}

bool read_manifest_line(std::string_view line, Manifest& manifest) {
  const std::string_view keyword = take_until(line, ' ');
  if (keyword == "time") return take_number(line, manifest.taken_at) && line.empty();
  if (keyword == "absent") return is_node_name(manifest.absent.emplace_back(line));
  const std::string name(take_until(line, ' '));
  if (keyword == "node") {
    manifest.parts.push_back({name, std::string(line)});
    return is_node_name(name) && is_file_name(line);
  }
  if (keyword != "file" || manifest.parts.empty()) return false;
  File& file = manifest.parts.back().files.emplace_back(File{name});
  return is_part_path(name) && take_number(line, file.bytes) && take_number(line, file.crc, 16) &&
         line.empty();
}

Result<void> check_parts(const Manifest& manifest) {
  if (manifest.parts.empty()) return fail(Errc::malformed, "it lists no node");
  std::set<std::string> nodes;
  for (const Part& part : manifest.parts) {
    std::set<std::string> paths;
    for (const File& file : part.files) paths.insert(file.path);
    if (!nodes.insert(part.node).second || paths.size() != part.files.size())
      return fail(Errc::malformed, fmt::format("it lists {} or one of its files twice", part.node));
    for (const std::string& needed : {std::string(membership_path), fmt::format("{}/CURRENT", tables_path),
                                      fmt::format("{}/CURRENT", journal_path)}) {
      if (!paths.contains(needed))
        return fail(Errc::malformed, fmt::format("it lacks {} of {}", needed, part.node));
    }
  }
  return {};
}

std::string last_line_for(std::string_view body) {
  return fmt::format("end {:08x}\n", compression::crc32_of(body));
}

}  // namespace

bool is_node_name(std::string_view name) {
  return is_file_name(name) && std::ranges::count(name, '@') == 1 && !name.starts_with('@') &&
         !name.ends_with('@');
}

std::uint64_t Part::bytes() const {
  std::uint64_t sum = 0;
  for (const File& file : files) sum += file.bytes;
  return sum;
}

std::uint64_t Manifest::bytes() const {
  std::uint64_t sum = 0;
  for (const Part& part : parts) sum += part.bytes();
  return sum;
}

std::vector<std::string> Manifest::nodes() const {
  std::vector<std::string> names;
  for (const Part& part : parts) names.push_back(part.node);
  return names;
}

const Part* Manifest::find(std::string_view node) const {
  const auto found = std::ranges::find(parts, node, &Part::node);
  return found == parts.end() ? nullptr : &*found;
}

std::string Manifest::encode() const {
  std::string text = fmt::format("{} {}\ntime {}\n", manifest_magic, manifest_format, taken_at);
  for (const std::string& node : absent) text += fmt::format("absent {}\n", node);
  for (const Part& part : parts) {
    text += fmt::format("node {} {}\n", part.node, part.version);
    for (const File& file : part.files)
      text += fmt::format("file {} {} {:08x}\n", file.path, file.bytes, file.crc);
  }
  return text + last_line_for(text);
}

Result<Manifest> Manifest::decode(std::string_view text) {
  std::string_view first = text.substr(0, text.find('\n'));
  unsigned found = 0;
  if (take_until(first, ' ') != manifest_magic || !take_number(first, found) || found == 0)
    return fail(Errc::malformed, "it is not the manifest of a backup");
  if (found > manifest_format) {
    return fail(Errc::unsupported,
                fmt::format("a newer version wrote it (format {}; this version reads format {})", found,
                            manifest_format));
  }
  std::string_view body = text.substr(0, text.rfind("end "));
  if (text.substr(body.size()) != last_line_for(body))
    return fail(Errc::malformed, "it is truncated or damaged (checksum mismatch)");
  take_until(body, '\n');
  Manifest manifest;
  for (std::size_t number = 2; !body.empty(); ++number) {
    if (!read_manifest_line(take_until(body, '\n'), manifest))
      return fail(Errc::malformed, fmt::format("line {} is invalid", number));
  }
  return check_parts(manifest).map([&] { return std::move(manifest); });
}

}  // namespace meshmq::node::backup
