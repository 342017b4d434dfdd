#include "admin/context/node_listings.hpp"

#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

/// A worker that has not answered in time is not waited for: its remaining rows are missing.
template <class Row>
ListingSlice<Row> merge_replies(std::vector<node::QueryReply> replies,
                                std::vector<Row> node::QueryReply::*rows,
                                std::vector<broker::ListingProgress>& progress) {
  ListingSlice<Row> slice;
  for (broker::ListingProgress& worker : progress) worker.complete = true;
  for (node::QueryReply& reply : replies) {
    slice.omitted += std::exchange(reply.progress.omitted, 0);
    slice.parts.push_back(std::move(reply.*rows));
    progress[reply.worker.value] = reply.progress;
  }
  slice.is_last = std::ranges::all_of(progress, &broker::ListingProgress::complete);
  return slice;
}

template <class Row>
Listing<Row> worker_listing(Context& context, node::QueryKind kind,
                            const std::optional<std::string>& client_id, broker::Selection wanted,
                            std::vector<Row> node::QueryReply::*rows) {
  // No client has an empty ID, which workers would take for all.
  if (client_id && client_id->empty()) return listing_of(cursor_over(std::vector<Row>()));
  node::Query query{{}, kind, client_id.value_or("")};
  const auto selection = std::make_shared<broker::Selection>(std::move(wanted));
  selection->progress.resize(context.control.access().config().workers);
  return {[&context, query = std::move(query), selection, rows](std::size_t end, Budget& budget, Now now,
                                                                const auto& take) {
    if (query.client_id.empty()) budget.exhaust();
    selection->rows_max = end;
    node::Query next = query;
    next.selection = std::make_shared<const broker::Selection>(*selection);
    context.ask_workers(std::move(next), now, [selection, rows, take](std::vector<node::QueryReply> replies) {
      take(merge_replies(std::move(replies), rows, selection->progress));
    });
  }};
}

Listing<node::Route> first_routes(node::Control& control) {
  return {[&control, omitted = std::make_shared<std::size_t>(0), rows = Listing<node::Route>()](
              std::size_t end, Budget& budget, Now now, const auto& take) mutable {
    if (!rows.read) rows = listing_of(control.listing().first(end, *omitted, control.jobs()));
    rows.read(end, budget, now, [&](ListingSlice<node::Route> slice) {
      slice.omitted = *omitted;
      take(std::move(slice));
    });
  }};
}

template <class Row>
void insert_sorted(std::vector<Row>& rows, const std::vector<Row>& more) {
  for (const Row& row : more) rows.insert(std::ranges::upper_bound(rows, row), row);
}

}  // namespace

Listing<node::Route> route_listing(const Context& context, node::RouteListing::Wanted wanted) {
  auto listing =
      wanted ? listing_of(context.control.listing().scan(std::move(wanted))) : first_routes(context.control);
  listing.less = [](const node::Route& a, const node::Route& b) { return a < b; };
  return listing;
}

Listing<broker::ClientInfo> client_listing(Context& context, std::optional<std::string> client_id,
                                           std::function<bool(const broker::ClientInfo&)> wanted) {
  auto listing = worker_listing(context, node::QueryKind::clients, client_id,
                                {.wants_client = std::move(wanted)}, &node::QueryReply::clients);
  listing.less = [](const broker::ClientInfo& a, const broker::ClientInfo& b) {
    return a.client_id < b.client_id;
  };
  return listing;
}

Listing<broker::SubscriptionInfo> subscription_listing(
    Context& context, std::optional<std::string> client_id,
    std::function<bool(const broker::SubscriptionInfo&)> wanted) {
  auto listing = worker_listing(context, node::QueryKind::subscriptions, client_id,
                                {.wants_subscription = std::move(wanted)}, &node::QueryReply::subscriptions);
  listing.less = [](const broker::SubscriptionInfo& a, const broker::SubscriptionInfo& b) {
    const int order = a.client_id.compare(b.client_id);
    return order == 0 ? a.filter < b.filter : order < 0;
  };
  return listing;
}

void find_routes(Context& context, const std::string& topic, CallerGone caller_gone,
                 std::function<void(const Result<node::MatchedRoutes>&, Now)> done) {
  auto step = [caller_gone = std::move(caller_gone), done = std::move(done),
               rows = context.control.listing().match(topic),
               found = node::MatchedRoutes()](Budget& budget, Now now) mutable {
    const auto add = [&](const node::MatchedRoutes& more) {
      insert_sorted(found.routes, more.routes);
      insert_sorted(found.groups, more.groups);
      insert_sorted(found.away, more.away);
      budget.spend(found.routes.size() + found.groups.size() + found.away.size());
    };
    const auto may = may_continue(caller_gone, now);
    if (may && !rows.advance(budget, add)) return false;
    done(may.map([&] { return std::move(found); }), now);
    return true;
  };
  context.control.jobs().start("listing", std::move(step));
}

}  // namespace meshmq::admin
