#include "server/wiring/sink_wiring.hpp"

#include <utility>

#include "net/io/clock.hpp"
#include "net/io/thread_priority.hpp"
#include "node/integration/integration.hpp"
#include "server/wiring/control_shell.hpp"

namespace meshmq::server {

SinkWiring::SinkWiring(boost::asio::io_context& io, ControlShell& shell, const std::string& node_name,
                       Logger log)
    : shell_(shell), service_(io, *this, node_name, log, net::give_way_to_workers) {}

void SinkWiring::written(node::SinkWriteId id, rule::BatchResult result) {
  shell_.event([&](node::Control& c) { c.integration().written(id, std::move(result), net::read_clock()); });
}

void SinkWiring::set_connected(const std::string& resource, bool connected, const std::string& error) {
  shell_.event([&](node::Control& c) {
    c.integration().set_connected(resource, connected, error, net::read_clock());
  });
}

void SinkWiring::receive(const std::string& resource, const std::string& source,
                         const mqtt::MessagePtr& message, std::function<void(bool)> done) {
  shell_.event([&](node::Control& c) {
    c.integration().receive(resource, source, message, std::move(done), net::read_clock());
  });
}

void SinkWiring::publish(const std::string& resource, const mqtt::MessagePtr& message) {
  receive(resource, {}, message, {});
}

std::vector<mqtt::MessagePtr> SinkWiring::retained(const std::string& filter) {
  std::vector<mqtt::MessagePtr> found;
  shell_.routine(
      [&](node::Control& c) { found = c.messages().retained_store().match(filter, net::read_clock().wall); });
  return found;
}

}  // namespace meshmq::server
