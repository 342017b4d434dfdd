#include "server/diagnostics/stored_passwords.hpp"

#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/context/bulk.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::server {

void StoredPasswords::check(admin::Context& context, const std::function<void()>& done) {
  const Verdicts former = std::exchange(is_default_, {});
  std::vector<std::string> unchecked;
  for (const auto& [name, user] : context.control.access().accounts().administrators()) {
    if (const auto known = former.find(user.hash); known != former.end()) {
      is_default_.insert(*known);
    } else {
      unchecked.push_back(user.hash);
    }
  }
  if (unchecked.empty()) return done();
  auto work = [hashes = std::move(unchecked)] {
    Verdicts verdicts;
    for (const std::string& hash : hashes)
      verdicts[hash] = sasl::password_fits(hash, admin::well_known_password);
    return verdicts;
  };
  admin::in_background(context, std::move(work), [this, done](Verdicts verdicts) {
    is_default_.merge(verdicts);
    done();
  });
}

std::vector<std::string> StoredPasswords::users_with_default(admin::Context& context) const {
  std::vector<std::string> names;
  for (const auto& [name, user] : context.control.access().accounts().administrators()) {
    const auto known = is_default_.find(user.hash);
    if (known != is_default_.end() && known->second) names.push_back(name);
  }
  return names;
}

}  // namespace meshmq::server
