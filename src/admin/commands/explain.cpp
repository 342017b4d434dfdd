#include "admin/commands/explain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "admin/commands/every_node.hpp"
#include "admin/commands/explain_steps.hpp"
#include "admin/commands/refusals.hpp"
#include "admin/context/row.hpp"
#include "admin/queues/operations.hpp"
#include "admin/rules/explain_rules.hpp"
#include "admin/streams/operations.hpp"
#include "json/json.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

using Steps = std::vector<broker::ExplainStep>;

Result<Steps> steps_of(const Result<Answer>& answer) {
  if (!answer) return tl::unexpected<Error>(answer.error());
  if (answer->outcome != Outcome::done) return fail(Errc::refused, "the node cannot explain this delivery");
  return decode_steps(answer->text);
}

/// The latest refusal that has kept a client offline, or from publishing to `topic`; empty: none.
std::string latest_obstacle(const RecentRows& refusals, std::string_view topic = {}) {
  const auto latest = [&](auto wanted) { return std::ranges::find_if(refusals.rows, wanted); };
  auto row = latest([&](const json::Value& one) {
    return one["kind"].text() == "connect" ||
           (one["kind"].text() == "publish" && !topic.empty() && one["topic"].text() == topic);
  });
  if (row == refusals.rows.end())
    row = latest([](const json::Value& one) { return one["kind"].text() == "disconnect"; });
  if (row == refusals.rows.end()) return {};
  return fmt::format("; its last refusal ({} on {}): {}", (*row)["kind"].text(), (*row)["node"].text(),
                     (*row)["reason"].text());
}

/// One explanation under way. It asks all nodes for the publisher, the publisher's node for its checks, all
/// nodes for the client, and then for the way between the two.
class Inquiry : public std::enable_shared_from_this<Inquiry> {
 public:
  using Done = std::function<void(const Result<Explanation>&)>;

  Inquiry(Context& context, ExplainRequest request, Now now, Done done)
      : context_(context),
        request_(std::move(request)),
        now_(now),
        done_(std::move(done)),
        topic_(request_.topic) {}

  void begin() {
    if (request_.publisher.empty()) return publish({});
    run_on_every_node(context_, {{"clients", "show", request_.publisher}, {.json = true}}, now_,
                      std::bind_front(&Inquiry::locate_publisher, shared_from_this()));
  }

 private:
  using Answered = std::function<void(const Result<Steps>&)>;

  std::string qos() const { return std::to_string(static_cast<int>(request_.qos)); }

  void ask(const std::string& node, std::vector<std::string> words, Answered answered) {
    words.insert(words.begin(), "trace");
    run_on_node(
        context_, node, {std::move(words), {}}, now_,
        [answered = std::move(answered)](const Result<Answer>& answer) { answered(steps_of(answer)); });
  }

  /// False: it ends here. In a cluster, `place` replaces a name that depends on which node was asked.
  bool add(const std::string& node, const Steps& steps, std::string_view place = {}) {
    for (const broker::ExplainStep& step : steps) {
      explanation_.steps.push_back({node, step});
      if (!step.ok) {
        if (place.empty() || context_.control.status().running_nodes.size() == 1) place = node;
        explanation_.verdict = fmt::format("not delivered: {} on {}: {}", step.step, place, step.text);
        return false;
      }
    }
    return true;
  }

  void locate_publisher(const AnswersByNode& answers) {
    std::string unanswered;
    for (const auto& [node, answer] : answers) {
      if (!answer) {
        unanswered += fmt::format("; {} is not responding", node);
      } else if (json::parse_json(answer->text).value_or(json::Value())["connected"].boolean()) {
        return publish(node);
      }
    }
    gather_refusals(context_, request_.publisher, now_,
                    [self = shared_from_this(), unanswered](const RecentRows& refusals) {
                      self->doubt_ = fmt::format("'{}' is not connected: its ACL is not checked{}{}",
                                                 self->request_.publisher, unanswered,
                                                 latest_obstacle(refusals, self->topic_));
                      self->publish({});
                    });
  }

  /// Only the publisher's node knows its zone and its rights.
  void publish(const std::string& publisher_node) {
    if (request_.from.empty()) request_.from = publisher_node;
    if (request_.from.empty()) {
      request_.from = context_.name;
      origin_ = "the publisher's node";
    }
    const std::string node = publisher_node.empty() ? request_.from : publisher_node;
    ask(node, {"explain-publish", request_.topic, qos(), request_.publisher},
        std::bind_front(&Inquiry::published, shared_from_this(), node));
  }

  void published(const std::string& node, Result<Steps> steps) {
    if (!steps) return done_(tl::unexpected<Error>(steps.error()));
    for (broker::ExplainStep& step : *steps) {
      if (!doubt_.empty() && step.ok && step.step == "access")
        step = {.step = "access", .text = doubt_, .warning = true};
    }
    if (!add(node, *steps, origin_)) return finish();
    if (!steps->empty() && steps->back().step == "topic") topic_ = steps->back().text;
    explain_rules(context_, topic_, now_,
                  [self = shared_from_this()](const Steps& rules) { self->ruled(rules); });
  }

