// The driver of MySQL and MariaDB, on MariaDB's Connector/C.

#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <map>

#include <optional>
#include "db/driver.hpp"
#include "drivers/mysql_tls.hpp"

/// The library exports this for plugins that watch its traffic, and installs no header for it.
extern "C" int ma_pvio_register_callback(my_bool add, void (*)(int, MYSQL*, const unsigned char*, size_t));

namespace meshmq::db {

namespace {

/// The library's callbacks have no argument of ours.
thread_local Network* thread_network = nullptr;
thread_local const std::function<void()>* on_greeting = nullptr;

int wait_for_socket(my_socket socket, my_bool reading, int /*timeout*/) {
  if (thread_network->wait(socket, reading != 0 ? POLLIN : POLLOUT)) return 1;
  errno = ETIMEDOUT;
  return 0;
}

/// The library notes the host after the server's greeting. The bytes that follow ask for TLS.
void see_traffic(int /*direction*/, MYSQL* handle, const unsigned char* /*bytes*/, size_t /*size*/) {
  if (on_greeting != nullptr && handle->host != nullptr) (*std::exchange(on_greeting, nullptr))();
}

/// Whether the server has answered, and has blamed neither a timeout nor its own shutdown.
bool is_about_statement(unsigned code) {
  constexpr unsigned timeout_of_mysql = 3024;
  const bool of_library =
      code == 0 || (code >= CR_MIN_ERROR && code <= CR_MAX_ERROR) || code >= CER_MIN_ERROR;
  return !of_library && code != ER_SERVER_SHUTDOWN && code != ER_CONNECTION_KILLED &&
         code != ER_STATEMENT_TIMEOUT && code != timeout_of_mysql;
}

/// A name with characters that its column cannot hold is the client's fault.
tl::unexpected<Error> statement_error(MYSQL_STMT* statement) {
  constexpr unsigned impossible_conversion = 3988;  // MySQL 8
  const unsigned code = mysql_stmt_errno(statement);
  const bool of_values = code == ER_CANT_AGGREGATE_2COLLATIONS || code == ER_CANT_AGGREGATE_3COLLATIONS ||
                         code == ER_CANT_AGGREGATE_NCOLLATIONS || code == ER_INVALID_CHARACTER_STRING ||
                         code == impossible_conversion || blames_values(mysql_stmt_sqlstate(statement));
  if (of_values) return fail(Errc::invalid_argument, mysql_stmt_error(statement));
  return fail(is_about_statement(code) ? Errc::refused : Errc::unreachable, mysql_stmt_error(statement));
}

/// For a write, constraints are about the values too, and a record carries a statement that cannot be parsed.
tl::unexpected<Error> write_error(MYSQL_STMT* statement) {
  constexpr unsigned check_violated = 3819;  // MySQL 8
  const unsigned code = mysql_stmt_errno(statement);
  const bool of_row = std::string_view(mysql_stmt_sqlstate(statement)).starts_with("23") ||
                      code == ER_TRUNCATED_WRONG_VALUE_FOR_FIELD || code == WARN_DATA_TRUNCATED ||
                      code == ER_NO_PARTITION_FOR_GIVEN_VALUE || code == check_violated ||
                      code == ER_PARSE_ERROR;
  return of_row ? fail(Errc::invalid_argument, mysql_stmt_error(statement)) : statement_error(statement);
}

void close_without_waiting(MYSQL* handle) {
  ::shutdown(mysql_get_socket(handle), SHUT_RD);
  mysql_close(handle);
}

MYSQL_BIND bound_to(std::string& text) {
  MYSQL_BIND bind{};
  bind.buffer_type = MYSQL_TYPE_STRING;
  bind.buffer = text.data();
  bind.buffer_length = text.size();
  return bind;
}

/// A BIT column comes as big-endian bytes, and is read as the number that it is.
std::string text_of(const MYSQL_FIELD& column, std::string bytes) {
  if (column.type != MYSQL_TYPE_BIT) return bytes;
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return std::to_string(number);
}

/// Numbers come as text too.
Result<Rows> fetch_rows(MYSQL_STMT* statement, const std::vector<std::string>& fields) {
  constexpr std::size_t number_bytes_max = 512;
  if (mysql_stmt_store_result(statement) != 0) return statement_error(statement);
  const Owned<MYSQL_RES, mysql_free_result> columns(mysql_stmt_result_metadata(statement));
  if (!columns) return fail(Errc::refused, "the query returned no result set");
  std::vector<std::string> buffers(mysql_num_fields(columns.get()));
  std::vector<MYSQL_BIND> binds(buffers.size());
  std::vector<std::string> names(buffers.size());
  for (unsigned i = 0; i < binds.size(); ++i) {
    names[i] = mysql_fetch_field_direct(columns.get(), i)->name;
    buffers[i].resize(mysql_fetch_field_direct(columns.get(), i)->max_length + number_bytes_max);
    binds[i] = bound_to(buffers[i]);
    binds[i].length = &binds[i].length_value;
    binds[i].is_null = &binds[i].is_null_value;
  }
  if (mysql_stmt_bind_result(statement, binds.data()) != 0) return statement_error(statement);
  Rows rows;
  for (int code = mysql_stmt_fetch(statement); code != MYSQL_NO_DATA; code = mysql_stmt_fetch(statement)) {
    if (code != 0) return statement_error(statement);
    Row& row = rows.emplace_back();
    for (unsigned i = 0; i < binds.size(); ++i) {
      Cell& cell = row.emplace_back();
      if (*binds[i].is_null == 0)
        cell.push_back(
            text_of(*mysql_fetch_field_direct(columns.get(), i), buffers[i].substr(0, *binds[i].length)));
    }
  }
  return select_fields(std::move(rows), names, fields);
}

class MysqlConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    thread_network = &network();
    return network().first_of(options().servers, std::bind_front(&MysqlConnection::connect, this));
  }

