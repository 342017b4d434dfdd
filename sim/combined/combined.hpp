#pragma once
// The combined mode: a random subset of all features under all faults, checked against one ledger.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/combined/destinations.hpp"
#include "sim/combined/excuses.hpp"
#include "sim/combined/history.hpp"
#include "sim/combined/ledger.hpp"
#include "sim/combined/plan.hpp"
#include "sim/device.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

/// Must hold, besides the Ledger:
/// - Without faults, CONNACK, PUBACK and deliveries come within `latency_max`.
/// - A client finds its session, receives QoS 2 once and each publisher's messages in order, unless one of
///   the Excuses applies.
/// - The will of a connected client does not reach the other clients of its node, nor those on its side of a
///   lasting partition.
/// - At rest the disks hold the sessions and nothing else, and replicas equal their journals.
class Combined final : public Scenario {
 public:
  /// Below every time-out of the broker, so a wait that only a time-out ends is found.
  static constexpr Micros latency_max = 2_s;

  Combined(std::uint64_t seed, const PlanRequest& request, bool verbose);
  ~Combined() override;

  /// With random faults.
  Outcome run();
  /// With the faults of a written scenario, which calls the steps below.
  Outcome run(const std::function<void(Combined&)>& script);
  /// The marks that any node has reached since the script began.
  const std::set<const CoverageMark*>& reached_marks() const { return reached_marks_; }

  void mark(const std::string& node, const CoverageMark& reached) override;
  void log(const std::string& node, LogLevel level, std::string_view text) override;
  void session_touched(const std::string& client_id) override { history_.locate(client_id); }
  void forwarded(std::uint64_t link, const std::string& from, const std::string& to,
                 std::string_view frame) override {
    trails_.sent(link, from, to, frame, scheduler.now_us());
  }
  void responded(std::uint64_t link, std::string_view frame) override {
    trails_.received(link, frame, scheduler.now_us());
  }
  void journal_written(const std::string& node, const node::StoreBatch& batch) override {
    trails_.written(node, batch, scheduler.now_us());
    history_.note_write(node);
  }
  void placement_changed(const std::string& node, const node::SessionPlacement& placement) override {
    history_.set_replicas(node, placement.replica_nodes);
  }

  // --- steps: faults.cpp
  void wait(Micros time) { scheduler.run_until(scheduler.now_us() + time); }
  Micros up_to(Micros time) { return static_cast<Micros>(random_.below(static_cast<std::uint64_t>(time))); }
  void start(const std::string& node);
  /// The process dies; the disk keeps what it had confirmed.
  void crash(const std::string& node);
  /// A crash that closes no connection. The node starts again after this time.
  void power_off(const std::string& node, Micros time);
  void stop(
      const std::string& node, std::function<void()> stopped = [] {});
  /// The node never returns, and an operator removes it after this time.
  void lose(const std::string& node, Micros until_removed);
  /// No packet passes between the node and the others.
  void isolate(const std::string& node, Micros time);
  void partition(const std::string& a, const std::string& b, Micros time);
  /// Messages to the node are stuck for this time, while its control links work. That excuses nothing.
  void congest(const std::string& from, const std::string& to, Micros time) {
    network_.throttle(from, to, 1, time);
  }
  /// For faults of single links that are part of a node's failure. They excuse nothing by themselves.
  Network& network() { return network_; }
  void pause(const std::string& node, Micros time);
  void stall_disk(const std::string& node, Micros time);
  void fill_disk(const std::string& node, Micros time);
  /// From now on the node's wall clock is wrong by this much, also after a restart.
  void set_clock(const std::string& node, WallMillis error);
  /// The client disconnects, and connects to the next node.
  void move_client(std::size_t client);
  /// The client connects to this node now, with or without a session expiry.
  void visit(std::size_t client, const std::string& node, bool persistent);
  /// Publishes through the API of any nodes, all at once.
  void submit_many(Publication publication, std::size_t count);
  /// The client disconnects, and stays offline for this time.
  void take_offline(std::size_t client, Micros time);
  /// Clients no longer disconnect by themselves.
  void keep_connections() { disconnecting_ = false; }
  /// The run goes on until the disks have no IDs of messages any more.
  void await_expiry_of_ids() { awaits_ids_ = true; }
  void stop_publishing() { publishing_ = false; }
  /// The destinations of sinks and bridges accept nothing for this time.
  void take_sinks_down(Micros time);
  /// Clients of features come first, in the order of the features' list.
  const std::string& node_of(std::size_t client) const { return clients_[client].node; }
  const std::vector<std::string>& nodes() const { return names_; }
  /// From now on a PUBACK must come within this time, whatever fails.
  void bound_acknowledgements(Micros time) { acknowledgement_max_ = time; }

 private:
  friend class Troubles;
  friend class Minority;
  friend class Maintenance;
  friend class LongFaults;
  friend class RepeatedCrashes;

  struct SecondSubscription {
    std::string filter{};
    Ledger::Subscriptions subscription = 0;
    bool wanted = false;
    Span change{0, 0};      ///< from the last SUBSCRIBE or UNSUBSCRIBE to its acknowledgement
    Span held{Span::open};  ///< from the last SUBACK to the next UNSUBSCRIBE
  };

