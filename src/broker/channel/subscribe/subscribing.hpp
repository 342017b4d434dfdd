#pragma once
// SUBSCRIBE and UNSUBSCRIBE.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/connect/closing.hpp"
#include "broker/channel/world.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

class Authorizing;

/// A subscription is effective for this worker's publishers at once. SUBACK is sent when the whole cluster
/// has the route (Router::subscribe), followed by the retained messages in order. Thread rule: one owner.
class Subscribing {
 public:
  /// The result of a subscription that an operator requested. Must not call the broker.
  using Outcome = std::function<void(mqtt::ReasonCode)>;

  Subscribing(World& world, Closing& closing, Authorizing& authorizing)
      : world_(world), closing_(closing), authorizing_(authorizing) {}

  /// The packet is too large for one step, and each part is authorized when its turn comes.
  static bool takes_parts(const mqtt::Subscribe& packet);

  Verdict handle(Channel& channel, const mqtt::Subscribe& packet);
  Verdict handle(Channel& channel, const mqtt::Unsubscribe& packet);
  /// module.subscription.*: automatic subscriptions. Those that the client may not have are skipped.
  void subscribe_automatically(Channel& channel);
  /// The client has requested a shared or exclusive subscription, and SUBACK has not been sent.
  bool awaits_group(const Channel& channel) const;
  /// Subscribes on an operator's behalf; the client is sent only the retained messages. `outcome` is called
  /// once, immediately if possible.
  void subscribe_for(Channel& channel, const mqtt::Subscription& wanted, Outcome outcome);
  mqtt::ReasonCode unsubscribe_for(Channel& channel, std::string_view filter) {
    if (world_.streams && world_.stream_readers->unsubscribe(channel, filter))
      return mqtt::ReasonCode::success;
    return topic::is_shared(filter) ? leave(*channel.session, filter) : unsubscribe(*channel.session, filter);
  }
  /// Response from Router::subscribe(). `refused`: indexes of filters that another client holds exclusively.
  void done(SubscribeToken token, std::vector<std::vector<mqtt::MessagePtr>> retained,
            std::span<const std::size_t> refused, Now now);
  /// Claims a suspended exclusive subscription. It stays suspended if another client holds it.
  void claim_again(Channel& channel, const std::string& name, SubscriptionOptions chosen);
  /// Releases an exclusive subscription that the client held or claimed, unless it holds or claims it again.
  void release_if_unused(std::string_view client_id, std::string_view name);
  /// Ends the client's exclusive subscription, because `winner` has held it for longer. A connected client is
  /// disconnected, so that it notices.
  void lose_exclusive(std::string_view name, std::string_view client_id, std::string_view winner, Now now);

 private:
  class LargePacket;

  /// A pending request for an exclusive subscription.
  struct PendingClaim {
    SubscriptionOptions options;
    mqtt::RetainHandling retain_handling = mqtt::RetainHandling::send;
    bool given_up = false;  ///< by a later UNSUBSCRIBE
    bool had = false;       ///< the session holds it already, so it moves with the session
  };
  /// An accepted filter and its outcome.
  struct Accepted {
    std::string filter;
    bool retained = true;
    std::size_t code = 0;  ///< its index in Pending::codes
    std::optional<PendingClaim> pending_claim{};
  };
  /// A SUBSCRIBE or UNSUBSCRIBE that has not been acknowledged yet.
  struct Pending {
    ConnId conn;
    std::uint32_t generation = 0;
    std::optional<mqtt::PacketId> packet_id;  ///< none: not the client's request, so no SUBACK
    std::vector<mqtt::ReasonCode> codes;
    std::vector<Accepted> accepted;
    std::string_view text{};  ///< why a filter was refused; a literal
    std::string client_id{};  ///< for exclusive claims: the connection may be gone
    bool claims = false;      ///< those claims are not decided yet
    bool refused_late = false;
    bool unsubscribes = false;
    bool groups = false;      ///< it includes shared or exclusive subscriptions
    Outcome outcome{};        ///< reports to an operator instead
    std::uint64_t since = 0;  ///< FreshValues::last() when it arrived
    bool routed = false;      ///< a LargePacket has added its routes
    std::function<void()> next_part{};
    // --- for streams
    mqtt::UserProperties properties{};                             ///< valid during subscribe_all()
    std::vector<std::pair<std::size_t, std::uint64_t>> readers{};  ///< with their indexes in `codes`
    std::vector<std::vector<mqtt::MessagePtr>> retained{};         ///< while SUBACK waits for them
  };

