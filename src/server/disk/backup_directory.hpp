#pragma once
// Exported files of this node: a directory below node.data_dir.

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/data/backup.hpp"

namespace meshmq::server {

/// Thread rule: the control thread.
class BackupDirectory final : public admin::BackupFiles {
 public:
  using Translate = std::function<Result<admin::Emqx5Settings>(std::string_view cluster_hocon)>;

  /// Removes the drafts that a crash has left.
  BackupDirectory(const std::string& data_dir, std::size_t limit, Translate translate);

  std::vector<File> list() const override;
  Result<admin::FileSource> open(const std::string& name) const override;
  Result<admin::FileSource> open_path(const std::string& path) const override;
  Result<std::shared_ptr<admin::DraftFile>> create() override;
  Result<void> remove(const std::string& name) override;
  std::string path_of(const std::string& name) const override { return (path_ / name).string(); }
  std::size_t bytes_max() const override { return bytes_max_; }
  Result<admin::Emqx5Settings> translate_emqx5(std::string_view cluster_hocon) const override {
    return translate_(cluster_hocon);
  }

 private:
  const std::filesystem::path path_;
  const std::size_t bytes_max_;
  const Translate translate_;
};

}  // namespace meshmq::server
