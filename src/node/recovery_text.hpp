#pragma once
// Recovery tasks as operators see them.

#include <string>
#include <string_view>

#include "node/contract/recovery_task.hpp"

namespace meshmq::node {

/// The name in JSON.
std::string_view to_string(RecoveryTask::Kind kind);
/// For example "a@h replays the messages for b@h (4.0 MB left)".
std::string text_of(const RecoveryTask& task);

}  // namespace meshmq::node
