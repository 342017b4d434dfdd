#pragma once
// Schedules password checks when more arrive than can run at once.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/fair_slots.hpp"
#include "base/time.hpp"
#include "node/contract/fwd.hpp"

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
    TimePoint since{};
  };
  void add(Job job);
  /// Jobs from before `cutoff` go last, the newest of them first. In a queue that is longer than its clients
  /// wait, the oldest job always belongs to a client that is about to leave.
  std::optional<Job> next(TimePoint cutoff = {});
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
    std::optional<Job> next(TimePoint cutoff);
    std::optional<PasswordCheckId> drop_one(const std::string& newcomer);
    void remove(PasswordCheckId id);
    std::size_t size() const { return jobs_.size(); }

   private:
    /// An address gets one turn per round, even if only its jobs are newer than the cutoff.
    static constexpr std::size_t round_turns_max = 256;
    /// A time, and a number that breaks ties.
    using Position = std::pair<TimePoint, std::uint64_t>;
    /// Addresses in the order of their turns.
    using Turns = std::map<Position, std::string>;
    struct Address {
      std::set<Position> jobs;  ///< Job::since and Job::id
      Position turn;
    };

    void move_to_back(const std::string& from);
    Turns& turns_of(const std::string& from) { return served_.contains(from) ? next_round_ : this_round_; }
    Job take(PasswordCheckId id);

    std::map<PasswordCheckId, Job> jobs_;
    std::map<std::string, Address> addresses_;  ///< those that have jobs
    Turns this_round_;
    Turns next_round_;
    std::set<std::string> served_;  ///< in this round
    Position last_turn_;
    TimePoint cutoff_{};
    Shares shares_;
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
