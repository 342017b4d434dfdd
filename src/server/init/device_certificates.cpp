#include "server/init/device_certificates.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/printable.hpp"
#include "os/system_entropy.hpp"

namespace meshmq::server {

namespace {

constexpr const char* device_ca_key_file = "device-ca.key";

/// The name becomes a common name, a file name and a topic level.
Result<void> check_device_name(const InitDirectory& directory, const std::string& name) {
  static const RE2 valid(R"([[:alnum:]][\w.:@-]{0,63})");
  if (!RE2::FullMatch(name, valid)) {
    return fail(Errc::invalid_argument, fmt::format("'{}' is not a device name: use up to 64 letters, digits "
                                                    "and _.:@-, and begin with a letter or digit",
                                                    printable(name)));
  }
  if (!directory.has("devices/" + name + ".pem") && !directory.has("devices/" + name + ".key")) return {};
  return fail(Errc::already_exists, fmt::format("{0} has a certificate, so nothing was written. To issue "
                                                "another, move devices/{0}.pem and devices/{0}.key away.",
                                                name));
}

Result<CertificateAuthority> read_device_authority(const InitDirectory& directory) {
  const auto certificate = directory.read(device_ca_file);
  const auto key = directory.read(device_ca_key_file);
  if (!certificate || !key) return tl::unexpected((certificate ? key : certificate).error());
  for (const std::string& host : directory.hosts()) {
    if (directory.read(host + "/certs/ca.pem").value_or("").find(*certificate) != std::string::npos)
      return fail(Errc::invalid_argument,
                  host + "/certs/ca.pem contains device-ca.pem, so a device could pass as a node");
  }
  return CertificateAuthority{*certificate, *key};
}

}  // namespace

Result<int> issue_device_certificates(const InitDirectory& directory, const std::vector<std::string>& names,
                                      KeyAlgorithm algorithm) {
  const bool is_new = !directory.has(device_ca_file) && !directory.has(device_ca_key_file);
  const auto authority =
      is_new ? CertificateAuthority::create(
                   fmt::format("MeshMQ device CA {:08x}", os::SystemEntropy().next() >> 32), algorithm)
             : read_device_authority(directory);
  if (!authority) return tl::unexpected(authority.error());
  InitDirectory::Files files;
  if (is_new) files = {{device_ca_file, authority->certificate}, {device_ca_key_file, authority->key}};
  for (const std::string& name : names) {
    if (const auto checked = check_device_name(directory, name); !checked)
      return tl::unexpected(checked.error());
    const auto key = generate_private_key(authority->algorithm());
    const auto certificate = key ? authority->issue(*key, {name}, CertificateAuthority::Use::device) : key;
    if (!certificate) return fail(certificate.error().code, "the device CA: " + certificate.error().message);
    files[fmt::format("devices/{}.key", name)] = key;
    files[fmt::format("devices/{}.pem", name)] = certificate;
  }
  return directory.create(files).map([&] { return authority->days_of_validity(); });
}

}  // namespace meshmq::server
