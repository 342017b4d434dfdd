#include "sinks/running_sink.hpp"

#include <chrono>

#include "sinks/destinations.hpp"

namespace meshmq::sinks {

namespace {

constexpr std::chrono::seconds remake_interval{1};
constexpr std::chrono::seconds test_time_max{15};
/// Saving a rule waits for it.
constexpr std::chrono::seconds check_time_max{2};

}  // namespace

void RunningSink::start() {
  reports_ = true;
  auto made = make_destination(resource_, shared_from_this());
  if (made) {
    destination_ = std::move(*made);
    return destination_->start();
  }
  set_connected(false, made.error().message);
  timer_.expires_after(remake_interval);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    if (!error && self->reports_) self->start();
  });
}

void RunningSink::test(const std::string& statement, const Destination::Tested& done) {
  const std::chrono::seconds limit = statement.empty() ? test_time_max : check_time_max;
  // The timer ends the test in any case, so that the destination is not destroyed within its own call.
  const auto result = std::make_shared<Result<void>>(
      fail(Errc::timed_out, fmt::format("no answer within {} seconds", limit.count())));
  timer_.expires_after(limit);
  timer_.async_wait([self = shared_from_this(), result, done](boost::system::error_code) { done(*result); });
  const auto tested = [this, result](Result<void> outcome) {
    *result = std::move(outcome);
    timer_.cancel();
  };
  auto made = make_destination(resource_, shared_from_this());
  if (!made) return tested(tl::unexpected(std::move(made.error())));
  destination_ = std::move(*made);
  statement.empty() ? destination_->test(tested) : destination_->check(statement, tested);
}

void RunningSink::write(node::SinkWriteId id, node::SinkWrite work) {
  const auto batch = std::make_shared<Batch>();
  writes_.emplace(id.value, batch);
  if (!destination_) return finish(id, {.error = state_ ? state_->second : ""});
  batch->lane = work.lane;
  batch->messages = std::move(work.records);
  batch->skippable = std::move(work.skippable);
  batch->was_parked = work.was_parked;
  batch->may_detach = work.may_detach;
  batch->is_repetition = work.is_repetition;
  batch->batch_failures = work.batch_failures;
  batch->records.resize(batch->messages.size());
  for (std::size_t i = 0; i < batch->messages.size(); ++i) {
    rule::Record& record = batch->records[i];
    if (i > 0) record.fields.reserve(batch->records[i - 1].fields.size());
    // Destinations reject a record without fields.
    if (!record.decode(*batch->messages[i])) record.fields.clear();
  }
  destination_->write(batch, [self = shared_from_this(), id](rule::BatchResult result) {
    self->finish(id, std::move(result));
  });
}

void RunningSink::finish(node::SinkWriteId id, rule::BatchResult result) {
  if (!writes_.contains(id.value)) return;
  if (result.running.empty()) writes_.erase(id.value);
  runtime_.to_control.post([&side = runtime_.side, id, outcome = std::move(result)]() mutable {
    side.written(id, std::move(outcome));
  });
}

void RunningSink::drain(std::optional<std::uint16_t> lane) {
  for (const auto& [id, weak] : writes_) {
    if (const auto batch = weak.lock(); batch && (!lane || batch->lane == *lane)) batch->draining = true;
  }
  if (destination_) destination_->drain();
}

void RunningSink::close() {
  receiving_.clear();
  fetching_.clear();
  destination_.reset();
  reports_ = false;
  timer_.cancel();
  while (!writes_.empty())
    finish(node::SinkWriteId(writes_.begin()->first), {.error = "the resource was closed"});
}

void RunningSink::set_connected(bool connected, const std::string& error) {
  if (!reports_ || (state_ && state_->first == connected && state_->second == error)) return;
  state_.emplace(connected, error);
  runtime_.to_control.post([&side = runtime_.side, id = resource_.id, connected, error] {
    side.set_connected(id, connected, error);
  });
}

void RunningSink::receive(const std::string& source, mqtt::MessagePtr message,
                          std::function<void(bool)> done) {
  if (!reports_ || !destination_) return;
  receiving_.emplace(++last_call_, std::move(done));
  auto answer = [&runtime = runtime_, weak = weak_from_this(), call = last_call_](bool committed) {
    runtime.to_sinks.post([weak, call, committed] {
      const auto self = weak.lock();
      if (!self) return;
      if (const auto waiting = self->receiving_.extract(call)) waiting.mapped()(committed);
    });
  };
  runtime_.to_control.post([&side = runtime_.side, id = resource_.id, source, received = std::move(message),
                            then = std::move(answer)] { side.receive(id, source, received, then); });
}

void RunningSink::publish(mqtt::MessagePtr message) {
  if (!reports_) return;
  runtime_.to_control.post(
      [&side = runtime_.side, id = resource_.id, own = std::move(message)] { side.publish(id, own); });
}

void RunningSink::retained(const std::string& filter, Retained found) {
  if (!reports_ || !destination_) return;
  fetching_.emplace(++last_call_, std::move(found));
  runtime_.to_control.post([&runtime = runtime_, weak = weak_from_this(), call = last_call_, filter] {
    const auto done = [&runtime, weak, call](std::vector<mqtt::MessagePtr> all) {
      runtime.to_sinks.post([weak, call, messages = std::move(all)]() mutable {
        const auto self = weak.lock();
        if (!self) return;
        if (const auto waiting = self->fetching_.extract(call)) waiting.mapped()(std::move(messages));
      });
    };
    const auto is_wanted = [weak] { return !weak.expired(); };
    runtime.side.retained(filter, is_wanted, done);
  });
}

}  // namespace meshmq::sinks
