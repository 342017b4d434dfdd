#pragma once
// The configuration that was installed together with the programs.

#include <filesystem>
#include <optional>
#include <string>

namespace meshmq::config {

/// `/etc/meshmq/meshmq.conf` for a program in /usr/bin, `PREFIX/etc/meshmq/meshmq.conf` for one in
/// PREFIX/bin.
std::filesystem::path installed_beside(const std::filesystem::path& program);
/// PREFIX/bin/meshmq, if this is the node of the portable archive. /proc/self/exe is then its dynamic linker,
/// PREFIX/libexec/meshmq.
std::optional<std::filesystem::path> portable_launcher();
/// Of the program that runs; nothing if there is no such file, as in a build directory.
std::optional<std::string> installed_file();

}  // namespace meshmq::config
