#include "sim/combined/hook_servers.hpp"

#include <utility>

#include "exhook/dispatcher.hpp"
#include "node/hooks/worker_hooks.hpp"
#include "protobuf/reader.hpp"
#include "protobuf/writer.hpp"

namespace meshmq::sim {

namespace {

std::string_view protobuf_field(std::string_view message, std::uint32_t number) {
  protobuf::Reader reader(message);
  while (const auto field = reader.next()) {
    if (field->is_bytes(number)) return field->bytes;
  }
  return {};
}

std::string hook_response(const std::string& path, std::string_view request) {
  protobuf::Writer out;
  if (path.ends_with("OnProviderLoaded")) {
    for (const char* hook : {"message.publish", "message.acked", "client.connected", "client.disconnected"})
      out.bytes(1, protobuf::Writer().text(1, hook).take());
  } else if (path.ends_with("OnMessagePublish")) {
    const std::string_view message = protobuf_field(request, 1);
    const std::string_view topic = protobuf_field(message, 5);
    if (topic.starts_with(unhooked_prefix))
      out.bytes(4,
                protobuf::Writer(std::string(message)).text(5, topic.substr(unhooked_prefix.size())).take());
  }
  return out.take();
}

class SimulatedHooks final : private exhook::Channel, public std::enable_shared_from_this<SimulatedHooks> {
 public:
  SimulatedHooks(Scheduler& scheduler, Random& random, Process& process, std::function<bool()> may_fail)
      : scheduler_(scheduler), random_(random), process_(process), may_fail_(std::move(may_fail)) {}

  void start() {
    for (std::size_t i = 0; i < process_.workers(); ++i) {
      node::WorkerHooks& hooks = process_.worker(i).hooks();
      hooks.attach({}, [self = shared_from_this()](exhook::Batch batch) { self->submit(std::move(batch)); });
      hooks.set_status(dispatcher_.status());
    }
    tick();
  }

 private:
  void submit(exhook::Batch batch) {
    after(0, [this, jobs = std::move(batch)] { dispatcher_.submit(jobs, scheduler_.now()); });
  }

  void tick() {
    dispatcher_.tick(scheduler_.now());
    after(100_ms, [this] { tick(); });
  }

  void call(exhook::PoolIndex index, exhook::CallId id, const std::string& path, std::string_view request,
            Duration) override {
    const std::uint64_t fault = may_fail_() ? random_.below(400) : 400;
    if (fault == 0) return;  // the call hangs
    if (fault == 1) down_until_ = scheduler_.now_us() + static_cast<Micros>(random_.below(1_s));
    const auto delay = static_cast<Micros>(random_.below(fault < 20 ? 100_ms : 4_ms));
    after(delay, [this, index, id, fault, response = hook_response(path, request)] {
      const bool is_down = scheduler_.now_us() < down_until_;
      if (!is_down && fault != 2) return server_.responded(id, std::string_view(response), scheduler_.now());
      server_.disconnected(index, !is_down);
      server_.responded(id, fail(is_down ? Errc::unreachable : Errc::refused, "simulated"), scheduler_.now());
    });
  }
  // The response may still arrive.
  void cancel(exhook::CallId) override {}
  void renew(exhook::PoolIndex) override {}
  std::size_t stream_limit(exhook::PoolIndex) const override { return 16; }
  void probe(exhook::CallId) override {}
  bool close_if_silent(exhook::CallId) override { return false; }

  void after(Micros delay, std::function<void()> action) {
    scheduler_.after(delay, [weak = weak_from_this(), run = std::move(action)] {
      const auto self = weak.lock();
      if (self == nullptr) return;
      run();
      self->tell_workers();
    });
  }

  void tell_workers() {
    const bool changed = dispatcher_.take_changed();
    for (std::size_t i = 0; changed && i < process_.workers(); ++i)
      process_.post(i,
                    [status = dispatcher_.status()](node::Worker& w, Now) { w.hooks().set_status(status); });
    for (const auto& one : dispatcher_.take_replies())
      process_.post(one.first,
                    [reply = one.second](node::Worker& w, Now now) { w.hooks_replied(reply, now); });
  }

  Scheduler& scheduler_;
  Random& random_;
  Process& process_;
  const std::function<bool()> may_fail_;
  exhook::Dispatcher dispatcher_{{}, Logger(&process_)};
  exhook::HookServer& server_ = dispatcher_.add(
      {.name = "simulated", .timeout = Duration(500), .refuse_on_failure = true, .pool_size = 2}, *this);
  Micros down_until_ = 0;
};

}  // namespace

void attach_hook_server(Scheduler& scheduler, Random& random, const std::shared_ptr<Process>& process,
                        std::function<bool()> may_fail) {
  std::make_shared<SimulatedHooks>(scheduler, random, *process, std::move(may_fail))->start();
}

}  // namespace meshmq::sim
