#include "tls/ocsp_staple.hpp"

#include <fmt/format.h>
#include <openssl/ocsp.h>

#include <memory>
#include <utility>

#include "tls/openssl_ptr.hpp"

namespace meshmq::tls {

namespace {

using Response = std::unique_ptr<OCSP_RESPONSE, OpensslFree<OCSP_RESPONSE_free>>;
using Basic = std::unique_ptr<OCSP_BASICRESP, OpensslFree<OCSP_BASICRESP_free>>;

/// The part about this certificate; nullptr if there is none.
OCSP_SINGLERESP* find_single(OCSP_BASICRESP* basic, const X509* certificate) {
  for (int i = 0; i < OCSP_resp_count(basic); ++i) {
    OCSP_SINGLERESP* single = OCSP_resp_get0(basic, i);
    ASN1_INTEGER* serial = nullptr;
    auto* id = const_cast<OCSP_CERTID*>(OCSP_SINGLERESP_get0_id(single));
    OCSP_id_get0_info(nullptr, nullptr, nullptr, &serial, id);
    if (ASN1_INTEGER_cmp(serial, X509_get0_serialNumber(certificate)) == 0) return single;
  }
  return nullptr;
}

std::time_t time_of(const ASN1_GENERALIZEDTIME* time) {
  std::tm utc{};
  return time != nullptr && ASN1_TIME_to_tm(time, &utc) == 1 ? ::timegm(&utc) : 0;
}

}  // namespace

Result<OcspStaple> read_ocsp_staple(const File& file, const X509* certificate,
                                    std::vector<std::string>& warnings) {
  auto der = read_file(file);
  if (!der) return tl::unexpected(der.error());
  const auto refuse = [&](std::string_view why) {
    ERR_clear_error();
    return fail(Errc::invalid_argument, fmt::format("{}: {}: {}", file.setting, file.path, why));
  };
  const auto* bytes = reinterpret_cast<const unsigned char*>(der->data());
  const Response response(d2i_OCSP_RESPONSE(nullptr, &bytes, static_cast<long>(der->size())));
  if (!response) return refuse("is not a DER-encoded OCSP response");
  const int status = OCSP_response_status(response.get());
  if (status != OCSP_RESPONSE_STATUS_SUCCESSFUL)
    return refuse(fmt::format("the OCSP responder returned an error: {}", OCSP_response_status_str(status)));
  const Basic basic(OCSP_response_get1_basic(response.get()));
  OCSP_SINGLERESP* single = basic ? find_single(basic.get(), certificate) : nullptr;
  if (single == nullptr) return refuse("does not cover this certificate");

  ASN1_GENERALIZEDTIME* next = nullptr;
  const int verdict = OCSP_single_get0_status(single, nullptr, nullptr, nullptr, &next);
  if (verdict != V_OCSP_CERTSTATUS_GOOD) {
    warnings.push_back(fmt::format("{}: {}: the certificate is {}: clients will refuse it", file.setting,
                                   file.path, OCSP_cert_status_str(verdict)));
  }
  const std::time_t until = time_of(next);
  if (until != 0 && until < std::time(nullptr)) {
    warnings.push_back(
        fmt::format("{}: {}: the OCSP response has expired and is not stapled", file.setting, file.path));
  }
  return OcspStaple{std::move(*der), until};
}

}  // namespace meshmq::tls
