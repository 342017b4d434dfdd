#include "server/wiring/sink_wiring.hpp"

#include <utility>

#include "net/io/clock.hpp"
#include "net/io/thread_priority.hpp"
#include "node/integration/integration.hpp"
#include "node/retained_and_delayed.hpp"
#include "server/control/control_shell.hpp"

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

void SinkWiring::retained(const std::string& filter, std::function<bool()> is_wanted, Found done) {
  shell_.routine([&](node::Control& control) {
    auto step = [is_wanted, done,
                 rows = control.messages().retained_store().scan(filter, net::read_clock().wall),
                 found = std::vector<mqtt::MessagePtr>()](Budget& budget, Now) mutable {
      if (!is_wanted()) return true;
      if (!rows.advance(budget, [&](const mqtt::MessagePtr& message) { found.push_back(message); }))
        return false;
      done(std::move(found));
      return true;
    };
    control.jobs().start("retained messages for a bridge", std::move(step));
  });
}

}  // namespace meshmq::server
