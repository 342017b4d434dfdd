// Slow subscribers, topics that are counted one by one, and what operators have done.

#include <algorithm>
#include <iterator>

#include "admin/commands/watches.hpp"
#include "admin/context/audit.hpp"
#include "base/bytes.hpp"
#include "node/access/access_admin.hpp"
#include "node/watches/watches.hpp"
#include "rest/contract/body.hpp"
#include "rest/contract/number.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"

namespace meshmq::rest {

namespace {

/// Rows `<number> <JSON>` of all nodes, the largest number first, without it.
std::vector<Json> sorted_rows(const Gathered& gathered) {
  std::vector<std::pair<std::uint64_t, std::string>> all;
  for (const auto& [node, report] : gathered.reports) {
    for (const std::string& row : report.rows) {
      const std::size_t blank = std::min(row.find(' '), row.size() - 1);
      all.emplace_back(number_of(std::string_view(row).substr(0, blank)).value_or(0), row.substr(blank + 1));
    }
  }
  std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<Json> rows;
  for (auto& [number, json] : all) rows.push_back(Json::raw(std::move(json)));
  return rows;
}

// ---------------------------------------------------------------- slow subscribers

void report_slow(ApiServer& api, const Question&, Now now, const ReportDone& done) {
  admin::Context& context = api.context();
  context.query(node::QueryKind::slow_subscribers, {}, now,
                [&context, done](const std::vector<node::QueryReply>& replies) {
                  Report report;
                  for (const auto& slow : admin::slowest_of(replies)) {
                    report.rows.push_back(std::to_string(slow.latency_ms) + " " +
                                          admin::slow_json(slow, context.name).text());
                  }
                  report.total = report.rows.size();
                  done(std::move(report));
                });
}

void report_clear_slow(ApiServer& api, const Question&, Now now, const ReportDone& done) {
  api.context().query(node::QueryKind::clear_slow_subscribers, {}, now,
                      [done](const std::vector<node::QueryReply>&) { done(Report{}); });
}

void list_slow(ApiServer& api, const Call& call) {
  api.ask_all({"slow_subscribers"}, call.now, [&api, call](const Gathered& gathered) {
    std::vector<Json> rows = sorted_rows(gathered);
    const std::size_t most = api.context().control.access().config().broker.slow_subscribers.top_k;
    if (rows.size() > most) rows.resize(most);
    call.ok(Json::array(rows), gathered.notes());
  });
}

void clear_slow(ApiServer& api, const Call& call) {
  api.ask_all({"clear_slow_subscribers"}, call.now, [call](const Gathered&) { call.ok(); });
}

// ---------------------------------------------------------------- topics

constexpr double rate_unit = 1000;

std::string encode(const broker::TopicCounts& counts) {
  std::string bytes;
  ByteWriter w(bytes);
  w.bytes16(counts.topic);
  for (std::size_t i = 0; i < broker::topic_counters; ++i) {
    w.u64(counts.counts[i]);
    w.u64(static_cast<std::uint64_t>(counts.rates[i] * rate_unit));
  }
  return bytes;
}

/// What cannot be read counts as nothing.
broker::TopicCounts decode(std::string_view bytes) {
  ByteReader r(bytes);
  broker::TopicCounts counts;
  counts.topic = r.bytes16();
  for (std::size_t i = 0; i < broker::topic_counters; ++i) {
    counts.counts[i] = r.u64();
    counts.rates[i] = static_cast<double>(r.u64()) / rate_unit;
  }
  return counts;
}

void report_topics(ApiServer& api, const Question&, Now now, const ReportDone& done) {
  api.context().query(node::QueryKind::topic_counts, {}, now,
                      [done](const std::vector<node::QueryReply>& replies) {
                        Report report;
                        for (const auto& counts : admin::topic_counts_of(replies))
                          report.rows.push_back(encode(counts));
                        report.total = report.rows.size();
                        done(std::move(report));
                      });
}

/// done(sums of all nodes, in the order of registration), with what call() has to note.
template <class Done>
void gather_topics(ApiServer& api, const Call& call, Done done) {
  api.ask_all({"topic_metrics"}, call.now, [&api, done](const Gathered& gathered) {
    std::vector<broker::TopicCounts> all;
    for (const auto& [topic, since] : api.context().control.watches().counted_topics()) {
      all.emplace_back();
      all.back().topic = topic;
    }
    for (const auto& [node, report] : gathered.reports) {
      for (const std::string& row : report.rows) {
        const broker::TopicCounts counts = decode(row);
        if (!counts.topic.empty()) admin::add_counts(all, counts);
      }
    }
    done(all, gathered.notes());
  });
}

void list_topics(ApiServer& api, const Call& call) {
  gather_topics(api, call, [&api, call](const auto& all, const Call::Members& notes) {
    const auto since = api.context().control.watches().counted_topics();
    call.ok(Json::array(all,
                        [&](const broker::TopicCounts& counts) {
                          const auto known = std::find_if(since.begin(), since.end(), [&](const auto& one) {
                            return one.first == counts.topic;
                          });
                          return Json::object({{"topic", counts.topic},
                                               {"create_time", known == since.end() ? 0 : known->second},
                                               {"metrics", admin::topic_json(counts)}});
                        }),
            notes);
  });
}

void show_topic(ApiServer& api, const Call& call) {
  gather_topics(api, call, [call](const auto& all, const Call::Members& notes) {
    const auto found = std::find_if(all.begin(), all.end(),
                                    [&](const auto& counts) { return counts.topic == call.get("topic"); });
    if (found == all.end()) return call.fail(Code::bad_topic, "topic not found");
    call.ok(admin::topic_json(*found), notes);
  });
}

void register_topic(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string topic = body.needed("topic");
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto counted = api.context().control.watches().count_topic(topic, call.now);
  counted ? call.ok() : call.fail(Code::bad_topic, counted.error().message);
}

void unregister_topic(ApiServer& api, const Call& call) {
  const bool known = api.context().control.watches().count_no_more(call.get("topic"), call.now);
  known ? call.ok() : call.fail(Code::bad_topic, "topic not found");
}

void unregister_all(ApiServer& api, const Call& call) {
  node::Watches& watches = api.context().control.watches();
  for (const auto& [topic, since] : watches.counted_topics()) watches.count_no_more(topic, call.now);
  call.ok();
}

// ---------------------------------------------------------------- audit log

void report_audit(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  const admin::Audit& audit = api.context().audit;
  const std::vector<admin::AuditEntry> entries = audit.entries();
  Report report;
  report.total = entries.size();
  const std::size_t count = rows_for(question, entries.size());
  for (std::size_t i = 0; i < count; ++i)
    report.rows.push_back(std::to_string(entries[i].at) + " " + entries[i].json(audit.node()).text());
  done(std::move(report));
}

/// The newest first, of all nodes: each is asked for as many as the page could hold.
void list_audit(ApiServer& api, const Call& call) {
  const auto page = Page::of(call, api.settings());
  if (!page) return call.fail(Code::bad_parameter, page.error().message);
  Question question{"audit"};
  question.params[std::string(rows_wanted)] = std::to_string(page->end());
  api.ask_all(question, call.now, [call, page = *page](const Gathered& gathered) {
    std::size_t total = 0;
    for (const auto& [node, report] : gathered.reports) total += report.total;
    std::vector<Json> rows = sorted_rows(gathered);
    rows.resize(std::min(rows.size(), page.end()));
    rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(std::min(rows.size(), page.first())));
    Call::Members meta = page.meta(total, false);
    if (call.v5) meta.emplace_back("hasnext", total > page.end());
    for (auto& note : gathered.notes()) meta.push_back(std::move(note));
    call.ok(Json::array(rows), meta);
  });
}

constexpr Endpoint watch_rows[] = {
    {.method = "GET",
     .path = "/slow_subscriptions",
     .name = "list_slow_subscriptions",
     .help = "List the slow subscribers of all nodes, slowest first",
     .run = list_slow,
     .data = "[SlowSubscription]"},
    {.method = "DELETE",
     .path = "/slow_subscriptions",
     .name = "clear_slow_subscriptions",
     .help = "Clear the list of slow subscribers on all nodes",
     .run = clear_slow},
    {.method = "GET",
     .path = "/topic-metrics",
     .name = "list_all_topic_metrics",
     .help = "List the registered topics with cluster-wide counts and rates",
     .run = list_topics,
     .data = "[TopicMetrics]"},
    {.method = "GET",
     .path = "/topic-metrics/:topic",
     .name = "list_topic_metrics",
     .help = "Get the metrics of one topic",
     .run = show_topic,
     .data = "any"},
    {.method = "POST",
     .path = "/topic-metrics",
     .name = "register_topic_metrics",
     .help = "Start collecting metrics for a topic on all nodes",
     .run = register_topic,
     .body = "TopicName"},
    {.method = "DELETE",
     .path = "/topic-metrics",
     .name = "unregister_all_topic_metrics",
     .help = "Stop collecting metrics for all topics",
     .run = unregister_all},
    {.method = "DELETE",
     .path = "/topic-metrics/:topic",
     .name = "unregister_topic_metrics",
     .help = "Stop collecting metrics for a topic",
     .run = unregister_topic},
    {.method = "GET",
     .path = "/audit",
     .name = "list_audit",
     .help = "List the audit log of all nodes, newest first",
     .run = list_audit,
     .data = "[AuditEntry]",
     .query = page_parameters,
     .meta = Meta::page,
     .credentials = Credentials::administrator},
};

constexpr Reporter watch_reports[] = {{"slow_subscribers", report_slow},
                                      {"clear_slow_subscribers", report_clear_slow},
                                      {"topic_metrics", report_topics},
                                      {"audit", report_audit}};

}  // namespace

std::span<const Endpoint> watch_endpoints() {
  return watch_rows;
}

std::span<const Reporter> watch_reporters() {
  return watch_reports;
}

}  // namespace meshmq::rest
