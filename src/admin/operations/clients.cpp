#include "admin/operations/clients.hpp"

#include <algorithm>

#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::admin {

void kick_client(Context& context, const std::string& client_id, Now now,
                 const std::function<void(bool found)>& done) {
  const bool recorded = context.control.record_kick(client_id, now);
  const auto answered = [&context, recorded, now, done](const std::vector<node::QueryReply>& replies) {
    const bool found = std::ranges::any_of(replies, &node::QueryReply::done);
    if (!found || !recorded) return done(found);
    context.when_known(now, [&context, done] {
      // Only a pause fails the response. A full disk does not, because a kick is a way to free it.
      if (context.control.paused()) context.note_message_write();
      done(true);
    });
  };
  context.query(node::QueryKind::kick, client_id, now, answered);
}

Checked<void> SubscriptionChange::check() const {
  const bool shared = topic::is_shared(filter);
  if (!topic::is_valid_filter(filter) || (shared && !topic::parse_shared(filter)))
    return must_be("topic", "a valid topic filter");
  if (shared && no_local) return must_be("nl", "0 for a shared subscription");
  return {};
}

void change_subscription(Context& context, const SubscriptionChange& change, Now now,
                         const std::function<void(const Checked<void>&)>& done) {
  if (const auto checked = change.check(); !checked) return done(checked);
  node::Query query;
  query.kind = change.subscribe ? node::QueryKind::subscribe : node::QueryKind::unsubscribe;
  query.client_id = change.client_id;
  query.filter = change.filter;
  query.qos = change.qos;
  query.no_local = change.no_local;
  query.retain_as_published = change.retain_as_published;
  query.retain_handling = change.retain_handling;
  context.ask_workers(std::move(query), now, [done](const std::vector<node::QueryReply>& replies) {
    const auto found = std::ranges::find_if(replies, &node::QueryReply::done);
    if (found == replies.end()) return done(fail(Errc::not_found, "Channel not found!"));
    if (mqtt::is_error(found->reason) && found->reason != mqtt::ReasonCode::no_subscription_existed)
      return done(fail(Errc::refused, std::string(to_string(found->reason))));
    done({});
  });
}

}  // namespace meshmq::admin
