#pragma once
// A worker whose links and journal the test controls.

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/seeded_entropy.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/forwarding/forward_links.hpp"
#include "node/worker.hpp"

namespace meshmq::node {

class WithoutClients final : public broker::Output {
 public:
  std::size_t send(broker::ConnId, const broker::FramePtr&, mqtt::PacketId) override { return 0; }
  std::size_t send_small(broker::ConnId, std::string_view) override { return 0; }
  void close(broker::ConnId, broker::CloseReason) override {}
  void pause_reading(broker::ConnId) override {}
  void resume_reading(broker::ConnId) override {}
  void pause_writing(broker::ConnId) override {}
  void resume_writing(broker::ConnId) override {}
  void move(broker::ConnId, WorkerIndex) override {}
  broker::SocketTraffic traffic(broker::ConnId) const override { return {}; }
};

class RecordingWorkerPorts final : public WorkerPorts {
 public:
  SeededEntropy seeded{1};
  Entropy& entropy() override { return seeded; }
  bool to_worker(WorkerIndex, Envelope envelope) override {
    envelopes.push_back(std::move(envelope));
    return false;
  }
  void to_control(ToControl message) override {
    if (const auto* done = get_if<PublishDone>(&message)) answers[done->token] = done->refusal;
    if (const auto* changes = get_if<JournalChanges>(&message)) batch = changes->batch;
    if (holds_alternative<PromotionWanted>(message)) promotion_wanted = true;
    if (const auto* one = get_if<SessionDescribed>(&message)) described.push_back(one->request);
    if (const auto* reply = get_if<std::unique_ptr<QueryReply>>(&message)) metrics = (*reply)->metrics;
  }
  void dial(Slot, const std::string&) override {}
  std::size_t link_send(LinkId link, Gathered frame) override {
    frames[link.value].push_back(in_one_piece(frame));
    return 0;
  }
  void link_close(LinkId) override {}
  void turn_at(TimePoint) override {}

  std::vector<Envelope> envelopes;
  std::map<Token, broker::PublishRefusal> answers;
  std::shared_ptr<broker::JournalBatch> batch;
  std::map<std::uint64_t, std::vector<std::string>> frames;
  bool promotion_wanted = false;
  std::vector<std::uint64_t> described;
  broker::Metrics metrics;
};

/// The first of two workers of node a. Node b has a durable subscriber of "t", and node c has its replica.
class PublishCommit : public ::testing::Test {
 protected:
  struct Peer {
    Peer(std::string peer_name, Slot peer_slot) : slot(peer_slot) { config.name = std::move(peer_name); }

    Slot slot;
    Config config;
    RecordingWorkerPorts ports;
    ForwardLinks links{config, WorkerIndex(0), 1, ports, Logger()};
    LinkId link;
    std::vector<Envelope> received;
  };

  explicit PublishCommit(std::size_t link_bytes_max = Config().link_bytes_max) {
    config.name = "a@h";
    config.workers = config.broker.worker_count = 2;
    config.forward_keep_bytes = 4000;
    config.link_bytes_max = link_bytes_max;
    config.broker.durable_sessions = true;
    for (std::uint16_t i = 0; i < 2; ++i) {
      workers.push_back(std::make_unique<Worker>(config, WorkerIndex(i), 1, routes,
                                                 i == 0 ? ports : other_ports, output, Logger(), i + 1));
      routes.set_live(Slot(i), true);
    }
    routes.add("t", b.slot);
    tell(JournalOpened{.first_row = 2});
    connect(b);
    connect(c);
    place({});
  }

  Worker& worker() { return *workers[0]; }
  void tell(ToWorker message) {
    worker().handle(std::move(message), now);
    worker().work(now);
    worker().end_of_turn(now);
  }
  void place(SessionPlacement placement) {
    placement.any_durable = true;
    tell(PlacementChanged{std::make_shared<const SessionPlacement>(std::move(placement))});
  }
  void connect(Peer& peer) {
    routes.set_live(peer.slot, true);
    tell(PeerUp{peer.slot, peer.config.name, 1});
    peer.link = LinkId(++last_link);
    peer.links.link_accepted(peer.link, config.name, 0);
    worker().link_up(peer.link, peer.slot, now);
    exchange_frames(peer);
  }
  void lose_b() {
    routes.set_live(b.slot, false);
    worker().link_down(b.link, now);
    b.links.link_down(b.link, now);
    place({.complete = false, .missing = {"b@h"}});
    tell(PeerDown{b.slot});
  }
  void exchange_frames(Peer& peer) {
    std::vector<Token> confirmed;
    while (!ports.frames[peer.link.value].empty()) {
      for (const std::string& frame : std::exchange(ports.frames[peer.link.value], {}))
        peer.links.link_frame(peer.link, frame, peer.received, confirmed, now);
      peer.links.end_of_turn(now);
      for (const std::string& frame : std::exchange(peer.ports.frames[peer.link.value], {}))
        worker().link_frame(peer.link, frame, now);
      worker().end_of_turn(now);
    }
  }
  Token publish(std::string_view topic = "t") {
    const std::string payload(100, 'x');
    const auto message = mqtt::Message::make(
        {.topic = topic, .payload = payload, .qos = mqtt::QoS::at_least_once, .created_at = now.wall});
    tell(PublishRequest{.message = message, .token = ++last_token});
    return last_token;
  }
  std::optional<broker::PublishRefusal> answer(Token token) const {
    const auto it = ports.answers.find(token);
    return it == ports.answers.end() ? std::nullopt : std::optional(it->second);
  }
  void wait(Duration time) {
    now = {now.mono + time, now.wall + time.count()};
    worker().tick(now);
    worker().end_of_turn(now);
  }
  void commit() {
    while (const auto batch = std::exchange(ports.batch, nullptr)) {
      for (const broker::JournalBatch::Row& row : batch->rows) disk[row.key] = row.value;
      tell(JournalWritten{batch->number});
    }
  }
  std::ptrdiff_t rows(broker::RowKind kind) const {
    return std::ranges::count_if(
        disk, [&](const auto& row) { return row.second && row.first[0] == static_cast<char>(kind); });
  }

  Config config;
  cluster::RouteTable routes;
  WithoutClients output;
  RecordingWorkerPorts ports;
  RecordingWorkerPorts other_ports;
  std::vector<std::unique_ptr<Worker>> workers;
  Peer b{"b@h", Slot(2)};
  Peer c{"c@h", Slot(3)};
  std::map<std::string, std::optional<std::string>> disk;
  Now now{TimePoint(Duration(10'000)), 1'700'000'000'000};
  std::uint64_t last_link = 0;
  Token last_token = 0;
};

}  // namespace meshmq::node
