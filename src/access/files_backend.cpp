// The keys auth.files.*: users and ACL rules in the files of mosquitto-go-auth.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "access/database_backend.hpp"
#include "access/go_auth/files.hpp"
#include "access/go_auth/hashes.hpp"
#include "access/go_auth/rules.hpp"
#include "base/read_all.hpp"

namespace meshmq::access {

namespace {

class FilesBackend final : public node::AuthBackend {
 public:
  FilesBackend(BackendSettings settings, std::string hasher)
      : settings_(std::move(settings)), hasher_(std::move(hasher)) {}

  /// After an error, the former contents stay in use.
  Result<void> load() {
    constexpr std::size_t megabytes_max = 64;
    loaded_ = modification_times();
    go_auth::Files files;
    for (const std::string_view key : keys) {
      if (!settings_.has(key)) continue;
      const std::string path = settings_.text(key);
      std::ifstream file(path, std::ios::binary);
      const auto read = read_at_most(file, megabytes_max, path).and_then([&](const std::string& text) {
        return key == "acl_file" ? files.read_acl(text) : files.read_passwords(text);
      });
      if (!file.is_open() || file.bad()) return settings_.wrong(key, "cannot read " + path);
      if (!read) return settings_.wrong(key, fmt::format("{}: {}", path, read.error().message));
    }
    files_ = std::move(files);
    return {};
  }

  node::AuthTraits traits() const override {
    node::AuthTraits own{.name = settings_.name(), .server = "local files", .cannot_veto = true};
    if (settings_.has("password_file"))
      own.questions[node::AuthQuestion::About::connect] = {settings_.text("password_file"), "u"};
    if (settings_.has("acl_file"))
      own.questions[node::AuthQuestion::About::rules] = {settings_.text("acl_file"), "uc"};
    return own;
  }
  std::string trouble() const override { return trouble_; }

  std::optional<node::AuthAnswer> ask(node::AuthQuestionId, const node::AuthQuestion& question) override {
    reload_if_changed(question.since);
    if (question.about == node::AuthQuestion::About::connect) {
      const std::string* hash = files_.hash_of(question.username);
      return hash == nullptr ? node::AuthAnswer::unknown() : go_auth::hash_answer(hasher_, *hash);
    }
    if (auto answer = go_auth::answer_unasked(question)) return answer;
    return node::AuthAnswer::with_rules(files_.rules_of(question));
  }

 private:
  using Times = std::vector<std::filesystem::file_time_type>;
  static constexpr std::string_view keys[] = {"password_file", "acl_file"};

  Times modification_times() const {
    Times times;
    std::error_code missing;
    for (const std::string_view key : keys)
      times.push_back(std::filesystem::last_write_time(settings_.text(key), missing));
    return times;
  }

  void reload_if_changed(TimePoint now) {
    constexpr auto interval = std::chrono::seconds(1);
    if (now < next_check_) return;
    next_check_ = now + interval;
    const Times times = modification_times();
    // A file that is still being written may lack its deny lines.
    const auto is_recent = [&, wall = std::filesystem::file_time_type::clock::now()](auto time) {
      return time > wall - interval && time <= wall;
    };
    if (times == loaded_ || std::ranges::any_of(times, is_recent)) return;
    const auto done = load();
    trouble_ = done ? "" : done.error().message + "; the former contents stay in use";
  }

  const BackendSettings settings_;
  const std::string hasher_;
  go_auth::Files files_;
  Times loaded_;
  TimePoint next_check_{};
  std::string trouble_;
};

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_files_backend(const BackendContext& context) {
  if (!context.settings.has("password_file") && !context.settings.has("acl_file"))
    return context.settings.wrong("password_file", "required unless acl_file is set");
  const auto hasher = read_go_auth_hasher(context.settings);
  if (!hasher) return tl::unexpected(hasher.error());
  auto backend = std::make_unique<FilesBackend>(context.settings, *hasher);
  if (const auto loaded = backend->load(); !loaded) return tl::unexpected(loaded.error());
  return backend;
}

}  // namespace meshmq::access
