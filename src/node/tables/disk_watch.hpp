#pragma once
// Tracks whether the disk accepts writes, for alarms and readiness.

#include <string>
#include <utility>

#include "base/time.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/store.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// The disk is failing from the first write that fails or hangs until one succeeds. It is low on space while
/// writes use the reserve. Thread rule: one owner.
class DiskWatch final : public ControlPart {
 public:
  /// A write that takes longer than this counts as hanging.
  static constexpr Duration hang_wait = std::chrono::seconds(10);

  /// The interval between probes of a disk that is low on space.
  static constexpr Duration probe_pause = std::chrono::seconds(5);

  DiskWatch(StoreWriter& store, Alarms& alarms, const char* alarm)
      : store_(store), alarms_(alarms), alarm_(alarm) {}

  void stored(const StoreOutcome& outcome, Now now) {
    trouble_ = outcome.result ? std::string() : outcome.result.error().message;
    if (outcome.result) shortage_ = outcome.shortage;
    free_bytes_ = outcome.free_bytes;
    progress_ = now.mono;
  }
  void tick(Now now) override {
    if (!std::exchange(begun_, true) || (store_.idle() && shortage_.empty() && !probing_))
      progress_ = now.mono;
    // Only a write can show that there is space again.
    if (store_.idle() && progress_ + probe_pause <= now.mono) store_.erase(about_store, "nothing");
    if (progress_ + hang_wait <= now.mono) too_late();
    update_alarm(now);
  }
  /// Sets a reason for the alarm that is not a disk failure; empty for none.
  void set_warning(std::string text, Now now) {
    warning_ = std::move(text);
    update_alarm(now);
  }
  /// Keeps free_bytes() current while nothing is written.
  void set_probing(bool on) { probing_ = on; }
  /// A wait for the disk has timed out.
  void too_late() {
    if (trouble_.empty()) trouble_ = "a disk write is stalled";
  }

  /// Why current writes would be lost with the process; empty if they are durable.
  const std::string& trouble() const { return trouble_; }
  /// The failure or the warning, for operators; empty if there is neither.
  const std::string& complaint() const { return trouble_.empty() ? shortage_ : trouble_; }
  /// As of the last write.
  std::uint64_t free_bytes() const { return free_bytes_; }
  /// As of the last successful write.
  bool has_reserve() const { return shortage_.empty(); }

 private:
  void update_alarm(Now now) {
    alarms_.set(alarm_, complaint() + (complaint().empty() || warning_.empty() ? "" : "; ") + warning_, now);
  }

  StoreWriter& store_;
  Alarms& alarms_;
  const char* alarm_;
  std::string trouble_;
  std::string shortage_;
  std::string warning_;
  std::uint64_t free_bytes_ = UINT64_MAX;
  bool probing_ = false;
  bool begun_ = false;  ///< a write may be in progress at the first tick
  TimePoint progress_{};
};

}  // namespace meshmq::node
