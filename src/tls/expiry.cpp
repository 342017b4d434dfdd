#include <algorithm>
#include <ctime>
#include <map>
#include <optional>

#include "tls/files.hpp"

namespace meshmq::tls {

namespace {

constexpr std::size_t private_bundle_max = 32;

/// The latest end of validity for each name.
class Validities {
 public:
  void add(const X509_NAME* name, const ASN1_TIME* end, std::int64_t earlier_by_s = 0) {
    tm parts{};
    if (end == nullptr || ASN1_TIME_to_tm(end, &parts) != 1) return;
    const unsigned char* der = nullptr;
    std::size_t size = 0;
    if (X509_NAME_get0_der(name, &der, &size) != 1) return;
    std::int64_t& latest = ends_[std::string(reinterpret_cast<const char*>(der), size)];
    latest = std::max<std::int64_t>(latest, ::timegm(&parts) - earlier_by_s);
  }
  std::optional<std::int64_t> first_end() const {
    std::optional<std::int64_t> first;
    for (const auto& [name, end] : ends_) first = std::min(end, first.value_or(end));
    return first;
  }

 private:
  std::map<std::string, std::int64_t> ends_;
};

/// A quarter of the list's validity, up to a week. A fixed period would always warn of a daily list.
std::int64_t warning_period_s(const X509_CRL* list) {
  constexpr std::int64_t day_s = 86'400;
  int days = 0;
  int seconds = 0;
  if (ASN1_TIME_diff(&days, &seconds, X509_CRL_get0_lastUpdate(list), X509_CRL_get0_nextUpdate(list)) != 1)
    return 0;
  return std::min((days * day_s + seconds) / 4, 7 * day_s);
}

}  // namespace

void add_expiry(const File& file, const std::vector<X509Ptr>& certificates, std::vector<Expiry>& to) {
  if (certificates.size() > private_bundle_max) return;
  Validities validities;
  for (const X509Ptr& one : certificates)
    validities.add(X509_get_subject_name(one.get()), X509_get0_notAfter(one.get()));
  if (const auto end = validities.first_end()) to.push_back({file.setting, file.path, *end, false});
}

void add_expiry(const File& file, const std::vector<X509CrlPtr>& lists, std::vector<Expiry>& to) {
  Validities validities;
  Validities warnings;
  for (const X509CrlPtr& one : lists) {
    const X509_NAME* issuer = X509_CRL_get_issuer(one.get());
    validities.add(issuer, X509_CRL_get0_nextUpdate(one.get()));
    warnings.add(issuer, X509_CRL_get0_nextUpdate(one.get()), warning_period_s(one.get()));
  }
  if (const auto end = validities.first_end())
    to.push_back({file.setting, file.path, *end, true, {}, warnings.first_end().value_or(*end)});
}

}  // namespace meshmq::tls