  Result<Rows> run(const Query& query) override {
    const auto watch = watch_tls();
    auto statement = prepared(query.text);
    // No value of a client is involved yet.
    if (!statement && statement.error().code == Errc::invalid_argument)
      statement.error().code = Errc::refused;
    if (!statement) return error_of(statement);
    auto values = query.arguments;
    if (mysql_stmt_param_count(*statement) != values.size())
      return fail(Errc::refused, "the query contains a literal ?, or a placeholder in a comment");
    std::vector<MYSQL_BIND> binds(values.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
      binds[i].buffer_type = MYSQL_TYPE_NULL;
      if (values[i]) binds[i] = bound_to(*values[i]);
    }
    if (mysql_stmt_bind_param(*statement, binds.data()) != 0 || mysql_stmt_execute(*statement) != 0)
      return statement_error(*statement);
    auto rows = fetch_rows(*statement, query.fields);
    // A CALL brings one more result.
    while (rows && mysql_stmt_more_results(*statement) != 0) {
      mysql_stmt_free_result(*statement);
      if (mysql_stmt_next_result(*statement) > 0) return statement_error(*statement);
    }
    // A function that the server's time limit interrupts returns a wrong value instead of an error.
    if (network().time_left() == Duration(0)) return fail(Errc::timed_out, "timed out");
    return rows;
  }

  Result<void> ping() override {
    const auto watch = watch_tls();
    return mysql_ping(handle_.get()) == 0 ? Result<void>() : connection_error();
  }

