#pragma once
// Durable sessions outlive their node: copies of journals, and when they wake. Why: ADR 17.

#include <map>
#include <optional>
#include <string>

#include "node/copies/absences.hpp"
#include "node/copies/copy_census.hpp"
#include "node/copies/copy_comparisons.hpp"
#include "node/copies/copy_feeds.hpp"
#include "node/copies/copy_verification.hpp"
#include "node/copies/copy_waking.hpp"
#include "node/copies/held_copies.hpp"
#include "node/copies/partial_cuts.hpp"

namespace meshmq::node {

/// Every decision is a standing check of the reports, not the answer to an event. A node that starts asks
/// first whether its sessions have woken elsewhere, and gives them up if so. Thread rule: one owner.
class SessionCopies final : public ControlPart {
 public:
  /// A copy may be missing for so long without an alarm.
  static constexpr Duration alarm_wait = std::chrono::seconds(2);

  SessionCopies(const CopyContext& context, std::uint64_t incarnation, Sessions& sessions, Fences& fences,
                Alarms& alarms);

  // --- the beginning and the end
  static bool owns(std::string_view key);
  [[nodiscard]] bool load(std::string_view key, std::string_view value);
  void loaded(bool damaged, Now now);
  /// The node can meet others: the wait for their word begins.
  void restored(Now now) { asking_since_ = now.mono; }
  /// The node knows which sessions are its own.
  bool ready() const { return stage_ == Stage::off || stage_ == Stage::serving; }
  /// The node is about to end, and wakes nothing more. True while others are replacing it as their keeper.
  bool wind_up();

  FrameOwner frames() const override { return FrameOwner::copies; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;
  void write_rows(Now now) override;
  bool answer_waiting(Now) override { return waking_.has_work(); }

  /// Goes on with `cluster verify` behind the tables. Ends in ControlPorts::verified().
  void verify(OperationId operation, const cluster::VerifyReport& tables, Now now);

  const CopyFeeds& feeds() const { return feeds_; }
  std::uint64_t sessions_woken() const { return waking_.sessions_woken(); }

 private:
  enum class Stage : std::uint8_t { off, asking, giving_up, serving };

  void hear(const std::string& node, copy_wire::Report& f, Now now);
  void hear(const std::string& node, const copy_wire::Rows& f, Now now);
  void hear(const std::string& node, const copy_wire::Copied& f, Now) { feeds_.handle(node, f); }
  void hear(const std::string& node, const copy_wire::Released& f, Now) { held_.detach(node, f.copy); }
  void hear(const std::string& node, const copy_wire::Wake& f, Now now);
  void hear(const std::string& node, const copy_wire::Twice& f, Now now);
  void hear(const std::string& node, const copy_wire::Verify& f, Now now);
  void hear(const std::string& node, const copy_wire::Verified& f, Now now) {
    verification_.handle(node, f, now);
  }
  void hear(const std::string& node, copy_wire::Sums& f, Now now) { held_.handle(node, std::move(f), now); }
  void hear(const std::string& node, const copy_wire::Unequal& f, Now now) {
    comparisons_.handle(node, f, now);
  }

  void review(Now now);
  void settle(Now now);
  void serve(Now now);
  std::vector<std::string> candidates() const;
  void judge(CopyId id, HeldCopy& copy, Now now);
  void report();
  bool wake_copy(const std::string& home);
  bool rows_are_missing();
  std::vector<std::uint64_t> twice_ids() const;
  void watch_copies(Now now);

  // --- whereabouts.cpp
  Whereabouts whereabouts(Now now);
  void locate_running(const std::string& node, Whereabouts& found, Now now);
  void locate_absent(const std::string& node, Whereabouts& found) const;

  CopyContext context_;
  const std::uint64_t incarnation_;
  SessionMoves& moves_;
  Alarms& alarms_;
  CopyFeeds feeds_{context_};
  HeldCopies held_{context_};
  CopyCensus census_{context_};
  Absences absences_{context_};
  PartialCuts cuts_{context_, census_, absences_};
  CopyWaking waking_;
  CopyVerification verification_{context_, census_};
  CopyComparisons comparisons_{context_, feeds_};
  Stage stage_ = Stage::off;
  std::optional<TimePoint> asking_since_;
  bool damaged_ = false;
  bool ending_ = false;
  bool has_room_ = true;
  bool review_due_ = true;
  TimePoint reviewed_at_{};
  Now now_;  ///< of the last turn
  std::optional<Whereabouts> told_;
  TimePoint copied_at_{};                     ///< when no copy was missing, for the last time
  std::map<std::uint64_t, TimePoint> twice_;  ///< message ids, until when
};

}  // namespace meshmq::node
