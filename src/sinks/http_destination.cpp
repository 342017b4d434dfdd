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

#include "base/hash.hpp"
#include "http/client.hpp"
#include "json/value.hpp"
#include "net/io/clock.hpp"
#include "sinks/client_tls.hpp"
#include "sinks/health_check.hpp"
#include "sinks/http_pacing.hpp"
#include "sinks/narrowing.hpp"
#include "sinks/rejection.hpp"
#include "sinks/request_pace.hpp"
#include "sinks/suspect_keys.hpp"
#include "sinks/unanswered_records.hpp"

namespace meshmq::sinks {

namespace {

/// No request of a batch begins after this time, so that a slow server's progress is committed.
constexpr std::chrono::seconds batch_time_max{20};
/// Of the target and the headers. libcurl cannot build a larger request.
constexpr std::size_t request_head_bytes_max = 1'000'000;
/// A request with several records is first repeated unchanged, with the same Idempotency-Key.
constexpr unsigned repeats_before_narrowing = 3;
/// A key that meets a rate limit more often in one batch is parked, because the limit may be its own.
constexpr unsigned paced_requests_max = 3;

struct HttpJob {
  BatchPtr batch{};
  Destination::Written done{};
  std::chrono::steady_clock::time_point deadline{};
  rule::BatchResult result{};
  std::size_t open_sequences = 1;
  std::size_t failures = 0;
  bool abandoned = false;
  bool has_met_outage = false;
  bool narrows = false;  ///< a request that fails is divided, to find the record that is the cause
  bool repeats = false;  ///< one has failed undivided
  bool may_detach = false;
  bool separates_keys = false;  ///< it follows a timeout, which one of its keys may have caused
  std::chrono::steady_clock::time_point active_at{};  ///< when it was made, or last began a request
  std::vector<bool> running{};                        ///< by record: its sequence is open
  std::size_t reported_sequences = 0;  ///< `open_sequences` at the last interim result; 0 before the first
};

/// Records of a batch that must be sent one after the other: those of one key, or of one group.
struct HttpSequence {
  std::shared_ptr<HttpJob> job{};
  bool shares_requests = false;
  std::vector<const rule::Record*> records{};
  std::size_t first = 0;  ///< the records before it are settled
  Narrowing narrowing{};
  unsigned paced_requests = 0;
  unsigned paced_repeats = 0;              ///< of the current request
  std::size_t named = 0;                   ///< so many of the next records were named by an error
  const rule::Record* repeated = nullptr;  ///< the skippable record that has had its second attempt

  std::size_t index_of(const rule::Record* record) const {
    return static_cast<std::size_t>(record - job->batch->records.data());
  }
  std::size_t bytes_of(HttpProtocol::Records some) const {
    std::size_t bytes = 0;
    for (const rule::Record* record : some) bytes += job->batch->messages[index_of(record)]->payload().size();
    return bytes;
  }

  /// Moves these records of the last request to the front. Returns whether there are any.
  bool single_out(const std::vector<std::size_t>& positions) {
    const auto at = [this](std::size_t position) {
      return records.begin() + static_cast<std::ptrdiff_t>(first + position);
    };
    for (const std::size_t position : positions) std::rotate(at(named++), at(position), at(position + 1));
    return named != 0;
  }
  void pass(std::size_t count) {
    first += count;
    named -= std::min(named, count);
  }

