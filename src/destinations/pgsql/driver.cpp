// The driver of PostgreSQL, on libpq.

#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <bitset>
#include <map>

#include "db/driver.hpp"

namespace meshmq::db {

namespace {

using PgResult = Owned<PGresult, PQclear>;

constexpr Oid bytea = 17;

const char* ssl_mode(const TlsOptions& tls) {
  if (!tls.on) return "disable";
  if (!tls.verify) return "require";
  return tls.checks_name() ? "verify-full" : "verify-ca";
}

Errc errc_of(const char* sqlstate) {
  if (sqlstate == nullptr) return Errc::unreachable;
  const std::string_view state = sqlstate;
  if (blames_values(state)) return Errc::invalid_argument;
  // A broken connection, exhausted resources, a timeout or a shutdown.
  const bool of_server = state.starts_with("08") || state.starts_with("53") || state.starts_with("57");
  return of_server ? Errc::unreachable : Errc::refused;
}

/// A record carries its statement, so one that can never run is the record's fault too.
tl::unexpected<Error> write_error(const PGresult* result) {
  const char* const sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  if (sqlstate == nullptr) return fail(Errc::unreachable, PQresultErrorMessage(result));
  const std::string state = sqlstate;
  const bool of_row = state.starts_with("23") || state.starts_with("44") || state.starts_with("54");
  const bool of_statement = state == "42601" || state == "42P02" || state == "42P08" || state == "42P18";
  const char* const message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  // The session survives an error of this severity. 57014 is the write's own timeout.
  const char* const severity = PQresultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
  const bool of_limit = errc_of(sqlstate) == Errc::unreachable && state != "57014" && severity != nullptr &&
                        std::string_view(severity) == "ERROR";
  return fail(state == "40P01"                       ? deadlock
              : state == "55P03" || state == "40001" ? partly_down
              : of_row || of_statement               ? Errc::invalid_argument
              : of_limit                             ? server_limit
                                                     : errc_of(sqlstate),
              std::string(message != nullptr ? message : "error") + " (SQLSTATE " + state + ")");
}

Cell cell_of(const PGresult* result, int line, int column) {
  constexpr Oid padded_char = 1042;
  if (PQgetisnull(result, line, column) != 0) return {};
  const char* const value = PQgetvalue(result, line, column);
  if (PQftype(result, column) == bytea) {
    std::size_t size = 0;
    const Owned<unsigned char, PQfreemem> bytes(
        PQunescapeBytea(reinterpret_cast<const unsigned char*>(value), &size));
    return {std::string(bytes.get(), bytes.get() + size)};
  }
  std::string text = value;
  // The padding of char(n) is not part of the value.
  if (PQftype(result, column) == padded_char) text.erase(text.find_last_not_of(' ') + 1);
  return {std::move(text)};
}

Result<Rows> rows_of(const PGresult* result, const std::vector<std::string>& fields = {}) {
  if (PQresultStatus(result) != PGRES_TUPLES_OK) {
    const char* message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
    return fail(errc_of(PQresultErrorField(result, PG_DIAG_SQLSTATE)),
                message != nullptr ? message : "the query returned no result set");
  }
  Rows rows;
  for (int line = 0; line < PQntuples(result); ++line) {
    Row& row = rows.emplace_back();
    for (int column = 0; column < PQnfields(result); ++column) row.push_back(cell_of(result, line, column));
  }
  std::vector<std::string> names(static_cast<std::size_t>(PQnfields(result)));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = PQfname(result, static_cast<int>(i));
  return select_fields(std::move(rows), names, fields);
}

bool has_unavailable(std::span<const Write> rows) {
  return std::ranges::count(rows, Write::State::unavailable, &Write::state) != 0;
}

class PgsqlConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override { return connect_to_any(std::bind_front(&PgsqlConnection::connect, this)); }

  /// The statement has no name: it costs one round trip too, and passes through PgBouncer.
  Result<Rows> run(const Query& query) override {
    std::vector<const char*> values;
    for (const auto& value : query.arguments) {
      if (value && value->find('\0') != std::string::npos)
        return fail(Errc::invalid_argument, "a value contains a NUL character");
      values.push_back(value ? value->c_str() : nullptr);
    }
    if (!send_deadline() || !send(query.text.c_str(), values) || PQpipelineSync(handle_.get()) == 0)
      return last_error();
    return receive_rows(query.fields);
  }

  Result<void> ping() override { return execute("select 1"); }

  void serialize_next_write() override { serializes_ = true; }

