#pragma once
// Logins whose password has recently matched its stored hash.

#include <array>
#include <cstddef>
#include <deque>
#include <set>
#include <utility>

#include "base/time.hpp"

namespace meshmq::node {

/// A keyed digest of a name, the stored account with its hash, and a password. A changed account has other
/// digests, so nothing needs to be invalidated.
using LoginDigest = std::array<char, 32>;

/// Using an entry does not prolong it. Thread rule: one owner.
class VerifiedLogins {
 public:
  bool contains(const LoginDigest& login) const { return logins_.contains(login); }
  /// False: it is full. Evicting the oldest would leave no hit at all for a fleet that connects in turn.
  bool add(const LoginDigest& login, TimePoint now, std::size_t size_max) {
    if (contains(login)) return true;
    if (logins_.size() >= size_max) return false;
    by_age_.emplace_back(now, logins_.insert(login).first);
    return true;
  }
  /// Removes the entries that were added by `expired`, and the oldest beyond `size_max`.
  void trim(TimePoint expired, std::size_t size_max) {
    while (!by_age_.empty() && (by_age_.front().first <= expired || by_age_.size() > size_max)) {
      logins_.erase(by_age_.front().second);
      by_age_.pop_front();
    }
  }

 private:
  std::set<LoginDigest> logins_;
  std::deque<std::pair<TimePoint, std::set<LoginDigest>::iterator>> by_age_;
};

}  // namespace meshmq::node
