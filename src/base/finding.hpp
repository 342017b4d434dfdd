#pragma once
// A problem that the log, `status`, `doctor` and the dashboard report: docs/reference/alarms.md.

#include <cstdint>
#include <string>
#include <vector>

namespace meshmq {

enum class Severity : std::uint8_t { serious, warning, advice };

struct Finding {
  std::string id;  ///< stable, for scripts
  Severity severity = Severity::warning;
  std::string message;
  std::string remedy;

  std::string text() const { return message + ". " + remedy; }
  std::string log_line() const {
    return (severity == Severity::serious || id.starts_with("public_") ? "!!!! " : "") + text();
  }

  friend bool operator==(const Finding&, const Finding&) = default;
};
using Findings = std::vector<Finding>;

}  // namespace meshmq
