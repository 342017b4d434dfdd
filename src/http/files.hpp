#pragma once
// Static files of one directory, served to browsers.

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "http/message.hpp"

namespace meshmq::http {

/// The files are read into memory at the first request, so that a package upgrade does not mix two versions.
/// Only files that exist then can be served, whatever the path. `name.gz` next to `name` is its compressed
/// form.
/// Thread rule: one owner.
class Files {
 public:
  /// Larger files are not served.
  static constexpr std::size_t file_bytes_max = 16 << 20;

  explicit Files(std::filesystem::path directory) : directory_(std::move(directory)) {}

  const std::filesystem::path& directory() const { return directory_; }
  /// Whether there is a file for `/`: index.html.
  bool has_index() { return find("index.html") != nullptr; }
  /// Serves GET and HEAD; returns nothing for a missing file or another method. Files below `assets/` have a
  /// content hash in their name and may be cached forever.
  std::optional<Response> answer(const Request& request);

 private:
  struct File {
    std::string content;
    std::string compressed;  ///< empty: there is none
    std::string tag;         ///< of the content
  };
  void load();
  const File* find(std::string_view name);

  const std::filesystem::path directory_;
  bool loaded_ = false;
  std::map<std::string, File, std::less<>> files_;
};

}  // namespace meshmq::http
