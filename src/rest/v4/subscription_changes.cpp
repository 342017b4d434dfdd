#include "rest/v4/subscription_changes.hpp"

#include <algorithm>
#include <memory>

#include "rest/contract/number.hpp"

namespace meshmq::rest {

namespace {

/// Options have a question of their own, which older nodes refuse instead of ignoring them.
Question subscription_question(const std::string& client_id, const admin::SubscriptionChange& wanted) {
  const auto digit = [](auto value) { return std::to_string(static_cast<int>(value)); };
  const bool has_options =
      wanted.no_local || wanted.retain_as_published || wanted.retain_handling != mqtt::RetainHandling::send;
  const char* subscribing = has_options ? "subscribe_with_options" : "subscribe";
  return {wanted.subscribe ? subscribing : "unsubscribe",
          {{"clientid", client_id},
           {"topic", wanted.filter},
           {"qos", digit(wanted.qos)},
           {"nl", digit(wanted.no_local)},
           {"rap", digit(wanted.retain_as_published)},
           {"rh", digit(wanted.retain_handling)}}};
}

struct ClientChanges {
  std::string client_id;
  std::vector<admin::SubscriptionChange> list;
  ReportDone done;
};

void change_subscriptions_from(ApiServer& api, const std::shared_ptr<const ClientChanges>& changes,
                               std::size_t index, Now now) {
  if (changes->list.empty()) return changes->done(Report{});
  const Question question = subscription_question(changes->client_id, changes->list[index]);
  api.ask_all(question, now, [=, &api](const Gathered& gathered) {
    for (const auto& [name, report] : gathered.reports) {
      if (report.rows.empty()) continue;
      if (index + 1 == changes->list.size()) return changes->done({.total = 1, .rows = {name}});
      // A job is told the time, from which the next timeout counts.
      return api.context().control.jobs().start("subscriptions", [=, &api](Budget&, Now later) {
        change_subscriptions_from(api, changes, index + 1, later);
        return true;
      });
    }
    const Report* failed = gathered.failure();
    changes->done(failed != nullptr ? *failed : Report::failure(Code::not_online, "channel_not_found"));
  });
}

}  // namespace

void change_subscriptions(ApiServer& api, std::string client_id,
                          std::vector<admin::SubscriptionChange> changes, Now now, const ReportDone& done) {
  ClientChanges all{std::move(client_id), std::move(changes), done};
  change_subscriptions_from(api, std::make_shared<const ClientChanges>(std::move(all)), 0, now);
}

void report_subscription_change(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  Params params = question.params;
  const auto digit = [&](const char* name) {
    return std::min<std::uint64_t>(number_of(params[name]).value_or(0), 2);
  };
  const admin::SubscriptionChange wanted{.subscribe = question.name != "unsubscribe",
                                         .client_id = params["clientid"],
                                         .filter = params["topic"],
                                         .qos = static_cast<mqtt::QoS>(digit("qos")),
                                         .no_local = digit("nl") != 0,
                                         .retain_as_published = digit("rap") != 0,
                                         .retain_handling = static_cast<mqtt::RetainHandling>(digit("rh"))};
  admin::change_subscription(api.context(), wanted, now, [done](const admin::Checked<void>& changed) {
    if (changed) return done(Report::one(Json("ok")));
    done(changed.error().code == Errc::not_found ? Report{}
                                                 : Report::failure(Code::bad_topic, changed.error().message));
  });
}

}  // namespace meshmq::rest
