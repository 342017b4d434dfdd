#pragma once
// What mosquitto has in files of its own: users and retained messages.

#include <string>
#include <string_view>

#include "admin/data/backup.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

/// Whether it is a mosquitto.db or a file that mosquitto_passwd has written.
bool is_of_mosquitto(std::string_view file);
/// As import_data(), for such a file. Users keep their passwords.
void import_mosquitto(Context& context, std::string file, ImportMode mode, Now now, const Imported& done);

}  // namespace meshmq::admin
