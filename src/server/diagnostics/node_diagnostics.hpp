#pragma once
// Connects `doctor` and the support bundle to the settings and files of a running node.

#include "admin/context/context.hpp"
#include "admin/context/diagnostics.hpp"
#include "server/diagnostics/checklist.hpp"
#include "server/diagnostics/file_check.hpp"
#include "server/diagnostics/stored_passwords.hpp"
#include "server/log/log_output.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/conf_keeper.hpp"

namespace meshmq::server {

/// Thread rule: one owner, the control thread.
class NodeDiagnostics final : public admin::Diagnostics {
 public:
  NodeDiagnostics(const RuntimeConfig& conf, const AclSource& acl, LogOutput& log)
      : conf_(conf), acl_(acl), log_(log), files_(conf.sources(), conf.current().node.name) {}

  /// Completes construction, and logs the first findings.
  void attach(admin::Context& context);
  /// Call it after a change of settings.
  void log_new_findings();

  Findings exposure_findings() const override { return check_exposure(conf_.current()); }
  Findings checklist_findings() const override;
  void check_files(const std::function<void()>& done) override;
  void check_stored_passwords(const std::function<void()>& done) override;
  std::vector<std::string> users_with_default_password() const override;
  std::function<admin::BundleFiles()> file_reader() const override;
  Redact redactor() const override;
  bool is_confidential(const admin::ConfigEntry& entry) const override;

 private:
  NodeFacts facts() const;
  void log_new_file_errors();

  const RuntimeConfig& conf_;
  const AclSource& acl_;
  LogOutput& log_;
  admin::Context* context_ = nullptr;
  Findings logged_;
  StoredPasswords passwords_;
  FileCheck files_;
  std::vector<std::string> logged_file_errors_;
};

}  // namespace meshmq::server
