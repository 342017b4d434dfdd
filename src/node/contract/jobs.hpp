#pragma once
// Long work of the control thread, run in slices between its other events.

#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <string_view>

#include "base/cursor.hpp"
#include "base/time.hpp"

namespace meshmq::node {

/// Each iteration of the event loop runs one slice. Kinds of jobs take turns, and so do the jobs of a kind: a
/// thousand subscribers slow an export down no more than one does. Pure. Thread rule: one owner.
class Jobs {
 public:
  static constexpr std::size_t slice_units = 2000;

  /// Works until the budget is exhausted. True: the job is finished. It runs outside of every ControlPart,
  /// so it may do whatever an event may.
  using Step = std::function<bool(Budget&, Now)>;

  /// Asks the shell for an iteration.
  std::function<void()> on_start;

  /// `kind` is a literal; it appears in the log if a slice is slow.
  void start(std::string_view kind, Step step);
  void run_slice(Now now);
  bool idle() const { return kinds_.empty(); }
  /// The kind that the next slice belongs to; empty if idle.
  std::string_view next_kind() const { return idle() ? std::string_view() : kinds_.front().name; }

 private:
  struct Kind {
    std::string_view name;
    std::deque<Step> jobs{};
  };
  std::list<Kind> kinds_;
};

}  // namespace meshmq::node
