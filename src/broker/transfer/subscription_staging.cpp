#include "broker/transfer/subscription_staging.hpp"

#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

std::string staging_job(const std::string& client_id) {
  return "staging " + client_id;
}

}  // namespace

void SubscriptionStaging::begin(const std::string& client_id, Cursor<SavedSubscription> subscriptions,
                                RowNumber number, Done done) {
  Staged& staged = staged_[client_id];
  staged.number = number;
  staged.token = world_.next_subscribe_token();
  staged.placeholder->zone = &world_.config;
  staged.placeholder->moving = Moving::ending;
  world_.staging.try_emplace(client_id);
  auto step = [this, client_id, rest = std::move(subscriptions), done = std::move(done)](Budget& budget,
                                                                                         Now now) {
    if (!add_slice(staged_.at(client_id), rest, budget)) return false;
    const auto connects = world_.staging.extract(client_id);
    done(now);
    for (const Done& go_on : connects.mapped()) go_on(now);
    return true;
  };
  world_.paced.start(staging_job(client_id), std::move(step));
}

bool SubscriptionStaging::add_slice(Staged& staged, const Cursor<SavedSubscription>& subscriptions,
                                    Budget& budget) {
  std::vector<SubscribeFilter> routes;
  const bool at_end = subscriptions.advance(budget, [&](const SavedSubscription& wanted) {
    // The node may revoke a claim at once, which needs the session.
    if (topic::is_exclusive(wanted.filter)) return;
    // The cursor spends one unit too.
    budget.spend(PacedJobs::subscription_units - 1, wanted.filter.size());
    if (staged.number != 0)
      world_.journal.write_subscription(staged.number, wanted.filter, wanted.options.packed());
    if (topic::is_shared(wanted.filter)) {
      const SharedGroup& group = world_.groups.join(*staged.placeholder, wanted.filter, wanted.options).group;
      return world_.node.router.share(wanted.filter, group.weight());
    }
    if (world_.subscriptions.subscribe(*staged.placeholder, wanted.filter, wanted.options, staged.token)
            .add_route)
      routes.push_back({wanted.filter, true, false});
  });
  if (!routes.empty()) world_.node.router.subscribe(world_.next_subscribe_token(), std::move(routes));
  return at_end;
}

void SubscriptionStaging::finish(const std::string& client_id, Now now) {
  if (in_progress(client_id)) world_.paced.finish(staging_job(client_id), now);
}

std::optional<SubscriptionStaging::Staged> SubscriptionStaging::take(std::string_view client_id) {
  const auto it = staged_.find(client_id);
  if (it == staged_.end()) return std::nullopt;
  MESHMQ_ASSERT(!in_progress(client_id), "a session waits for its subscriptions");
  Staged staged = std::move(staged_.extract(it).mapped());
  if (world_.sessions.find(client_id) == nullptr) return staged;
  discard(std::move(staged));
  return std::nullopt;
}

void SubscriptionStaging::discard(Staged staged) {
  if (staged.number != 0) life_.erase_subscription_rows(*staged.placeholder, staged.number);
  life_.forget(std::move(staged.placeholder));
}

}  // namespace meshmq::broker
