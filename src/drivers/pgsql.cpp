// The driver of PostgreSQL, on libpq.

#include <libpq-fe.h>
#include <poll.h>

#include "db/driver.hpp"

namespace meshmq::db {

namespace {

using PgResult = Owned<PGresult, PQclear>;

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

Cell cell_of(const PGresult* result, int line, int column) {
  constexpr Oid bytea = 17;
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

Result<Rows> rows_of(const PGresult* result) {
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
  return rows;
}

class PgsqlConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    return network().first_of(options().servers, std::bind_front(&PgsqlConnection::connect, this));
  }

  /// The statement has no name: it costs one round trip too, and passes through PgBouncer.
  Result<Rows> run(const Query& query) override {
    std::vector<const char*> values;
    for (const auto& value : query.arguments) {
      if (value && value->find('\0') != std::string::npos)
        return fail(Errc::invalid_argument, "a value contains a NUL character");
      values.push_back(value ? value->c_str() : nullptr);
    }
    // The server does not notice a closed connection while a query waits for a lock, so it gets the deadline.
    // The setting lasts for this pipeline's transaction only, which suits PgBouncer too.
    const std::string timeout = std::to_string(network().time_left().count() + 1);
    if (!send("select set_config('statement_timeout', $1, true)", {timeout.c_str()}) ||
        !send(query.text.c_str(), values) || PQpipelineSync(handle_.get()) == 0)
      return last_error();
    return receive_rows();
  }

 private:
  bool send(const char* statement, const std::vector<const char*>& values) {
    return PQsendQueryParams(handle_.get(), statement, static_cast<int>(values.size()), nullptr,
                             values.data(), nullptr, nullptr, 0) != 0;
  }

  /// The result of the pipeline's last statement, or its error.
  Result<Rows> receive_rows() {
    PgResult last;
    while (true) {
      if (auto ready = await_result(); !ready) return error_of(ready);
      PgResult next(PQgetResult(handle_.get()));
      if (PQstatus(handle_.get()) == CONNECTION_BAD) return last_error();
      if (!next) continue;
      const ExecStatusType status = PQresultStatus(next.get());
      if (status == PGRES_PIPELINE_SYNC) return rows_of(last.get());
      if (status == PGRES_PIPELINE_ABORTED) continue;
      last = std::move(next);
      // The results of a COPY never end, and an error of libpq itself is followed by nothing.
      const bool of_server = PQresultErrorField(last.get(), PG_DIAG_SQLSTATE) != nullptr;
      if (status != PGRES_TUPLES_OK && !of_server) return rows_of(last.get());
    }
  }

  PGconn* start(const Server& server, const std::string& address) const {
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
        {"gssencmode", "disable"},
        {"sslmode", ssl_mode(tls)},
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
    handle_.reset(start(server, address));
    if (PQstatus(handle_.get()) == CONNECTION_BAD) return last_error();
    PQsetNoticeProcessor(
        handle_.get(), [](void*, const char*) {}, nullptr);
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
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  return &driver_of<PgsqlConnection>;
}

}  // namespace meshmq::db
