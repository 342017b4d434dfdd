#include "server/diagnostics/file_check.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "os/thread.hpp"
#include "server/disk/former_name.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/config_sources.hpp"
#include "server/settings/configuration.hpp"
#include "tls/file_stamps.hpp"

namespace meshmq::server {

namespace {

/// Shorter than the time that `doctor` waits for another node.
constexpr auto file_check_timeout = std::chrono::seconds(3);

/// Bootstrap files can hold millions of rows, which is too much to parse whenever a dashboard refreshes.
void skip_bootstrap_files(config::Access& access) {
  for (std::string* path :
       {&access.users_file, &access.api_keys_file, &access.bans_file, &access.dynsec_file})
    path->clear();
}

/// A file such as `<(command)` cannot be read again, and the shell provides it anew at the next start.
bool names_inherited_descriptor(const config::Merged& merged) {
  return std::ranges::any_of(merged.settings, [](const auto& entry) {
    const std::string& value = entry.second.value;
    return value == "/dev/stdin" || value.starts_with("/dev/fd/") || value.starts_with("/proc/self/fd/");
  });
}

/// The thread can resume at any time, so the process must end without destroying the statics that it uses.
/// The handler that is registered last runs first.
void abandon_at_exit(std::thread& thread) {
  thread.detach();
  const auto end_at_once = [](int status, void* /*argument*/) {
    std::fflush(nullptr);
    std::_Exit(status);
  };
  ::on_exit(end_at_once, nullptr);
}

/// `none` and /dev/null are empty on purpose.
bool is_emptied_acl(const std::string& path) {
  if (std::error_code error; !std::filesystem::is_regular_file(path, error)) return false;
  const access::AclFile file = read_acl(path);
  return file.errors.empty() && file.rules->empty();
}

}  // namespace

class FileCheck::Reader {
 public:
  Reader(config::Request sources, std::string node) : sources_(std::move(sources)), node_(std::move(node)) {}

  Outcome check() {
    config::Loaded loaded = load();
    if (names_inherited_descriptor(loaded.merged)) return {};
    skip_bootstrap_files(loaded.config.access);
    const std::string acl_file = loaded.config.access.acl_file;
    // A large ACL takes seconds and hundreds of megabytes to parse.
    const bool reads_acl = loaded.config.access.acl_file_enabled && !is_known_to_be_valid(acl_file);
    loaded.config.access.acl_file_enabled = reads_acl;
    if (reads_acl) acl_stamp_.take({acl_file});
    Findings found = check_files(loaded);
    const bool is_emptied = reads_acl && is_emptied_acl(acl_file);
    if (is_emptied)
      found.push_back({"empty_acl", Severity::warning, "the ACL file has no rules",
                       "Restore its rules before the next start, or set acl_file = none."});
    if (reads_acl) valid_acl_file_ = loaded.errors.empty() && !is_emptied ? acl_file : "";
    if (!loaded.errors.empty()) {
      found.push_back({"invalid_files", Severity::serious,
                       "the node would not start again, because its configuration, ACL or certificate files "
                       "have errors",
                       "Correct the errors that the node has written to its log."});
    }
    return {std::move(found), std::move(loaded.errors)};
  }

 private:
  config::Loaded load() const {
    config::Request request = sources_;
    auto saved = config::read_saved(request);
    if (saved) request.saved = *saved;
    config::Loaded loaded = config::load(request);
    if (!saved) loaded.errors.push_back(std::move(saved.error().message));
    check_emqx_leftovers(loaded);
    if (const std::string& name = loaded.config.node.name;
        name != node_ && !only_address_differs(name, node_)) {
      loaded.errors.push_back(
          fmt::format("node.name: this node runs as {}. To rename it to {}, stop it and run `meshmq adopt`",
                      node_, name));
    }
    return loaded;
  }

  bool is_known_to_be_valid(const std::string& acl_file) const {
    return acl_file == valid_acl_file_ && !acl_stamp_.changed() && ::access(acl_file.c_str(), R_OK) == 0;
  }

  const config::Request sources_;
  const std::string node_;
  std::string valid_acl_file_;
  tls::FileStamps acl_stamp_;
};

FileCheck::FileCheck(config::Request sources, std::string node)
    : reader_(std::make_shared<Reader>(std::move(sources), std::move(node))) {}

FileCheck::~FileCheck() {
  if (!thread_.joinable()) return;
  reading_.wait_for(file_check_timeout);
  is_reading() ? abandon_at_exit(thread_) : thread_.join();
}

bool FileCheck::is_reading() const {
  return reading_.valid() && reading_.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
}

void FileCheck::start_reading() {
  if (thread_.joinable()) thread_.join();
  const auto promise = std::make_shared<std::promise<Outcome>>();
  auto thread =
      os::start_thread("file-check", [promise, reader = reader_] { promise->set_value(reader->check()); });
  reading_ = thread ? promise->get_future().share() : std::shared_future<Outcome>();
  if (thread) thread_ = std::move(*thread);
  deadline_ = std::chrono::steady_clock::now() + file_check_timeout;
}

void FileCheck::run(admin::Context& context, std::function<void()> done) {
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  if (!is_reading()) start_reading();
  const auto wait = [reading = reading_, deadline = deadline_] {
    if (reading.valid()) reading.wait_until(deadline);
  };
  context.host.offload_response(wait, [this] { answer_callers(); });
}

void FileCheck::answer_callers() {
  if (reading_.valid() && !is_reading()) {
    outcome_ = reading_.get();
  } else {
    outcome_ = {};
    outcome_.findings.push_back({"not_checked", Severity::warning,
                                 "the configuration, ACL and certificate files could not be read in time",
                                 "Run the check again. If this lasts, check their file system."});
  }
  for (const auto& caller : std::exchange(waiting_, {})) caller();
}

}  // namespace meshmq::server
