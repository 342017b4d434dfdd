#include "server/hooks/hook_thread.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "net/io/clock.hpp"
#include "os/thread.hpp"

namespace meshmq::server {

namespace {

constexpr Duration hook_tick_interval{100};
constexpr Duration hook_stop_stage_time = std::chrono::seconds(2);

}  // namespace

void HookThread::configure(std::vector<Wanted> wanted, bool is_startup) {
  boost::asio::post(io_, [this, servers = std::move(wanted), is_startup] {
    optional_wait_ends_ = is_startup ? TimePoint::max() : net::read_clock().mono + optional_server_wait;
    prepare(servers);
  });
}

void HookThread::prepare(const std::vector<Wanted>& wanted) {
  const exhook::Dispatcher::Order former = std::exchange(wanted_, {});
  for (const Wanted& one : wanted) {
    const auto same = std::ranges::find_if(
        former, [&](const auto* old) { return old->status().settings.name == one.settings.name; });
    if (!one.changed && same != former.end()) {
      wanted_.push_back(*same);
      continue;
    }
    auto channel =
        std::make_unique<GrpcChannel>(io_, one.target, one.settings.pool_size, [this] { serve_soon(); });
    wanted_.push_back(&dispatcher_.prepare(one.settings, *channel));
    servers_.push_back({std::move(channel), wanted_.back()});
  }
  ++configurations_;
  is_switching_ = true;
  if (dispatcher_.servers().empty()) dispatcher_.set_order(wanted_);
  dispatcher_.tick(net::read_clock());
  serve_soon();
}

void HookThread::switch_when_loaded(Now now) {
  const auto is_awaited = [&](const exhook::HookServer* server) {
    const exhook::ServerStatus& status = server->status();
    return !status.is_known() && (status.fails_closed_unloaded() || now.mono < optional_wait_ends_);
  };
  if (std::ranges::any_of(wanted_, is_awaited)) return;
  is_switching_ = false;
  dispatcher_.set_order(wanted_);
  outputs_.status(dispatcher_.status(), true);
  outputs_.configured(configurations_);
}

bool HookThread::retire(Server& server, Now now) {
  exhook::HookServer& client = *server.client;
  if (std::ranges::count(wanted_, &client) > 0 || dispatcher_.uses(client)) return false;
  if (server.stage != Stage::running && !client.is_idle() && now.mono < server.stage_ends) return false;
  // OnProviderUnloaded would follow the OnProviderLoaded of its successor.
  const bool has_successor = std::ranges::any_of(wanted_, [&](const auto* other) {
    return other->status().settings.url == client.status().settings.url;
  });
  if (server.stage == Stage::unloading || (server.stage == Stage::draining && has_successor)) {
    dispatcher_.remove(client);
    return true;
  }
  if (server.stage == Stage::draining) client.unload();
  server.stage = server.stage == Stage::running ? Stage::draining : Stage::unloading;
  server.stage_ends = now.mono + hook_stop_stage_time;
  return false;
}

Result<void> HookThread::start() {
  auto started = os::start_thread("exhook", [this] {
    boost::asio::post(io_, [this] { tick(); });
    io_.run();
  });
  if (!started) return tl::unexpected<Error>(std::move(started.error()));
  thread_ = *std::move(started);
  return {};
}

void HookThread::submit(exhook::Batch batch) {
  boost::asio::post(io_, [this, jobs = std::move(batch)]() mutable {
    dispatcher_.submit(std::move(jobs), net::read_clock());
    serve_soon();
  });
}

void HookThread::tick() {
  servers_.remove_if([this](Server& server) { return retire(server, net::read_clock()); });
  dispatcher_.tick(net::read_clock());
  outputs_.status(dispatcher_.status(), dispatcher_.take_changed());
  serve_soon();
  timer_.expires_after(hook_tick_interval);
  timer_.async_wait([this](boost::system::error_code error) {
    if (!error) tick();
  });
}

/// All that has arrived meanwhile shares one write, and one reply to each requester.
void HookThread::serve_soon() {
  if (!std::exchange(serve_is_posted_, true)) boost::asio::post(io_, [this] { serve(); });
}

void HookThread::serve() {
  serve_is_posted_ = false;
  const Now now = net::read_clock();
  for (const Server& server : servers_) server.channel->serve(*server.client, now);
  if (is_switching_) switch_when_loaded(now);
  if (dispatcher_.take_changed()) outputs_.status(dispatcher_.status(), true);
  for (auto& [to, reply] : dispatcher_.take_replies()) outputs_.reply(to, std::move(reply));
  if (stage_ != Stage::running) continue_stop(now);
}

void HookThread::stop() {
  if (!thread_.joinable()) return;
  boost::asio::post(io_, [this] { enter(Stage::draining); });
  thread_.join();
}

void HookThread::enter(Stage stage) {
  stage_ = stage;
  stage_ends_ = net::read_clock().mono + hook_stop_stage_time;
  serve_soon();
}

void HookThread::continue_stop(Now now) {
  if (now.mono < stage_ends_ && !std::ranges::all_of(dispatcher_.servers(), &exhook::HookServer::is_idle))
    return;
  if (stage_ == Stage::unloading) return io_.stop();
  for (exhook::HookServer* server : dispatcher_.servers()) server->unload();
  enter(Stage::unloading);
}

}  // namespace meshmq::server
