#include "sinks/database_destination.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "db/load_driver.hpp"
#include "db/pool.hpp"
#include "db/warning_source.hpp"
#include "json/value.hpp"
#include "rule/actions/databases.hpp"
#include "rule/actions/params.hpp"
#include "sinks/client_tls.hpp"
#include "sinks/health_check.hpp"
#include "sinks/narrowing.hpp"
#include "sinks/rejection.hpp"
#include "sinks/server_trials.hpp"
#include "sinks/stall_time.hpp"
#include "sinks/write_by_key.hpp"
#include "sinks/write_size.hpp"
#include "tls/context.hpp"

namespace meshmq::sinks {

namespace {

/// Retries hardly wait for locks, so they would never get a row that other sessions use in turns. Now and
/// then one of a lane's retries therefore waits as usual, each time beginning with another key.
struct LockTurn {
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds interval{5};

  Time due = Time::max();
  std::uint64_t first_key = 0;

  /// A retry has met a lock.
  void note_failure(std::optional<std::uint64_t> waited_for, Time now) {
    due = waited_for ? Time::max() : std::min(due, now + interval);
    if (waited_for) first_key = *waited_for + 1;
  }
};

/// One batch on a thread of the pool. A second run, on a new connection, continues where the first ended.
class BatchWriter {
 public:
  BatchWriter(BatchPtr batch, const rule::DatabaseKind& kind, WriteSize& size)
      : batch_(std::move(batch)), size_(size) {
    result.outcomes.assign(batch_->records.size(), rule::Outcome::retry);
    rows_.reserve(batch_->records.size());
    for (std::size_t i = 0; i < batch_->records.size(); ++i) {
      const rule::Record& record = batch_->records[i];
      if (record.fields.size() < (kind.has_statements ? 1 : 2) || !record.fields[0] ||
          (!kind.has_statements && record.fields[0] != kind.driver)) {
        reject_foreign(result, i);
        continue;
      }
      rows_.push_back(
          {*record.fields[0], std::span(record.fields).subspan(1), record.key, record.created_at, i});
    }
  }

  /// Makes run() wait for locks. The keys are taken in a circle that begins at `first_key`.
  void wait_for_locks(std::uint64_t first_key) {
    if (rows_.empty()) return;
    std::stable_sort(rows_.begin(), rows_.end(), [&](const db::Write& a, const db::Write& b) {
      return order_of(a) - first_key < order_of(b) - first_key;
    });
    waits_for = order_of(rows_[0]);
    narrowing_ = Narrowing(static_cast<std::size_t>(
        std::ranges::count_if(rows_, [this](const db::Write& row) { return order_of(row) == waits_for; })));
  }

  bool has_met_locks() const { return has_met_locks_; }
  bool is_still_locked() const { return batch_->was_parked && has_met_locks_; }
  const BatchPtr& batch() const { return batch_; }
  bool has_written() const {
    return std::ranges::find(result.outcomes, rule::Outcome::written) != result.outcomes.end();
  }
  /// The server has failed a write for a reason that another server may not have.
  bool was_refused() const { return was_refused_; }

  Result<void> run(db::Connection& connection) {
    // No write begins after this time, so that a slow server's progress is committed.
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (first_ < rows_.size() && !overloaded_ && !batch_->draining) {
      if (std::chrono::steady_clock::now() > end) {
        result.error = "the server is too slow for a whole batch; lower batch_size";
        break;
      }
      const auto rows =
          std::span(rows_).subspan(first_, std::min(size_.limit(), narrowing_.next(rows_.size() - first_)));
      auto done = write(connection, rows);
      const bool continues = done || narrow(rows, done.error());
      if (!done && done.error().code == Errc::refused) keep_overloaded(rows);
      settle(rows);
      if (rows.size() == 1 && rows[0].state == db::Write::State::rejected) {
        postpone_key_of(rows[0]);
      } else if (done) {
        narrowing_.succeeded(rows.size());
      }
      skip_blocked_keys();
      if (!continues) return done;
    }
    if (first_ == rows_.size()) result.accepted_size = narrowing_.accepted_size();
    return {};
  }

