#pragma once
// Connects the crash handler to the node's log and data directory.

#include "base/log.hpp"
#include "server/disk/data_dir.hpp"
#include "server/log/log_output.hpp"

namespace meshmq::server {

/// In the data directory: the report of the last crash, once a start has logged it.
inline constexpr const char* logged_report_name = "last-crash.txt";

/// The Git commit of this build, or `unknown`. Defined by cmake/WriteCommit.cmake.
const char* build_commit();

/// From now on a crash is reported on stderr, in the log file, and in the data directory for the next start.
void report_crashes(const DataDir& data, const LogOutputOptions& log);

/// Logs how the last run ended, unless it shut down cleanly. Call it before the run file is replaced.
void log_unclean_shutdown(const DataDir& data, Logger log);

}  // namespace meshmq::server
