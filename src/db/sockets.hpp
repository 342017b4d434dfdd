#pragma once
// The Network of drivers: names, sockets and TLS under a deadline.

#include <chrono>
#include <memory>

#include "db/driver.hpp"

namespace meshmq::tls {
class Context;
}

namespace meshmq::db {

/// A flag that poll() can wait for. Thread rule: any.
class Event {
 public:
  Event();
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;
  ~Event();

  void raise() const;
  /// Negative if the process has no descriptor left.
  int descriptor() const { return descriptor_; }

 private:
  int descriptor_;
};

class Sockets final : public Network {
 public:
  using Clock = std::chrono::steady_clock;

  /// `tls` is nullptr for plain connections. The arguments outlive this.
  Sockets(const TlsOptions& options, const tls::Context* tls, const Event& stop, ServerHints& hints)
      : options_(options), tls_(tls), stop_(stop), hints_(hints) {}

  void set_deadline(Clock::time_point deadline) { deadline_ = deadline; }
  /// See Pool::Job::overdue.
  void on_overdue(std::function<void()> report) { report_overdue_ = std::move(report); }

  Result<void> wait(int descriptor, short events) override;
  Duration time_left() const override;
  Result<void> within(Duration limit, const Step& step) override;
  Result<void> awaiting(Duration timeout, KeepWaiting keep_waiting, const Step& step) override;
  Result<void> detached(std::function<void()> call) override;
  Result<void> first_of(std::span<const Server> servers, const Attempt& attempt) override;
  Result<std::unique_ptr<Stream>> dial(const Server& server, const std::string& address) override;
  std::shared_ptr<void> watch(int descriptor) override;
  void keep_alive(int descriptor) override;
  ServerHints& hints() override { return hints_; }

 private:
  /// The state of awaiting().
  struct Overtime {
    KeepWaiting keep_waiting{};
    Duration timeout{};
    Clock::time_point until{};
    unsigned round = 0;
  };

  bool poll_until(int descriptor, short events, Clock::time_point end);
  bool expects_outcome();
  Result<std::vector<std::string>> resolve(const std::string& host);
  Result<void> try_addresses(const Server& server, const Attempt& attempt);
  Duration share(std::size_t candidates) const;

  const TlsOptions& options_;
  const tls::Context* tls_;
  const Event& stop_;
  ServerHints& hints_;
  Clock::time_point deadline_;
  Overtime overtime_;
  std::function<void()> report_overdue_;
  bool stopped_ = false;
};

}  // namespace meshmq::db