  /// Suspects come last, and share requests only with each other.
  HttpProtocol::Records next(std::size_t request_bytes_max, const SuspectKeys& suspects) {
    const auto rest = std::span(records).subspan(first);
    if (!shares_requests || named != 0) return rest.first(1);
    const auto is_healthy = [&](const auto* record) { return !suspects.contains(*record); };
    const auto healthy =
        static_cast<std::size_t>(std::stable_partition(rest.begin(), rest.end(), is_healthy) - rest.begin());
    const std::size_t limit = narrowing.next(healthy == 0 ? rest.size() : healthy);
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < limit; ++count) {
      bytes += job->batch->messages[index_of(records[first + count])]->payload().size();
      if (count > 0 && bytes > request_bytes_max) break;
    }
    return std::span(records).subspan(first, count);
  }
};
using HttpSequencePtr = std::shared_ptr<HttpSequence>;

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

/// For an error that does not blame a record. A 503 may be overload or an outage; either is retried.
rule::Outcome outcome_of_failure(const Result<http::Response>& response, const HttpProtocol& protocol) {
  using enum rule::Outcome;
  if (!response) return response.error().code == Errc::io ? unanswered : retry;
  if (response->status == 429 || pause_asked_by(*response) != Duration(0) ||
      protocol.is_overloaded(*response))
    return overloaded;
  return response->status == 408 || response->status >= 502 ? unavailable : failed;
}

class HttpDestination final : public Destination {
 public:
  HttpDestination(const Setup& setup, std::unique_ptr<const HttpProtocol> protocol, http::Url url,
                  std::unique_ptr<PemFiles> files, std::unique_ptr<http::Client> client)
      : host_(setup.host),
        protocol_(std::move(protocol)),
        url_(std::move(url)),
        files_(std::move(files)),
        client_(std::move(client)),
        pool_size_(static_cast<std::size_t>(setup.config["pool_size"].integer())),
        timeout_(setup.config["request_timeout"].integer()),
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
    job->narrows = repeats_[job->batch->lane] >= repeats_before_narrowing || !job->batch->skippable.empty() ||
                   job->batch->was_parked;
    job->separates_keys =
        job->batch->may_detach && !job->batch->was_parked && timed_out_lanes_.erase(job->batch->lane) != 0;
    std::unordered_map<std::string, HttpSequencePtr> sequences;
    std::string name;
    for (std::size_t i = 0; i < job->batch->records.size(); ++i) {
      const rule::Record& record = job->batch->records[i];
      if (!protocol_->understands(record)) {
        reject_foreign(job->result, i);
        continue;
      }
      name.clear();
      protocol_->append_group(name, record);
      const bool shares = !name.empty();
      if (!shares || job->separates_keys)
        name.append(1, '\0').append(std::to_string(record.order.value_or(hash_bytes(record.key))));
      HttpSequencePtr& sequence = sequences[name];
      if (!sequence) {
        sequence = line_of(*job).emplace_back(std::make_shared<HttpSequence>(HttpSequence{job, shares}));
        ++job->open_sequences;
      }
      sequence->records.push_back(&record);
      job->running[i] = true;
    }
    // If all keys share each request, further requests would only compete with it for a slow link.
    job->may_detach =
        job->batch->may_detach && (job->batch->was_parked || job->separates_keys || sequences.size() != 1 ||
                                   !sequences.begin()->second->shares_requests);
    release(*job);
    send_waiting();
    if (job->may_detach) watch_jobs();
  }

  void drain() override {
    for (const auto& job : jobs_) job->abandoned = job->abandoned || job->batch->draining;
    // They need no connection to end.
    for (auto* line : {&waiting_, &waiting_retries_}) {
      for (const HttpSequencePtr& one : std::exchange(*line, {}))
        one->job->abandoned ? end_sequence(*one) : line->push_back(one);
    }
    send_waiting();
  }

 private:
  bool is_retried(const http::Response& response) const {
    const unsigned status = response.status;
    return status == 408 || status == 429 || status >= 500 || retry_statuses_.contains(status) ||
           protocol_->blames_settings(response);
  }

