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

/// A read that fails is tried again for ever. Only a start repairs damage. Thread rule: one owner.
class JournalReads {
 public:
  using Done = std::function<void(StorePage&, Now)>;

  JournalReads(ControlPorts& ports, Alarms& alarms, Logger log) : ports_(ports), alarms_(alarms), log_(log) {}

  void read(StoreQuery query, Done done) {
    ports_.journal_disk()->read(query);
    under_way_.emplace_back(std::move(query), std::move(done));
  }
  void handle(JournalRead& m, Now now) {
    Read first = std::move(under_way_.front());
    under_way_.pop_front();
    const bool was_failing = std::exchange(failing_, !m.page);
    if (m.page) return first.second(*m.page, now);
    if (!was_failing) log_.critical("Cannot read sessions from disk: {}. Retrying", m.page.error().message);
    if (m.page.error().code == Errc::malformed)
      alarms_.set("session_store_damaged", m.page.error().message + "; restart this node to repair it", now);
    failed_.push_back(std::move(first));
  }
  void tick(Now now) {
    if (failed_.empty() || now.mono < not_before_) return;
    not_before_ = now.mono + std::chrono::seconds(1);
    for (Read& again : std::exchange(failed_, {})) read(std::move(again.first), std::move(again.second));
  }

 private:
  using Read = std::pair<StoreQuery, Done>;

  ControlPorts& ports_;
  Alarms& alarms_;
  Logger log_;
  std::deque<Read> under_way_;
  std::vector<Read> failed_;
  TimePoint not_before_{};
  bool failing_ = false;
};

}  // namespace meshmq::node
