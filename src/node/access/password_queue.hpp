#pragma once
// Schedules password checks when more arrive than can run at once.

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/fair_slots.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// Addresses are served round-robin, so a brute-force attack delays only its own address. Clients that
/// recently authenticated from the same address get three of every four checks. Limit: `known_max` of those
/// are remembered. Thread rule: one owner.
class PasswordQueue {
 public:
  static constexpr std::size_t known_max = 20'000;

  struct Job {
    PasswordCheckId id;
    std::string from;  ///< share_of() the address
    std::string name;  ///< the name that the client claims
  };
  void add(Job job);
  std::optional<Job> next();
  /// Drops the last job of the address with the most jobs, preferring the newcomer's on a tie. Returns
  /// nullopt if no job is waiting.
  std::optional<PasswordCheckId> drop_one(const std::string& newcomer);
  void remove(PasswordCheckId id);
  std::size_t size() const { return lines_[0].size() + lines_[1].size(); }

  /// Records the outcome of a check.
  void remember(const std::string& from, const std::string& name, bool right);

 private:
  /// One queue per address, served round-robin.
  class Line {
   public:
    void add(Job job);
    std::optional<Job> next();
    std::optional<PasswordCheckId> drop_one(const std::string& newcomer);
    void remove(PasswordCheckId id);
    std::size_t size() const { return size_; }

   private:
    void took(const std::string& from);
    std::map<std::string, std::deque<Job>> jobs_;
    std::deque<std::string> turns_;  ///< the addresses that have jobs, each once
    Shares shares_;
    std::size_t size_ = 0;
  };
  static std::string key_of(std::string_view from, std::string_view name) {
    return std::string(from).append(1, '\0').append(name);
  }
  bool is_known(const std::string& key) const { return recent_.contains(key) || older_.contains(key); }

  Line lines_[2];  ///< known clients, others
  std::size_t turn_ = 0;
  std::set<std::string> recent_;
  std::set<std::string> older_;
};

}  // namespace meshmq::node