  /// Completes the result after the last run has ended with `error`.
  void note_error(const Error& error) {
    result.error = error.message;
    if (error.code == Errc::refused && refused_alone_ == first_)
      report(rows_[first_], error.message, rule::Outcome::failed);
    if (was_refused_ && error.code != Errc::timed_out && first_ < rows_.size())
      result.refusal = {rows_[first_].index, error.message, describe(rows_[first_]).text()};
    if (!timed_out_together_ || batch_->was_parked) return;
    // The lane offers these rows again, and they are then written key by key.
    result.kept_together.resize(result.outcomes.size());
    for (const db::Write& row : std::span(rows_).subspan(first_)) result.kept_together[row.index] = true;
  }

  rule::BatchResult result;
  bool serialized = false;
  bool deadlocked = false;
  std::string warning;
  std::optional<std::uint64_t> waits_for;  ///< the first key of a retry that waits for locks

 private:
  static bool is_settled(const db::Write& row) { return row.state != db::Write::State::pending; }

  static Json describe(const db::Write& row) {
    return Json::object({{"statement", row.statement}, {"values", Json::array(row.values, field_as_json)}});
  }

  Result<void> write(db::Connection& connection, std::span<db::Write> rows) {
    if (serialized || deadlocked) connection.serialize_next_write();
    connection.expect_locks((batch_->was_parked && !waits_for) || has_met_locks_);
    const auto began = std::chrono::steady_clock::now();
    auto done = connection.write(rows);
    const auto time = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
    if (done) size_.written(static_cast<std::size_t>(std::ranges::count_if(rows, is_settled)), time);
    if (!done && done.error().code == Errc::timed_out) size_.timed_out(rows.size());
    timed_out_together_ = !done && done.error().code == Errc::timed_out && rows.size() > 1;
    if (const auto* source = dynamic_cast<const db::WarningSource*>(&connection)) warning = source->warning();
    return done;
  }

  /// Whether to continue after this error.
  bool narrow(std::span<db::Write> rows, const Error& error) {
    deadlocked = deadlocked || error.code == db::deadlock;
    has_met_locks_ = has_met_locks_ || error.code == db::partly_down;
    was_refused_ = error.code != db::deadlock && error.code != db::partly_down &&
                   error.code != Errc::invalid_argument && error.code != Errc::timed_out;
    const bool may_pass = error.code == db::partly_down || error.code == db::server_limit;
    if (std::ranges::any_of(rows,
                            [](const db::Write& row) { return row.state > db::Write::State::rejected; }))
      return false;
    if (error.code == Errc::timed_out && (rows.size() == 1 || batch_->is_part) &&
        std::ranges::none_of(rows, is_settled))
      report(rows_[first_++], quoted_error(error.message), rule::Outcome::unanswered);
    if (error.code != Errc::invalid_argument && error.code != Errc::refused && !may_pass) return false;
    if (!narrowing_.refused(rows.size())) return true;
    if (error.code == Errc::invalid_argument) {
      rows[0].reject(error.message);
    } else if (may_pass) {
      rows[0].fail_as(db::Write::State::unavailable, error.message);
    } else if (batch_->may_skip(rows[0].index)) {
      if (std::exchange(repeated_, first_) == first_)
        report(rows_[first_++], quoted_error(error.message), rule::Outcome::failed);
    } else {
      // The pool connects again, which finds the new primary after a switchover.
      refused_alone_ = first_;
      return false;
    }
    return true;
  }

  /// Overloaded rows stay pending for the second run, whose connection may lead to a new primary.
  void keep_overloaded(std::span<db::Write> rows) {
    for (db::Write& row : rows) {
      if (row.state != db::Write::State::overloaded) continue;
      result.outcomes[row.index] = rule::Outcome::overloaded;
      row.state = db::Write::State::pending;
    }
  }

  /// A device that sends one bad record usually sends more. Together at the end, they take one attempt each.
  void postpone_key_of(const db::Write& bad) {
    const rule::Record& cause = batch_->records[bad.index];
    const auto rest = std::span(rows_).subspan(first_);
    std::stable_partition(rest.begin(), rest.end(), [&](const db::Write& row) {
      const rule::Record& record = batch_->records[row.index];
      return record.order != cause.order || (!cause.order && record.key != cause.key);
    });
  }

  std::uint64_t order_of(const db::Write& row) const { return rule::order_of(*batch_->messages[row.index]); }

  void skip_blocked_keys() {
    if (blocked_.empty()) return;
    has_met_locks_ = true;
    const auto is_behind = [this](const db::Write& row) {
      const auto found = blocked_.find(order_of(row));
      return found != blocked_.end() && found->second < row.index;
    };
    rows_.erase(std::remove_if(rows_.begin() + static_cast<std::ptrdiff_t>(first_), rows_.end(), is_behind),
                rows_.end());
    blocked_.clear();
  }

