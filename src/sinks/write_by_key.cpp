#include "sinks/write_by_key.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <utility>

namespace meshmq::sinks {

namespace {

class WriteByKey : public std::enable_shared_from_this<WriteByKey> {
 public:
  WriteByKey(boost::asio::io_context& io, KeyWriter writer, BatchPtr batch, Destination::Written done)
      : writer_(std::move(writer)), batch_(std::move(batch)), done_(std::move(done)), timer_(io) {
    result_.outcomes.assign(batch_->records.size(), rule::Outcome::retry);
    result_.running.assign(batch_->records.size(), false);
    std::map<std::uint64_t, std::size_t> part_of_key;
    for (std::size_t i = 0; i < batch_->records.size(); ++i) {
      const auto [found, is_new] = part_of_key.emplace(rule::order_of(*batch_->messages[i]), parts_.size());
      Part& part = is_new ? parts_.emplace_back(Part{}) : parts_[found->second];
      part.indexes.push_back(i);
      part.batch->lane = batch_->lane;
      part.batch->was_parked = batch_->was_parked;
      part.batch->messages.push_back(batch_->messages[i]);
      part.batch->records.push_back(batch_->records[i]);
      part.batch->skippable.push_back(batch_->may_skip(i));
    }
    for (const Part& part : parts_) part.batch->is_part = parts_.size() > 1;
  }

  void proceed() {
    const bool stops = is_detached_ || batch_->draining || !result_.error.empty() ||
                       std::chrono::steady_clock::now() > deadline_;
    if (next_ < parts_.size() && !stops) {
      start(parts_[next_++]);
    } else if (running_ == 0) {
      result_.running.clear();
      done_(std::move(result_));
    } else if (is_detached_) {
      done_(result_);
    }
  }

 private:
  struct Part {
    std::shared_ptr<Batch> batch = std::make_shared<Batch>();
    std::vector<std::size_t> indexes{};  ///< the positions of its records in the whole batch
  };

  void start(const Part& part) {
    ++running_;
    for (const std::size_t index : part.indexes) result_.running[index] = true;
    writer_.write(part.batch, [self = shared_from_this(), &part](rule::BatchResult result) {
      self->merge(part, std::move(result));
      self->proceed();
    });
    watch();
  }

  void merge(const Part& part, rule::BatchResult result) {
    --running_;
    result.outcomes.resize(part.indexes.size(), rule::Outcome::retry);
    for (std::size_t i = 0; i < part.indexes.size(); ++i) {
      result_.outcomes[part.indexes[i]] = result.outcomes[i];
      result_.running[part.indexes[i]] = false;
    }
    for (rule::BatchResult::Rejection& why : result.rejections) {
      why.index = part.indexes[why.index];
      result_.rejections.push_back(std::move(why));
    }
    if (!result.error.empty()) result_.error = std::move(result.error);
  }

  void watch() {
    timer_.expires_after(Batch::detach_after);
    timer_.async_wait([weak = weak_from_this()](boost::system::error_code error) {
      if (const auto self = weak.lock(); self && !error && self->running_ != 0) self->pass_slow_keys();
    });
  }

  void pass_slow_keys() {
    watch();
    for (const Part& part : parts_) part.batch->draining = batch_->draining.load();
    if (is_detached_ || !batch_->may_detach || !writer_.has_free_connection()) return;
    const std::size_t started = next_;
    // Parked keys are likely to hang again, so they get only one connection.
    if (!batch_->was_parked) proceed();
    if (next_ != started) return;
    // No further key will begin, so the lane can have back all that are not running.
    is_detached_ = true;
    done_(result_);
  }

  const KeyWriter writer_;
  const BatchPtr batch_;
  const Destination::Written done_;
  /// No key begins after this time, so that a slow server's progress is committed.
  const std::chrono::steady_clock::time_point deadline_ =
      std::chrono::steady_clock::now() + std::chrono::seconds(20);
  boost::asio::steady_timer timer_;
  std::vector<Part> parts_;
  std::size_t next_ = 0;
  std::size_t running_ = 0;
  bool is_detached_ = false;
  rule::BatchResult result_;
};

}  // namespace

void write_by_key(boost::asio::io_context& io, KeyWriter writer, BatchPtr batch, Destination::Written done) {
  std::make_shared<WriteByKey>(io, std::move(writer), std::move(batch), std::move(done))->proceed();
}

}  // namespace meshmq::sinks