  Result<void> check(std::string_view statement) override {
    return formats_of(statement).map([](const Formats*) {});
  }

  Result<void> write_rows(std::span<Write> rows) override {
    takes_lock_ = std::exchange(serializes_, false);
    impatient_ = expects_locks();
    const bool had_formats = !formats_.empty();
    auto done = write_transaction(rows);
    const bool has_bad_row = !done && done.error().code == Errc::invalid_argument;
    // A column may have changed to or from bytea since its statement was described.
    if (has_bad_row || formats_.size() > statements_max) formats_.clear();
    const bool has_locked_row = !done && done.error().code == partly_down;
    if (!has_bad_row && !has_locked_row) return done;
    if (has_unavailable(rows)) return {};
    impatient_ = impatient_ || has_locked_row;
    if (rows.size() == 1) return had_formats && has_bad_row ? write_transaction(rows) : done;
    // Savepoints do not help with a deferred constraint.
    if (failed_at_commit_ || Clock::now() < network().hints().no_transaction_blocks_until.load()) return done;
    return write_around_bad_rows(rows);
  }

 private:
  static constexpr std::size_t statements_max = 256;

  using Clock = std::chrono::steady_clock;
  /// Of a statement's parameters; 1 is binary, for bytea.
  using Formats = std::vector<int>;
  /// Of one transaction; each has a savepoint.
  using Steps = std::vector<std::span<Write>>;

  /// Cancelling a commit would only end its wait for a synchronous standby, so a commit is awaited. The limit
  /// is for a proxy that has lost the response.
  bool keep_waiting(Network& side, unsigned round) const override {
    if (is_committing() && options().timeout * round < std::chrono::hours(1) && server_responds(side))
      return true;
    const std::shared_ptr<PGcancel> request(PQgetCancel(handle_.get()), PQfreeCancel);
    const auto sent = side.detached([request] {
      char error[256];
      PQcancel(request.get(), error, sizeof error);
    });
    return sent && round == 0;
  }

  bool is_committing() const { return unanswered_ == 0; }

  /// Only asks whether the server offers TLS, which begins no session.
  bool server_responds(Network& side) const {
    const Owned<PGconn, PQfinish> probe(start(server_, address_, "require"));
    auto state = PQstatus(probe.get()) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
    while (state == PGRES_POLLING_WRITING && side.wait(PQsocket(probe.get()), POLLOUT))
      state = PQconnectPoll(probe.get());
    return state == PGRES_POLLING_READING && side.wait(PQsocket(probe.get()), POLLIN);
  }

  /// A cancel request may reach the commit, which then succeeds with only a warning.
  static void note_warning(void* self, const PGresult* notice) {
    const char* const source = PQresultErrorField(notice, PG_DIAG_SOURCE_FUNCTION);
    if (source != nullptr && std::string_view(source) == "SyncRepWaitForLSN")
      static_cast<PgsqlConnection*>(self)->unreplicated_ = true;
  }

  /// The server does not notice a closed connection while a query waits for a lock, so it gets the deadline.
  /// The setting lasts for this pipeline's transaction only, which suits PgBouncer too.
  bool send_deadline() {
    const std::string timeout = std::to_string(network().time_left().count() + 1);
    return send("select set_config('statement_timeout', $1, true)", {timeout.c_str()});
  }

  bool send_lock_timeout() {
    // The server looks for a deadlock after one second.
    const Duration patience = impatient_ ? Duration(2) : std::min(Duration(1500), options().timeout / 2);
    const std::string lock_timeout = std::to_string(patience.count());
    return send("select set_config('lock_timeout', $1, true)", {lock_timeout.c_str()});
  }

  /// The key of the lock is "meshmq" in ASCII.
  bool send_preamble() {
    return send_deadline() && (!takes_lock_ || send("select pg_advisory_xact_lock(120282495348081)", {})) &&
           send_lock_timeout();
  }

  /// A pipeline is one transaction. It parses its statements itself: behind a pooler the next transaction may
  /// get another server connection, and a column may have another type by then.
  Result<void> write_transaction(std::span<Write> rows) {
    if (auto described = describe(rows); !described) return described;
    if (!send_preamble() || !send_rows(rows)) return last_error();
    // The results then arrive before the commit, which tells keep_waiting() how far the server is.
    if (PQsendFlushRequest(handle_.get()) == 0) return last_error();
    return commit(rows);
  }