  /// A statement that fails for its values is rolled back alone, so the transaction continues without it.
  Result<void> write(std::span<Write> rows) override {
    const auto watch = watch_tls();
    if (packet_bytes_max_ == 0 && !read_packet_limit()) return connection_error();
    if (mysql_query(handle_.get(), "begin") != 0) return connection_error();
    std::vector<std::pair<Write*, std::string>> rejected;
    for (Write& row : rows) {
      auto done = execute(row);
      if (!done && done.error().code != Errc::invalid_argument) return done;
      if (!done) rejected.emplace_back(&row, std::move(done.error().message));
    }
    if (mysql_commit(handle_.get()) != 0) return connection_error();
    for (Write& row : rows) row.state = Write::State::written;
    for (auto& [row, error] : rejected) row->reject(std::move(error));
    return {};
  }

 private:
  tl::unexpected<Error> connection_error() const {
    return fail(is_about_statement(mysql_errno(handle_.get())) ? Errc::refused : Errc::unreachable,
                mysql_error(handle_.get()));
  }

  /// The server closes the connection for a larger packet, which would look like an outage.
  bool read_packet_limit() {
    if (mysql_query(handle_.get(), "select @@max_allowed_packet") != 0) return false;
    const Owned<MYSQL_RES, mysql_free_result> result(mysql_store_result(handle_.get()));
    char* const* const row = result ? mysql_fetch_row(result.get()) : nullptr;
    packet_bytes_max_ = row != nullptr && row[0] != nullptr ? std::strtoull(row[0], nullptr, 10) : SIZE_MAX;
    return true;
  }

  Result<void> execute(const Write& row) {
    constexpr std::size_t overhead_bytes = 16;
    const auto statement = prepared(row.statement);
    if (!statement) return error_of(statement);
    if (mysql_stmt_param_count(*statement) != row.values.size())
      return fail(Errc::invalid_argument,
                  "the statement contains a literal ?, or a placeholder in a comment");
    std::size_t bytes = overhead_bytes;
    binds_.assign(row.values.size(), MYSQL_BIND{});
    for (std::size_t i = 0; i < binds_.size(); ++i) {
      const std::string_view value = row.values[i].value_or("");
      binds_[i].buffer_type = row.values[i] ? MYSQL_TYPE_STRING : MYSQL_TYPE_NULL;
      binds_[i].buffer = const_cast<char*>(value.data());
      binds_[i].buffer_length = value.size();
      bytes += value.size() + overhead_bytes;
    }
    if (bytes > packet_bytes_max_) return fail(Errc::invalid_argument, "the row exceeds max_allowed_packet");
    if (mysql_stmt_bind_param(*statement, binds_.data()) != 0 || mysql_stmt_execute(*statement) != 0)
      return write_error(*statement);
    // A CALL may bring result sets.
    while (true) {
      if (mysql_stmt_field_count(*statement) > 0 && mysql_stmt_store_result(*statement) != 0)
        return write_error(*statement);
      mysql_stmt_free_result(*statement);
      if (mysql_stmt_more_results(*statement) == 0) return {};
      if (mysql_stmt_next_result(*statement) > 0) return write_error(*statement);
    }
  }

  void set(mysql_option option, const void* value) { mysql_options(handle_.get(), option, value); }

