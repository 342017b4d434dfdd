#pragma once
// Rate limits and quotas of the clients of one worker.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "broker/channel/publish/pacing.hpp"
#include "broker/channel/world.hpp"
#include "broker/contract/token_bucket.hpp"
#include "mqtt/packet.hpp"

namespace meshmq::broker {

/// A packet that exceeds a limit stays unread, and is checked again after Pacing's pause. A PUBLISH that
/// exceeds a quota is refused instead if its client can be told: MQTT 5 at QoS 1 and 2. Only connections with
/// limits have buckets.
///
/// Workers share no bucket. Each has its own for a zone's overall quota, and also charges it with what the
/// others report (QuotaUse). Thread rule: one owner.
class Throttling {
 public:
  /// What happens to a packet; converts to false if it is within all limits.
  struct Decision {
    bool waits = false;
    std::optional<PublishRefusal> refusal{};

    explicit operator bool() const { return waits || refusal; }
  };

  Throttling(World& world, Pacing& pacing);

  /// False while no client has a limit: judge() need not be called.
  bool on() const { return on_; }
  /// Charges the packet, or pauses its client. `publish`: nullptr for any other packet.
  Decision judge(Channel& channel, const mqtt::Publish* publish, std::size_t bytes, Now now);
  void closed(ConnId conn) { clients_.erase(conn.value); }
  void reconfigured();

  /// Sets an operator's limits for one connection; its zone's apply where these have none. Called on every
  /// worker. Returns false if the client is not connected here.
  bool set_rates(std::string_view client_id, const RateLimits& limits);
  bool set_quota(std::string_view client_id, const RateLimits& limits);

  /// The usage that the other workers must charge().
  QuotaUse take_use(Now now);
  void charge(const QuotaUse& use, Now now);

 private:
  struct Client {
    TokenBucket messages_in;
    TokenBucket bytes_in;
    TokenBucket routing;
    std::size_t zone = 0;
    std::unique_ptr<RateLimits> own;  ///< set by an operator
    bool waiting = false;             ///< the next packet has been counted as delayed
  };
  struct Overall {
    RateLimit limit;
    TokenBucket bucket{};
    std::uint64_t unreported = 0;
  };

  const Channel* connected(std::string_view client_id) const;
  /// nullptr: the connection has no limits.
  Client* client_of(const Channel& channel);
  RateLimits* own_limits(std::string_view client_id);
  const RateLimit& limit(const Client& client, RateLimit RateLimits::*which) const;
  /// nullptr: the client's zone has no overall quota.
  Overall* overall_of(const Client& client);
  const RateLimit* exceeded_rate(const Client& client, bool publishes, Now now) const;
  const RateLimit* exceeded_quota(const Channel& channel, Client& client, Now now);
  void charge_routing(Client& client, std::uint64_t copies, Now now);
  /// Returns false if the publisher is not connected to this worker.
  bool charge_publisher(std::string_view client_id, std::uint64_t copies, Now now);
  Decision hold(Channel& channel, Client& client, const RateLimit& exceeded, Now now);
  void report(const Channel& channel, const Client& client, const RateLimit& exceeded,
              std::string_view disposition);

  World& world_;
  Pacing& pacing_;
  bool on_ = false;
  bool has_own_limits_ = false;  ///< an operator has limited a client of this worker
  /// an operator has set a quota for a client of any worker
  bool has_own_quotas_ = false;
  std::unordered_map<std::uint32_t, Client> clients_;  ///< by ConnId
  std::map<std::string, Overall> overall_;             ///< by RateLimit::setting, which has the zone's name
};

}  // namespace meshmq::broker
