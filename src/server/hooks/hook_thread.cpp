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

void HookThread::add(exhook::ServerSettings settings, GrpcTarget target) {
  const std::size_t pool_size = settings.pool_size;
  dispatcher_.add(std::move(settings),
                  channels_.emplace_back(io_, std::move(target), pool_size, [this] { serve_soon(); }));
}

Result<void> HookThread::start() {
  auto started = os::start_thread("exhook", [this] {
    tick();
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
  for (std::size_t i = 0; i < channels_.size(); ++i) channels_[i].serve(dispatcher_.servers()[i], now);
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
  for (exhook::HookServer& server : dispatcher_.servers()) server.unload();
  enter(Stage::unloading);
}

}  // namespace meshmq::server
