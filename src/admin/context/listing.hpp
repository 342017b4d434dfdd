#pragma once
// Listings: the event loops copy rows in slices, and another thread sorts and formats them.

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "admin/context/caller.hpp"
#include "admin/context/context.hpp"
#include "base/cursor.hpp"

namespace meshmq::admin {

/// Up to this many rows are not worth a change of threads.
inline constexpr std::size_t few_rows = 100;
/// Above node.memory_mark, listings that need more rows than this run one at a time.
inline constexpr std::size_t scarce_rows_max = 10'000;

/// The rows from `first` up to `end`, which is excluded.
struct Window {
  std::size_t first = 0;
  std::size_t end = SIZE_MAX;
};

/// Rows own their data, because they move to another thread.
template <class Row>
struct Listed {
  std::vector<Row> rows{};
  std::size_t total = 0;  ///< including the rows outside the window
};

template <class Row>
struct ListingSlice {
  std::vector<std::vector<Row>> parts{};
  std::size_t omitted = 0;  ///< rows that lie beyond the window
  bool is_last = false;
};

template <class Row>
struct Listing {
  using Take = std::function<void(ListingSlice<Row>)>;

  /// Reads the next slice, and calls `take` now or later. Rows from `end` on are not needed.
  std::function<void(std::size_t end, Budget&, Now, const Take& take)> read;
  /// nullptr: rows come in their order.
  bool (*less)(const Row&, const Row&) = nullptr;
};

template <class Row>
Listing<Row> listing_of(Cursor<Row> rows, std::size_t units_per_row = 0) {
  return {[rows = std::move(rows), units_per_row](std::size_t, Budget& budget, Now, const auto& take) {
    ListingSlice<Row> slice;
    std::vector<Row>& part = slice.parts.emplace_back();
    slice.is_last = rows.advance(budget, [&](const Row& row) {
      part.push_back(row);
      budget.spend(units_per_row);
    });
    take(std::move(slice));
  }};
}

/// Fails if nobody waits for the listing any more.
Result<void> may_continue(const CallerGone& caller_gone, Now now);
/// For a request of another node, which gives up after a while.
CallerGone peer_timeout(Now asked);
/// Runs `work`, on another thread unless `rows` are few, then `done`. Only `done` may own or use objects of
/// the control thread.
void process_rows(Context& context, std::size_t rows, std::function<void()> work, std::function<void()> done);

/// The slices of a listing so far. Thread rule: one thread at a time.
template <class Row>
class ListedRows {
 public:
  explicit ListedRows(bool (*less)(const Row&, const Row&)) : less_(less) {}

  std::size_t held() const { return held_; }
  void add(ListingSlice<Row> slice) {
    total_ += slice.omitted;
    for (std::vector<Row>& part : slice.parts) {
      total_ += part.size();
      held_ += part.size();
      slices_.push_back(std::move(part));
    }
  }
  void keep_first(std::size_t count) {
    std::vector<Row> all;
    all.reserve(held_);
    for (std::vector<Row>& slice : slices_)
      std::ranges::move(std::exchange(slice, {}), std::back_inserter(all));
    all.erase(split(all, count), all.end());
    held_ = all.size();
    slices_.clear();
    slices_.push_back(std::move(all));
  }
  Listed<Row> take(Window window) {
    keep_first(window.end);
    std::vector<Row> rows = std::move(slices_.front());
    rows.erase(rows.begin(), split(rows, window.first));
    if (less_ != nullptr) {
      std::sort(rows.begin(), rows.end(), less_);
      // A row that moved within its table may have been read twice.
      rows.erase(std::unique(rows.begin(), rows.end(), std::not_fn(less_)), rows.end());
    }
    return {std::move(rows), total_};
  }

 private:
  /// Moves the first `count` rows to the front, and returns their end.
  auto split(std::vector<Row>& rows, std::size_t count) const {
    const auto end = rows.begin() + static_cast<std::ptrdiff_t>(std::min(count, rows.size()));
    if (less_ != nullptr && count != 0) std::nth_element(rows.begin(), end, rows.end(), less_);
    return end;
  }

  bool (*less_)(const Row&, const Row&);
  std::vector<std::vector<Row>> slices_;
  std::size_t held_ = 0;
  std::size_t total_ = 0;
};

/// One listing under way; see run_listing(). It waits while another thread works on its rows.
template <class Row>
class ListingRun : public std::enable_shared_from_this<ListingRun<Row>> {
 public:
  using Format = std::function<void(Listed<Row>)>;
  using Done = std::function<void(const Result<void>&)>;

  ListingRun(Context& context, Listing<Row> listing, Window window, CallerGone caller_gone, Format format,
             Done done)
      : context_(context),
        listing_(std::move(listing)),
        window_(window),
        caller_gone_(std::move(caller_gone)),
        format_(std::move(format)),
        done_(std::move(done)) {}

  void schedule() {
    context_.control.jobs().start("listing", [self = this->shared_from_this()](Budget& budget, Now now) {
      self->read(budget, now);
      return true;
    });
  }

 private:
  void read(Budget& budget, Now now) {
    if (auto may = may_continue(caller_gone_, now); !may)
      return process([this] { rows_ = ListedRows<Row>(nullptr); }, [this, may] { finish(may); });
    if (must_wait()) return;
    listing_.read(window_.end, budget, now, std::bind_front(&ListingRun::add, this->shared_from_this()));
  }
  bool must_wait() {
    if (is_queued_ || std::min(rows_.held(), window_.end) <= scarce_rows_max ||
        !context_.control.lacks_memory())
      return false;
    is_queued_ = true;
    context_.large_listings.push_back(std::bind_front(&ListingRun::schedule, this->shared_from_this()));
    return context_.large_listings.size() > 1;
  }
  void finish(const Result<void>& result) {
    if (is_queued_) {
      context_.large_listings.pop_front();
      if (!context_.large_listings.empty()) context_.large_listings.front()();
    }
    done_(result);
  }
  void add(ListingSlice<Row> slice) {
    const bool is_last = slice.is_last;
    rows_.add(std::move(slice));
    if (is_last) return process([this] { format_(rows_.take(window_)); }, [this] { finish({}); });
    if (rows_.held() / 2 < std::max(window_.end, scarce_rows_max)) return schedule();
    process([this] { rows_.keep_first(window_.end); }, [this] { schedule(); });
  }
  void process(std::function<void()> work, std::function<void()> then) {
    process_rows(context_, rows_.held(), std::move(work),
                 [self = this->shared_from_this(), then = std::move(then)] { then(); });
  }

  Context& context_;
  const Listing<Row> listing_;
  const Window window_;
  const CallerGone caller_gone_;
  const Format format_;
  const Done done_;
  ListedRows<Row> rows_{listing_.less};
  bool is_queued_ = false;
};

/// Passes the window's rows to `format`, which may run on another thread and must use only values of its own.
/// `done` gets its result on the control thread, or the error of may_continue().
template <class Row, class Format, class Done>
void run_listing(Context& context, Listing<Row> listing, Window window, CallerGone caller_gone, Format format,
                 Done done) {
  const auto output = std::make_shared<std::invoke_result_t<Format, Listed<Row>>>();
  const auto work = [output, format](Listed<Row> listed) { *output = format(std::move(listed)); };
  const auto finish = [output, done](const Result<void>& ran) {
    done(ran.map([&] { return std::move(*output); }));
  };
  std::make_shared<ListingRun<Row>>(context, std::move(listing), window, std::move(caller_gone), work, finish)
      ->schedule();
}

}  // namespace meshmq::admin
