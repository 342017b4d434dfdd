#include "sinks/http_destination.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "http/client.hpp"
#include "json/value.hpp"
#include "net/io/clock.hpp"
#include "sinks/client_tls.hpp"
#include "sinks/health_check.hpp"
#include "sinks/http_job.hpp"
#include "sinks/http_pacing.hpp"
#include "sinks/rejection.hpp"
#include "sinks/request_pace.hpp"
#include "sinks/stall_time.hpp"
#include "sinks/suspect_keys.hpp"
#include "sinks/unanswered_records.hpp"

namespace meshmq::sinks {

namespace {

/// No request of a batch begins after this time, so that a slow server's progress is committed.
constexpr std::chrono::seconds batch_time_max{20};
/// The size limit of the target and the headers. libcurl cannot build a larger request.
constexpr std::size_t request_head_bytes_max = 1'000'000;
/// The value of batch_retries for a type of resource that lacks the setting.
constexpr std::int64_t default_batch_retries = 3;
/// A key that meets a rate limit more often in one batch is parked, because the limit may be its own.
constexpr unsigned paced_requests_max = 3;

std::string status_error(const http::Response& response) {
  return fmt::format("HTTP {}{}{}", response.status, response.body.empty() ? "" : ": ",
                     quoted_error(response.body));
}

std::size_t head_bytes(const http::Request& request) {
  std::size_t bytes = request.target.size();
  for (const auto& [name, value] : request.headers) bytes += name.size() + value.size();
  return bytes;
}

Duration pause_asked_by(const http::Response& response) {
  const auto header = std::ranges::find(response.headers, "retry-after", &http::Headers::value_type::first);
  return header == response.headers.end() ? Duration(0) : retry_after(header->second, net::read_clock().wall);
}

/// Classifies an error that does not blame a record. A 503 may be overload or an outage; either is retried.
rule::Outcome outcome_of_failure(const Result<http::Response>& response, const HttpProtocol& protocol) {
  using enum rule::Outcome;
  if (!response) return response.error().code == Errc::io ? unanswered : retry;
  if (response->status == 429 || pause_asked_by(*response) != Duration(0) ||
      protocol.is_overloaded(*response))
    return overloaded;
  return response->status == 408 || response->status >= 502 ? unavailable : failed;
}

/// Whether the server may have processed the request. With 502 and 504, a proxy has had no response.
bool has_unknown_outcome(const Result<http::Response>& response) {
  return response ? response->status == 502 || response->status == 504 : response.error().code == Errc::io;
}

class HttpDestination final : public Destination {
 public:
  HttpDestination(const Setup& setup, std::unique_ptr<const HttpProtocol> protocol, http::Url url,
                  std::unique_ptr<PemFiles> files, std::unique_ptr<http::Client> client)
      : host_(setup.host),
        name_(setup.resource.id),
        protocol_(std::move(protocol)),
        url_(std::move(url)),
        files_(std::move(files)),
        client_(std::move(client)),
        pool_size_(static_cast<std::size_t>(setup.config["pool_size"].integer())),
        timeout_(setup.config["request_timeout"].integer()),
        batch_retries_(
            static_cast<std::uint32_t>(setup.config["batch_retries"].integer(default_batch_retries))),
        pauses_keys_(setup.config["retry_after_scope"].text() == "key"),
        request_size_(timeout_),
        health_(*host_, Duration(setup.config["health_check_interval"].integer()),
                [this](Tested done) { test(std::move(done)); }),
        pace_timer_(host_->io()),
        detach_timer_(host_->io()) {
    for (const json::Value& status : setup.config["retry_statuses"].items())
      retry_statuses_.insert(static_cast<unsigned>(status.integer()));
  }
  ~HttpDestination() override {
    for (const auto& [id, cancel] : requests_) cancel();
    // What the server has accepted must not be sent again.
    for (const auto& job : jobs_) job->done(std::move(job->result));
  }

  void start() override { health_.start(); }

  void test(Tested done) override {
    send(protocol_->probe(), [this, tested = std::move(done)](const Result<http::Response>& response) {
      if (!response) return tested(tl::unexpected(response.error()));
      tested(is_retried(*response) ? fail(Errc::refused, status_error(*response)) : Result<void>());
    });
  }