  /// Takes two round trips for each transaction, however many of its rows are bad. The rows of clients
  /// without an earlier rejection share savepoints, until one of them turns out to be bad.
  Result<void> write_around_bad_rows(std::span<Write> rows) {
    if (auto allowed = try_transaction_block(); !allowed) return allowed;
    bool shares = suspects_.any() && !impatient_;
    while (!rows.empty()) {
      const Steps steps = first_steps(rows, shares);
      auto done = write_with_savepoints(steps);
      if (!done && done.error().code == Errc::invalid_argument && std::exchange(shares, false)) continue;
      // The caller leaves out the later rows of the keys that are blocked.
      if (!done && done.error().code == partly_down && has_unavailable(rows)) return {};
      if (!done || network().time_left() < options().timeout / 2) return done;
      rows = {steps.back().end(), rows.end()};
    }
    return {};
  }

  std::size_t suspect_bit(const Write& row) const {
    return std::hash<std::string_view>()(row.key) % suspects_.size();
  }

  Steps first_steps(std::span<Write> rows, bool shares) const {
    // More than 64 subtransactions overflow the server's cache, which slows down its other sessions.
    constexpr std::size_t steps_max = 60;
    const auto is_alone = [&](const Write& row) { return !shares || suspects_[suspect_bit(row)]; };
    Steps steps;
    for (auto at = rows.begin(); at != rows.end() && steps.size() < steps_max; at = steps.back().end())
      steps.emplace_back(at, is_alone(*at) ? at + 1 : std::find_if(at, rows.end(), is_alone));
    return steps;
  }

  Result<void> execute(const char* statement) {
    if (!send(statement, {})) return last_error();
    return sync().map([](const PgResult&) {});
  }

  /// PgBouncer in statement mode closes the connection, and some compatible servers have no savepoints.
  Result<void> try_transaction_block() {
    for (const char* statement : {"begin", "savepoint meshmq", "rollback"}) {
      const auto done = has_savepoints_ ? Result<void>() : execute(statement);
      if (done) continue;
      network().hints().no_transaction_blocks_until = Clock::now() + std::chrono::minutes(10);
      return fail(Errc::unreachable, done.error().message);
    }
    has_savepoints_ = true;
    return {};
  }

  /// After an error the server skips to the next Sync. So the savepoint advances only past a good step, and
  /// the rollback undoes only a bad one.
  Result<void> send_with_savepoints(std::span<Write> rows, const Steps& steps) {
    if (auto described = describe(rows); !described) return described;
    const auto end_step = [this] {
      return send("savepoint meshmq", {}) && PQpipelineSync(handle_.get()) != 0;
    };
    bool sent = send("begin", {}) && send_preamble() && end_step();
    for (const auto step : steps)
      sent = sent && send_rows(step) && send("release savepoint meshmq", {}) && end_step() &&
             send("rollback to savepoint meshmq", {});
    return sent ? Result<void>() : last_error();
  }

  Result<void> write_with_savepoints(const Steps& steps) {
    const std::span rows(steps.front().begin(), steps.back().end());
    if (auto sent = send_with_savepoints(rows, steps); !sent) return sent;
    if (const auto begun = receive(); !begun) return fail(Errc::unreachable, begun.error().message);
    std::vector<std::pair<Write*, std::string>> rejected;
    Result<void> done;
    for (const auto step : steps) {
      const auto result = receive();
      if (result) continue;
      const Errc code = result.error().code;
      if (code != Errc::invalid_argument && code != Errc::refused && code != partly_down &&
          code != server_limit)
        return error_of(result);
      if (code == partly_down && impatient_)
        step[0].fail_as(Write::State::unavailable, result.error().message);
      if (code == Errc::invalid_argument && step.size() == 1) {
        rejected.emplace_back(step.data(), result.error().message);
        suspects_.set(suspect_bit(step[0]));
      } else {
        done = error_of(result);
      }
    }
    // A row that will be retried must not be overtaken. This also covers a procedure that commits.
    if (!done) return execute("rollback") ? done : last_error();
    if (PQsendFlushRequest(handle_.get()) == 0 || !send("commit", {})) return last_error();
    --unanswered_;
    if (auto committed = commit(rows); !committed) return committed;
    for (auto& [row, error] : rejected) row->reject(std::move(error));
    return {};
  }

  Result<void> commit(std::span<Write> rows) {
    if (const auto done = sync(); !done) return error_of(done);
    if (unreplicated_) return fail(Errc::unreachable, "no synchronous standby has confirmed the commit");
    for (Write& row : rows) {
      if (row.state == Write::State::pending) row.state = Write::State::written;
    }
    return {};
  }

