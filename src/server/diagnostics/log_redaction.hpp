#pragma once
// Prepares log lines for readers outside the operator's organization.

#include <string>
#include <string_view>
#include <vector>

namespace meshmq::server {

/// Removes the output and errors of rules, and the errors of sinks, hook servers and backends, all of which
/// can quote a payload or a credential. Also removes tokens, the users and paths of URLs, and `secrets`.
/// It works on the text, because a log file also has the lines of earlier versions.
std::string redact_log(const std::vector<std::string>& secrets, std::string_view lines);

}  // namespace meshmq::server
