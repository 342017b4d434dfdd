#pragma once
// Checks the files that the node will read at its next start, as `meshmq check-config` does.

#include <functional>
#include <vector>

#include "admin/context/context.hpp"
#include "base/finding.hpp"
#include "config/layers.hpp"

namespace meshmq::server {

/// The files are read in the background. Thread rule: one owner, the control thread.
class FileCheck {
 public:
  /// Callers that arrive during a check share its result, so a slow disk occupies only one thread.
  void run(admin::Context& context, config::Request sources, std::function<void()> done);
  /// The result of the last check.
  const Findings& findings() const { return findings_; }

 private:
  Findings findings_;
  std::vector<std::function<void()>> waiting_;
};

}  // namespace meshmq::server