  void report(const db::Write& row, std::string error, rule::Outcome outcome) {
    if (outcome == rule::Outcome::unavailable || outcome == rule::Outcome::unanswered)
      blocked_.emplace(order_of(row), row.index);
    reject(result, row.index, std::move(error), describe(row), outcome);
  }

  void report_failed(const db::Write& row) {
    result.outcomes[row.index] = rule::Outcome::retry;
    if (blocked_.contains(order_of(row))) return;
    report(row, quoted_error(row.error), rule::Outcome::failed);
    if (!batch_->may_skip(row.index)) blocked_.emplace(order_of(row), row.index);
  }

  /// Moves the rows that are no longer pending to the front, and past them.
  void settle(std::span<db::Write> rows) {
    if (!std::is_partitioned(rows.begin(), rows.end(), is_settled))
      std::stable_partition(rows.begin(), rows.end(), is_settled);
    for (const db::Write& row : rows) {
      if (!is_settled(row)) return;
      ++first_;
      result.outcomes[row.index] = rule::Outcome::written;
      if (row.state == db::Write::State::rejected)
        report(row, quoted_error(row.error), rule::Outcome::rejected);
      if (row.state == db::Write::State::unavailable)
        report(row, quoted_error(row.error), rule::Outcome::unavailable);
      if (row.state == db::Write::State::failed) report_failed(row);
      if (row.state != db::Write::State::overloaded) continue;
      result.outcomes[row.index] = rule::Outcome::overloaded;
      result.error = quoted_error(row.error);
      overloaded_ = true;
    }
  }

  const BatchPtr batch_;
  WriteSize& size_;
  Narrowing narrowing_;
  std::vector<db::Write> rows_;
  std::size_t first_ = 0;  ///< the rows before it are settled
  std::optional<std::size_t> refused_alone_;
  std::optional<std::size_t> repeated_;  ///< the skippable row that has had its second attempt
  bool was_refused_ = false;
  bool timed_out_together_ = false;               ///< any of several rows may have caused the timeout
  std::map<std::uint64_t, std::size_t> blocked_;  ///< by key, the record that its later ones must not pass
  bool has_met_locks_ = false;
  bool overloaded_ = false;
};

class DatabaseDestination final : public Destination {
 public:
  DatabaseDestination(const Setup& setup, const rule::DatabaseKind& kind, std::unique_ptr<PemFiles> files,
                      std::unique_ptr<db::Pool> pool, BatchObserver observer)
      : host_(setup.host),
        name_(setup.resource.id),
        kind_(kind),
        observer_(std::move(observer)),
        files_(std::move(files)),
        health_(*host_, Duration(setup.config["health_check_interval"].integer()),
                [this](Tested done) { test(std::move(done)); }),
        write_size_(pool->options().timeout),
        pool_(std::move(pool)) {}

  void start() override { health_.start(); }

  void test(Tested done) override {
    submit([](db::Connection& connection) { return connection.ping(); }, std::move(done));
  }

  void check(const std::string& statement, Tested done) override {
    submit([statement](db::Connection& connection) { return connection.check(statement); }, std::move(done));
  }

  void write(BatchPtr batch, Written done) override {
    if (observer_) observer_(*batch);
    // A parked key that still hangs would make the retries of the others time out, and repeat their rows.
    const bool may_hang = batch->was_parked && std::chrono::steady_clock::now() < separates_retries_until_;
    if (!batch->is_repetition && !may_hang) return enqueue(std::move(batch), std::move(done));
    write_by_key(
        host_->io(),
        {std::bind_front(&DatabaseDestination::enqueue, this), [this] { return has_free_connection(); }},
        std::move(batch), std::move(done));
  }

 private:
  /// A running write that its lane is waiting for, and that may be detached.
  struct AwaitedWrite {
    std::chrono::steady_clock::time_point began{};
    Written done{};
  };

  bool has_free_connection() const { return writing_ < pool_->options().pool && !is_serialized(); }

  void enqueue(BatchPtr batch, Written done) {
    queued_.emplace_back(std::move(batch), std::move(done));
    start_writes();
  }

  /// Lanes that update the same rows deadlock each other again and again, so they then take turns.
  bool is_serialized() const { return std::chrono::steady_clock::now() < serialized_until_; }

  void start_writes() {
    for (; !queued_.empty() && (writing_ == 0 || !is_serialized()); queued_.pop_front())
      start_write(std::move(queued_.front().first), std::move(queued_.front().second));
  }

