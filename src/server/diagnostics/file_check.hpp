#pragma once
// Checks the files that the node will read at its next start, as `meshmq check-config` does.

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "admin/context/context.hpp"
#include "base/finding.hpp"
#include "config/layers.hpp"

namespace meshmq::server {

/// A file system can hang, so a thread of its own reads the files, and neither `doctor` nor a stop waits long
/// for it. Thread rule: one owner, the control thread.
class FileCheck {
 public:
  struct Outcome {
    Findings findings;
    std::vector<std::string> errors;  ///< can quote secrets
  };

  /// `node`: the name under which this node runs.
  FileCheck(config::Request sources, std::string node);
  FileCheck(const FileCheck&) = delete;
  FileCheck& operator=(const FileCheck&) = delete;
  ~FileCheck();

  /// Callers that arrive during a check share its outcome.
  void run(admin::Context& context, std::function<void()> done);
  const Outcome& last_outcome() const { return outcome_; }

 private:
  class Reader;

  bool is_reading() const;
  void start_reading();
  void answer_callers();

  std::shared_ptr<Reader> reader_;  ///< used by one thread at a time
  std::thread thread_;
  std::shared_future<Outcome> reading_;
  std::chrono::steady_clock::time_point deadline_;
  Outcome outcome_;
  std::vector<std::function<void()>> waiting_;
};

}  // namespace meshmq::server
