#pragma once
// What `doctor` and the support bundle need from the configuration and the files of a node.

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "admin/context/configuration.hpp"
#include "base/finding.hpp"

namespace meshmq::admin {

/// Contents by path.
using BundleFiles = std::map<std::string, std::string>;

/// Implemented by the server. Called on the control thread; the returned functions may run on any.
class Diagnostics {
 public:
  virtual ~Diagnostics() = default;
  /// Public secrets and open access. Cheap, because health checks call `status`.
  virtual Findings exposure_findings() const = 0;
  /// The rest of the production checklist, the recommended settings, and what check_files() last found.
  virtual Findings checklist_findings() const = 0;
  /// Reads the files that the next start needs. It calls `done` later.
  virtual void check_files(const std::function<void()>& done) = 0;

  /// Compares the dashboard users' stored passwords with the well-known one. It may call `done` at once.
  virtual void check_stored_passwords(const std::function<void()>& done) = 0;
  /// The users that those checks have found, and whose password has not changed since.
  virtual std::vector<std::string> users_with_default_password() const = 0;

  /// Reads the version, the end of the log and the crash report, unredacted. The function blocks.
  virtual std::function<BundleFiles()> file_reader() const = 0;
  /// Removes what may be a secret or a payload from lines of text.
  using Redact = std::function<std::string(std::string_view)>;
  virtual Redact redactor() const = 0;
  /// Whether a value of this key may contain a credential. The entry may be another node's.
  virtual bool is_confidential(const ConfigEntry& entry) const = 0;
};

}  // namespace meshmq::admin
