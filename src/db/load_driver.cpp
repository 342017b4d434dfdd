#include "db/load_driver.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <sys/auxv.h>

#include <cstdlib>
#include <filesystem>

#include "db/redis.hpp"

namespace meshmq::db {

namespace {

std::string_view development_package(std::string_view name) {
  if (name == "pgsql") return "libpq-dev";
  if (name == "mysql") return "libmariadb-dev";
  if (name == "kafka") return "librdkafka-dev";
  if (name == "mongo") return "libmongoc-dev";
  return name == "ldap" ? "libldap-dev" : "its client library";
}

Result<const Driver*> open_library(const std::string& name) {
  // The portable archive runs its own dynamic linker and C library, which the system's drivers do not fit.
  if (::getauxval(AT_BASE) == 0)
    return fail(Errc::unsupported, "the portable archive does not include database drivers");
  std::error_code ignored;
  const auto prefix = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  const std::string path = "/" / prefix / "lib/meshmq" / (name + ".so");
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  void* entry = library == nullptr ? nullptr : ::dlsym(library, "meshmq_driver");
  if (entry == nullptr) return fail(Errc::not_found, ::dlerror());
  const Driver* driver = reinterpret_cast<const Driver* (*)()>(entry)();
  if (std::string_view(driver->version) != boundary_version)
    return fail(Errc::unsupported, path + " belongs to another version of MeshMQ");
  return driver;
}

}  // namespace

Result<const Driver*> load_driver(const std::string& name, std::string_view wanted_by) {
  if (name == "redis") return &redis_driver();
  auto driver = open_library(name);
  if (driver) return driver;
  return fail(driver.error().code,
              fmt::format("{3} requires its driver: {1}. Install the Debian packages meshmq and "
                          "meshmq-{0}, or build MeshMQ with {2} installed",
                          name, driver.error().message, development_package(name), wanted_by));
}

std::string system_authorities() {
  if (const char* named = std::getenv("SSL_CERT_FILE")) return named;
  const char* const of_red_hat = "/etc/pki/tls/certs/ca-bundle.crt";
  std::error_code ignored;
  return std::filesystem::exists(of_red_hat, ignored) ? of_red_hat : "/etc/ssl/certs/ca-certificates.crt";
}

}  // namespace meshmq::db
