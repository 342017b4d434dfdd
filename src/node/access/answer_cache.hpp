#pragma once
// The cache of one backend's results.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "broker/contract/ports/admission.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::node {

/// The clients to which a result applies. Names are hashed because clients choose their length.
struct AnswerScope {
  std::optional<std::size_t> client_id{};  ///< not set: the result is the same for all
  std::optional<std::size_t> username{};
  bool of_rules = false;

  static std::size_t hash(std::string_view name) { return std::hash<std::string_view>()(name); }
  /// Whether a client selected by `what` might receive this result.
  bool is_meant_by(const broker::Forgetting& what) const {
    const auto fits = [](const std::optional<std::size_t>& own, const std::string& name) {
      return name.empty() || !own || *own == hash(name);
    };
    return (of_rules || !what.acl_only) && fits(client_id, what.client_id) && fits(username, what.username);
  }
};

/// When the cache is full, the entry that expires first is evicted. Thread rule: one owner.
class AnswerCache {
 public:
  const AuthAnswer* find(const std::string& key, TimePoint now) const {
    const auto found = by_key_.find(key);
    return found == by_key_.end() || found->second->first <= now ? nullptr : &found->second->second.answer;
  }
  void put(const std::string& key, const AnswerScope& scope, const AuthAnswer& answer) {
    if (const auto old = by_key_.find(key); old != by_key_.end()) erase(old->second);
    by_key_[key] = entries_.emplace(answer.fresh_until, Entry{key, scope, answer});
  }
  void trim(std::size_t size_max, TimePoint now) {
    while (!entries_.empty() && (entries_.size() > size_max || entries_.begin()->first <= now))
      erase(entries_.begin());
  }
  void forget(const broker::Forgetting& what) {
    for (auto next = entries_.begin(); next != entries_.end();) {
      const auto entry = next++;
      if (entry->second.scope.is_meant_by(what)) erase(entry);
    }
  }
  std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string key;
    AnswerScope scope;
    AuthAnswer answer;
  };
  using Entries = std::multimap<TimePoint, Entry>;

  void erase(Entries::iterator entry) {
    by_key_.erase(entry->second.key);
    entries_.erase(entry);
  }

  Entries entries_;
  std::unordered_map<std::string, Entries::iterator> by_key_;
};

}  // namespace meshmq::node
