#pragma once
// Long lists in pages: `_page` and `_limit`, or below /api/v5 `page` and `limit`.

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/listing.hpp"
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

/// The rows that a reporter is asked for. It may ignore the start, and says in Report::skipped if it has not.
admin::Window window_of(const Question& question);
/// The question's `clientid`.
std::optional<std::string> client_of(const Question& question);

/// A page of the rows of all nodes one behind the other, or of one node. `filtered`: their number is not
/// told, as EMQ X does it.
void answer_page_of_all(ApiServer& api, const Call& call, Question question, bool filtered);
void answer_page_of_node(ApiServer& api, const Call& call, Question question, bool filtered);
/// A page of a list that is too long to be made whole: `rows` are those of the page.
void answer_cut_page(const Call& call, const Page& page, std::vector<Json> rows, std::size_t total);

/// The same, built on another thread.
void answer_cut_page(ApiServer& api, const Call& call, const Page& page, std::vector<Json> rows,
                     std::size_t total);

/// Answers with a page of a table, in slices. Only the page's rows are converted. Later rows are visited only
/// if they must be counted.
template <class Row, class Convert>
void answer_page(ApiServer& api, const Call& call, Cursor<Row> table, Convert convert) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  auto step = [&api, call, page = *page, table = std::move(table), convert, rows = std::vector<Json>(),
               seen = std::size_t{0}](Budget& budget, Now now) mutable {
    if (const auto may = admin::may_continue(call.caller_gone, now); !may) {
      call.fail(Code::unknown, may.error().message);
      return true;
    }
    const auto has_enough = [&] { return table.size && (seen >= page.end() || page.first() >= *table.size); };
    const bool at_end = table.advance(budget, [&](const Row& row) {
      if (++seen > page.first() && seen <= page.end()) {
        rows.push_back(convert(row));
        budget.spend(Budget::heavy_row);
      }
      if (has_enough()) budget.exhaust();
    });
    if (!at_end && !has_enough()) return false;
    answer_cut_page(api, call, page, std::move(rows), at_end ? seen : *table.size);
    return true;
  };
  api.context().control.jobs().start("listing", std::move(step));
}

/// The same for a listing. `convert` may run on another thread.
template <class Row, class Convert>
void answer_page(ApiServer& api, const Call& call, admin::Listing<Row> listing, Convert convert) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  const auto format = [convert](const admin::Listed<Row>& listed) {
    admin::Listed<Json> converted{.total = listed.total};
    for (const Row& row : listed.rows) converted.rows.push_back(convert(row));
    return converted;
  };
  const auto done = [&api, call, page = *page](Result<admin::Listed<Json>> listed) {
    if (!listed) return call.fail(Code::unknown, listed.error().message);
    answer_cut_page(api, call, page, std::move(listed->rows), listed->total);
  };
  admin::run_listing(api.context(), std::move(listing), {page->first(), page->end()}, call.caller_gone,
                     format, done);
}

/// Reports the rows of a listing that `question` asks for. `convert` may run on another thread.
template <class Row, class Convert>
void report_listing(ApiServer& api, const Question& question, admin::Listing<Row> listing, Convert convert,
                    const ReportDone& done) {
  const admin::Window window = window_of(question);
  const auto format = [convert, window](const admin::Listed<Row>& listed) {
    Report report{.total = listed.total, .skipped = window.first};
    for (const Row& row : listed.rows) report.rows.push_back(convert(row).text());
    return report;
  };
  admin::run_listing(
      api.context(), std::move(listing), window, question.caller_gone, format, [done](Result<Report> report) {
        done(report ? *std::move(report) : Report::failure(Code::unknown, report.error().message));
      });
}

}  // namespace meshmq::rest