  void start_write(BatchPtr batch, Written done) {
    LockTurn& turn = lock_turns_[batch->lane];
    const bool waits =
        kind_.has_statements && batch->was_parked && std::chrono::steady_clock::now() >= turn.due;
    const auto writer = std::make_shared<BatchWriter>(std::move(batch), kind_, write_size_);
    writer->serialized = is_serialized();
    if (waits) writer->wait_for_locks(turn.first_key);
    ++writing_;
    const auto began = std::chrono::steady_clock::now();
    if (writer->batch()->may_detach) awaited_[writer->batch()] = {began, done};
    watch_writes();
    submit([writer](db::Connection& connection) { return writer->run(connection); },
           [this, writer, &turn, began, written = std::move(done)](const Result<void>& result) {
             const auto now = std::chrono::steady_clock::now();
             awaited_.erase(writer->batch());
             if (result && !writer->has_met_locks()) stall_time_.note_success(now - began);
             note(result);
             if (writer->is_still_locked()) turn.note_failure(writer->waits_for, now);
             if (writer->deadlocked) serialized_until_ = now + std::chrono::minutes(10);
             if (!result && result.error().code == Errc::timed_out)
               separates_retries_until_ = now + std::chrono::minutes(1);
             if (!result) writer->note_error(result.error());
             const bool tries_others = pool_->options().tries_other_servers && writer->was_refused() &&
                                       !writer->has_written() && trials_.refused(now);
             tries_others ? try_other_server(writer, 1, written) : end_write(*writer, written);
           });
  }

  /// Tries the next server. The sink moves to a server only if that accepts some of the records.
  void try_other_server(const std::shared_ptr<BatchWriter>& refused, std::size_t skipped,
                        const Written& done) {
    if (skipped >= pool_->options().servers.size() || refused->batch()->draining)
      return end_write(*refused, done);
    const auto writer = std::make_shared<BatchWriter>(refused->batch(), kind_, write_size_);
    const auto work = [writer](db::Connection& connection) {
      auto result = writer->run(connection);
      if (writer->has_written()) connection.prefer_server();
      return result;
    };
    const auto then = [this, refused, skipped, writer, done](const Result<void>& result) {
      if (!writer->has_written()) return try_other_server(refused, skipped + 1, done);
      host_->log().warning("sink '{}' continues with the server that has accepted its refused records",
                           name_);
      pool_->reconnect();
      note(result);
      if (!result) writer->note_error(result.error());
      end_write(*writer, done);
    };
    submit(work, then, skipped);
  }

  void end_write(BatchWriter& writer, const Written& done) {
    --writing_;
    if (writer.has_written()) trials_.accepted();
    if (!writer.warning.empty() && !std::exchange(has_warned_, true))
      host_->log().warning("sink '{}': {}", name_, writer.warning);
    done(std::move(writer.result));
    start_writes();
  }

  void watch_writes() {
    if (awaited_.empty() || std::exchange(watches_writes_, true)) return;
    detach_timer_.expires_after(Batch::detach_after / 4);
    detach_timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code error) {
      if (error || alive.expired()) return;
      watches_writes_ = false;
      if (has_free_connection()) detach_stalled_write();
      watch_writes();
    });
  }

  /// Lets a lane write other keys while its write hangs.
  void detach_stalled_write() {
    const auto stalled = std::ranges::find_if(awaited_, [this](const auto& one) {
      return std::chrono::steady_clock::now() >= one.second.began + stall_limit(*one.first);
    });
    if (stalled == awaited_.end()) return;
    const std::size_t size = stalled->first->records.size();
    stalled->second.done(
        {.outcomes = std::vector(size, rule::Outcome::retry), .running = std::vector(size, true)});
    awaited_.erase(stalled);
  }

  Duration stall_limit(const Batch& batch) const {
    if (batch.was_parked) return Batch::detach_after;
    std::size_t bytes = 0;
    for (const mqtt::MessagePtr& message : batch.messages) bytes += message->payload().size();
    return stall_time_.limit(bytes);
  }

