#pragma once
// Reads from the disk of durable sessions.

#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// A failed read is retried indefinitely, unless it has hit damage and the caller handles that. Only a
/// restart repairs damage. Thread rule: one owner.
class JournalReads {
 public:
  using Done = std::function<void(StorePage&, Now)>;
  using Damaged = std::function<void(Now)>;

  JournalReads(ControlPorts& ports, Alarms& alarms, Logger log) : ports_(ports), alarms_(alarms), log_(log) {}

  void read(StoreQuery query, Done done, Damaged damaged = {}) {
    ports_.journal_disk()->read(query);
    under_way_.push_back({std::move(query), std::move(done), std::move(damaged)});
  }
  void handle(JournalRead& m, Now now) {
    Read first = std::move(under_way_.front());
    under_way_.pop_front();
    const bool was_failing = std::exchange(failing_, !m.page);
    if (m.page) return first.done(*m.page, now);
    const Error& error = m.page.error();
    if (error.code == Errc::malformed) {
      report_damage(error, now);
      if (first.damaged) return first.damaged(now);
    }
    if (!was_failing) log_.critical("Cannot read sessions from disk: {}. Retrying", error.message);
    failed_.push_back(std::move(first));
  }
  void tick(Now now) {
    if (failed_.empty() || now.mono < not_before_) return;
    not_before_ = now.mono + std::chrono::seconds(1);
    for (Read& again : std::exchange(failed_, {}))
      read(std::move(again.query), std::move(again.done), std::move(again.damaged));
  }
  void report_damage(const Error& error, Now now) {
    found_damage_ = true;
    alarms_.set("session_store_damaged", error.message + "; restart this node to repair it", now);
  }
  bool found_damage() const { return found_damage_; }

 private:
  struct Read {
    StoreQuery query;
    Done done;
    Damaged damaged;
  };

  ControlPorts& ports_;
  Alarms& alarms_;
  Logger log_;
  std::deque<Read> under_way_;
  std::vector<Read> failed_;
  TimePoint not_before_{};
  bool failing_ = false;
  bool found_damage_ = false;
};

}  // namespace meshmq::node
