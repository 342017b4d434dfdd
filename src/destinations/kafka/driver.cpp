// The driver of Kafka, on librdkafka. A connection is one idempotent producer.

#include <librdkafka/rdkafka.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>

#include "db/driver.hpp"
#include "destinations/kafka/driver_topics.hpp"

namespace meshmq::db {

namespace {

enum KafkaField : std::uint8_t { topic_field, key_field, value_field, timestamp_field, first_header };

bool is_topic_name(std::string_view name) {
  constexpr std::size_t bytes_max = 249;
  constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return !name.empty() && name.size() <= bytes_max && name != "." && name != ".." &&
         name.find_first_not_of(allowed) == std::string_view::npos;
}

bool blames_record(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE || code == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE ||
         code == RD_KAFKA_RESP_ERR_INVALID_RECORD || code == RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP ||
         code == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
}

bool blames_topic(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED || KafkaTopics::is_missing(code);
}

/// The errors that use up the library's `retries`. It waits for a new leader without counting.
bool blames_partition(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS ||
         code == RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND ||
         code == RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR || code == RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT ||
         code == RD_KAFKA_RESP_ERR__TRANSPORT || code == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT;
}

/// A field that is empty has a default.
std::string_view field_or(const Write& row, KafkaField field, std::string_view otherwise = {}) {
  return row.values[field].value_or("").empty() ? otherwise : *row.values[field];
}

/// The first rows, as many as certainly fit into one message set of `bytes_max`, and at least one.
std::span<Write> one_message_set(std::span<Write> rows, std::size_t bytes_max) {
  constexpr std::size_t rows_max = 10'000;  // the library's batch.num.messages
  constexpr std::size_t set_overhead = 512;
  constexpr std::size_t row_overhead = 40;
  constexpr std::size_t field_overhead = 5;
  std::size_t bytes = set_overhead;
  std::size_t count = 0;
  for (const Write& row : rows) {
    bytes += row_overhead + row.key.size();
    for (const auto& field : row.values) bytes += field_overhead + field.value_or("").size();
    if (count == rows_max || (count > 0 && bytes > bytes_max)) break;
    ++count;
  }
  return rows.first(count);
}

/// A broker accepts or refuses each message set as a whole, and the library goes on with the next one. A
/// later record could thus pass a refused one of its key. A write therefore sends at most one set to each
/// partition: it takes only the rows that fit, and the library holds them back until all are queued.
class KafkaConnection final : public Connection {
 public:
  using Connection::Connection;
  ~KafkaConnection() override {
    is_closing_ = true;
    if (producer_) {
      rd_kafka_purge(producer_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
      rd_kafka_poll(producer_.get(), 0);
    }
    events_.reset();
    topics_.clear();
    producer_.reset();
    if (signal_ >= 0) ::close(signal_);
  }

  Result<void> open() override {
    char error[512] = "no file descriptor is left";
    Owned<rd_kafka_conf_t, rd_kafka_conf_destroy> conf(rd_kafka_conf_new());
    for (const auto& [name, value] : properties()) {
      if (rd_kafka_conf_set(conf.get(), name.c_str(), value.c_str(), error, sizeof error) != RD_KAFKA_CONF_OK)
        return fail(Errc::unsupported, error);
      if (name == "message.max.bytes")
        set_bytes_max_ = std::min<std::size_t>(set_bytes_max_, std::stoul(value));
    }
    rd_kafka_conf_set_log_cb(conf.get(), [](const rd_kafka_t*, int, const char*, const char*) {});
    set_callbacks(conf.get());
    if (signal_ >= 0) producer_.reset(rd_kafka_new(RD_KAFKA_PRODUCER, conf.get(), error, sizeof error));
    if (!producer_) return fail(Errc::unsupported, error);
    static_cast<void>(conf.release());
    events_.reset(rd_kafka_queue_get_main(producer_.get()));
    const std::uint64_t one = 1;
    rd_kafka_queue_io_event_enable(events_.get(), signal_, &one, sizeof one);
    return ping();
  }

  /// The request cannot be interrupted, so it is repeated with short limits.
  Result<void> ping() override {
    for (Duration limit{100}; network().time_left() > Duration(0);
         limit = std::min(limit * 2, Duration(1000))) {
      const bool answered = fetch_metadata(limit);
      auto events = take_events();
      if (answered) return {};
      if (!events) return events;
      // Waiting is how a driver learns that the node stops.
      static_cast<void>(network().within(Duration(1), [this] { return network().wait(signal_, POLLIN); }));
    }
    return timeout();
  }

  /// The producer borrows the rows. It is destroyed after any failure that leaves one unreported.
  Result<void> write_rows(std::span<Write> rows) override {
    static_cast<void>(take_events());
    last_error_.clear();
    outcome_ = {};
    rows = one_message_set(rows, set_bytes_max_);
    if (fail_blocked(rows)) return {};
    for (Write& row : rows) {
      if (outcome_) outcome_ = produce(row);
    }
    // Flushing ends the lingering. It cannot be interrupted, so any further wait is the node's.
    rd_kafka_flush(producer_.get(), static_cast<int>(std::min(linger, network().time_left()).count()));
    if (auto events = take_events(); !events) return events;
    if (auto waited = withdraw_if_blocked(rows); !waited) return waited;
    while (outstanding_ > 0) {
      if (!network().wait(signal_, POLLIN)) return timeout();
      if (auto events = take_events(); !events) return events;
    }
    return outcome_;
  }

 private:
  static constexpr Duration linger{250};

  /// The library calls them on this thread, from rd_kafka_poll() and rd_kafka_flush().
  void set_callbacks(rd_kafka_conf_t* conf) {
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
      static_cast<KafkaConnection*>(self)->report(*message);
    });
    rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char* text, void* self) {
      static_cast<KafkaConnection*>(self)->note_error(static_cast<rd_kafka_resp_err_t>(code), text);
    });
  }

  /// Withdraws what has not been sent, and awaits the requests in flight: the broker would not recognize
  /// their repetition by a new producer.
  bool keep_waiting(Network& /*side*/, unsigned round) const override {
    rd_kafka_purge(producer_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING);
    return round < 2;
  }

  std::vector<std::pair<std::string, std::string>> properties() const {
    std::string servers;
    for (const Server& server : options().servers) servers += (servers.empty() ? "" : ",") + server.text();
    const TlsOptions& tls = options().tls;
    const bool logs_in = !options().username.empty();
    auto all = options().properties;
    all.insert(all.end(),
               {{"bootstrap.servers", servers},
                {"security.protocol", std::string(logs_in ? "sasl_" : "") + (tls.on ? "ssl" : "plaintext")},
                {"enable.idempotence", "true"},
                {"acks", "all"},
                {"partitioner", "murmur2_random"},  // as the Java client
                {"linger.ms", std::to_string(linger.count())},
                // Only the last attempt reports why a partition refuses records.
                {"retries", "3"},
                {"message.timeout.ms", "0"},  // the node's deadline applies
                {"queue.buffering.max.messages", "10000000"},
                {"topic.metadata.propagation.max.ms", "2000"},
                {"topic.metadata.refresh.interval.ms", "10000"},  // finds added partitions
                {"metadata.max.age.ms", "900000"},
                {"reconnect.backoff.max.ms", "500"},
                {"socket.nagle.disable", "true"},
                {"socket.keepalive.enable", "true"}});
    if (logs_in)
      all.insert(all.end(), {{"sasl.username", options().username}, {"sasl.password", options().password}});
    if (!tls.on) return all;
    all.emplace_back("enable.ssl.certificate.verification", tls.verify ? "true" : "false");
    all.emplace_back("ssl.endpoint.identification.algorithm", tls.checks_name() ? "https" : "none");
    if (tls.verify) all.emplace_back("ssl.ca.location", tls.cacertfile);
    if (!tls.certfile.empty())
      all.insert(all.end(), {{"ssl.certificate.location", tls.certfile}, {"ssl.key.location", tls.keyfile}});
    return all;
  }

  /// Of the brokers, and of the topics in use.
  bool fetch_metadata(Duration limit) {
    const rd_kafka_metadata_t* metadata = nullptr;
    const auto code =
        rd_kafka_metadata(producer_.get(), 0, nullptr, &metadata, static_cast<int>(limit.count()));
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) rd_kafka_metadata_destroy(metadata);
    return code == RD_KAFKA_RESP_ERR_NO_ERROR;
  }

  void refresh_topics() { topics_.refresh(producer_.get(), std::min(Duration(500), options().timeout / 4)); }

  std::optional<KafkaTopics::Obstacle> obstacle_of(const Write& row, bool has_waited) {
    if (row.values.size() < first_header) return std::nullopt;
    return topics_.obstacle(field_or(row, topic_field), field_or(row, key_field, row.key), has_waited);
  }

  /// Spares the producer a timeout, during which it would write nothing else. Returns whether there were any.
  /// It also looks up new topics, which librdkafka does only once a second.
  bool fail_blocked(std::span<Write> rows) {
    bool is_in_doubt = expects_locks();
    std::string_view topic;
    for (const Write& row : rows) {
      if (row.values.size() < first_header || topic == field_or(row, topic_field)) continue;
      topic = field_or(row, topic_field);
      if (is_topic_name(topic) && topics_.use(producer_.get(), topic)) is_in_doubt = true;
    }
    if (!is_in_doubt) return false;
    refresh_topics();
    bool found = false;
    for (Write& row : rows) {
      auto obstacle = obstacle_of(row, expects_locks());
      if (obstacle) row.fail_as(obstacle->state, std::move(obstacle->error));
      found = found || obstacle.has_value();
    }
    return found;
  }

  /// Waits a while. Then withdraws the unsent rows, if their topics fail or they have failed before.
  Result<void> withdraw_if_blocked(std::span<Write> rows) {
    constexpr Duration patience{2000};
    Result<void> events = network().within(patience, [this] {
      Result<void> taken;
      while (taken && outstanding_ > 0 && network().wait(signal_, POLLIN)) taken = take_events();
      return taken;
    });
    if (!events || outstanding_ == 0 || is_overdue()) return events;
    refresh_topics();
    const auto is_blocked = [this](const Write& row) {
      return row.state != Write::State::pending || obstacle_of(row, true);
    };
    if (expects_locks() || std::ranges::all_of(rows, is_blocked))
      rd_kafka_purge(producer_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING);
    return {};
  }

  void fail_for_topic(Write& row, rd_kafka_resp_err_t code) {
    const std::string topic(field_or(row, topic_field));
    KafkaTopics::Obstacle obstacle = KafkaTopics::obstacle_of(topic, code);
    row.fail_as(obstacle.state, std::move(obstacle.error));
    topics_.note_failure(topic);
  }

  Result<void> produce(Write& row) {
    if (row.values.size() < first_header || !is_topic_name(field_or(row, topic_field))) {
      row.reject("not a valid Kafka topic name");
      return {};
    }
    std::int64_t timestamp = row.created_at;
    if (const std::string_view text = field_or(row, timestamp_field); !text.empty()) {
      const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), timestamp);
      if (error != std::errc() || end != text.data() + text.size() || timestamp < 0) {
        row.reject("the timestamp is not a number of milliseconds");
        return {};
      }
    }
    const rd_kafka_resp_err_t code = enqueue(row, timestamp);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) {
      ++outstanding_;
    } else if (blames_record(code)) {
      row.reject(rd_kafka_err2str(code));
    } else if (blames_topic(code)) {
      fail_for_topic(row, code);
    } else {
      return fail(Errc::refused, "topic " + topic_ + ": " + rd_kafka_err2str(code));
    }
    return {};
  }

  rd_kafka_resp_err_t enqueue(Write& row, std::int64_t timestamp) {
    Owned<rd_kafka_headers_t, rd_kafka_headers_destroy> headers(
        rd_kafka_headers_new((row.values.size() - first_header) / 2));
    for (std::size_t i = first_header; i + 1 < row.values.size(); i += 2) {
      const std::string_view name = row.values[i].value_or("");
      const std::string_view value = row.values[i + 1].value_or("");
      rd_kafka_header_add(headers.get(), name.data(), static_cast<ssize_t>(name.size()), value.data(),
                          static_cast<ssize_t>(value.size()));
    }
    if (topic_ != field_or(row, topic_field)) topic_ = field_or(row, topic_field);
    const std::string_view key = field_or(row, key_field, row.key);
    const std::string_view value = field_or(row, value_field, "");
    const rd_kafka_resp_err_t code =
        rd_kafka_producev(producer_.get(), RD_KAFKA_VTYPE_TOPIC, topic_.c_str(), RD_KAFKA_VTYPE_KEY,
                          key.empty() ? nullptr : key.data(), key.size(), RD_KAFKA_VTYPE_VALUE, value.data(),
                          value.size(), RD_KAFKA_VTYPE_TIMESTAMP, timestamp, RD_KAFKA_VTYPE_HEADERS,
                          headers.get(), RD_KAFKA_VTYPE_OPAQUE, &row, RD_KAFKA_VTYPE_END);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) static_cast<void>(headers.release());
    return code;
  }

  /// Fails if no broker can be reached, or the producer cannot continue.
  Result<void> take_events() {
    eventfd_t ignored = 0;
    ::eventfd_read(signal_, &ignored);
    rd_kafka_poll(producer_.get(), 0);
    // The time that librdkafka appends would make each repetition a new error.
    if (std::exchange(is_broken_, false))
      return fail(Errc::unreachable, last_error_.substr(0, last_error_.rfind(" (after ")) + scram_hint());
    return {};
  }

  void note_error(rd_kafka_resp_err_t code, const char* text) {
    const bool all_down = code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN;
    login_failed_ = login_failed_ || code == RD_KAFKA_RESP_ERR__AUTHENTICATION;
    is_broken_ = is_broken_ || all_down || code == RD_KAFKA_RESP_ERR__FATAL;
    if (!all_down || last_error_.empty()) last_error_ = text;
  }

  /// A broker refuses a whole message set for one record, so the caller has to find which.
  void report(const rd_kafka_message_t& message) {
    if (is_closing_) return;  // the rows may be gone
    --outstanding_;
    Write& row = *static_cast<Write*>(message._private);
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
      row.state = Write::State::written;
    } else if (blames_topic(message.err)) {
      fail_for_topic(row, message.err);
    } else if (blames_partition(message.err)) {
      row.fail_as(Write::State::unavailable, std::string("topic ") + rd_kafka_topic_name(message.rkt) +
                                                 ": partition " + std::to_string(message.partition) + ": " +
                                                 rd_kafka_err2str(message.err));
    } else if (message.err == RD_KAFKA_RESP_ERR__PURGE_QUEUE) {
      const std::string late =
          std::string("topic ") + rd_kafka_topic_name(message.rkt) + ": " + timeout().value().message;
      const auto obstacle = obstacle_of(row, true).value_or(KafkaTopics::Obstacle{.error = late});
      row.fail_as(obstacle.state, obstacle.error);
      if (is_overdue()) outcome_ = fail(Errc::timed_out, obstacle.error);
    } else if (outcome_ || !blames_record(message.err)) {
      outcome_ = fail(
          blames_record(message.err) ? Errc::invalid_argument : Errc::refused,
          std::string("topic ") + rd_kafka_topic_name(message.rkt) + ": " + rd_kafka_err2str(message.err));
    }
  }

  /// Older libraries repeat the client's nonce, which Kafka 4 reports like a wrong password.
  std::string scram_hint() const {
    constexpr int first_correct_version = 0x020601ff;
    const bool uses_scram = std::ranges::any_of(options().properties, [](const auto& property) {
      return property.first.starts_with("sasl.mechanism") && property.second.starts_with("SCRAM");
    });
    if (!login_failed_ || !uses_scram || rd_kafka_version() >= first_correct_version) return {};
    return std::string("; SCRAM with Kafka 4 needs librdkafka 2.6.1 or later, and this node has ") +
           rd_kafka_version_str();
  }

  tl::unexpected<Error> timeout() const {
    return fail(Errc::timed_out,
                last_error_.empty() ? "timed out" : "timed out: " + last_error_ + scram_hint());
  }

  const int signal_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  Owned<rd_kafka_t, rd_kafka_destroy> producer_;
  Owned<rd_kafka_queue_t, rd_kafka_queue_destroy> events_;
  KafkaTopics topics_;
  std::string topic_;  ///< of the last row
  std::string last_error_;
  std::size_t set_bytes_max_ = 1'000'000;  ///< the lesser of batch.size and message.max.bytes
  bool login_failed_ = false;
  bool is_broken_ = false;
  bool is_closing_ = false;
  std::size_t outstanding_ = 0;
  Result<void> outcome_;  ///< of the current write
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  return &driver_of<KafkaConnection>;
}

}  // namespace meshmq::db
