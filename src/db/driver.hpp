#pragma once
// The boundary between a node and the driver of a database, which may be a library of its own.
//
// A driver is written as if it blocked, but waits only through its Network. So each wait ends at the query's
// deadline, or at once when the node stops. Only a sink's write can outlast its deadline. A driver links
// nothing of the node.

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "db/options.hpp"

namespace meshmq::db {

/// Client-supplied values go in `arguments` and are never interpreted as query text.
///
///              text                 arguments            names            fields
///   SQL        the statement        its parameters                        columns by name; none: all
///   Redis                           the command's words
///   MongoDB    the collection       values to select by  of those fields  what to return
///   LDAP       the base, escaped    the filter, escaped                   what to return, behind the DN
struct Query {
  std::string text{};
  std::vector<std::optional<std::string>> arguments{};  ///< nullopt: SQL's NULL
  std::vector<std::string> names{};
  std::vector<std::string> fields{};
  /// MongoDB: from this field on, numbers and booleans are returned too, as text.
  std::size_t scalars_from = SIZE_MAX;
  /// MongoDB: if set, the rows are the documents in this array of the first document that is found.
  std::string array{};
};

/// No value is NULL; arrays and attributes have several.
using Cell = std::vector<std::string>;
using Row = std::vector<Cell>;
using Rows = std::vector<Row>;
/// The cells of `fields`, in that order, from rows that have `columns`; NULL for a missing column.
inline Rows select_fields(Rows rows, const std::vector<std::string>& columns,
                          const std::vector<std::string>& fields) {
  if (fields.empty()) return rows;
  for (Row& row : rows) {
    Row selected;
    for (const std::string& field : fields) {
      const auto at = std::find(columns.begin(), columns.end(), field);
      selected.push_back(at == columns.end() ? Cell() : row[static_cast<std::size_t>(at - columns.begin())]);
    }
    row = std::move(selected);
  }
  return rows;
}
/// MongoDB's boolean, which no text of a document equals.
inline constexpr std::string_view bson_true = "\xFFtrue";

/// One record of a sink. The views outlive the call that gets them.
///
///              statement       values
///   SQL        the statement   its parameters
///   Redis                      the command's words
///   Kafka                      topic, key, value, timestamp, then the name and value of each header
///   MongoDB                    collection, the document as JSON, the default for its _id
struct Write {
  /// See rule::Outcome.
  enum class State : std::uint8_t { pending, written, rejected, overloaded, unavailable, failed };

  std::string_view statement{};
  std::span<const std::optional<std::string_view>> values{};
  std::string_view key{};  ///< the publisher's client id
  WallMillis created_at = 0;
  std::size_t index = 0;  ///< for the caller
  State state = State::pending;
  std::string error{};  ///< why it was not written

  void reject(std::string why) { fail_as(State::rejected, std::move(why)); }
  void fail_as(State how, std::string why) {
    state = how;
    error = std::move(why);
  }
};

/// The error of a write that the server has rolled back to resolve a deadlock.
inline constexpr Errc deadlock = Errc::limit_exceeded;
/// The error of Connection::write_rows() on a replica. The next connection tries the other servers first.
inline constexpr Errc read_only = Errc::already_exists;

/// The error of a write in which some row needs what is locked or down. The connection can still be used.
inline constexpr Errc partly_down = Errc::not_found;
/// The same for a write that exceeds a limit of the server. Fewer rows, or another server, may succeed.
inline constexpr Errc server_limit = Errc::io;

/// A TCP connection, with TLS if the options ask for it.
class Stream {
 public:
  virtual ~Stream() = default;
  /// At least one byte; the end of the connection is an error.
  virtual Result<std::size_t> read(std::span<char> into) = 0;
  virtual Result<void> write(std::string_view bytes) = 0;
  virtual int descriptor() const = 0;
};

/// What the connections of a pool have learned about its servers. Thread rule: any.
struct ServerHints {
  std::atomic<std::size_t> first = 0;  ///< the index of the server to try first
  /// A pooler may end a connection that begins a transaction block.
  std::atomic<std::chrono::steady_clock::time_point> no_transaction_blocks_until{};