  /// A lock that is met here is on a table, so it blocks all rows of the statement.
  Result<void> describe(std::span<Write> rows) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (i > 0 && rows[i].statement == rows[i - 1].statement) continue;
      const auto known = formats_of(rows[i].statement);
      if (known) continue;
      for (Write& row : rows) {
        if (known.error().code == partly_down && row.statement == rows[i].statement)
          row.fail_as(Write::State::unavailable, known.error().message);
      }
      return error_of(known);
    }
    return {};
  }

  /// After describe().
  bool send_rows(std::span<Write> rows) {
    auto parsed = formats_.end();
    for (Write& row : rows) {
      if (parsed == formats_.end() || parsed->first != row.statement) {
        parsed = formats_.find(row.statement);
        if (!send_parse(row.statement)) return false;
      }
      if (!send_row(parsed->second, row)) return false;
    }
    return true;
  }

  /// Replaces the unnamed statement.
  bool send_parse(std::string_view text) {
    ++unanswered_;
    return PQsendPrepare(handle_.get(), "", std::string(text).c_str(), 0, nullptr) != 0;
  }

  Result<const Formats*> formats_of(std::string_view text) {
    if (const auto known = formats_.find(text); known != formats_.end()) return &known->second;
    if (!send_deadline() || !send_lock_timeout() || !send_parse(text) ||
        PQsendDescribePrepared(handle_.get(), "") == 0)
      return last_error();
    ++unanswered_;
    const auto description = sync();
    if (!description) return error_of(description);
    Formats formats;
    for (int i = 0; i < PQnparams(description->get()); ++i)
      formats.push_back(PQparamtype(description->get(), i) == bytea ? 1 : 0);
    return &formats_.emplace(text, std::move(formats)).first->second;
  }

  /// Rejects a row that the protocol cannot carry. False if the connection has failed.
  bool send_row(const Formats& formats, Write& row) {
    const std::size_t count = row.values.size();
    if (count != formats.size()) {
      row.reject("the statement contains a literal $1, or a placeholder in a dollar-quoted string");
      return true;
    }
    // libpq wants text with a NUL at its end.
    texts_.resize(std::max(texts_.size(), count));
    pointers_.assign(count, nullptr);
    lengths_.assign(count, 0);
    for (std::size_t i = 0; i < count; ++i) {
      if (!row.values[i]) continue;
      if (formats[i] == 0 && row.values[i]->find('\0') != std::string_view::npos) {
        row.reject("a value contains a NUL character, which only bytea can hold");
        return true;
      }
      pointers_[i] = texts_[i].assign(*row.values[i]).c_str();
      lengths_[i] = static_cast<int>(texts_[i].size());
    }
    ++unanswered_;
    return PQsendQueryPrepared(handle_.get(), "", static_cast<int>(count), pointers_.data(), lengths_.data(),
                               formats.data(), 0) != 0;
  }

  /// Ends the pipeline. Returns its last result, or its first error.
  Result<PgResult> sync() {
    if (PQpipelineSync(handle_.get()) == 0) return last_error();
    return receive();
  }

  /// Reads up to the next Sync.
  Result<PgResult> receive() {
    Result<PgResult> last;
    while (true) {
      if (auto ready = await_result(); !ready) return error_of(ready);
      PgResult next(PQgetResult(handle_.get()));
      if (PQstatus(handle_.get()) == CONNECTION_BAD) return last_error();
      if (!next) continue;
      const ExecStatusType status = PQresultStatus(next.get());
      if (status == PGRES_PIPELINE_SYNC) return last;
      if (last && status == PGRES_FATAL_ERROR) failed_at_commit_ = is_committing();
      if (unanswered_ > 0) --unanswered_;
      if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT)
        return fail(Errc::unsupported, "COPY is not supported");
      if (last)
        last = status == PGRES_FATAL_ERROR ? Result<PgResult>(write_error(next.get())) : std::move(next);
      // An error of libpq itself is followed by nothing.
      if (!last && last.error().code == Errc::unreachable) return last;
    }
  }

  bool send(const char* statement, const std::vector<const char*>& values) {
    ++unanswered_;
    return PQsendQueryParams(handle_.get(), statement, static_cast<int>(values.size()), nullptr,
                             values.data(), nullptr, nullptr, 0) != 0;
  }

  /// The result of the pipeline's last statement, or its error.
  Result<Rows> receive_rows(const std::vector<std::string>& fields) {
    PgResult last;
    while (true) {
      if (auto ready = await_result(); !ready) return error_of(ready);
      PgResult next(PQgetResult(handle_.get()));
      if (PQstatus(handle_.get()) == CONNECTION_BAD) return last_error();
      if (!next) continue;
      const ExecStatusType status = PQresultStatus(next.get());
      if (status == PGRES_PIPELINE_SYNC) return rows_of(last.get(), fields);
      if (status == PGRES_PIPELINE_ABORTED) continue;
      last = std::move(next);
      // The results of a COPY never end, and an error of libpq itself is followed by nothing.
      const bool of_server = PQresultErrorField(last.get(), PG_DIAG_SQLSTATE) != nullptr;
      if (status != PGRES_TUPLES_OK && !of_server) return rows_of(last.get());
    }
  }

  PGconn* start(const Server& server, const std::string& address, const char* mode) const {
    const TlsOptions& tls = options().tls;
    const auto speaks = [&](const char* version) { return tls.versions.find(version) != std::string::npos; };
    const std::pair<const char*, std::string> settings[] = {
        {"host", tls.name_of(server)},
        {"hostaddr", address},
        {"port", std::to_string(server.port)},
        {"user", options().username},
        {"password", options().password},
        {"dbname", options().database},
        {"client_encoding", "UTF8"},
        {"application_name", "meshmq"},
        {"target_session_attrs", options().user == "sink" ? "read-write" : "any"},
        {"gssencmode", "disable"},
        {"sslmode", mode},
        {"sslrootcert", tls.verify ? tls.cacertfile : ""},
        {"sslcert", tls.certfile},
        {"sslkey", tls.keyfile},
        {"ssl_min_protocol_version", speaks("1.3") && !speaks("1.2") ? "TLSv1.3" : "TLSv1.2"},
        {"ssl_max_protocol_version", speaks("1.3") ? "" : "TLSv1.2"},
    };
    const char* keys[std::size(settings) + 1] = {};
    const char* values[std::size(settings) + 1] = {};
    for (std::size_t i = 0; i < std::size(settings); ++i) {
      keys[i] = settings[i].first;
      values[i] = settings[i].second.c_str();
    }
    return PQconnectStartParams(keys, values, 0);
  }

  Result<void> connect(const Server& server, const std::string& address) {
    handle_.reset(start(server, address, ssl_mode(options().tls)));
    if (PQstatus(handle_.get()) == CONNECTION_BAD) return last_error();
    server_ = server;
    address_ = address;
    PQsetNoticeReceiver(handle_.get(), note_warning, this);
    for (auto state = PGRES_POLLING_WRITING; state != PGRES_POLLING_OK;
         state = PQconnectPoll(handle_.get())) {
      if (state == PGRES_POLLING_FAILED) return last_error();
      if (auto ready = wait(state == PGRES_POLLING_READING ? POLLIN : POLLOUT); !ready) return ready;
    }
    network().keep_alive(PQsocket(handle_.get()));
    if (PQsetnonblocking(handle_.get(), 1) != 0 || PQenterPipelineMode(handle_.get()) == 0)
      return last_error();
    return {};
  }

  Result<void> await_result() {
    while (PQisBusy(handle_.get()) != 0) {
      const int unsent = PQflush(handle_.get());
      if (unsent < 0) return last_error();
      if (auto ready = wait(unsent == 0 ? POLLIN : POLLIN | POLLOUT); !ready) return ready;
      if (PQconsumeInput(handle_.get()) == 0) return last_error();
    }
    return {};
  }

  Result<void> wait(short events) { return network().wait(PQsocket(handle_.get()), events); }

  tl::unexpected<Error> last_error() const {
    const std::string message = PQerrorMessage(handle_.get());
    return fail(Errc::unreachable, message.substr(0, message.find('\n')));
  }

  Owned<PGconn, PQfinish> handle_;
  std::map<std::string, Formats, std::less<>> formats_;  ///< by statement
  Server server_;
  std::string address_;
  std::size_t unanswered_ = 0;  ///< commands of a sink, without the commit
  bool unreplicated_ = false;
  bool failed_at_commit_ = false;  ///< of the last error
  std::bitset<65536> suspects_;    ///< hashes of the clients that have had a bad row
  bool has_savepoints_ = false;
  bool impatient_ = false;   ///< with locks, in the current write
  bool serializes_ = false;  ///< the next write
  bool takes_lock_ = false;  ///< the current write
  /// Of the row that is being sent.
  std::vector<std::string> texts_;
  std::vector<const char*> pointers_;
  std::vector<int> lengths_;
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  return &driver_of<PgsqlConnection>;
}

}  // namespace meshmq::db
