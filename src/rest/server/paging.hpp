#pragma once
// Long lists in pages: `_page` and `_limit`, or below /api/v5 `page` and `limit`.

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/cursor.hpp"
#include "base/result.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

inline constexpr Parameter page_parameters[] = {
    {"_page", "integer", "Page number, starting at 1"},
    {"_limit", "integer", "Rows per page, up to management.max_row_limit (10000)"},
};

struct Page {
  std::size_t number = 1;
  std::size_t limit = 0;

  /// Fails with what is wrong with the parameters.
  static Result<Page> of(const Call& call, const Settings& settings);
  std::size_t first() const { return (number - 1) * limit; }
  /// Rows up to the end of this page.
  std::size_t end() const { return number * limit; }
  Call::Members meta(std::size_t total, bool filtered) const;
};

/// Name of the parameter that tells a reporter how many rows are wanted at most.
inline constexpr std::string_view rows_wanted = "_rows";
/// What a reporter was told; no more than `total`.
std::size_t rows_for(const Question& question, std::size_t total);

/// A page of the rows of all nodes one behind the other, or of one node. `filtered`: their number is not
/// told, as EMQ X does it.
void answer_page_of_all(ApiServer& api, const Call& call, Question question, bool filtered);
void answer_page_of_node(ApiServer& api, const Call& call, Question question, bool filtered);
/// A page of a list that is too long to be made whole: `rows` are those of the page.
void answer_cut_page(const Call& call, const Page& page, std::vector<Json> rows, std::size_t total);

/// Answers with a page of a table, in slices. Only the page's rows are converted. Later rows are visited only
/// if they must be counted.
template <class Row, class Convert>
void answer_page(ApiServer& api, const Call& call, Cursor<Row> table, Convert convert) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  auto step = [call, page = *page, table = std::move(table), convert, rows = std::vector<Json>(),
               seen = std::size_t{0}](Budget& budget, Now) mutable {
    const auto has_enough = [&] { return table.size && (seen >= page.end() || page.first() >= *table.size); };
    const bool at_end = table.advance(budget, [&](const Row& row) {
      if (++seen > page.first() && seen <= page.end()) {
        rows.push_back(convert(row));
        budget.spend(Budget::heavy_row);
      }
      if (has_enough()) budget.exhaust();
    });
    if (!at_end && !has_enough()) return false;
    answer_cut_page(call, page, std::move(rows), at_end ? seen : *table.size);
    return true;
  };
  api.context().control.jobs().start("listing", std::move(step));
}

/// Asks the workers for those of their clients or subscriptions that the answer to `question` may need.
void ask_for_rows(ApiServer& api, node::QueryKind kind, const Question& question, broker::Selection selection,
                  Now now, admin::Context::QueryDone done);

}  // namespace meshmq::rest
