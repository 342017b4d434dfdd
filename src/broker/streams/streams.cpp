#include "broker/streams/streams.hpp"

namespace meshmq::broker {

void Streams::set_catalog(StreamCatalogPtr catalog, bool serving, Now now) {
  world_.streams = std::move(catalog);
  world_.stream_readers = &readers_;
  local_.set_serving(serving);
  tick(now);
}

std::optional<WorkerAddress> Streams::locate(std::string_view lane, std::uint32_t attempt) {
  return port_ == nullptr ? WorkerAddress{0, world_.self.value} : port_->locate(lane, attempt);
}

void Streams::send(StreamSignal signal, Now now) {
  if (signal.peer == WorkerAddress{0, world_.self.value}) return receive(std::move(signal));
  port_->send(std::move(signal), now);
}

void Streams::node_down(std::uint16_t node) {
  server_.node_down(node);
  queries_.node_down(node);
  readers_.node_down(node);
}

void Streams::work(Now now) {
  for (StreamSignal& signal : std::exchange(inbox_, {})) {
    if (!std::holds_alternative<StreamPage>(signal.what)) {
      server_.handle(std::move(signal), now);
    } else if (!queries_.handle(signal, now)) {
      readers_.handle(signal, now);
    }
  }
  local_.work(now);
  server_.work(now);
  readers_.work(now);
}

bool Streams::has_work() {
  return !inbox_.empty() || local_.has_work() || server_.has_work() || readers_.has_work();
}

void Streams::tick(Now now) {
  local_.tick(now);
  server_.tick(now);
  queries_.tick(now);
  readers_.tick(now);
}

}  // namespace meshmq::broker
