#pragma once
// Exported files of this node: a directory below node.data_dir.

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/data/backup.hpp"

namespace meshmq::server {

/// Thread rule: the control thread.
class BackupDirectory final : public admin::BackupFiles {
 public:
  using Translate = std::function<Result<admin::Emqx5Settings>(std::string_view cluster_hocon)>;

  /// Files above `bytes_max` are not read.
  BackupDirectory(const std::string& data_dir, std::size_t limit, Translate translate)
      : path_(std::filesystem::path(data_dir) / "backup"),
        bytes_max_(limit),
        translate_(std::move(translate)) {}

  std::vector<File> list() const override;
  Result<std::string> read(const std::string& name) const override;
  Result<std::string> read_path(const std::string& path) const override;
  Result<void> write(const std::string& name, std::string_view content) override;
  Result<void> remove(const std::string& name) override;
  std::string path_of(const std::string& name) const override { return (path_ / name).string(); }
  std::size_t bytes_max() const override { return bytes_max_; }
  Result<admin::Emqx5Settings> translate_emqx5(std::string_view cluster_hocon) const override {
    return translate_(cluster_hocon);
  }

 private:
  Result<std::string> read_limited(const std::filesystem::path& path) const;

  const std::filesystem::path path_;
  const std::size_t bytes_max_;
  const Translate translate_;
};

}  // namespace meshmq::server