  void write(BatchPtr batch, Written done) override {
    const auto job = std::make_shared<HttpJob>(
        HttpJob{std::move(batch), std::move(done), std::chrono::steady_clock::now() + batch_time_max});
    jobs_.push_back(job);
    job->result.outcomes.assign(job->batch->records.size(), rule::Outcome::retry);
    job->running.assign(job->batch->records.size(), false);
    job->active_at = job->deadline - batch_time_max;
    const Batch& work = *job->batch;
    job->narrows = work.batch_failures >= batch_retries_ || !work.skippable.empty() || work.was_parked;
    job->separates_keys = work.batch_failures > batch_retries_;
    job->result.batch_failures = work.batch_failures;
    job->result.pauses_keys = pauses_keys_;
    add_sequences(job);
    release(*job);
    send_waiting();
    if (work.may_detach) watch_jobs();
  }

  void drain() override {
    for (const auto& job : jobs_) job->abandoned = job->abandoned || job->batch->draining;
    // Abandoned sequences need no connection to end.
    for (auto* line : {&waiting_, &waiting_retries_}) {
      for (const HttpSequencePtr& one : std::exchange(*line, {}))
        one->job->abandoned ? end_sequence(*one) : line->push_back(one);
    }
    send_waiting();
  }

 private:
  void add_sequences(const std::shared_ptr<HttpJob>& job) {
    const std::set<std::uint64_t> lone_keys = unanswered_keys(*job->batch);
    std::unordered_map<std::string, HttpSequencePtr> sequences;
    std::string name;
    for (std::size_t i = 0; i < job->batch->records.size(); ++i) {
      const rule::Record& record = job->batch->records[i];
      if (!protocol_->understands(record)) {
        reject_foreign(job->result, i);
        continue;
      }
      name.clear();
      if (lone_keys.empty() || !lone_keys.contains(ordering_key_of(record)))
        protocol_->append_group(name, record);
      const bool shares = !name.empty();
      if (!shares || job->separates_keys)
        name.append(1, '\0').append(std::to_string(ordering_key_of(record)));
      HttpSequencePtr& sequence = sequences[name];
      if (!sequence) {
        sequence = line_of(*job).emplace_back(std::make_shared<HttpSequence>(HttpSequence{job, shares}));
        sequence->is_repetition = shares && job->batch->is_repetition && job->may_keep_together();
        ++job->open_sequences;
      }
      sequence->records.push_back(&record);
      job->running[i] = true;
    }
    for (const auto& [group, sequence] : sequences) {
      if (sequence->is_repetition) sequence->keep_together(sequence->records, true);
    }
    job->has_one_request =
        job->may_keep_together() && sequences.size() == 1 && sequences.begin()->second->shares_requests;
  }

  /// The parked keys with a record that has had no response. That record was sent alone, and keeps its
  /// Idempotency-Key only if it is sent alone again.
  std::set<std::uint64_t> unanswered_keys(const Batch& batch) const {
    std::set<std::uint64_t> keys;
    if (!batch.was_parked || protocol_->may_regroup()) return keys;
    for (const rule::Record& record : batch.records) {
      if (unanswered_.contains(record.id, std::chrono::steady_clock::now()))
        keys.insert(ordering_key_of(record));
    }
    return keys;
  }

  bool is_retried(const http::Response& response) const {
    const unsigned status = response.status;
    return status == 408 || status == 429 || status >= 500 || retry_statuses_.contains(status) ||
           protocol_->blames_settings(response);
  }

  /// Sends the request, or only connects if there is none.
  void send(std::optional<http::Request> request, http::Answered answered) {
    const std::uint64_t id = ++last_request_;
    auto finish = [this, id, then = std::move(answered)](const Result<http::Response>& response) {
      requests_.erase(id);
      then(response);
    };
    requests_[id] = request ? client_->send(url_, std::move(*request), std::move(finish))
                            : client_->connect(url_, std::move(finish));
  }

