#pragma once
// Reading a large table in slices.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

namespace meshmq {

/// The work that a slice may still do. It is counted, not timed, so that the core stays deterministic. One
/// unit is about one visit of a row.
class Budget {
 public:
  /// A slice of a pass that only compares or copies its rows.
  static constexpr std::size_t scan_slice = 8000;
  static constexpr std::size_t bytes_per_unit = 256;
  /// The cost of formatting or writing a row.
  static constexpr std::size_t heavy_row = 8;

  explicit Budget(std::size_t units) : left_(units) {}

  void spend(std::size_t units, std::size_t bytes = 0) {
    left_ -= std::min(left_, units + bytes / bytes_per_unit);
  }
  void exhaust() { left_ = 0; }
  bool exhausted() const { return left_ == 0; }
  std::size_t left() const { return left_; }

 private:
  std::size_t left_;
};

/// A position in a table, which must outlive it. The position is a key or a hash, so the table may change
/// between slices: a key that exists throughout is visited exactly once.
template <class Row>
struct Cursor {
  using Visit = std::function<void(const Row&)>;

  /// Visits rows until the budget is exhausted. True: the end is reached, and it must not be called again.
  std::function<bool(Budget&, const Visit&)> advance;
  /// The number of rows when the cursor was opened, if that is known without a scan.
  std::optional<std::size_t> size{};
};

/// The rows for which `convert` returns a value.
template <class To, class From, class Convert>
Cursor<To> transformed(Cursor<From> from, Convert convert, std::optional<std::size_t> size = {}) {
  return {[from = std::move(from), convert](Budget& budget, const typename Cursor<To>::Visit& visit) {
            return from.advance(budget, [&](const From& row) {
              if (const std::optional<To> converted = convert(row)) visit(*converted);
            });
          },
          size};
}

template <class Row, class Wanted>
Cursor<Row> only(Cursor<Row> from, Wanted wanted) {
  return {[from = std::move(from), wanted](Budget& budget, const typename Cursor<Row>::Visit& visit) {
    return from.advance(budget, [&](const Row& row) {
      if (wanted(row)) visit(row);
    });
  }};
}

template <class Row>
Cursor<Row> chained(std::vector<Cursor<Row>> parts) {
  return {[parts = std::move(parts), next = std::size_t{0}](
              Budget& budget, const typename Cursor<Row>::Visit& visit) mutable {
    while (next < parts.size() && parts[next].advance(budget, visit)) ++next;
    return next == parts.size();
  }};
}

template <class Row>
Cursor<Row> cursor_over(std::vector<Row> rows) {
  const std::size_t size = rows.size();
  return {[rows = std::move(rows), next = std::size_t{0}](Budget& budget,
                                                          const typename Cursor<Row>::Visit& visit) mutable {
            for (; next < rows.size() && !budget.exhausted(); budget.spend(1)) {
              // Frees each row within its slice.
              const Row row = std::move(rows[next++]);
              visit(row);
            }
            return next == rows.size();
          },
          size};
}

/// One slice of a pass over an ordered map, from the key `next` on. Calls visit(key, value).
template <class Map, class Visit>
bool scan_map(const Map& map, typename Map::key_type& next, Budget& budget, Visit visit) {
  auto it = map.lower_bound(next);
  for (; it != map.end() && !budget.exhausted(); ++it) {
    budget.spend(1, it->first.size());
    visit(it->first, it->second);
  }
  if (it != map.end()) next = it->first;
  return it == map.end();
}

/// Reads everything in one step. An event loop may do so only for a table that is known to be small.
template <class Row>
std::vector<Row> all_rows(const Cursor<Row>& cursor) {
  std::vector<Row> rows;
  Budget unlimited(SIZE_MAX);
  cursor.advance(unlimited, [&](const Row& row) { rows.push_back(row); });
  return rows;
}

}  // namespace meshmq
