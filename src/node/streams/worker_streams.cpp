#include "node/streams/worker_streams.hpp"

#include "broker/lanes.hpp"
#include "broker/streams/streams.hpp"
#include "node/contract/control_message.hpp"
#include "node/queues/lease_wire.hpp"

namespace meshmq::node {

void WorkerStreams::handle(const ToWorkerStreams& m, Now now) {
  std::visit([&](const auto& command) { apply(command, now); }, m.command->what);
}

void WorkerStreams::apply(const StreamsChanged& m, Now now) {
  has_catalog_ = true;
  worker_.broker.streams().set_port(*this);
  worker_.broker.streams().set_catalog(m.catalog, m.serving, now);
}

void WorkerStreams::apply(const StreamSpaceChanged& m, Now) {
  worker_.broker.streams().local().set_space(m.bytes, m.may_append);
}

void WorkerStreams::apply(const OpenStreamLane& m, Now now) {
  worker_.broker.lanes().open(m.lane, now);
}

void WorkerStreams::apply(const DiscardStreamLane& m, Now now) {
  worker_.broker.lanes().discard(m.lane, now);
}

void WorkerStreams::apply(const ReadStream& m, Now now) {
  const auto done = [this, operation = m.operation](Result<broker::StreamExcerpt> excerpt) {
    report({StreamRead{operation, std::move(excerpt)}});
  };
  worker_.broker.streams().queries().start(m.query, done, now);
}

void WorkerStreams::apply(const LocalStreamPage& m, Now) {
  worker_.broker.streams().receive(m.signal);
}

void WorkerStreams::tick(Now now) {
  if (!has_catalog_) return;
  auto lanes = worker_.broker.streams().local().stats(now);
  if (lanes == reported_) return;
  reported_ = lanes;
  report({StreamLanesListed{worker_.self, std::move(lanes)}});
}

void WorkerStreams::report(StreamReport what) {
  worker_.ports.to_control(ToControlStreams{std::make_shared<StreamReport>(std::move(what))});
}

void WorkerStreams::send(broker::StreamSignal signal, Now now) {
  // Copying a short page costs less than waking the control thread.
  constexpr std::size_t copied_records_max = 64;
  const auto* page = std::get_if<broker::StreamPage>(&signal.what);
  if (signal.peer.node == 0 && page != nullptr && page->records.size() > copied_records_max) {
    const WorkerIndex receiver(std::exchange(signal.peer.worker, worker_.self.value));
    return report({LocalStreamPage{receiver, std::move(signal)}});
  }
  const std::string payload = broker::encode_stream_signal(signal, worker_.self.value, now.wall);
  tell_(Slot(signal.peer.node != 0 ? signal.peer.node : signal.peer.worker),
        {mqtt::Message::make({.topic = stream_topic, .payload = payload, .publisher = signal.lane})});
}

void WorkerStreams::receive(const Envelope& envelope, Now now) {
  // Signals of streams are addressed like those of queues.
  const std::uint16_t receiver = lease_receiver(*envelope.message, worker_.config.workers);
  if (receiver != worker_.self.value) return tell_(Slot(receiver), envelope);
  if (!has_catalog_) return;
  if (auto signal = broker::decode_stream_signal(*envelope.message, now.wall))
    worker_.broker.streams().receive(*std::move(signal));
}

void WorkerStreams::node_down(Slot slot) {
  worker_.broker.streams().node_down(static_cast<std::uint16_t>(slot.value));
}

}  // namespace meshmq::node
