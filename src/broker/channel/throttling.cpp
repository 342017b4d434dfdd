#include "broker/channel/throttling.hpp"

#include <utility>

namespace meshmq::broker {

Throttling::Throttling(World& world, Pacing& pacing) : world_(world), pacing_(pacing) {
  pacing.on_inflated = [this](const Channel& channel, std::size_t bytes, Now now) {
    if (Client* client = client_of(channel))
      client->bytes_in.take(limit(*client, &RateLimits::bytes_in), bytes, now.mono);
  };
  reconfigured();
}

Throttling::Decision Throttling::judge(Channel& channel, const mqtt::Publish* publish, std::size_t bytes,
                                       Now now) {
  Client* client = channel.state == ChannelState::connected ? client_of(channel) : nullptr;
  if (client == nullptr) return {};
  if (const RateLimit* rate = exceeded_rate(*client, publish != nullptr, now))
    return hold(channel, *client, *rate, now);
  Decision decision;
  if (publish != nullptr) {
    if (const RateLimit* quota = exceeded_quota(channel, *client, now)) {
      const bool can_be_told =
          channel.version == mqtt::Version::v5 && publish->qos != mqtt::QoS::at_most_once;
      if (!can_be_told) return hold(channel, *client, *quota, now);
      const bool own = quota == &limit(*client, &RateLimits::routing);
      decision.refusal = own ? PublishRefusal::client_quota : PublishRefusal::overall_quota;
      report(channel, *client, *quota, "has its messages rejected");
    } else {
      charge_routing(*client, 1, now);
    }
    client->messages_in.take(limit(*client, &RateLimits::messages_in), 1, now.mono);
  }
  client->bytes_in.take(limit(*client, &RateLimits::bytes_in), bytes, now.mono);
  client->waiting = false;
  return decision;
}

const RateLimit* Throttling::exceeded_rate(const Client& client, bool publishes, Now now) const {
  const RateLimit& messages = limit(client, &RateLimits::messages_in);
  if (publishes && client.messages_in.in_debt(messages, now.mono)) return &messages;
  const RateLimit& bytes = limit(client, &RateLimits::bytes_in);
  return client.bytes_in.in_debt(bytes, now.mono) ? &bytes : nullptr;
}

const RateLimit* Throttling::exceeded_quota(const Channel& channel, Client& client, Now now) {
  auto& uncharged = world_.dispatcher.tally().by_publisher;
  if (const auto found = uncharged.find(channel.session->client_id); found != uncharged.end())
    charge_routing(client, std::exchange(found->second, 0), now);
  const RateLimit& own = limit(client, &RateLimits::routing);
  if (client.routing.in_debt(own, now.mono)) return &own;
  const Overall* overall = overall_of(client);
  return overall != nullptr && overall->bucket.in_debt(overall->limit, now.mono) ? &overall->limit : nullptr;
}

Throttling::Decision Throttling::hold(Channel& channel, Client& client, const RateLimit& exceeded, Now now) {
  if (!std::exchange(client.waiting, true)) report(channel, client, exceeded, "is throttled");
  pacing_.pause(channel, now);
  return {.waits = true};
}

void Throttling::report(const Channel& channel, const Client& client, const RateLimit& exceeded,
                        std::string_view disposition) {
  const auto is = [&](RateLimit RateLimits::*which) { return &exceeded == &limit(client, which); };
  Metrics& metrics = world_.metrics;
  ++(is(&RateLimits::messages_in) ? metrics.rate_limit_conn_messages_in
     : is(&RateLimits::bytes_in)  ? metrics.rate_limit_conn_bytes_in
     : is(&RateLimits::routing)   ? metrics.quota_conn_messages_routing
                                  : metrics.quota_overall_messages_routing);
  world_.observation.refusals.add(refusal_of(RefusalKind::throttle, *channel.session),
                                  fmt::format("{} by {}", disposition, exceeded.setting));
}

// ---------------------------------------------------------------- which limits apply

void Throttling::reconfigured() {
  const Config& config = world_.config;
  on_ = has_own_limits_ || config.in_any_zone([](const Config& zone) { return zone.limits.any(); });
  world_.dispatcher.tally().on =
      has_own_quotas_ || config.in_any_zone([](const Config& zone) { return zone.limits.has_quota(); });
  if (!on_) clients_.clear();
  auto former = std::exchange(overall_, {});
  for (std::size_t zone = 0; zone <= config.more_zones.size(); ++zone) {
    const RateLimit& quota = config.zone(zone).limits.overall_routing;
    if (!quota) continue;
    overall_.insert(former.extract(quota.setting));
    overall_.try_emplace(quota.setting, Overall{quota});
  }
}

bool Throttling::set_rates(std::string_view client_id, const RateLimits& limits) {
  RateLimits* own = own_limits(client_id);
  if (own == nullptr) return false;
  own->messages_in = limits.messages_in;
  own->bytes_in = limits.bytes_in;
  return true;
}

bool Throttling::set_quota(std::string_view client_id, const RateLimits& limits) {
  if (limits.routing) world_.dispatcher.tally().on = has_own_quotas_ = true;
  RateLimits* own = own_limits(client_id);
  if (own != nullptr) own->routing = limits.routing;
  return own != nullptr;
}

RateLimits* Throttling::own_limits(std::string_view client_id) {
  const Channel* channel = connected(client_id);
  if (channel == nullptr) return nullptr;
  on_ = has_own_limits_ = true;
  Client& client = clients_[channel->conn.value];
  client.zone = world_.zones.index_of(*channel->zone);
  if (!client.own) client.own = std::make_unique<RateLimits>();
  return client.own.get();
}

const Channel* Throttling::connected(std::string_view client_id) const {
  const Session* session = world_.sessions.find(client_id);
  return session != nullptr && session->online ? world_.channels.find(session->conn) : nullptr;
}

Throttling::Client* Throttling::client_of(const Channel& channel) {
  if (const auto found = clients_.find(channel.conn.value); found != clients_.end()) return &found->second;
  const std::size_t zone = world_.zones.index_of(*channel.zone);
  if (!world_.config.zone(zone).limits.any()) return nullptr;
  Client& client = clients_[channel.conn.value];
  client.zone = zone;
  return &client;
}

/// Uses the zone's current settings, not those that the client started with: a new limit is meant to stop a
/// flood that is under way.
const RateLimit& Throttling::limit(const Client& client, RateLimit RateLimits::*which) const {
  if (client.own && *client.own.*which) return *client.own.*which;
  return world_.config.zone(client.zone).limits.*which;
}

Throttling::Overall* Throttling::overall_of(const Client& client) {
  const auto found = overall_.find(limit(client, &RateLimits::overall_routing).setting);
  return found == overall_.end() ? nullptr : &found->second;
}

// ---------------------------------------------------------------- quotas across workers

void Throttling::charge_routing(Client& client, std::uint64_t copies, Now now) {
  client.routing.take(limit(client, &RateLimits::routing), copies, now.mono);
  if (Overall* overall = overall_of(client)) {
    overall->bucket.take(overall->limit, copies, now.mono);
    overall->unreported += copies;
  }
}

bool Throttling::charge_publisher(std::string_view client_id, std::uint64_t copies, Now now) {
  const Channel* channel = connected(client_id);
  if (channel == nullptr) return false;
  if (Client* client = client_of(*channel)) charge_routing(*client, copies, now);
  return true;
}

QuotaUse Throttling::take_use(Now now) {
  QuotaUse use;
  use.of_publishers.swap(world_.dispatcher.tally().by_publisher);
  std::erase_if(use.of_publishers,
                [&](const auto& entry) { return charge_publisher(entry.first, entry.second, now); });
  for (auto& [setting, overall] : overall_) {
    if (overall.unreported != 0) use.of_zones[setting] = std::exchange(overall.unreported, 0);
  }
  return use;
}

void Throttling::charge(const QuotaUse& use, Now now) {
  for (const auto& [client_id, copies] : use.of_publishers) charge_publisher(client_id, copies, now);
  for (const auto& [setting, copies] : use.of_zones) {
    const auto found = overall_.find(setting);
    if (found != overall_.end()) found->second.bucket.take(found->second.limit, copies, now.mono);
  }
}

}  // namespace meshmq::broker