  /// Rejects what CONNACK declared unavailable ([MQTT5 3.2.2.3.11 - 13]), and what is never allowed.
  static Verdict check_available(const Channel& channel, const mqtt::Subscribe& packet);
  static Verdict check_available(const Channel& channel, const mqtt::Unsubscribe& packet);
  Verdict check_allowed(Channel& channel, const mqtt::Subscribe& packet);
  /// Both append the results of the packet's filters.
  void subscribe_all(Session& session, const mqtt::Subscribe& packet, SubscribeToken token, Pending& pending,
                     std::vector<SubscribeFilter>& filters);
  void unsubscribe_all(Channel& channel, const mqtt::Unsubscribe& packet,
                       std::vector<mqtt::ReasonCode>& codes);
  /// Sends SUBACK when the cluster has the routes.
  void acknowledge(Channel& channel, SubscribeToken token, Pending pending,
                   std::vector<SubscribeFilter> filters);
  bool any_forbidden(Channel& channel, const mqtt::Subscribe& packet);
  void count_refusals(const std::vector<mqtt::ReasonCode>& codes);
  void trace(const Session& session, const mqtt::Subscribe& packet,
             std::span<const mqtt::ReasonCode> codes) const;
  /// `group`: a shared subscription as the client wrote it; otherwise empty.
  mqtt::ReasonCode check(const Session& session, std::string_view filter, mqtt::QoS qos,
                         std::string_view group, Pending& pending);
  /// A suspended subscription counts, so `filter` has room if it is one.
  bool at_limit(const Session& session, std::string_view filter) const;
  /// The client has subscribed to a filter again. False: it was not suspended.
  bool end_suspension(Session& session, std::string_view filter);
  /// The same for UNSUBSCRIBE.
  bool unsubscribe_suspended(Session& session, std::string_view filter);
  mqtt::ReasonCode refuse_more(const Session& session, Pending& pending);
  /// The options of a subscription, including those that MQTT 3 clients cannot specify.
  static SubscriptionOptions options(const Session& session, const mqtt::Subscription& wanted,
                                     std::uint32_t subscription_id);
  mqtt::ReasonCode subscribe(Session& session, const mqtt::Subscription& wanted,
                             std::uint32_t subscription_id, SubscribeToken token, Pending& pending,
                             std::vector<SubscribeFilter>& filters);
  /// Its part for ordinary subscriptions.
  mqtt::ReasonCode add(Session& session, const mqtt::Subscription& wanted, std::uint32_t subscription_id,
                       SubscribeToken token, Pending& pending, std::vector<SubscribeFilter>& filters);
  /// The same for shared subscriptions.
  mqtt::ReasonCode join(Session& session, const mqtt::Subscription& wanted, std::uint32_t subscription_id,
                        Pending& pending, std::vector<SubscribeFilter>& filters);
  mqtt::ReasonCode join_exclusively(Session& session, std::string name, const mqtt::Subscription& wanted,
                                    std::uint32_t subscription_id, Pending& pending,
                                    std::vector<SubscribeFilter>& filters);
  /// The claims are decided; granted ones continue like ordinary subscriptions from here.
  void settle_claims(Pending& pending, SubscribeToken token, std::span<const std::size_t> refused);
  void settle_claim(Pending& pending, Accepted& accepted, Session* session, bool may_have);
  void join_granted(Session& session, Accepted& accepted);
  void deny(Pending& pending, Accepted& accepted, mqtt::ReasonCode code, std::string_view text);
  /// A granted subscription may be lost or given up before SUBACK is sent.
  void check_memberships(Pending& pending, const Session& session);
  void finish(Pending& pending, std::vector<std::vector<mqtt::MessagePtr>>& retained, Now now);
  void answer_operator(const Pending& pending);
  void index_claims(const Pending& pending, SubscribeToken token);
  void forget_claims(const Pending& pending, SubscribeToken token);
  /// Calls visit(PendingClaim&) for this client's unacknowledged claims of this name.
  template <class Visit>
  void for_each_claim(std::string_view client_id, std::string_view name, Visit&& visit);
  bool is_claiming(std::string_view client_id, std::string_view name);
  /// False: the client has no such claim.
  bool give_up_claims(std::string_view client_id, std::string_view name);
  const SubscriptionOptions* options_of(Session& session, const std::string& filter);
  /// Devices subscribe again on every connection, which writes nothing. `known`: the options so far, if any.
  void store_if_changed(Session& session, std::string_view filter, const SubscriptionOptions* known,
                        SubscriptionOptions chosen);
  /// The filter as the broker stores it: rewritten, and below the mountpoint.
  std::optional<ShortView> real_filter(const Session& session, std::string_view filter);
  /// The same for the name of a group; empty if its filter is too long.
  std::string real_group(const Session& session, const topic::SharedFilter& shared);
  void ask_router(Channel& channel, SubscribeToken token, Pending pending,
                  std::vector<SubscribeFilter> filters);
  mqtt::ReasonCode unsubscribe(Session& session, std::string_view filter);
  mqtt::ReasonCode leave(Session& session, std::string_view filter);
  /// `since`: the session has already received what FreshValues recorded after that.
  void send_retained(Session& session, const std::string& filter, std::vector<mqtt::MessagePtr>& messages,
                     std::uint64_t since, Now now);

  // --- streams
  bool names_stream(Session& session, std::string_view filter) const;
  bool authorize_stream(Channel& channel, const mqtt::Subscription& wanted);
  mqtt::ReasonCode read_stream(Session& session, const mqtt::Subscription& wanted,
                               std::uint32_t subscription_id, Pending& pending);
  /// True: done() is called again later. Otherwise the codes have the answers of the streams.
  bool awaits_streams(SubscribeToken token, Pending& pending,
                      std::vector<std::vector<mqtt::MessagePtr>>& retained);

  World& world_;
  Closing& closing_;
  Authorizing& authorizing_;
  bool routes_changed_ = false;  ///< by an UNSUBSCRIBE: other nodes must be told
  std::string rewritten_;        ///< buffer of real_filter()
  std::string mounted_;
  std::map<SubscribeToken, Pending> pending_;
  std::multimap<std::string, SubscribeToken, std::less<>> claims_;  ///< pending exclusive claims, by name
};

}  // namespace meshmq::broker
