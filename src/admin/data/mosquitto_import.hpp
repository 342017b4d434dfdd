#pragma once
// What mosquitto has in files of its own: users and retained messages.

#include <optional>
#include <string_view>

#include "admin/data/backup.hpp"
#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

/// Whether it is a mosquitto.db or a file that mosquitto_passwd has written.
bool is_of_mosquitto(std::string_view file);
/// Nothing if it is neither. Users keep their passwords.
std::optional<Result<ImportReport>> import_mosquitto(Context& context, std::string_view file, Now now);

}  // namespace meshmq::admin
