#pragma once
// Whether the disk takes what it is given, for those who must tell others.

#include <string>

#include "base/time.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/store.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// In trouble from the first write that fails, or that does not end, until one succeeds; short of room while
/// writes take the reserve. Thread rule: one owner.
class DiskWatch final : public ControlPart {
 public:
  /// A write that is under way for longer: the disk hangs.
  static constexpr Duration hang_wait = std::chrono::seconds(10);

  /// Between two looks at a disk that is short of room.
  static constexpr Duration probe_pause = std::chrono::seconds(5);

  DiskWatch(StoreWriter& store, Alarms& alarms, const char* alarm)
      : store_(store), alarms_(alarms), alarm_(alarm) {}

  void stored(const StoreOutcome& outcome, Now now) {
    trouble_ = outcome.result ? std::string() : outcome.result.error().message;
    shortage_ = outcome.shortage;
    progress_ = now.mono;
  }
  void tick(Now now) override {
    if (store_.idle() && shortage_.empty()) progress_ = now.mono;
    // Only a write can tell that there is room again.
    if (store_.idle() && progress_ + probe_pause <= now.mono) store_.erase(about_store, "nothing");
    if (progress_ + hang_wait <= now.mono) too_late();
    alarms_.set(alarm_, complaint().empty() ? warning_ : complaint(), now);
  }
  /// A reason for the alarm that does not lie with the disk; empty: none.
  void set_warning(std::string text) { warning_ = std::move(text); }
  /// Somebody has waited for the disk in vain.
  void too_late() {
    if (trouble_.empty()) trouble_ = "a disk write is stalled";
  }

  /// Why what is written now is lost with the process; empty: it is not.
  const std::string& trouble() const { return trouble_; }
  /// For operators: trouble, or what will soon be some; empty: neither.
  const std::string& complaint() const { return trouble_.empty() ? shortage_ : trouble_; }

 private:
  StoreWriter& store_;
  Alarms& alarms_;
  const char* alarm_;
  std::string trouble_;
  std::string shortage_;
  std::string warning_;
  TimePoint progress_{};
};

}  // namespace meshmq::node