  std::mutex inquiry;  ///< held during Connection::keep_waiting(), which may open a connection

  std::mutex mutex;  ///< guards what follows
  /// The replica set that the configured server belongs to.
  std::string group;
  std::vector<Server> members;
};

/// What the node does for a driver. Thread rule: the thread of the Connection, which it outlives.
class Network {
 public:
  using Step = std::function<Result<void>()>;
  using Attempt = std::function<Result<void>(const Server&, const std::string& address)>;
  /// See Connection::keep_waiting().
  using KeepWaiting = std::function<bool(Network& side, unsigned round)>;

  virtual ~Network() = default;
  /// Waits for poll()'s `events`. Fails with Errc::timed_out.
  virtual Result<void> wait(int descriptor, short events) = 0;
  virtual Duration time_left() const = 0;
  /// Runs `step` with an earlier deadline.
  virtual Result<void> within(Duration limit, const Step& step) = 0;
  /// Runs `step` with a new deadline. After that, time_left() is zero, but waits outside within() continue
  /// for as long as `keep_waiting` agrees.
  virtual Result<void> awaiting(Duration timeout, KeepWaiting keep_waiting, const Step& step) = 0;
  /// For a call that cannot be interrupted. Its thread is left behind at the deadline, so it must own its
  /// data.
  virtual Result<void> detached(std::function<void()> call) = 0;
  /// Tries the addresses of the servers in order until one succeeds, each with its share of the time.
  virtual Result<void> first_of(std::span<const Server> servers, const Attempt& attempt) = 0;
  virtual Result<std::unique_ptr<Stream>> dial(const Server& server, const std::string& address) = 0;
  /// For a library that blocks by itself: while the result lives, the socket is shut down when a wait()
  /// would fail. Costs a thread.
  [[nodiscard]] virtual std::shared_ptr<void> watch(int descriptor) = 0;
  /// Keeps a socket that a library has opened from dying unnoticed.
  virtual void keep_alive(int descriptor) = 0;
  virtual ServerHints& hints() = 0;
};

/// Errc::invalid_argument says that this client's values do not fit the query, and the database is well.
/// Errc::refused says that the server has answered one query with an error, which does not open the circuit
/// breaker. After any error but the first kind the connection is destroyed.
class Connection {
 public:
  Connection(const Options& options, Network& network) : options_(options), network_(network) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  virtual ~Connection() = default;

  /// Connects and logs in; called once.
  virtual Result<void> open() = 0;
  virtual Result<Rows> run(const Query& /*query*/) {
    return fail(Errc::unsupported, "not a database to query");
  }
  /// Writes the rows in order, and sets the state of those whose outcome it knows, also when it fails.
  /// Errc::invalid_argument: one of the rows that are still pending is bad, so the caller tries fewer.
  /// Errc::refused: one of them may be, and the connection can still be used to find out.
  /// Each call has its own timeout, and may succeed with only some of the rows.
  Result<void> write(std::span<Write> rows) {
    auto done = network_.awaiting(options_.timeout, std::bind_front(&Connection::keep_waiting, this),
                                  [&] { return write_rows(rows); });
    if (!done && done.error().code == read_only) {
      if (skipped_servers_ == 0) network_.hints().first = (server_index_ + 1) % options_.servers.size();
      done.error().code = options_.servers.size() > 1 ? Errc::unreachable : Errc::refused;
    }
    if (!done && is_overdue()) done.error().code = Errc::timed_out;
    return done;
  }
  /// Before open(): begins this many servers further down the list.
  void skip_servers(std::size_t count) { skipped_servers_ = count; }
  /// Later connections begin with the server of this one.
  void prefer_server() { network_.hints().first = server_index_; }
  /// After a deadlock: the next write waits for those of other nodes, if the server can arrange that.
  virtual void serialize_next_write() {}
  /// Whether the next writes are likely to meet rows that stay locked, and so should hardly wait for locks.
  void expect_locks(bool expected) { expects_locks_ = expected; }
  /// Has the server check a statement of a sink without running it.
  virtual Result<void> check(std::string_view /*statement*/) { return {}; }
  /// One round trip that changes nothing.
  virtual Result<void> ping() { return {}; }
  /// Whether a directory accepts this password for the entry.
  virtual Result<bool> accepts(const std::string& /*dn*/, const std::string& /*password*/) { return false; }

