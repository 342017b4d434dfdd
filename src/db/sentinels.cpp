#include "db/sentinels.hpp"

#include <algorithm>
#include <cstdlib>
#include <tuple>

namespace meshmq::db {

namespace {

/// A Sentinel that hangs delays a write by this much, and is then left out for a while.
constexpr Duration sentinel_timeout{500};
constexpr std::chrono::seconds sentinel_retry_interval{5};

/// From a list of names and values; empty if it is missing.
std::string sentinel_field(const Reply& fields, std::string_view name) {
  for (std::size_t i = 0; i + 1 < fields.items.size(); i += 2) {
    if (fields.items[i].text == name) return fields.items[i + 1].text;
  }
  return {};
}

}  // namespace

Result<Reply> redis_log_in(RespClient& client, const std::string& username, const std::string& password) {
  if (password.empty()) return Reply{};
  return username.empty() ? client.demand({"AUTH", password}) : client.demand({"AUTH", username, password});
}

Result<RespClient> Sentinels::connect(const Server& sentinel, const std::string& address) {
  auto stream = network_.dial(sentinel, address);
  if (!stream) return error_of(stream);
  RespClient client(std::move(*stream));
  if (const auto own = redis_log_in(client, options_.sentinel_username, options_.sentinel_password); !own)
    return fail(own.error().code, own.error().message + " (" + options_.key("sentinel_password") + ")");
  return client;
}

Result<Reply> Sentinels::ask(RespClient& client, const std::string& question) const {
  const RespClient::Command command{"SENTINEL", question, options_.group};
  auto reply = client.call(command);
  if (reply && reply->is_error("NOAUTH") && redis_log_in(client, options_.username, options_.password))
    return client.call(command);
  return reply;
}

Result<Server> Sentinels::master_of(RespClient& client) const {
  const auto master = ask(client, "get-master-addr-by-name");
  if (!master) return error_of(master);
  if (master->is_error()) return fail(Errc::refused, master->text);
  if (master->items.size() != 2)
    return fail(Errc::not_found, "unknown master " + options_.group + " (" + options_.key("sentinel") + ")");
  return Server{master->items[0].text,
                static_cast<std::uint16_t>(std::strtoul(master->items[1].text.c_str(), nullptr, 10))};
}

Result<Server> Sentinels::find_master(const Server& sentinel, const std::string& address) {
  return connect(sentinel, address).and_then([this](RespClient client) { return master_of(client); });
}

Result<Sentinels::View> Sentinels::view_of(const Server& sentinel, Link& link) {
  const auto open = [&](const Server& server, const std::string& address) {
    return connect(server, address).map([&](RespClient client) { link.client = std::move(client); });
  };
  if (const auto done = link.client ? Result<void>() : network_.first_of({&sentinel, 1}, open); !done)
    return error_of(done);
  // An ACL may deny this command, which leaves its fields empty.
  const auto state = ask(*link.client, "master");
  if (!state) return error_of(state);
  return master_of(*link.client).map([&](const Server& master) {
    // The state has the old address until all replicas are reconfigured.
    const bool is_old = sentinel_field(*state, "ip") == master.host &&
                        sentinel_field(*state, "port") == std::to_string(master.port);
    return View{master, std::strtoull(sentinel_field(*state, "config-epoch").c_str(), nullptr, 10),
                is_old && sentinel_field(*state, "flags").find("failover_in_progress") != std::string::npos,
                state->is_error()};
  });
}

/// Returns whether the Sentinel has responded.
bool Sentinels::refresh(const Server& sentinel, Link& link) {
  if (Clock::now() < link.retry_at) return false;
  Result<View> view = View{};
  const auto query = [&] {
    view = view_of(sentinel, link);
    if (!view) link.client.reset();
    return view.map([](const View&) {});
  };
  const Duration limit = std::min(sentinel_timeout, network_.time_left() / 4);
  // An idle connection may have been closed.
  const bool reused = link.client.has_value();
  if (!network_.within(limit, query) && (!reused || !network_.within(limit, query))) {
    link.retry_at = Clock::now() + sentinel_retry_interval;
    return false;
  }
  // Sentinels that have lost their configuration count epochs from 0 again.
  if (link.view && view->epoch < link.view->epoch) epoch_ = 0;
  if (link.view && view->master.text() != link.view->master.text()) link.switched_at = Clock::now();
  link.view = *view;
  return true;
}

std::optional<Sentinels::View> Sentinels::poll(const Server& current) {
  std::vector<const Link*> responding;
  for (std::size_t i = 0; i < links_.size(); ++i) {
    if (refresh(options_.servers[i], links_[i])) responding.push_back(&links_[i]);
  }
  if (responding.empty()) return std::nullopt;
  // Within an epoch, a Sentinel that has always named another master is stale.
  const auto rank = [&](const Link* link) {
    return std::tuple(link->view->epoch, link->switched_at, link->view->master.text() == current.text());
  };
  View newest = *std::ranges::max(responding, {}, rank)->view;
  if (newest.epoch < epoch_) return std::nullopt;
  epoch_ = newest.epoch;
  newest.is_being_replaced = std::ranges::any_of(responding, [&](const Link* link) {
    return link->view->is_being_replaced && link->view->master.text() == newest.master.text();
  });
  newest.hides_failovers =
      std::ranges::any_of(responding, [](const Link* link) { return link->view->hides_failovers; });
  return newest;
}

}  // namespace meshmq::db