  std::deque<HttpSequencePtr>& line_of(const HttpJob& job) {
    return job.batch->was_parked ? waiting_retries_ : waiting_;
  }

  /// The client's own queue is not used, because the time in it would count against the timeout.
  void send_waiting() {
    while (running_ < concurrency_) {
      // Requests that are likely to hang again leave most connections to the others.
      auto& line =
          !waiting_retries_.empty() && running_retries_ <= pool_size_ / 4 ? waiting_retries_ : waiting_;
      if (line.empty()) return;
      const auto now = std::chrono::steady_clock::now();
      if (now < pace_.next_at() && !line.front()->job->abandoned) return wait_for_pace();
      const HttpSequencePtr sequence = std::move(line.front());
      line.pop_front();
      HttpJob& job = *sequence->job;
      if (job.abandoned || now > job.deadline) {
        if (!job.abandoned && job.result.error.empty())
          job.result.error = fmt::format("the server is too slow for the backlog; {}", advice(*sequence));
        end_sequence(*sequence);
        continue;
      }
      send_next(sequence);
    }
  }

  void wait_for_pace() {
    pace_timer_.expires_at(pace_.next_at());
    pace_timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code error) {
      if (!error && !alive.expired()) send_waiting();
    });
  }

  void watch_jobs() {
    if (jobs_.empty() || std::exchange(watches_jobs_, true)) return;
    detach_timer_.expires_after(Batch::detach_after / 4);
    detach_timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code error) {
      if (error || alive.expired()) return;
      watches_jobs_ = false;
      for (const auto& job : jobs_) report_if_slow(*job);
      watch_jobs();
    });
  }

  /// A lane gains from an interim result only if a connection is free.
  void report_if_slow(HttpJob& job) {
    const bool detaches = job.batch->may_detach && waiting_.empty() && running_ < concurrency_ &&
                          std::chrono::steady_clock::now() >= job.active_at + job.detach_after;
    if (job.reported_sequences == 0 ? !detaches : job.reported_sequences == job.open_sequences) return;
    job.reported_sequences = job.open_sequences;
    rule::BatchResult interim = job.result;
    interim.running = job.running;
    // The records of a kept batch must return to their lane together.
    for (std::size_t i = 0; i < interim.kept_together.size(); ++i)
      interim.running[i] = job.running[i] || interim.kept_together[i];
    interim.error.clear();
    job.result.pause = {};
    job.done(std::move(interim));
  }

  std::string_view advice(const HttpSequence& sequence) const {
    if (pace_.is_active()) return "it limits the rate of requests, so raise that limit or use batches";
    if (sequence.job->separates_keys) return "a batch has timed out, so raise request_timeout";
    if (running_ + 1 >= pool_size_) return "raise pool_size";
    return sequence.shares_requests
               ? "use more lanes, and an ordering_key that spreads the records over them"
               : "records with one ordering_key are sent one at a time, so use a finer key or batches";
  }

  void send_next(const HttpSequencePtr& sequence) {
    // The timeout may also have come from a slow link, which the requests of separated keys share.
    HttpJob& job = *sequence->job;
    const std::size_t shares = job.separates_keys ? std::min(job.open_sequences, concurrency_) : 1;
    const auto records = sequence->next(request_size_.limit() / shares, suspects_);
    http::Request request = protocol_->request(records);
    if (head_bytes(request) > request_head_bytes_max) {
      reject(sequence->job->result, sequence->index_of(records[0]),
             fmt::format("the path and headers exceed {} bytes", request_head_bytes_max),
             protocol_->describe(*records[0]));
      sequence->end_repetition(records);
      sequence->pass(1);
      return proceed(sequence, true);
    }
    ++running_;
    if (sequence->job->batch->was_parked) ++running_retries_;
    const auto began = std::chrono::steady_clock::now();
    pace_.sent(began);
    job.active_at = began;
    if (job.has_one_request)
      job.detach_after = stall_time_.limit(sequence->is_repetition ? 0 : request.body.size());
    // The request's outcome is unknown if the destination is destroyed before the response.
    sequence->keep_together(records, true);
    send(std::move(request),
         std::bind_front(&HttpDestination::handle_response, this, sequence, records, began));
  }

  void handle_response(const HttpSequencePtr& sequence, HttpProtocol::Records records,
                       RequestPace::Time began, const Result<http::Response>& response) {
    --running_;
    if (sequence->job->batch->was_parked) --running_retries_;
    sequence->keep_together(records, sequence->is_repetition);
    note_health(*sequence->job, response, began);
    note_if_unanswered(records, response);
    if (sequence->shares_requests && (response || response.error().code == Errc::io))
      note_duration(*sequence, records, began, response.has_value());
    if (response && adjust_pace(*sequence, *response, began)) {
      line_of(*sequence->job).push_front(sequence);
    } else {
      proceed(sequence, settle(*sequence, records, response));
    }
    send_waiting();
  }

  void note_duration(HttpSequence& sequence, HttpProtocol::Records records, RequestPace::Time began,
                     bool answered) {
    const auto time = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
    request_size_.note(sequence.bytes_of(records), time, answered);
    if (answered) stall_time_.note_success(time);
    sequence.has_timed_out = !answered && time > timeout_ / 2;
  }

  /// A request without a response means an outage only if no other has had one since it began.
  void note_health(HttpJob& job, const Result<http::Response>& response, RequestPace::Time began) {
    if (response) {
      answered_at_ = std::chrono::steady_clock::now();
      return health_.answered();
    }
    if (response.error().code == Errc::io && answered_at_ > began) return;
    health_.unreachable(response.error().message);
    job.has_met_outage = true;
  }

  /// With 504, a proxy reports that it has had no response.
  void note_if_unanswered(HttpProtocol::Records records, const Result<http::Response>& response) {
    if (response ? response->status != 504 : response.error().code != Errc::io) return;
    for (const rule::Record* record : records) unanswered_.add(record->id, std::chrono::steady_clock::now());
  }

  bool may_be_in_progress(HttpProtocol::Records records, const http::Response& response) const {
    return response.status == 409 && unanswered_.contains(records[0]->id, std::chrono::steady_clock::now());
  }

  /// Returns whether to repeat the request. nginx reports its rate limit with 503.
  bool adjust_pace(HttpSequence& sequence, const http::Response& response, RequestPace::Time began) {
    const auto now = std::chrono::steady_clock::now();
    const unsigned repeats = std::exchange(sequence.paced_repeats, 0);
    if (!is_retried(response)) pace_.accepted(now);
    if ((response.status != 429 && response.status != 503) || pause_asked_by(response) != Duration(0))
      return false;
    if (!pace_.refused({began, repeats, sequence.job->batch->was_parked}, now)) return false;
    if (repeats == 0 && ++sequence.paced_requests > paced_requests_max) return false;
    sequence.paced_repeats = repeats + 1;
    return true;
  }

  void proceed(const HttpSequencePtr& sequence, bool may_continue) {
    may_continue && !sequence->job->abandoned && sequence->first < sequence->records.size()
        ? line_of(*sequence->job).push_back(sequence)
        : end_sequence(*sequence);
  }

  /// Settles an error that does not blame a record. Returns whether the sequence may continue.
  bool settle_failure(HttpSequence& sequence, HttpProtocol::Records records,
                      const Result<http::Response>& response) {
    HttpJob& job = *sequence.job;
    job.result.error = response ? status_error(*response) : response.error().message;
    if (response) note_pause(sequence, pause_asked_by(*response));
    const rule::Outcome outcome = response && may_be_in_progress(records, *response)
                                      ? rule::Outcome::unavailable
                                      : outcome_of_failure(response, *protocol_);
    const std::size_t index = sequence.index_of(records[0]);
    // A rate limit may be for one device, so a request with one key's record parks only that key.
    if ((outcome == rule::Outcome::overloaded && sequence.shares_requests) ||
        outcome == rule::Outcome::retry) {
      job.result.outcomes[index] = outcome;
      if (response) job.result.refusal = {index, job.result.error, protocol_->describe(*records[0]).text()};
      abandon(job, outcome == rule::Outcome::overloaded);
      return false;
    }
    sequence.end_repetition(records);
    if (!sequence.narrowing.refused(records.size())) {
      // Halving would cost a timeout for each step.
      if (job.separates_keys && !response) sequence.shares_requests = false;
      if (!keep_for_repetition(sequence, records, response)) return true;
    } else {
      const bool may_fall_back = !records[0]->columns.empty() && outcome != rule::Outcome::overloaded;
      const bool skips =
          response && (outcome == rule::Outcome::failed || may_fall_back) && job.batch->may_skip(index);
      if (skips && std::exchange(sequence.repeated, records[0]) != records[0]) return true;
      reject(job.result, index, job.result.error, protocol_->describe(*records[0]), outcome);
      sequence.pass(1);
      if (skips) return true;
    }
    // One failing record holds up only its own key, but a failing server is not sent the whole batch.
    const bool suggests_load = outcome == rule::Outcome::unavailable || outcome == rule::Outcome::overloaded;
    if (job.has_met_outage || job.result.pause != Duration(0) || ++job.failures >= concurrency_)
      abandon(job, suggests_load && !job.batch->was_parked);
    return false;
  }

  /// Returns whether a failed request of several records goes back to the lane instead of being halved now.
  /// The lane offers the same records again, which gives the same Idempotency-Key. A timeout beyond
  /// batch_retries goes back too, and the next attempt separates its keys.
  bool keep_for_repetition(const HttpSequence& sequence, HttpProtocol::Records records,
                           const Result<http::Response>& response) {
    HttpJob& job = *sequence.job;
    if (!job.may_keep_together()) return false;
    const bool is_in_progress = response && may_be_in_progress(records, *response);
    const bool is_unknown = is_in_progress || has_unknown_outcome(response);
    std::uint32_t failures = job.batch->batch_failures;
    if (job.narrows && !is_in_progress && !sequence.has_timed_out &&
        (!is_unknown || failures >= batch_retries_))
      return false;
    if (sequence.has_timed_out && protocol_->may_regroup()) failures = batch_retries_;
    job.result.batch_failures = std::max(job.result.batch_failures, failures + (is_in_progress ? 0 : 1));
    sequence.keep_together(records, true);
    report_blocking_records(sequence, records);
    return true;
  }

  /// Names the first record of each key, so that an operator can see and skip it.
  void report_blocking_records(const HttpSequence& sequence, HttpProtocol::Records records) const {
    rule::BatchResult& result = sequence.job->result;
    std::set<std::uint64_t> keys;
    for (const rule::Record* record : records) {
      if (keys.insert(ordering_key_of(*record)).second)
        reject(result, sequence.index_of(record), result.error, protocol_->describe(*record),
               rule::Outcome::retry);
    }
  }

  void note_pause(const HttpSequence& sequence, Duration pause) {
    if (pause == Duration(0)) return;
    HttpJob& job = *sequence.job;
    job.result.pause = std::max(job.result.pause, pause);
    const bool suggests_key_limit =
        std::exchange(has_written_since_pause_, false) && job.batch->was_parked && !sequence.shares_requests;
    if (!suggests_key_limit || pauses_keys_ || std::exchange(has_advised_scope_, true)) return;
    host_->log().warning(
        "sink '{}': the Retry-After for one record pauses all others again; if the server limits single "
        "devices, set retry_after_scope = key",
        name_);
  }

  void abandon(HttpJob& job, bool slows_down) {
    if (!std::exchange(job.abandoned, true) && slows_down) concurrency_ = (concurrency_ + 1) / 2;
  }

  /// Returns false if the rest of the sequence must be retried.
  bool settle(HttpSequence& sequence, HttpProtocol::Records records, const Result<http::Response>& response) {
    HttpJob& job = *sequence.job;
    const unsigned status = response ? response->status : 0;
    if (!response || may_be_in_progress(records, *response) ||
        (is_retried(*response) && !(status == 404 && protocol_->has_own_url(*records[0]))))
      return settle_failure(sequence, records, response);
    const bool written = status >= 200 && status < 300;
    sequence.end_repetition(records);
    has_written_since_pause_ = has_written_since_pause_ || written;
    if (written) concurrency_ = std::min(concurrency_ + 1, pool_size_);
    if (written || protocol_->rejects_all(records, *response)) {
      sequence.narrowing.succeeded(records.size());
    } else if (records.size() > 1 && sequence.single_out(protocol_->named_in(records, *response))) {
      return true;
    } else if (sequence.named == 0 && !sequence.narrowing.refused(records.size())) {
      return true;
    }
    for (const rule::Record* record : records) {
      const std::size_t index = sequence.index_of(record);
      job.result.outcomes[index] = rule::Outcome::written;
      if (!written) reject(job.result, index, status_error(*response), protocol_->describe(*record));
      suspects_.set(*record, !written && sequence.named == 0 && protocol_->may_regroup());
    }
    sequence.pass(records.size());
    return true;
  }

  void end_sequence(const HttpSequence& sequence) {
    HttpJob& job = *sequence.job;
    for (const rule::Record* record : sequence.records) job.running[sequence.index_of(record)] = false;
    if (sequence.first == job.running.size()) job.result.accepted_size = sequence.narrowing.accepted_size();
    release(job);
  }

  void release(HttpJob& job) {
    if (--job.open_sequences != 0) return;
    // An error of the whole write would pause the sink for keys that are already parked.
    if (job.batch->was_parked && !job.result.rejections.empty()) job.result.error.clear();
    job.done(std::move(job.result));
    std::erase_if(jobs_, [&](const auto& one) { return one.get() == &job; });
  }

  const std::shared_ptr<Host> host_;
  const std::string name_;
  const std::unique_ptr<const HttpProtocol> protocol_;
  const http::Url url_;
  const std::unique_ptr<PemFiles> files_;
  const std::unique_ptr<http::Client> client_;
  const std::size_t pool_size_;
  std::size_t concurrency_ = pool_size_;  ///< reduced after overload
  std::set<unsigned> retry_statuses_;
  const Duration timeout_;
  const std::uint32_t batch_retries_;
  const bool pauses_keys_;
  RequestSize request_size_;
  StallTime stall_time_;
  bool has_written_since_pause_ = false;
  bool has_advised_scope_ = false;
  SuspectKeys suspects_;
  HealthCheck health_;
  RequestPace pace_;
  boost::asio::steady_timer pace_timer_;
  boost::asio::steady_timer detach_timer_;
  bool watches_jobs_ = false;
  RequestPace::Time answered_at_{};
  UnansweredRecords unanswered_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  std::vector<std::shared_ptr<HttpJob>> jobs_;  ///< not yet answered
  std::deque<HttpSequencePtr> waiting_;
  std::deque<HttpSequencePtr> waiting_retries_;
  std::size_t running_ = 0;
  std::size_t running_retries_ = 0;
  std::uint64_t last_request_ = 0;
  std::map<std::uint64_t, http::Cancel> requests_;
};

}  // namespace

Result<DestinationPtr> make_http_destination(const Setup& setup,
                                             std::unique_ptr<const HttpProtocol> protocol) {
  const json::Value& config = setup.config;
  auto url = http::Url::parse(config["url"].text());
  if (!url) return fail(url.error().code, "url: " + url.error().message);
  auto files = std::make_unique<PemFiles>();
  auto tls = client_tls(config, *files);
  if (!tls) return tl::unexpected(std::move(tls.error()));
  // The additional connection is for health checks.
  http::ClientOptions options{.tls = std::move(*tls),
                              .timeout = Duration(config["request_timeout"].integer()),
                              .body_bytes_max = std::size_t{16} << 20,
                              .connections_max = static_cast<std::size_t>(config["pool_size"].integer()) + 1,
                              .connect_timeout = Duration(config["connect_timeout"].integer())};
  if (const std::string_view name = config["server_name_indication"].text(); !name.empty())
    options.tls_name = name == "disable" ? "" : name;
  return std::make_shared<HttpDestination>(
      setup, std::move(protocol), std::move(*url), std::move(files),
      std::make_unique<http::Client>(setup.host->io(), std::move(options)));
}

}  // namespace meshmq::sinks
