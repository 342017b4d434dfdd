// What a program looks up on the system, though it has its libraries of Debian within itself.
#include <nss.h>
#include <unistd.h>

#include <cstdlib>
#include <initializer_list>

namespace {

/// Names of hosts and users are looked up in files and by DNS, whatever nsswitch.conf says: its other sources
/// are shared libraries, made for that system's C library and not for the one in this program.
void use_own_lookups() {
  __nss_configure_lookup("hosts", "files dns");
  for (const char* database : {"passwd", "group", "services", "protocols", "networks"}) {
    __nss_configure_lookup(database, "files");
  }
}

/// Each distribution keeps its trusted CAs in another place, and OpenSSL knows only Debian's.
void find_authorities() {
  if (::access("/usr/lib/ssl/certs", R_OK) == 0 || std::getenv("SSL_CERT_DIR") != nullptr) return;
  for (const char* bundle : {"/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/certs/ca-certificates.crt",
                             "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (::access(bundle, R_OK) != 0) continue;
    ::setenv("SSL_CERT_FILE", bundle, 0);
    return;
  }
}

[[gnu::constructor]] void prepare() {
  use_own_lookups();
  find_authorities();
}

}  // namespace