  struct Client {
    ClientPlan plan;
    std::string node;
    std::shared_ptr<Device> device{};
    Ledger::Subscriptions subscription = 0;
    Micros offline_until = 0;
    Micros connecting_since = 0;
    Micros subscribed_at = Span::open;
    SecondSubscription second{};
    std::vector<Span> online{};       ///< from each CONNACK until it was last seen connected
    std::set<std::string> visited{};  ///< nodes that it has connected to
    bool gone = false;                ///< a client with a will, after its only connection
    bool will_at_risk = false;        ///< a second node failed before its will was published
    /// Its messages that MQTT 5 can refuse, with CountedLosses::refused at the time of sending.
    std::vector<std::pair<MessageId, std::uint64_t>> refusable{};
  };
  using Violations = std::vector<std::string>;

  // --- combined.cpp
  void form_cluster();
  void come_to_rest();
  void await_checks(bool with_ids);
  void probe_recovery();
  void note_evidence();
  const std::string& any_node() { return names_[random_.below(names_.size())]; }
  /// Null unless the node accepts clients.
  std::shared_ptr<Process> serving(const std::string& node);

  // --- workload.cpp
  void add_client(const ClientPlan& plan);
  void act();
  void connect(Client& client);
  void disconnect(Client& client);
  void connected(Client& client);
  void lost_session(Client& client);
  void owe_will(Client& client);
  void publish(Client& client);
  void submit(MessageId message, const std::string& topic);
  Ledger::Subscriptions existing_subscriptions() const;
  void acknowledged(const Client& client, MessageId message);
  void received(const Client& client, MessageId message, bool retained);
  void released(const std::string& client_id, MessageId message);
  void check_will(const Client& receiver, MessageId message);
  void record(const Client& client, MessageId message, Ledger::Subscriptions subscription);
  void bound_latency(const Client& client, std::string_view what, Micros since, Micros limit);

  // --- subscriptions.cpp
  void add_second_subscription(Client& client);
  void change_subscriptions(Client& client);
  bool is_in_force(const SecondSubscription& second) const;
  void check_unsubscribed(const Client& client, MessageId message);

  // --- faults.cpp
  void end_process(const std::string& node);
  void next_overlapping_fault();
  void next_single_fault();
  void disturb_clocks();
  void crash_and_restart(const std::string& node);
  void stop_and_restart(const std::string& node);
  void return_with(const std::string& node, const Disk::Rows& rows);
  void make_unreachable(const std::string& node, Micros time);
  void remove(const std::string& node);
  bool all_are_replicated();

  // --- sinks.cpp
  void configure_rules(const std::shared_ptr<Process>& process);
  rule::Outcome offered(const std::string& resource, std::string_view key, MessageId message);
  rule::Outcome offered_to_faulty(MessageId message);
  void keep_correcting(const std::weak_ptr<Process>& process);
  void receive_from_bridge(MessageId message, const mqtt::MessagePtr& made);

  // --- checks.cpp
  static void add_counted(Process& process, CountedLosses& sum);
  CountedLosses counted() const;
  bool may_expire(const Ledger::Entry& entry, Ledger::Subscriptions subscription) const;
  void check_clients(Violations& found);
  void check_retained(Violations& found);
  /// Deduplication ids stay for half a minute, which only some runs wait for.
  void check_disks(bool with_ids, Violations& found);
  void check_replicas(Violations& found);

  // --- verification.cpp
  void begin_verify(Process& process);
  void keep_verifying();
  void damage_replica();
  void expect_unequal_replicas(std::size_t count);
  void check_that_verify_repairs();

  Random variation_;  ///< see draw_plan()
  const Plan plan_;
  std::map<std::string, node::Config> configs_;
  std::deque<Client> clients_;
  Ledger ledger_;
  History history_{*this, names_};
  Trails trails_;
  std::set<const CoverageMark*> reached_marks_;
  Excuses excuses_{plan_, ledger_, history_, trails_};
  std::vector<Delivery> deliveries_;
  std::map<std::string, std::unique_ptr<Destinations>> destinations_;  ///< by node
  Ledger::Subscriptions sink_ = 0;
  Ledger::Subscriptions bridge_ = 0;
  Ledger::Subscriptions queue_ = 0;
  Ledger::Subscriptions faulty_sink_ = 0;
  Micros poisoned_until_ = 0;
  std::map<std::string, MessageId> last_written_;  ///< by resource and client
  Micros sinks_down_until_ = 0;
  CountedLosses counted_;  ///< by processes that have ended
  std::set<std::string> stopping_;
  std::string api_node_;  ///< takes the messages for the API; empty: any node does
  Micros disk_lost_at_ = -1;
  bool verifiable_ = true;  ///< after a partition shared tables differ for a moment, which verify reports
  /// With FaultKind::troubles: the nodes that are never separated from each other.
  std::set<std::string> same_side_;
  Micros pace_ = 30_ms;  ///< the longest pause between two actions of clients
  bool quiet_ = false;   ///< clients only reconnect
  Micros last_crash_ = 0;
  Micros acknowledgement_max_ = 0;  ///< 0: no bound
  Micros faults_until_ = 0;
  Micros calm_at_ = 0;
  std::uint64_t starts_ = 0;
  bool publishing_ = false;
  bool disconnecting_ = true;
  bool over_ = false;
  bool awaits_ids_ = false;
};

}  // namespace meshmq::sim
