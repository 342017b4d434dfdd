#include "server/diagnostics/file_check.hpp"

#include <filesystem>
#include <memory>
#include <utility>

#include "server/settings/config_sources.hpp"
#include "server/settings/configuration.hpp"

namespace meshmq::server {

namespace {

/// Bootstrap files can hold millions of rows, which is too much to parse whenever a dashboard refreshes.
void skip_bootstrap_files(config::Access& access) {
  for (std::string* path :
       {&access.users_file, &access.api_keys_file, &access.bans_file, &access.dynsec_file})
    path->clear();
}

Findings find_mistakes_in_files(const config::Request& sources) {
  // A pipe cannot be read again.
  if (std::error_code error; sources.file && std::filesystem::is_other(*sources.file, error)) return {};
  config::Loaded loaded = config::load(sources);
  check_emqx_leftovers(loaded);
  skip_bootstrap_files(loaded.config.access);
  Findings found = check_files(loaded);
  // The errors are left out, because they can quote a secret, and viewers see the findings.
  if (!loaded.errors.empty()) {
    found.push_back({"invalid_files", Severity::serious,
                     "the node would not start again, because its configuration, ACL or certificate files "
                     "have errors",
                     "Run `meshmq check-config` on that host, and correct the errors that it lists."});
  }
  return found;
}

}  // namespace

void FileCheck::run(admin::Context& context, config::Request sources, std::function<void()> done) {
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  const auto found = std::make_shared<Findings>();
  const auto work = [found, sources = std::move(sources)] { *found = find_mistakes_in_files(sources); };
  context.host.offload_response(work, [this, found] {
    findings_ = std::move(*found);
    for (const auto& caller : std::exchange(waiting_, {})) caller();
  });
}

}  // namespace meshmq::server
