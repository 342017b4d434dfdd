#pragma once
// Joins the sinks thread to the control thread's rules and sinks.

#include <string>

#include "sinks/service.hpp"

namespace meshmq::server {

class ControlShell;

/// Thread rule: the control thread.
class SinkWiring final : private sinks::NodeSide {
 public:
  /// `io` and `shell` must outlive it.
  SinkWiring(boost::asio::io_context& io, ControlShell& shell, const std::string& node_name, Logger log);

  sinks::Service& service() { return service_; }

 private:
  void written(node::SinkWriteId id, rule::BatchResult result) override;
  void set_connected(const std::string& resource, bool connected, const std::string& error) override;
  void receive(const std::string& resource, const std::string& source, const mqtt::MessagePtr& message,
               std::function<void(bool)> done) override;
  void publish(const std::string& resource, const mqtt::MessagePtr& message) override;
  void retained(const std::string& filter, std::function<bool()> is_wanted, Found done) override;

  ControlShell& shell_;
  sinks::Service service_;
};

}  // namespace meshmq::server