 protected:
  virtual Result<void> write_rows(std::span<Write> /*rows*/) { return fail(Errc::unsupported, "not a sink"); }
  /// Called each time a write has waited for another timeout, from round 0 on. Repeating a write that still
  /// runs would store it twice, so the driver cancels it or asks the server about it, through `side`. Returns
  /// whether an outcome is still to be expected. Under Network::watch(), it runs on that thread.
  virtual bool keep_waiting(Network& /*side*/, unsigned /*round*/) const { return false; }
  /// For keep_waiting() without Options::has_spare_connection, when a slow server looks like a dead one.
  bool waits_without_asking(unsigned round) const {
    return options_.timeout * round < std::chrono::minutes(1);
  }
  bool expects_locks() const { return expects_locks_; }
  bool is_overdue() const { return network_.time_left() == Duration(0); }

  /// Tries the configured servers, beginning with ServerHints::first.
  Result<void> connect_to_any(const Network::Attempt& attempt) {
    const std::size_t first =
        (network_.hints().first + skipped_servers_) % std::max<std::size_t>(options_.servers.size(), 1);
    std::vector<Server> servers = options_.servers;
    std::rotate(servers.begin(), servers.begin() + static_cast<std::ptrdiff_t>(first), servers.end());
    return network_.first_of(servers, [&](const Server& server, const std::string& address) {
      server_index_ = (first + static_cast<std::size_t>(&server - servers.data())) % servers.size();
      return attempt(server, address);
    });
  }

  const Options& options() const { return options_; }
  Network& network() const { return network_; }

 private:
  const Options& options_;
  Network& network_;
  std::size_t server_index_ = 0;
  std::size_t skipped_servers_ = 0;
  bool expects_locks_ = false;
};

/// Changes with the text of this file and of the options (src/db/CMakeLists.txt).
inline constexpr const char* boundary_version = MESHMQ_DRIVER_BOUNDARY;

/// What a library's function `meshmq_driver` returns.
struct Driver {
  const char* version;
  std::unique_ptr<Connection> (*make)(const Options&, Network&);
};

template <class Kind>
inline constexpr Driver driver_of{
    boundary_version, [](const Options& options, Network& network) -> std::unique_ptr<Connection> {
      return std::make_unique<Kind>(options, network);
    }};

/// The error of one Result as that of another.
template <class T>
tl::unexpected<Error> error_of(const Result<T>& result) {
  return tl::unexpected<Error>(result.error());
}

/// Whether an SQLSTATE is about the values of one client: two rows in a subquery, a name that is no number
/// as its column is, an exception of a procedure.
inline bool blames_values(std::string_view state) {
  return state.starts_with("21") || state.starts_with("22") || state.starts_with("45") ||
         state.starts_with("P0");
}

/// Ownership of a C library's object.
template <auto Free>
struct FreeWith {
  void operator()(auto* object) const { Free(object); }
};
template <class Object, auto Free>
using Owned = std::unique_ptr<Object, FreeWith<Free>>;

/// Prepares the client library. Called before any thread uses it.
extern "C" [[gnu::visibility("default")]] const Driver* meshmq_driver();

}  // namespace meshmq::db
