#pragma once
// Export files in memory, for tests.

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "admin/data/backup.hpp"

namespace meshmq::admin {

class FilesInMemory final : public BackupFiles {
 public:
  std::size_t bytes_max() const override { return limit; }
  Result<Emqx5Settings> translate_emqx5(std::string_view) const override { return Emqx5Settings(); }
  std::vector<File> list() const override {
    std::vector<File> all;
    for (const auto& [name, content] : files_) all.push_back({name, content.size(), 0});
    return all;
  }
  Result<FileSource> open(const std::string& name) const override {
    const auto file = files_.find(name);
    if (file == files_.end()) return fail(Errc::not_found, "no such export file: " + name);
    return FileSource::of_text(file->second);
  }
  Result<void> write(const std::string& name, std::string_view content) {
    if (!is_backup_name(name)) return fail(Errc::invalid_argument, name);
    files_[name] = content;
    return {};
  }
  Result<void> remove(const std::string& name) override {
    if (files_.erase(name) == 0) return fail(Errc::not_found, name);
    return {};
  }
  std::string path_of(const std::string& name) const override { return "backup/" + name; }
  Result<std::shared_ptr<DraftFile>> create() override { return std::make_shared<Draft>(*this); }
  const std::string& last() const { return files_.rbegin()->second; }

  std::size_t limit = SIZE_MAX;
  std::size_t largest_append = 0;
  bool disk_full = false;

 private:
  struct Draft final : DraftFile {
    explicit Draft(FilesInMemory& files) : owner(files) {}
    Result<void> append(std::string_view bytes) override {
      if (owner.disk_full) return fail(Errc::io, "the disk is full");
      owner.largest_append = std::max(owner.largest_append, bytes.size());
      text += bytes;
      return {};
    }
    FileSource contents() const override { return FileSource::of_text(text); }
    Result<void> commit(const std::string& name) override { return owner.write(name, text); }

    FilesInMemory& owner;
    std::string text;
  };

  std::map<std::string, std::string> files_;
};

}  // namespace meshmq::admin
