#include "broker/channel/subscribe/large_packet.hpp"

#include <functional>
#include <utility>

#include "broker/channel/authorizing.hpp"

namespace meshmq::broker {

namespace {

/// How many filters make the first part. Bytes count too, because every level is a node of the topic trie.
template <class Filters, class Text>
std::size_t first_part_size(const Filters& filters, Text text) {
  constexpr std::size_t filters_max = 1000;
  constexpr std::size_t bytes_max = 32 * 1024;
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < std::min(filters.size(), filters_max) && bytes < bytes_max; ++count)
    bytes += std::invoke(text, filters[count]).size();
  return count;
}

std::vector<std::string_view> filter_texts(std::span<const mqtt::Subscription> part) {
  std::vector<std::string_view> texts;
  texts.reserve(part.size());
  for (const mqtt::Subscription& wanted : part) texts.push_back(wanted.filter);
  return texts;
}

}  // namespace

bool Subscribing::takes_parts(const mqtt::Subscribe& packet) {
  return first_part_size(packet.subscriptions, &mqtt::Subscription::filter) < packet.subscriptions.size();
}

bool Subscribing::LargePacket::is_large(const mqtt::Unsubscribe& packet) {
  return first_part_size(packet.filters, std::identity()) < packet.filters.size();
}

Subscribing::LargePacket::LargePacket(Subscribing& owner, const Channel& channel, mqtt::PacketId id,
                                      mqtt::UserProperties properties)
    : owner_(owner),
      world_(owner.world_),
      properties_(properties.encoded()),
      whole_{channel.conn, channel.generation, id, {}, {}} {}

Verdict Subscribing::LargePacket::start(Subscribing& owner, Channel& channel, const mqtt::Subscribe& packet) {
  const auto large = std::make_shared<LargePacket>(owner, channel, packet.packet_id, packet.user_properties);
  large->subscription_id_ = packet.subscription_id;
  large->wanted_.assign(packet.subscriptions.begin(), packet.subscriptions.end());
  large->whole_.accepted.reserve(packet.subscriptions.size());
  large->filters_.reserve(packet.subscriptions.size());
  large->begin(channel);
  return std::nullopt;
}

Verdict Subscribing::LargePacket::start(Subscribing& owner, Channel& channel,
                                        const mqtt::Unsubscribe& packet) {
  const auto large = std::make_shared<LargePacket>(owner, channel, packet.packet_id, packet.user_properties);
  large->whole_.unsubscribes = true;
  large->wanted_.reserve(packet.filters.size());
  for (const std::string_view filter : packet.filters) large->wanted_.push_back({filter});
  large->begin(channel);
  return std::nullopt;
}

void Subscribing::LargePacket::begin(Channel& channel) {
  for (const mqtt::Subscription& wanted : wanted_) text_ += wanted.filter;
  std::string_view rest = text_;
  for (mqtt::Subscription& wanted : wanted_) {
    wanted.filter = rest.substr(0, wanted.filter.size());
    rest.remove_prefix(wanted.filter.size());
  }
  world_.sender.pause(channel, PauseReason::parts);
  schedule();
}

void Subscribing::LargePacket::schedule() {
  world_.jobs.start("large packet", [this, self = shared_from_this()](Budget& budget, Now now) {
    budget.exhaust();
    Channel* channel = world_.channels.find(whole_.conn, whole_.generation);
    if (channel != nullptr && channel->state == ChannelState::connected) advance(*channel, now);
    return true;
  });
}

void Subscribing::LargePacket::advance(Channel& channel, Now now) {
  if (checked_ < wanted_.size()) {
    if (channel.zone->acl_deny_disconnect && awaits_backend(channel, checked_, now)) return;
    const Verdict fatal = check(channel, take_part(checked_));
    return fatal ? owner_.closing_.fail(channel, *fatal, now) : schedule();
  }
  if (applied_ == wanted_.size()) return acknowledge(channel);
  if (!awaits_backend(channel, applied_, now)) apply(channel, take_part(applied_));
}

bool Subscribing::LargePacket::awaits_backend(Channel& channel, std::size_t position, Now now) {
  const auto retry = std::bind_front(&LargePacket::schedule, shared_from_this());
  return !whole_.unsubscribes && owner_.authorizing_.holds_back(channel, take_part(position), retry, now);
}

Subscribing::LargePacket::Part Subscribing::LargePacket::take_part(std::size_t& position) const {
  const Part rest = Part(wanted_).subspan(position);
  const Part part = rest.first(first_part_size(rest, &mqtt::Subscription::filter));
  position += part.size();
  return part;
}

mqtt::Subscribe Subscribing::LargePacket::as_subscribe(Part part) const {
  return {*whole_.packet_id, subscription_id_, part, mqtt::UserProperties(properties_)};
}

Verdict Subscribing::LargePacket::check(Channel& channel, Part part) {
  if (whole_.unsubscribes) {
    const std::vector<std::string_view> texts = filter_texts(part);
    return check_available(channel, mqtt::Unsubscribe{.filters = texts});
  }
  const Verdict fatal = check_available(channel, as_subscribe(part));
  return fatal ? fatal : owner_.check_allowed(channel, as_subscribe(part));
}

void Subscribing::LargePacket::apply(Channel& channel, Part part) {
  const SubscribeToken token = world_.next_subscribe_token();
  const std::size_t first = filters_.size();
  if (whole_.unsubscribes) {
    const std::vector<std::string_view> texts = filter_texts(part);
    owner_.unsubscribe_all(channel, {*whole_.packet_id, texts, mqtt::UserProperties(properties_)},
                           whole_.codes);
  } else {
    owner_.subscribe_all(*channel.session, as_subscribe(part), token, whole_, filters_);
  }
  Pending pending{channel.conn, channel.generation, {}, {}, {}};
  pending.next_part = std::bind_front(&LargePacket::schedule, shared_from_this());
  std::vector<SubscribeFilter> routes;
  for (SubscribeFilter& filter : std::span(filters_).subspan(first)) {
    if (!std::exchange(filter.add_route, false)) continue;
    routes.push_back({filter.filter, true, false});
    pending.accepted.push_back({filter.filter, false});
  }
  owner_.ask_router(channel, token, std::move(pending), std::move(routes));
}

/// Retained messages and exclusive claims are requested for the whole packet.
void Subscribing::LargePacket::acknowledge(Channel& channel) {
  if (whole_.unsubscribes) {
    world_.sender.unsuback(channel, *whole_.packet_id, whole_.codes);
  } else {
    whole_.routed = true;
    owner_.acknowledge(channel, world_.next_subscribe_token(), std::move(whole_), std::move(filters_));
  }
  world_.sender.resume(channel, PauseReason::parts);
}

}  // namespace meshmq::broker