  void set_tls(const TlsOptions& tls) {
    const auto on = static_cast<my_bool>(tls.on);
    set(MYSQL_OPT_SSL_ENFORCE, &on);
    // Only this keeps the library from sending the password to a server without TLS. log_in() relaxes it.
    set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &on);
    if (!tls.on) return;
    if (tls.verify) set(MYSQL_OPT_SSL_CA, tls.cacertfile.c_str());
    if (!tls.certfile.empty()) set(MYSQL_OPT_SSL_CERT, tls.certfile.c_str());
    if (!tls.keyfile.empty()) set(MYSQL_OPT_SSL_KEY, tls.keyfile.c_str());
  }

  /// Under TLS the library blocks, whatever wait_for_socket() is.
  std::shared_ptr<void> watch_tls() const {
    return options().tls.on ? network().watch(mysql_get_socket(handle_.get())) : nullptr;
  }

  bool log_in(const Server& server, const std::string& address) {
    std::shared_ptr<void> watch;
    std::optional<MysqlVerification> verification;
    const std::function<void()> greeted = [&] {
      // The library has one name for dialling, which was the address, and for the certificate.
      std::free(std::exchange(handle_->host, ::strdup(options().tls.name_of(server).c_str())));
      verification.emplace(handle_.get(), options().tls);
      watch = watch_tls();
    };
    on_greeting = &greeted;
    const MYSQL* done = mysql_real_connect(handle_.get(), address.c_str(), options().username.c_str(),
                                           options().password.c_str(), options().database.c_str(),
                                           server.port, nullptr, CLIENT_MULTI_RESULTS);
    on_greeting = nullptr;
    return done != nullptr;
  }

  Result<void> connect(const Server& server, const std::string& address) {
    handle_.reset(mysql_init(nullptr));
    // With time limits the library calls wait_for_socket() instead of blocking.
    const unsigned seconds = 3600;
    for (const auto option : {MYSQL_OPT_CONNECT_TIMEOUT, MYSQL_OPT_READ_TIMEOUT, MYSQL_OPT_WRITE_TIMEOUT})
      set(option, &seconds);
    set(MARIADB_OPT_IO_WAIT, reinterpret_cast<void*>(&wait_for_socket));
    const unsigned off = 0;
    set(MYSQL_OPT_LOCAL_INFILE, &off);
    set(MYSQL_SET_CHARSET_NAME, "utf8mb4");
    set_tls(options().tls);
    if (!log_in(server, address)) return fail(Errc::unreachable, mysql_error(handle_.get()));
    if (options().tls.on && mysql_get_ssl_cipher(handle_.get()) == nullptr)
      return fail(Errc::refused,
                  "the server does not support TLS, which " + options().key("ssl") + " requires");
    network().keep_alive(mysql_get_socket(handle_.get()));
    return set_up_session();
  }

  Result<void> set_up_session() {
    const auto watch = watch_tls();
    // In a transaction that never ends, every query would see the snapshot of the first.
    if (mysql_autocommit(handle_.get(), 1) != 0) return fail(Errc::unreachable, mysql_error(handle_.get()));
    // The server would run an abandoned query to its end. Servers that lack the variable do without it.
    const bool is_mariadb = mariadb_connection(handle_.get()) != 0;
    const std::string limit =
        std::string(is_mariadb ? "set max_statement_time = 0.001 * " : "set max_execution_time = ") +
        std::to_string(options().timeout.count());
    if (mysql_query(handle_.get(), limit.c_str()) != 0 && !is_about_statement(mysql_errno(handle_.get())))
      return fail(Errc::unreachable, mysql_error(handle_.get()));
    return {};
  }

  Result<MYSQL_STMT*> prepared(std::string_view text) {
    if (const auto known = statements_.find(text); known != statements_.end()) return known->second.get();
    Owned<MYSQL_STMT, mysql_stmt_close> statement(mysql_stmt_init(handle_.get()));
    const my_bool on = 1;
    mysql_stmt_attr_set(statement.get(), STMT_ATTR_UPDATE_MAX_LENGTH, &on);
    if (mysql_stmt_prepare(statement.get(), text.data(), text.size()) != 0)
      return write_error(statement.get());
    return statements_.emplace(text, std::move(statement)).first->second.get();
  }

  std::map<std::string, Owned<MYSQL_STMT, mysql_stmt_close>, std::less<>> statements_;
  std::vector<MYSQL_BIND> binds_;
  std::size_t packet_bytes_max_ = 0;
  Owned<MYSQL, close_without_waiting> handle_;  ///< closed first, so that statements end without the server
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  [[maybe_unused]] static const bool prepared =
      mysql_library_init(0, nullptr, nullptr) == 0 && ma_pvio_register_callback(1, see_traffic) == 0;
  return &driver_of<MysqlConnection>;
}

}  // namespace meshmq::db
