#pragma once
// Long work of an event loop, run in slices between its other events.

#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <string_view>
#include <vector>

#include "base/cursor.hpp"
#include "base/time.hpp"

namespace meshmq {

/// Each iteration of the event loop runs one slice. Kinds of jobs take turns, and so do the jobs of a kind: a
/// thousand subscribers slow an export down no more than one does. Pure. Thread rule: one owner.
class Jobs {
 public:
  static constexpr std::size_t slice_units = 2000;

  /// Works until the budget is exhausted. True: the job is finished. It runs between events, so it may do
  /// whatever an event may.
  using Step = std::function<bool(Budget&, Now)>;

  /// Asks the shell for an iteration.
  std::function<void()> on_start;

  /// `kind` is a literal; it appears in the log if a slice is slow.
  void start(std::string_view kind, Step step);
  /// Runs the first slice at once, unless jobs of this kind are waiting. Small work thus needs no job.
  void run(std::string_view kind, Step step, Now now);
  /// Destroys the elements in slices, if they are many. If too much is waiting already, memory comes first.
  template <class T>
  void release(std::vector<T> elements) {
    constexpr std::string_view kind = "releasing memory";
    constexpr std::size_t waiting_max = 32;
    if (elements.size() < slice_units || waiting(kind) >= waiting_max) return;
    start(kind, [rest = std::move(elements)](Budget& budget, Now) mutable {
      for (; !rest.empty() && !budget.exhausted(); budget.spend(1)) rest.pop_back();
      return rest.empty();
    });
  }
  void run_slice(Now now);
  bool idle() const { return kinds_.empty(); }
  /// The kind that the next slice belongs to; empty if idle.
  std::string_view next_kind() const { return idle() ? std::string_view() : kinds_.front().name; }

 private:
  struct Kind {
    std::string_view name;
    std::deque<Step> jobs{};
  };
  std::size_t waiting(std::string_view kind) const;

  std::list<Kind> kinds_;
};

}  // namespace meshmq
