#pragma once
// Joins the workers' forwarding links (net) to the mesh that opens them.

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "base/log.hpp"
#include "cluster/contract/link_error.hpp"
#include "mesh/forward_socket.hpp"
#include "mesh/mesh.hpp"
#include "net/loop/forward_transport.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::server {

using ForwardOptions = mesh::ForwardSocket::Options;

/// Dials run on the control thread, open sockets move to their worker's loop.
class ForwardBridge final : public net::ForwardTransport {
 public:
  ForwardBridge(boost::asio::io_context& control, ForwardOptions options, Logger log);
  /// Completes construction. Call it before the workers start.
  void attach(mesh::Mesh& mesh) { mesh_ = &mesh; }
  /// Called on the control thread with the outcome of each dial, and for each link that another node has
  /// opened.
  std::function<void(const std::string& node, const std::optional<cluster::LinkFailure>&)> on_called;
  std::function<void(const std::string& node)> on_accepted;
  /// Any worker thread.
  void dial(net::WorkerThread& worker, cluster::Slot slot, const std::string& node) override;
  /// Control thread: another node's worker called; all its links go to the same worker here.
  void accepted(std::span<net::WorkerThread* const> workers, const std::string& origin,
                std::uint16_t origin_worker, mesh::AdoptedSocket socket);

 private:
  boost::asio::io_context& control_;
  ForwardOptions options_;
  Logger log_;
  mesh::Mesh* mesh_ = nullptr;
};

}  // namespace meshmq::server