  /// Without a request it only connects.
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
    const bool detaches = job.may_detach && waiting_.empty() && running_ < concurrency_ &&
                          std::chrono::steady_clock::now() >= job.active_at + Batch::detach_after;
    if (job.reported_sequences == 0 ? !detaches : job.reported_sequences == job.open_sequences) return;
    job.reported_sequences = job.open_sequences;
    rule::BatchResult interim = job.result;
    interim.running = job.running;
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
    const HttpJob& job = *sequence->job;
    const std::size_t shares = job.separates_keys ? std::min(job.open_sequences, concurrency_) : 1;
    const auto records = sequence->next(request_size_.limit() / shares, suspects_);
    http::Request request = protocol_->request(records);
    if (head_bytes(request) > request_head_bytes_max) {
      reject(sequence->job->result, sequence->index_of(records[0]),
             fmt::format("the path and headers exceed {} bytes", request_head_bytes_max),
             protocol_->describe(*records[0]));
      sequence->pass(1);
      return proceed(sequence, true);
    }
    ++running_;
    if (sequence->job->batch->was_parked) ++running_retries_;
    const auto began = std::chrono::steady_clock::now();
    pace_.sent(began);
    sequence->job->active_at = began;
    send(std::move(request), [this, sequence, records, began](const Result<http::Response>& response) {
      --running_;
      if (sequence->job->batch->was_parked) --running_retries_;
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
    });
  }

  void note_duration(const HttpSequence& sequence, HttpProtocol::Records records, RequestPace::Time began,
                     bool answered) {
    const auto time = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
    request_size_.note(sequence.bytes_of(records), time, answered);
    const HttpJob& job = *sequence.job;
    if (!answered && time > timeout_ / 2 && records.size() > 1 && pool_size_ > 1 && !job.separates_keys &&
        !job.batch->was_parked)
      timed_out_lanes_.insert(job.batch->lane);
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

  /// As settle(), for an error that does not blame a record.
  bool settle_failure(HttpSequence& sequence, HttpProtocol::Records records,
                      const Result<http::Response>& response) {
    HttpJob& job = *sequence.job;
    job.result.error = response ? status_error(*response) : response.error().message;
    if (response) job.result.pause = std::max(job.result.pause, pause_asked_by(*response));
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
    if (!sequence.narrowing.refused(records.size())) {
      // Halving would cost a timeout for each step.
      if (job.separates_keys && !response) sequence.shares_requests = false;
      if (job.narrows || !sequence.shares_requests) return true;
      job.repeats = true;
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

  void abandon(HttpJob& job, bool slows_down) {
    if (!std::exchange(job.abandoned, true) && slows_down) concurrency_ = (concurrency_ + 1) / 2;
  }

  /// False if the rest of the sequence must be retried.
  bool settle(HttpSequence& sequence, HttpProtocol::Records records, const Result<http::Response>& response) {
    HttpJob& job = *sequence.job;
    const unsigned status = response ? response->status : 0;
    if (!response || may_be_in_progress(records, *response) ||
        (is_retried(*response) && !(status == 404 && protocol_->has_own_url(*records[0]))))
      return settle_failure(sequence, records, response);
    const bool written = status >= 200 && status < 300;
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
    unsigned& repeats = repeats_[job.batch->lane];
    // Once dividing has found a failing record, the rest of the batch probably has more.
    if (job.repeats) {
      ++repeats;
    } else if (job.failures == 0 && !job.has_met_outage && !job.batch->was_parked) {
      repeats = 0;
    }
    // An error of the whole write would pause the sink for keys that are already parked.
    if (job.batch->was_parked && !job.result.rejections.empty()) job.result.error.clear();
    job.done(std::move(job.result));
    std::erase_if(jobs_, [&](const auto& one) { return one.get() == &job; });
  }

  const std::shared_ptr<Host> host_;
  const std::unique_ptr<const HttpProtocol> protocol_;
  const http::Url url_;
  const std::unique_ptr<PemFiles> files_;
  const std::unique_ptr<http::Client> client_;
  const std::size_t pool_size_;
  std::size_t concurrency_ = pool_size_;  ///< less after overload
  std::set<unsigned> retry_statuses_;
  const Duration timeout_;
  RequestSize request_size_;
  std::set<std::uint16_t> timed_out_lanes_;  ///< their next job separates keys
  SuspectKeys suspects_;
  std::map<std::uint16_t, unsigned> repeats_;  ///< by lane, in a row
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
