#include "rest/server/paging.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

namespace meshmq::rest {

namespace {

std::optional<std::size_t> positive(std::string_view text) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = error == std::errc() && end == text.data() + text.size();
  return whole && number > 0 && number <= std::numeric_limits<std::uint32_t>::max() ? std::optional(number)
                                                                                    : std::nullopt;
}

struct Rows {
  std::size_t total = 0;
  std::vector<Json> page;
};

/// The page's part of rows that stand one behind the other.
class Cutter {
 public:
  explicit Cutter(const Page& page) : page_(page) {}
  void add(const Report& report) {
    for (std::size_t i = 0; i < report.rows.size(); ++i) {
      const std::size_t at = rows_.total + report.skipped + i;
      if (at >= page_.first() && at < page_.end()) rows_.page.push_back(Json::raw(report.rows[i]));
    }
    rows_.total += std::max<std::size_t>(report.total, report.rows.size());
  }
  const Rows& rows() const { return rows_; }

 private:
  const Page page_;
  Rows rows_;
};

void answer(const Call& call, const Page& page, const Rows& rows, bool filtered, const Call::Members& notes) {
  Call::Members meta = page.meta(rows.total, filtered);
  if (call.v5 && filtered) meta.pop_back();
  if (call.v5 || call.endpoint->meta == Meta::more) meta.emplace_back("hasnext", rows.total > page.end());
  meta.insert(meta.end(), notes.begin(), notes.end());
  call.ok(Json::array(rows.page), meta);
}

constexpr std::string_view rows_skipped = "_skip";

void set_window(Question& question, std::size_t first, std::size_t end) {
  const auto text = [](std::size_t rows) { return std::to_string(std::min<std::size_t>(rows, UINT32_MAX)); };
  question.params[std::string(rows_skipped)] = text(first);
  question.params[std::string(rows_wanted)] = text(end);
}

/// A page of the rows of several nodes, one node after the other.
struct PageOfNodes : std::enable_shared_from_this<PageOfNodes> {
  PageOfNodes(ApiServer& server, Call request, Question asked, Page wanted, bool is_filtered)
      : api(server),
        call(std::move(request)),
        question(std::move(asked)),
        page(wanted),
        filtered(is_filtered) {
    question.caller_gone = call.caller_gone;
  }

  /// `gathered` has the counts. Asks the nodes that the page touches for their part of it.
  void fetch_parts(Now now) {
    std::size_t before = 0;
    for (std::size_t i = 0; i < gathered.reports.size() && before < page.end(); ++i) {
      const std::size_t total = gathered.reports[i].second.total;
      if (total != 0 && before + total > page.first()) {
        set_window(question, page.first() - std::min(before, page.first()), page.end() - before);
        ++missing;
        api.ask(gathered.reports[i].first, question, now,
                std::bind_front(&PageOfNodes::take_part, shared_from_this(), i));
      }
      before += total;
    }
    finish();
  }
  void take_part(std::size_t index, Result<Report> part) {
    auto& [node, report] = gathered.reports[index];
    if (!part) gathered.unanswered.push_back(node);
    // The other parts were placed by the first count.
    const std::uint64_t total = report.total;
    report = part ? *std::move(part) : Report();
    report.total = total;
    report.rows.resize(std::min<std::size_t>(report.rows.size(), total - std::min(total, report.skipped)));
    finish();
  }
  void finish() {
    if (--missing != 0) return;
    if (const Report* failed = gathered.failure()) return call.fail(failed->code, failed->message);
    std::size_t rows = 0;
    for (const auto& [node, report] : gathered.reports) rows += report.rows.size();
    answer_in_background(
        api, call, rows,
        [all = std::move(gathered), wanted = page, is_filtered = filtered](const Call& detached) {
          Cutter cutter(wanted);
          for (const auto& [node, report] : all.reports) cutter.add(report);
          answer(detached, wanted, cutter.rows(), is_filtered, all.notes());
        });
  }

  ApiServer& api;
  const Call call;
  Question question;
  const Page page;
  const bool filtered;
  Gathered gathered;
  std::size_t missing = 1;
};

}  // namespace

Result<Page> Page::of(const Call& call, const Settings& settings) {
  constexpr std::size_t v5_limit = 100;
  Page page{.number = 1, .limit = call.v5 ? v5_limit : settings.rows_max};
  for (const auto& [name, field] : {std::pair(call.v5 ? "page" : "_page", &page.number),
                                    std::pair(call.v5 ? "limit" : "_limit", &page.limit)}) {
    const std::string_view text = call.get(name);
    if (text.empty()) continue;
    const auto number = positive(text);
    if (!number)
      return meshmq::fail(Errc::invalid_argument, std::string(name) + " must be a positive integer");
    *field = *number;
  }
  page.limit = std::min(page.limit, settings.rows_max);
  return page;
}

Call::Members Page::meta(std::size_t total, bool filtered) const {
  return {{"page", number}, {"limit", limit}, {"count", filtered ? Json(-1) : Json(total)}};
}

std::size_t rows_for(const Question& question, std::size_t total) {
  const auto given = question.params.find(rows_wanted);
  const auto wanted = given == question.params.end() ? std::nullopt : positive(given->second);
  return wanted ? std::min(*wanted, total) : total;
}

void answer_page_of_all(ApiServer& api, const Call& call, Question question, bool filtered) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  const auto pending = std::make_shared<PageOfNodes>(api, call, std::move(question), *page, filtered);
  // Where a page begins on a node depends on the nodes before it. For a late page, counting first costs less
  // than sending all earlier rows.
  constexpr std::size_t late_from = 1000;
  const bool alone = api.context().control.status().running_nodes.size() == 1;
  const bool counts_first = !alone && page->first() >= late_from;
  set_window(pending->question, alone ? page->first() : 0, counts_first ? 1 : page->end());
  api.ask_all(pending->question, call.now, [pending, counts_first](Gathered gathered) {
    pending->gathered = std::move(gathered);
    if (!counts_first) return pending->finish();
    // A job is told the time, from which the next timeout counts.
    pending->api.context().control.jobs().start("listing", [pending](Budget&, Now now) {
      pending->fetch_parts(now);
      return true;
    });
  });
}

void answer_page_of_node(ApiServer& api, const Call& call, Question question, bool filtered) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  const auto pending = std::make_shared<PageOfNodes>(api, call, std::move(question), *page, filtered);
  set_window(pending->question, page->first(), page->end());
  const std::string node(call.get("node"));
  api.ask(node, pending->question, call.now, [pending, node](Result<Report> report) {
    if (!report) return pending->call.fail(Code::badrpc, report.error().message);
    pending->gathered.reports.emplace_back(node, *std::move(report));
    pending->finish();
  });
}

admin::Window window_of(const Question& question) {
  const auto given = question.params.find(rows_skipped);
  return {given == question.params.end() ? 0 : positive(given->second).value_or(0),
          rows_for(question, SIZE_MAX)};
}

std::optional<std::string> client_of(const Question& question) {
  const auto given = question.params.find("clientid");
  return given == question.params.end() ? std::nullopt : std::optional(given->second);
}

void answer_cut_page(ApiServer& api, const Call& call, const Page& page, std::vector<Json> rows,
                     std::size_t total) {
  const std::size_t count = rows.size();
  answer_in_background(api, call, count, [page, cut = Rows{total, std::move(rows)}](const Call& detached) {
    answer(detached, page, cut, false, {});
  });
}

void answer_cut_page(const Call& call, const Page& page, std::vector<Json> rows, std::size_t total) {
  answer(call, page, {total, std::move(rows)}, false, {});
}

}  // namespace meshmq::rest
