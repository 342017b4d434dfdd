// The driver of MySQL and MariaDB, on MariaDB's Connector/C.

#include <dlfcn.h>
#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <map>

#include <charconv>
#include <optional>
#include <set>
#include "db/driver.hpp"
#include "db/mysql_statement.hpp"
#include "destinations/mysql/driver_tls.hpp"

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

/// The function is exported for plugins, but no installed header declares it, so a version may lack it.
bool watches_traffic() {
  using Register = int (*)(my_bool add, decltype(&see_traffic));
  static const auto function = reinterpret_cast<Register>(::dlsym(RTLD_DEFAULT, "ma_pvio_register_callback"));
  static const bool registered = function != nullptr && function(1, see_traffic) == 0;
  return registered;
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
  if (code == ER_LOCK_DEADLOCK) return fail(deadlock, mysql_stmt_error(statement));
  if (code == ER_LOCK_WAIT_TIMEOUT) return fail(partly_down, mysql_stmt_error(statement));
  if (code == ER_RECORD_FILE_FULL || code == ER_DISK_FULL)
    return fail(server_limit, mysql_stmt_error(statement));
  if (code == ER_USER_LIMIT_REACHED) return fail(Errc::unreachable, mysql_stmt_error(statement));
  // A Galera member that is out of service reports an unknown command.
  if (code == ER_UNKNOWN_COM_ERROR || code == ER_OPTION_PREVENTS_STATEMENT || code == ER_READ_ONLY_MODE ||
      code == ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION)
    return fail(read_only, mysql_stmt_error(statement));
  const bool of_row = std::string_view(mysql_stmt_sqlstate(statement)).starts_with("23") ||
                      code == ER_TRUNCATED_WRONG_VALUE_FOR_FIELD || code == WARN_DATA_TRUNCATED ||
                      code == ER_NO_PARTITION_FOR_GIVEN_VALUE || code == check_violated ||
                      code == ER_PARSE_ERROR;
  if (of_row) return fail(Errc::invalid_argument, mysql_stmt_error(statement));
  // Compatible servers and proxies have their own codes in this range, which the library uses too.
  if (code >= CER_MIN_ERROR && !blames_values(mysql_stmt_sqlstate(statement)))
    return fail(server_limit, mysql_stmt_error(statement));
  return statement_error(statement);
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

/// A sink's statement, and what the server has told about its table.
struct WritePlan {
  MysqlStatement shape;
  /// A text in a BIT column would be stored as its characters, so these parameters are sent as numbers.
  std::set<std::size_t> bits{};
  bool joins_rows = false;
  std::string lock_error{};  ///< the table was locked, so its columns are unknown
  /// The last statement for several rows.
  Owned<MYSQL_STMT, mysql_stmt_close> joined{};
  std::size_t joined_rows = 0;
};

/// Rows that are written by one statement.
struct RowGroup {
  WritePlan* plan = nullptr;
  std::vector<Write*> rows{};
  std::size_t bytes = 0;
};

std::size_t packet_bytes(const Write& row) {
  constexpr std::size_t overhead_bytes = 16;
  std::size_t bytes = overhead_bytes;
  for (const auto& value : row.values) bytes += value.value_or("").size() + overhead_bytes;
  return bytes;
}

/// `number` is the storage for a value that is sent as one.
MYSQL_BIND bound_value(const std::optional<std::string_view>& value, bool is_bit, std::uint64_t& number) {
  MYSQL_BIND bind{};
  const std::string_view text = value.value_or("");
  bind.buffer_type = value ? MYSQL_TYPE_STRING : MYSQL_TYPE_NULL;
  bind.buffer = const_cast<char*>(text.data());
  bind.buffer_length = text.size();
  if (!is_bit) return bind;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return bind;
  bind.buffer_type = MYSQL_TYPE_LONGLONG;
  bind.buffer = &number;
  bind.is_unsigned = 1;
  return bind;
}

bool is_connection_limit(unsigned code) {
  return code == ER_CON_COUNT_ERROR || code == ER_TOO_MANY_USER_CONNECTIONS || code == ER_USER_LIMIT_REACHED;
}

struct MysqlSession {
  Server server{};
  std::string address{};
  unsigned long id = 0;
};

class MysqlConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    if (options().tls.on && !watches_traffic())
      return fail(
          Errc::unsupported,
          options().key("ssl") + " needs ma_pvio_register_callback, which this version of libmariadb lacks");
    thread_network = &network();
    return connect_to_any(std::bind_front(&MysqlConnection::connect, this));
  }

  Result<Rows> run(const Query& query) override {
    const auto watch = watch_tls();
    auto statement = prepared(query.text);
    // No value of a client is involved yet.
    if (!statement &&
        (statement.error().code == Errc::invalid_argument || statement.error().code == read_only))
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
    if (is_overdue()) return fail(Errc::timed_out, "timed out");
    return rows;
  }

  Result<void> ping() override {
    const auto watch = watch_tls();
    return mysql_ping(handle_.get()) == 0 ? Result<void>() : connection_error();
  }

  Result<void> check(std::string_view statement) override {
    const auto watch = watch_tls();
    return prepared(statement).map([](MYSQL_STMT*) {});
  }

  Result<void> write_rows(std::span<Write> rows) override {
    const auto watch = watch_tls();
    if (packet_bytes_max_ == 0 && !read_settings()) return connection_error();
    if (!limit_lock_waits()) return connection_error();
    // A table may be altered at any time.
    if (const auto now = std::chrono::steady_clock::now(); now >= plans_expire_at_) {
      plans_.clear();
      plans_expire_at_ = now + std::chrono::seconds(10);
    }
    const std::vector<RowGroup> groups = group(rows);
    if (groups.size() > 1 && mysql_query(handle_.get(), "begin") != 0) return connection_error();
    auto done = write_groups(groups);
    const auto pending = std::ranges::find(rows, Write::State::pending, &Write::state);
    if (!done && done.error().code == read_only && options().servers.size() == 1 && pending != rows.end())
      pending->fail_as(Write::State::overloaded, done.error().message);
    const bool is_usable =
        !done && (done.error().code == Errc::refused || done.error().code == Errc::invalid_argument ||
                  done.error().code == read_only || done.error().code == partly_down ||
                  done.error().code == server_limit);
    if (is_usable && groups.size() > 1 && mysql_rollback(handle_.get()) != 0)
      return fail(Errc::unreachable, mysql_error(handle_.get()));
    return done;
  }

 private:
  /// KILL is not used: behind a load balancer, the same ID may be that of another server's session.
  bool keep_waiting(Network& side, unsigned round) const override {
    if (!options().has_spare_connection) return waits_without_asking(round);
    Network* const own = std::exchange(thread_network, &side);
    const bool is_running = MysqlConnection(options(), side).finds_busy(session_);
    thread_network = own;
    return is_running;
  }

  /// MySQL waits for at least a second. Servers that lack a variable do without it.
  bool limit_lock_waits() {
    if (std::exchange(impatient_, expects_locks()) == expects_locks()) return true;
    const auto limit = [this](const std::string& variable) {
      const std::string query = "set " + variable + (expects_locks() ? " = 0" : " = 2");
      return mysql_query(handle_.get(), query.c_str()) == 0 || is_about_statement(mysql_errno(handle_.get()));
    };
    return limit("innodb_lock_wait_timeout") && limit("lock_wait_timeout");
  }

  bool finds_busy(const MysqlSession& other) {
    if (!connect(other.server, other.address)) return is_connection_limit(mysql_errno(handle_.get()));
    const auto watch = watch_tls();
    return !pairs_of(
                "select id, command from information_schema.processlist where command in ('Query', "
                "'Prepare', 'Execute') and id <> connection_id() and id = " +
                std::to_string(other.id))
                .empty();
  }

  /// A row that fails for its values is rolled back alone, so the transaction continues without it. After
  /// another error the rows before it are committed, because a table without transactions has them anyway.
  Result<void> write_groups(const std::vector<RowGroup>& groups) {
    std::vector<std::pair<Write*, std::string>> rejected;
    Result<void> done;
    std::size_t count = 0;
    for (; count < groups.size(); ++count) {
      done = is_overdue() ? fail(Errc::timed_out, "timed out") : execute(groups[count]);
      if (done) continue;
      if (done.error().code != Errc::invalid_argument || groups[count].rows.size() > 1 || reordered_) break;
      rejected.emplace_back(groups[count].rows[0], std::exchange(done, {}).error().message);
    }
    if (!done && (reordered_ || count == 0 || !is_in_transaction(done.error()))) return done;
    if (groups.size() > 1 && mysql_commit(handle_.get()) != 0) return connection_error();
    for (const RowGroup& one : std::span(groups).first(count)) {
      for (Write* row : one.rows) row->state = Write::State::written;
    }
    for (auto& [row, error] : rejected) row->reject(std::move(error));
    return done;
  }

  /// Some errors roll back the whole transaction, and only the next answer tells.
  bool is_in_transaction(const Error& error) {
    if (error.code != Errc::refused && error.code != Errc::invalid_argument &&
        error.code != Errc::timed_out && error.code != partly_down && error.code != server_limit)
      return false;
    return mysql_query(handle_.get(), "do 0") == 0 && (handle_->server_status & SERVER_STATUS_IN_TRANS) != 0;
  }

  /// Joins the rows of each INSERT. They pass those for other tables, but nothing else.
  std::vector<RowGroup> group(std::span<Write> rows) {
    constexpr std::size_t parameters_max = 65535;
    std::vector<RowGroup> groups;
    std::map<const WritePlan*, std::size_t> open;
    reordered_ = false;
    for (Write& row : rows) {
      WritePlan& plan = plan_of(row.statement);
      const std::size_t bytes = packet_bytes(row) + row.statement.size();
      // Without a strict mode, a forbidden NULL is an error in a single row, but not among several.
      const bool joins =
          plan.joins_rows && row.values.size() == plan.shape.parameters &&
          (strict_ || std::ranges::all_of(row.values, [](const auto& value) { return value.has_value(); }));
      if (!joins) open.clear();
      const auto found = open.find(&plan);
      RowGroup* target = found == open.end() ? nullptr : &groups[found->second];
      if (target == nullptr || target->bytes + bytes > packet_bytes_max_ ||
          (target->rows.size() + 1) * row.values.size() > parameters_max) {
        std::erase_if(open,
                      [&](const auto& one) { return one.first->shape.table_name == plan.shape.table_name; });
        if (joins) open[&plan] = groups.size();
        target = &groups.emplace_back(RowGroup{&plan});
      }
      reordered_ = reordered_ || target != &groups.back();
      target->rows.push_back(&row);
      target->bytes += bytes;
    }
    return groups;
  }

  WritePlan& plan_of(std::string_view statement) {
    if (const auto known = plans_.find(statement); known != plans_.end()) return known->second;
    WritePlan& plan = plans_.emplace(statement, WritePlan{MysqlStatement(statement)}).first->second;
    if (plan.shape.table.empty()) return plan;
    const auto columns = pairs_of("show columns from " + plan.shape.table);
    if (mysql_errno(handle_.get()) == ER_LOCK_WAIT_TIMEOUT) plan.lock_error = mysql_error(handle_.get());
    if (mysql_errno(handle_.get()) == ER_NO_SUCH_TABLE || !plan.lock_error.empty()) plans_expire_at_ = {};
    for (std::size_t i = 0; i < columns.size(); ++i) {
      for (const MysqlStatement::Target& target : plan.shape.targets) {
        const bool is_it = target.column.empty() ? target.position == i
                                                 : target.column == MysqlStatement::folded(columns[i].first);
        if (is_it && columns[i].second.starts_with("bit(")) plan.bits.insert(target.parameter);
      }
    }
    if (!plan.shape.takes_many_rows() || columns.empty()) return plan;
    // Other engines would keep a part of a statement that fails.
    const auto definition = pairs_of("show create table " + plan.shape.table);
    plan.joins_rows =
        !definition.empty() && definition[0].second.find("\n) ENGINE=InnoDB") != std::string::npos;
    return plan;
  }

  /// The first two columns of a query's result; nothing after an error.
  std::vector<std::pair<std::string, std::string>> pairs_of(const std::string& query) {
    std::vector<std::pair<std::string, std::string>> pairs;
    if (mysql_query(handle_.get(), query.c_str()) != 0) return pairs;
    const Owned<MYSQL_RES, mysql_free_result> result(mysql_store_result(handle_.get()));
    if (!result || mysql_num_fields(result.get()) < 2) return pairs;
    while (char* const* const row = mysql_fetch_row(result.get()))
      pairs.emplace_back(row[0] != nullptr ? row[0] : "", row[1] != nullptr ? row[1] : "");
    return pairs;
  }

  tl::unexpected<Error> connection_error() const {
    return fail(is_about_statement(mysql_errno(handle_.get())) ? Errc::refused : Errc::unreachable,
                mysql_error(handle_.get()));
  }

  /// The server closes the connection for a larger packet, which would look like an outage.
  bool read_settings() {
    const auto settings = pairs_of("select @@max_allowed_packet, @@sql_mode");
    if (settings.empty()) return false;
    packet_bytes_max_ =
        settings[0].first.empty() ? SIZE_MAX : std::strtoull(settings[0].first.c_str(), nullptr, 10);
    strict_ = settings[0].second.find("STRICT_") != std::string::npos;
    return true;
  }

  Result<MYSQL_STMT*> prepared(const RowGroup& some) {
    if (some.rows.size() == 1) return prepared(some.rows[0]->statement);
    WritePlan& plan = *some.plan;
    if (plan.joined_rows == some.rows.size()) return plan.joined.get();
    const std::string text = plan.shape.for_rows(some.rows.size());
    plan.joined_rows = 0;
    plan.joined.reset(mysql_stmt_init(handle_.get()));
    if (mysql_stmt_prepare(plan.joined.get(), text.data(), text.size()) != 0)
      return write_error(plan.joined.get());
    plan.joined_rows = some.rows.size();
    return plan.joined.get();
  }

  Result<void> execute(const RowGroup& some) {
    if (!some.plan->lock_error.empty()) return fail(partly_down, some.plan->lock_error);
    const auto statement = prepared(some);
    if (!statement) return error_of(statement);
    const std::size_t width = some.rows[0]->values.size();
    if (mysql_stmt_param_count(*statement) != width * some.rows.size())
      return fail(Errc::invalid_argument,
                  "the statement contains a literal ?, or a placeholder in a comment");
    if (packet_bytes(*some.rows[0]) > packet_bytes_max_)
      return fail(Errc::invalid_argument, "the row exceeds max_allowed_packet");
    binds_.resize(width * some.rows.size());
    numbers_.resize(binds_.size());
    for (std::size_t i = 0; i < binds_.size(); ++i)
      binds_[i] = bound_value(some.rows[i / width]->values[i % width], some.plan->bits.contains(i % width),
                              numbers_[i]);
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
    session_ = {server, address, mysql_thread_id(handle_.get())};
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
  std::map<std::string, WritePlan, std::less<>> plans_;
  std::chrono::steady_clock::time_point plans_expire_at_{};
  std::vector<MYSQL_BIND> binds_;
  std::vector<std::uint64_t> numbers_;
  MysqlSession session_;
  std::optional<bool> impatient_;
  bool reordered_ = false;  ///< group() has moved a row of this write
  bool strict_ = false;
  std::size_t packet_bytes_max_ = 0;
  Owned<MYSQL, close_without_waiting> handle_;  ///< closed first, so that statements end without the server
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  [[maybe_unused]] static const bool prepared =
      mysql_library_init(0, nullptr, nullptr) == 0 && watches_traffic();
  return &driver_of<MysqlConnection>;
}

}  // namespace meshmq::db
