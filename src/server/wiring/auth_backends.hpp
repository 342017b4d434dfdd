#pragma once
// Backends of src/access, joined to the chain of the control thread.

#include <memory>
#include <utility>

#include "access/backends.hpp"
#include "access/client_attributes.hpp"
#include "config/contract/config.hpp"
#include "net/io/clock.hpp"
#include "node/access/access_admin.hpp"
#include "server/wiring/control_shell.hpp"
#include "server/wiring/work_pool.hpp"

namespace meshmq::server {

inline Result<void> set_client_attributes(const config::Config& config, ControlShell& shell, Logger log) {
  const auto attributes = access::make_initial_attributes(
      config.access.attributes, config.node.rules.variables, log, config.access.attributes_prefer_sql);
  if (!attributes) return tl::unexpected<Error>(attributes.error());
  shell.event([&](node::Control& control) { control.access().chain().set_initial_attributes(*attributes); });
  return {};
}

/// Backends that the options ask for join the chain; the first that cannot be made is the error.
inline Result<void> add_auth_backends(boost::asio::io_context& io, const config::Config& config,
                                      ControlShell& shell, WorkPool& pool, Logger log) {
  const auto answer = [&shell](node::AuthQuestionId id, const node::AuthAnswer& said) {
    shell.event([&](node::Control& control) {
      control.access().chain().backend_answered(id, said, net::read_clock());
    });
  };
  const auto offload = [&pool, answer](node::AuthQuestionId id, std::function<node::AuthAnswer()> work) {
    const auto said = std::make_shared<node::AuthAnswer>();
    pool.run([said, work = std::move(work)] { *said = work(); }, [said, id, answer] { answer(id, *said); });
  };
  if (auto set = set_client_attributes(config, shell, log); !set) return set;
  shell.event([&](node::Control& control) { control.access().chain().set_offload(offload); });
  const auto slots = access::backend_slots(config.access);
  if (!slots) return tl::unexpected<Error>(slots.error());
  for (const access::BackendSlot& slot : *slots) {
    const access::BackendSettings settings(config.access, slot.name);
    auto backend = slot.make({io, settings, answer, log});
    if (!backend) return tl::unexpected<Error>(std::move(backend.error()));
    if (!*backend) continue;
    const auto on_error = settings.text("on_error") == "ignore" ? node::OnError::ignore : node::OnError::deny;
    shell.event([&](node::Control& control) { control.access().add_backend(std::move(*backend), on_error); });
  }
  return {};
}

}  // namespace meshmq::server