  /// The callback stays on this thread, where its captures belong.
  void submit(std::function<Result<void>(db::Connection&)> work, Tested done,
              std::size_t skipped_servers = 0) {
    const std::uint64_t id = ++last_job_;
    waiting_.emplace(id, std::move(done));
    const auto finish = [this, id, &io = host_->io(),
                         alive = std::weak_ptr(alive_)](const Result<void>& result) {
      boost::asio::post(io, [this, id, alive, result] {
        if (!alive.expired())
          waiting_.extract(id).mapped()(result.map_error([this](const Error& e) { return explain(e); }));
      });
    };
    const auto overdue = [this, &io = host_->io(), alive = std::weak_ptr(alive_)] {
      boost::asio::post(io, [this, alive] {
        if (!alive.expired())
          health_.unreachable(
              explain({Errc::timed_out, "a write timed out; waiting for its outcome"}).message);
      });
    };
    pool_->submit(id, {std::move(work), finish, overdue, skipped_servers});
  }

  Error explain(const Error& error) const {
    std::string text = quoted_error(error.message);
    if (error.code == Errc::timed_out)
      text += fmt::format(" (request_timeout = {}ms)", pool_->options().timeout.count());
    return {error.code, std::move(text)};
  }

  void note(const Result<void>& result) {
    result || result.error().code == Errc::refused || result.error().code == db::deadlock
        ? health_.answered()
        : health_.unreachable(result.error().message);
  }

  const std::shared_ptr<Host> host_;
  const std::string name_;
  const rule::DatabaseKind& kind_;
  const BatchObserver observer_;
  const std::unique_ptr<PemFiles> files_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  HealthCheck health_;
  WriteSize write_size_;
  ServerTrials trials_;
  std::map<std::uint16_t, LockTurn> lock_turns_;  ///< by lane
  std::deque<std::pair<BatchPtr, Written>> queued_;
  std::map<BatchPtr, AwaitedWrite> awaited_;
  StallTime stall_time_;
  boost::asio::steady_timer detach_timer_{host_->io()};
  bool watches_writes_ = false;
  bool has_warned_ = false;
  std::size_t writing_ = 0;
  std::chrono::steady_clock::time_point serialized_until_{};
  std::chrono::steady_clock::time_point separates_retries_until_{};
  std::uint64_t last_job_ = 0;
  std::map<std::uint64_t, Tested> waiting_;
  const std::unique_ptr<db::Pool> pool_;  ///< last, so that its threads end first
};

/// Loads the TLS files even for drivers that read them by themselves, whose errors would say less.
Result<std::shared_ptr<const tls::Context>> load_tls(const json::Value& config, PemFiles& files,
                                                     db::TlsOptions& out) {
  if (!config["ssl"].boolean()) return nullptr;
  auto options = client_tls(config, files);
  if (!options) return db::error_of(options);
  out = {.on = true,
         .verify = options->verify_peer,
         .cacertfile = options->cacertfile.empty() ? db::system_authorities() : options->cacertfile,
         .certfile = options->certificate.certfile,
         .keyfile = options->certificate.keyfile,
         .server_name = std::string(config["server_name_indication"].text()),
         .versions = options->tls_versions};
  const auto loaded = tls::Context::load(std::move(*options));
  if (!loaded) return db::error_of(loaded);
  return loaded->context;
}

}  // namespace

db::Options database_options(const json::Value& config, const rule::DatabaseKind& kind) {
  db::Options options;
  options.name = kind.driver;
  options.user = "sink";
  options.tries_other_servers = kind.has_statements;
  const auto servers = rule::parse_servers(config, kind.servers_param, kind.port);
  for (const auto& server : servers.value_or(std::vector<rule::ServerAddress>()))
    options.servers.push_back({server.host, server.port});
  options.username = config["username"].text();
  options.password = config["password"].text();
  options.database = config["database"].text();
  options.pool = static_cast<std::size_t>(config["pool_size"].integer());
  options.timeout = Duration(config["request_timeout"].integer());
  return options;
}

db::Options with_inquiry_connection(db::Options options) {
  options.has_spare_connection = options.pool > 1;
  if (options.has_spare_connection) --options.pool;
  return options;
}

Result<DestinationPtr> make_database(const Setup& setup, const rule::DatabaseKind& kind, db::Options options,
                                     BatchObserver observer) {
  const auto driver = db::load_driver(options.name, kind.type);
  if (!driver) return db::error_of(driver);
  auto files = std::make_unique<PemFiles>();
  const auto context = load_tls(setup.config, *files, options.tls);
  if (!context) return db::error_of(context);
  return std::make_shared<DatabaseDestination>(
      setup, kind, std::move(files),
      std::make_unique<db::Pool>(**driver, std::move(options), *context, setup.host->log()),
      std::move(observer));
}

}  // namespace meshmq::sinks
