#include "server/auth/auth_backends.hpp"

#include <algorithm>

#include "access/backends.hpp"
#include "access/client_attributes.hpp"
#include "admin/context/configuration.hpp"
#include "net/io/clock.hpp"

namespace meshmq::server {

AuthBackends::AuthBackends(boost::asio::io_context& io, ControlShell& shell, WorkPool& pool,
                           node::Control& control, Logger log)
    : io_(io), shell_(shell), access_(control.access()), dynsec_(control.dynsec()), log_(log) {
  access_.chain().set_offload([this, &pool](node::AuthQuestionId id, std::function<node::AuthAnswer()> work) {
    const auto said = std::make_shared<node::AuthAnswer>();
    pool.run_check([said, work = std::move(work)] { *said = work(); },
                   [this, said, id] { answer(id, *said); });
  });
}

void AuthBackends::answer(node::AuthQuestionId id, const node::AuthAnswer& said) {
  shell_.event([&](node::Control&) { access_.chain().backend_answered(id, said, net::read_clock()); });
}

Result<bool> AuthBackends::configure(const config::Config& config, const std::set<std::string>& changed) {
  const auto attributes = access::make_initial_attributes(
      config.access.attributes, config.node.rules.variables, log_, config.access.attributes_prefer_sql);
  if (!attributes) return tl::unexpected(attributes.error());
  const auto conditions = access::make_preconditions(config);
  if (!conditions) return tl::unexpected(conditions.error());
  const auto slots = access::backend_slots(config.access);
  if (!slots) return tl::unexpected(slots.error());
  std::vector<std::string> kept = {std::string(node::hook_member)};
  Made made;
  for (const access::BackendSlot& slot : *slots) {
    if (std::ranges::count(names_, slot.name) > 0 &&
        std::ranges::count(changed, "auth." + slot.name, admin::setting_group) == 0) {
      kept.push_back(slot.name);
      continue;
    }
    const access::BackendSettings settings(config.access, slot.name);
    access::BackendContext context{io_, settings, std::bind_front(&AuthBackends::answer, this), log_,
                                   &dynsec_};
    context.key_ids = key_ids_.try_emplace(slot.name, context.key_ids).first->second;
    auto backend = slot.make(context);
    if (!backend) return tl::unexpected<Error>(std::move(backend.error()));
    const auto on_error = settings.text("on_error") == "ignore" ? node::OnError::ignore : node::OnError::deny;
    if (*backend) made.emplace_back(std::move(*backend), on_error);
  }
  names_.clear();
  for (const access::BackendSlot& slot : *slots) names_.push_back(slot.name);
  access_.chain().set_initial_attributes(*attributes);
  access_.chain().set_preconditions(*conditions);
  return install(kept, std::move(made));
}

bool AuthBackends::install(const std::vector<std::string>& kept, Made made) {
  const auto affects_acl = [&] {
    return std::ranges::any_of(access_.chain().members(), [&](const node::AuthMember& member) {
      return member.authorizes() && std::ranges::count(kept, member.name) == 0;
    });
  };
  const bool removes_source = affects_acl();
  access_.keep_backends(kept, net::read_clock());
  for (auto& [backend, on_error] : made) access_.add_backend(std::move(backend), on_error);
  std::vector<std::string> order = names_;
  order.emplace_back(node::hook_member);
  access_.chain().keep_only(order);
  return removes_source || affects_acl();
}

bool AuthBackends::replace_hooks(std::unique_ptr<node::AuthBackend> backend) {
  // Which hooks the former servers had is no longer known.
  const bool had_servers = access_.chain().members().back().name == node::hook_member;
  access_.keep_backends(names_, net::read_clock());
  if (!backend) return had_servers;
  access_.chain().add(std::move(backend));
  return had_servers || access_.chain().members().back().authorizes();
}

}  // namespace meshmq::server
