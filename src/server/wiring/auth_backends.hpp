#pragma once
// Backends of src/access, joined to the chain of the control thread.

#include <utility>

#include "access/backends.hpp"
#include "node/access/access_admin.hpp"
#include "server/wiring/control_shell.hpp"

namespace meshmq::server {

/// Backends that the options ask for join the chain; the first that cannot be made is the error.
inline Result<void> add_auth_backends(boost::asio::io_context& io, const config::Access& options,
                                      ControlShell& shell, Logger log) {
  const auto answer = [&shell](node::AuthQuestionId id, node::AuthAnswer said) {
    shell.event([&](node::Control& control) { control.access().chain().answered(id, std::move(said)); });
  };
  for (access::MakeBackend* make : access::backend_makers()) {
    auto backend = make({io, options, answer, log});
    if (!backend) return tl::unexpected<Error>(std::move(backend.error()));
    if (!*backend) continue;
    shell.event([&](node::Control& control) { control.access().add_backend(std::move(*backend)); });
  }
  return {};
}

}  // namespace meshmq::server