  void ruled(const Steps& rules) {
    explain_queues(
        context_, topic_, request_.qos, now_, [self = shared_from_this(), rules](const Steps& queues) {
          self->add(self->request_.from, queues, self->origin_) ? self->stored(rules, queues.size())
                                                                : self->finish();
        });
  }

  void stored(const Steps& steps, std::size_t queues) {
    const Steps streams = explain_streams(context_, topic_);
    add(request_.from, streams);
    add(request_.from, steps);
    if (request_.client_id.empty()) {
      const auto rules = std::ranges::count(steps, "rule", &broker::ExplainStep::step);
      explanation_.verdict = fmt::format("{} rules read this topic", rules);
      if (queues != 0) explanation_.verdict += fmt::format(", and {} queues store it", queues);
      if (!streams.empty()) explanation_.verdict += fmt::format(", and {} streams store it", streams.size());
      return finish();
    }
    run_on_every_node(context_,
                      {{"trace", "explain-delivery", request_.client_id, topic_, qos(), request_.publisher}},
                      now_, std::bind_front(&Inquiry::locate_client, shared_from_this()));
  }

  void locate_client(const AnswersByNode& answers) {
    for (const auto& [node, answer] : answers) {
      const Result<Steps> steps = steps_of(answer);
      if (!steps) silent_.push_back(node);
      // Where it is connected rather than where an older session of it waits.
      if (steps && !steps->empty() && (delivery_.empty() || steps->front().text.starts_with("connected"))) {
        home_ = node;
        delivery_ = *steps;
      }
    }
    if (delivery_.empty())
      return gather_refusals(context_, request_.client_id, now_,
                             std::bind_front(&Inquiry::say_nowhere, shared_from_this()));
    ask(request_.from, {"explain-way", home_, topic_, qos()},
        [self = shared_from_this()](const Result<Steps>& way) { self->came(way); });
  }

  void say_nowhere(const RecentRows& refusals) {
    std::string text = fmt::format("no running node has a session for '{}'", request_.client_id);
    for (const std::string& node : silent_) text += fmt::format("; {} is not responding", node);
    for (const std::string& node : context_.control.status().stopped_nodes)
      text += fmt::format("; the session may be on {}, which is down", node);
    const auto ban =
        context_.control.access().tables().ban({node::SubjectKind::client_id, request_.client_id}, now_);
    text += ban ? fmt::format("; it is banned by {}: {}", ban->by, ban->reason) : latest_obstacle(refusals);
    add(request_.from, {{"session", false, text}}, "all nodes");
    finish();
  }

  void came(const Result<Steps>& way) {
    if (!way) return done_(tl::unexpected<Error>(way.error()));
    // The client's own node knows best why no route leads to it.
    const bool subscribed = std::all_of(delivery_.begin(), delivery_.end(), [](const auto& step) {
      // The reader of a stream needs no route.
      return step.step != "reader" && (step.ok || step.step != "subscription");
    });
    if (subscribed && !add(request_.from, *way)) return finish();
    if (!add(home_, delivery_)) return finish();
    const auto has = [this](std::string_view name) {
      return std::any_of(delivery_.begin(), delivery_.end(),
                         [&](const auto& step) { return step.step == name; });
    };
    const bool online = delivery_.front().text.starts_with("connected");
    explanation_.verdict =
        has("group") ? fmt::format("delivered: to '{}' or another member of its group", request_.client_id)
        : online     ? fmt::format("delivered: '{}' receives it on {}", request_.client_id, home_)
                     : fmt::format("delivered later: queued on {} for '{}'", home_, request_.client_id);
    if (!doubt_.empty()) explanation_.verdict = "undetermined: " + doubt_;
    finish();
  }

  void finish() { done_(std::move(explanation_)); }

  Context& context_;
  ExplainRequest request_;
  const Now now_;
  const Done done_;
  std::string topic_;  ///< that is routed
  std::string home_;   ///< where the client is
  Steps delivery_;
  std::vector<std::string> silent_;
  std::string_view origin_;  ///< set if the message starts on this node only because it was asked
  std::string doubt_;        ///< why the publisher's rights are unknown
  Explanation explanation_;
};

}  // namespace

std::string Explanation::text() const {
  std::string text;
  for (const auto& [node, step] : steps)
    text += format_row("{:<4} {:<13} {} ({})\n",
                       !step.ok       ? "STOP"
                       : step.warning ? "WARN"
                                      : "ok",
                       step.step, step.text, node);
  return text + verdict + "\n";
}

Json Explanation::json() const {
  return Json::object({{"steps", Json::array(steps,
                                             [](const Step& item) {
                                               return Json::object({{"step", item.step.step},
                                                                    {"node", item.node},
                                                                    {"ok", item.step.ok},
                                                                    {"warning", item.step.warning},
                                                                    {"text", item.step.text}});
                                             })},
                       {"verdict", verdict}});
}

void explain(Context& context, const ExplainRequest& request, Now now,
             std::function<void(const Result<Explanation>&)> done) {
  const std::vector<std::string> nodes = context.control.status().running_nodes;
  const bool known =
      request.from.empty() || std::find(nodes.begin(), nodes.end(), request.from) != nodes.end();
  if (!known) return done(fail(Errc::not_found, request.from + " is not running"));
  std::make_shared<Inquiry>(context, request, now, std::move(done))->begin();
}

}  // namespace meshmq::admin
