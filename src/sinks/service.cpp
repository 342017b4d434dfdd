#include "sinks/service.hpp"

#include <chrono>
#include <map>
#include <thread>
#include <utility>

#include "os/resolver_thread.hpp"
#include "sinks/running_sink.hpp"

namespace meshmq::sinks {

class Service::Impl {
 public:
  Impl(boost::asio::io_context& control, NodeSide& side, std::string node_name, Logger log,
       std::function<void()> on_start)
      : runtime{side, control, std::move(node_name), log}, on_start_(std::move(on_start)) {}

  // --- on the control thread
  void post(std::function<void()> call) {
    if (stopped_) return;
    if (!thread_.joinable() && !start_failed_) start();
    runtime.to_sinks.post(std::move(call));
  }
  void stop() {
    stopped_ = true;
    if (!thread_.joinable()) return;
    boost::asio::post(runtime.io, [this] { runtime.io.stop(); });
    thread_.join();
  }

  // --- on the sinks thread
  void close(const std::string& resource) {
    if (const auto sink = sinks.extract(resource)) sink.mapped()->close();
  }

  Runtime runtime;
  std::map<std::string, std::shared_ptr<RunningSink>> sinks;
  std::set<std::shared_ptr<RunningSink>> tests;

 private:
  /// Calls stay queued until a thread is available.
  void start() {
    auto thread = os::start_resolver_thread(runtime.io, "sinks-resolver").and_then([this] {
      return os::start_thread("sinks", [this] { run(); });
    });
    if (thread) {
      thread_ = std::move(*thread);
      return;
    }
    if (!std::exchange(start_failed_, true))
      runtime.log.error("Sinks are waiting: {}", thread.error().message);
    retry_.expires_after(std::chrono::seconds(1));
    retry_.async_wait([this](boost::system::error_code error) {
      if (!error && !stopped_) start();
    });
  }

  void run() {
    on_start_();
    auto work = boost::asio::make_work_guard(runtime.io);
    runtime.io.run();
    work.reset();
    for (const auto& [id, sink] : std::exchange(sinks, {})) sink->close();
    for (const auto& sink : std::exchange(tests, {})) sink->close();
    // For the last packets of MQTT bridges.
    constexpr std::chrono::milliseconds drain_time_max{500};
    runtime.io.restart();
    runtime.io.run_for(drain_time_max);
  }

  const std::function<void()> on_start_;
  std::thread thread_;
  boost::asio::steady_timer retry_{runtime.control};
  bool start_failed_ = false;
  bool stopped_ = false;
};

Service::Service(boost::asio::io_context& io, NodeSide& side, std::string node_name, Logger log,
                 std::function<void()> on_thread_start)
    : impl_(std::make_unique<Impl>(io, side, std::move(node_name), log, std::move(on_thread_start))) {}

Service::~Service() {
  stop();
}

void Service::stop() {
  impl_->stop();
}

void Service::open(const rule::Resource& resource) {
  impl_->post([&impl = *impl_, resource] {
    impl.close(resource.id);
    impl.sinks.emplace(resource.id, std::make_shared<RunningSink>(impl.runtime, resource))
        .first->second->start();
  });
}

void Service::drain(const std::string& resource, std::optional<std::uint16_t> lane) {
  impl_->post([&impl = *impl_, resource, lane] {
    if (const auto sink = impl.sinks.find(resource); sink != impl.sinks.end()) sink->second->drain(lane);
  });
}

void Service::close(const std::string& resource) {
  impl_->post([&impl = *impl_, resource] { impl.close(resource); });
}

void Service::write(node::SinkWriteId id, const std::string& resource, node::SinkWrite batch) {
  impl_->post([&impl = *impl_, id, resource, work = std::move(batch)]() mutable {
    if (const auto sink = impl.sinks.find(resource); sink != impl.sinks.end())
      return sink->second->write(id, std::move(work));
    impl.runtime.to_control.post(
        [&impl, id] { impl.runtime.side.written(id, {.error = "the resource is closed"}); });
  });
}

void Service::test(const rule::Resource& resource, const std::string& statement,
                   std::function<void(Result<void>)> done) {
  const auto callback = std::make_shared<std::function<void(Result<void>)>>(std::move(done));
  impl_->post([&impl = *impl_, resource, statement, callback] {
    const auto sink = std::make_shared<RunningSink>(impl.runtime, resource);
    impl.tests.insert(sink);
    sink->test(statement, [&impl, sink, callback](const Result<void>& result) {
      sink->close();
      impl.tests.erase(sink);
      // Taken out, so that its captures are destroyed on the control thread.
      impl.runtime.to_control.post([callback, result] { std::exchange(*callback, nullptr)(result); });
    });
  });
}

}  // namespace meshmq::sinks
