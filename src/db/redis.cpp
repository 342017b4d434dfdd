#include "db/redis.hpp"

#include <algorithm>
#include <boost/crc.hpp>
#include <charconv>
#include <map>
#include <set>

#include "db/resp.hpp"
#include "db/sentinels.hpp"
#include "db/warning_source.hpp"

namespace meshmq::db {

namespace {

constexpr unsigned slot_count = 16384;
constexpr int redirections_max = 5;
/// Sentinel promotes a replica no sooner than two ticks of its timer, about 100 ms, after a failover begins.
constexpr std::chrono::milliseconds sentinel_poll_interval{20};
constexpr std::chrono::milliseconds promotion_time_min{100};
/// Sentinel looks once a second whether its promotion has succeeded, and only then names the new master.
constexpr Duration announcement_time_max{3000};

std::size_t replicas_in(const Reply& role) {
  return role.items.size() > 2 ? role.items[2].items.size() : 0;
}

std::uint16_t short_number(std::string_view text) {
  std::uint16_t number = 0;
  std::from_chars(text.begin(), text.end(), number);
  return number;
}

Result<Rows> rows_of(const Reply& reply) {
  // A client's name may lead to a key that holds something else.
  if (reply.is_error("WRONGTYPE")) return fail(Errc::invalid_argument, reply.text);
  if (reply.is_error()) return fail(Errc::refused, reply.text);
  Row row;
  for (const Reply& item : reply.kind == Reply::Kind::array ? std::span(reply.items) : std::span(&reply, 1))
    row.push_back(item.kind == Reply::Kind::text ? Cell{item.text} : Cell{});
  return Rows{std::move(row)};
}

/// Other errors describe the server: OOM, READONLY, LOADING, NOPERM and the like.
bool blames_command(const Reply& reply) {
  if (reply.is_error("ERR max number of clients")) return false;
  return reply.is_error("ERR") || reply.is_error("WRONGTYPE") || reply.is_error("CROSSSLOT");
}

Errc refusal_of(const Reply& reply) {
  return reply.is_error("READONLY") || reply.is_error("MASTERDOWN") ? read_only : Errc::refused;
}

/// The server takes no writes for now, whatever they are.
bool is_transient(const Reply& reply) {
  constexpr const char* codes[] = {"OOM",        "BUSY ",       "LOADING", "MISCONF",
                                   "NOREPLICAS", "CLUSTERDOWN", "TRYAGAIN"};
  return std::ranges::any_of(codes, [&](const char* code) { return reply.is_error(code); });
}

class RedisConnection final : public Connection, public WarningSource {
 public:
  using Connection::Connection;

  Result<void> open() override {
    return connect_to_any([this](const Server& server, const std::string& address) {
      if (has_sentinels())
        return sentinels_.find_master(server, address)
            .and_then(std::bind_front(&RedisConnection::adopt, this));
      home_ = server;
      auto done = connect(server, address);
      return done && is_cluster() ? read_slots(server) : done;
    });
  }

  Result<Rows> run(const Query& query) override {
    RespClient::Command command;
    for (const auto& word : query.arguments) command.push_back(word.value_or(""));
    return call(command).and_then(rows_of);
  }

  std::string_view warning() const override {
    return failovers_are_hidden_ ? "a Sentinel denies SENTINEL MASTER, so a failover can lose records; allow "
                                   "+sentinel|master in its ACL"
                                 : "";
  }

  Result<void> ping() override {
    if (const auto reply = demand(home_, {"PING"}); !reply) return error_of(reply);
    return {};
  }

  Result<void> write_rows(std::span<Write> rows) override {
    if (auto current = check_master(sentinel_poll_interval, true); !current) return current;
    std::map<std::string, std::pair<Server, std::vector<Write*>>> by_server;
    const Server* last = nullptr;
    std::vector<Write*>* share = nullptr;
    for (Write& row : rows) {
      const Server& server = row.values.size() < 2 ? home_ : owner_of(row.values[1].value_or(""));
      if (std::exchange(last, &server) != &server)
        share = &by_server.try_emplace(server.text(), server, std::vector<Write*>()).first->second.second;
      share->push_back(&row);
    }
    for (const auto& [name, part] : by_server) {
      auto done = write_to(part.first, part.second);
      if (done) continue;
      // The other shards may be well.
      const bool is_shard_down = is_cluster() && done.error().code != Errc::refused;
      for (Write* row : part.second) {
        if (is_shard_down && row->state == Write::State::pending)
          row->fail_as(Write::State::unavailable, name + ": " + done.error().message);
      }
      return done;
    }
    return {};
  }

 private:
  /// Redis runs one command at a time, so it is still busy with the write, or with something before it, for
  /// as long as it does not answer a new connection. With other servers to turn to, failover comes first.
  bool keep_waiting(Network& side, unsigned round) const override {
    if (is_cluster() || !options().group.empty() || options().servers.size() > 1) return false;
    if (!options().has_spare_connection) return waits_without_asking(round);
    bool is_busy = false;
    const auto answered =
        side.first_of({&home_, 1}, [&](const Server& server, const std::string& address) -> Result<void> {
          auto stream = side.dial(server, address);
          if (!stream) return error_of(stream);
          RespClient probe(std::move(*stream));
          const auto reply = log_in(probe).and_then([&](const Reply&) { return probe.demand({"PING"}); });
          is_busy =
              !reply && (reply.error().code == Errc::timed_out || reply.error().message.starts_with("BUSY"));
          return reply.map([](const Reply&) {});
        });
    return !answered && is_busy;
  }

  bool is_cluster() const { return options().type == "cluster"; }
  bool has_sentinels() const { return !is_cluster() && !options().group.empty(); }
  bool is_redirect(const Reply& reply) const {
    return is_cluster() && (reply.is_error("MOVED ") || reply.is_error("ASK "));
  }

  Result<Reply> call(const RespClient::Command& command) {
    Server server = command.size() < 2 ? home_ : owner_of(command[1]);
    for (int i = 0; i < redirections_max; ++i) {
      const auto client = client_of(server);
      if (!client) return error_of(client);
      auto reply = (*client)->call(command);
      if (!reply) return reply;
      if (!is_redirect(*reply)) return await_replicas(server).map([&] { return std::move(*reply); });
      if (auto followed = follow(*reply, server); !followed) return error_of(followed);
    }
    return fail(Errc::unreachable, "too many redirects between the cluster's nodes");
  }

  /// One reply for each row. In a transaction, a server that runs out of memory refuses all commands rather
  /// than some, which keeps their order. A cluster has no transactions across slots.
  Result<std::vector<Reply>> pipeline(const Server& server, const std::vector<Write*>& rows) {
    const auto client = client_of(server);
    if (!client) return error_of(client);
    std::string commands = is_cluster() ? "" : "*1\r\n$5\r\nMULTI\r\n";
    for (const Write* row : rows) RespClient::encode(commands, row->values);
    if (!is_cluster()) commands += "*1\r\n$4\r\nEXEC\r\n";
    if (auto sent = (*client)->send(commands); !sent) return error_of(sent);
    std::vector<Reply> replies(rows.size() + (is_cluster() ? 0 : 2));
    for (Reply& reply : replies) {
      auto next = (*client)->receive();
      if (!next) return error_of(next);
      reply = std::move(*next);
    }
    if (is_cluster()) return replies;
    // Without the permission for MULTI, the commands have run one by one.
    if (replies.front().is_error()) return std::vector(replies.begin() + 1, replies.end() - 1);
    if (replies.back().items.size() == rows.size()) return std::move(replies.back().items);
    const auto cause =
        std::find_if(replies.begin(), replies.end(), [](const Reply& one) { return one.is_error(); });
    if (cause == replies.end()) return fail(Errc::malformed, "invalid response to EXEC");
    if (must_wait(*cause)) rows.front()->fail_as(Write::State::overloaded, cause->text);
    return fail(blames_command(*cause) ? Errc::invalid_argument : refusal_of(*cause), cause->text);
  }

  /// A read-only server is awaited too, unless there is another one to try.
  bool must_wait(const Reply& error) const {
    return is_transient(error) || (refusal_of(error) == read_only && options().servers.size() == 1);
  }

  Result<void> write_to(const Server& server, const std::vector<Write*>& rows) {
    // While replicas are missing, each attempt would store the rows once more. A failure ends the connection.
    if (options().wait_replicas != 0 && checked_replicas_.insert(server.text()).second) {
      if (auto present = await_replicas(server); !present) return present;
    }
    auto replies = pipeline(server, rows);
    if (!replies) return error_of(replies);
    if (auto confirmed = await_replicas(server); !confirmed) return confirmed;
    const auto moved = follow_hidden_failover();
    if (!moved) return error_of(moved);
    // The rows stay pending, so the caller writes them again, to the new master.
    if (*moved) return {};
    if (auto current = check_master(promotion_time_min, false); !current) return current;
    Result<void> result;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      Result<Reply> reply = std::move((*replies)[i]);
      if (result && is_redirect(*reply)) {
        RespClient::Command command;
        for (const auto& word : rows[i]->values) command.emplace_back(word.value_or(""));
        reply = call(command);
      }
      if (!reply) {
        result = error_of(reply);
      } else if (!reply->is_error()) {
        rows[i]->state = Write::State::written;
      } else if (blames_command(*reply)) {
        rows[i]->reject(reply->text);
      } else {
        if (must_wait(*reply))
          rows[i]->fail_as(is_cluster() ? Write::State::unavailable : Write::State::overloaded, reply->text);
        if (result) result = fail(refusal_of(*reply), reply->text);
      }
    }
    return result;
  }

  /// Waits in short steps, to notice a failover meanwhile.
  Result<void> await_replicas(const Server& server) {
    constexpr Duration step{200};
    const std::size_t wanted = options().wait_replicas;
    if (wanted == 0) return {};
    while (true) {
      const auto count = demand(server, {"WAIT", std::to_string(wanted), std::to_string(step.count())});
      if (!count) return fail(Errc::unreachable, count.error().message + " (wait_replicas)");
      if (short_number(count->text) >= wanted) return {};
      if (auto current = check_master(sentinel_poll_interval, false); !current) return current;
      if (network().time_left() < 2 * step)
        return fail(Errc::unreachable, "only " + count->text +
                                           " replicas confirm writes, and wait_replicas is " +
                                           std::to_string(wanted));
    }
  }

  Result<Reply> log_in(RespClient& client) const {
    return redis_log_in(client, options().username, options().password);
  }

  Result<void> connect(const Server& server, const std::string& address) {
    auto stream = network().dial(server, address);
    if (!stream) return error_of(stream);
    RespClient client(std::move(*stream));
    auto reply = log_in(client);
    if (reply && options().database != "0") reply = client.demand({"SELECT", options().database});
    // The kernel accepts connections for a server that hangs, which would later run every repetition.
    if (reply && options().user == "sink" && options().password.empty()) reply = client.call({"PING"});
    if (!reply) return error_of(reply);
    clients_.insert_or_assign(server.text(), std::move(client));
    return {};
  }

  Result<RespClient*> client_of(const Server& server) {
    if (!clients_.contains(server.text())) {
      const auto done = network().first_of({&server, 1}, std::bind_front(&RedisConnection::connect, this));
      if (!done) return error_of(done);
    }
    return &clients_.at(server.text());
  }

  Result<Reply> demand(const Server& server, const RespClient::Command& command) {
    const auto client = client_of(server);
    if (!client) return error_of(client);
    auto reply = (*client)->demand(command);
    // A reply that comes late must not be taken for that of the next command.
    if (!reply) clients_.erase(server.text());
    return reply;
  }

  /// A master accepts writes for seconds after Sentinel has replaced it, and then discards them. Asks the
  /// Sentinels if their last answer is older than `age_max`. `may_switch`: nothing has been written yet.
  Result<void> check_master(std::chrono::milliseconds age_max, bool may_switch) {
    if (!has_sentinels() || Sentinels::Clock::now() < polled_at_ + age_max) return {};
    polled_at_ = Sentinels::Clock::now();
    const std::optional<Sentinels::View> view = sentinels_.poll(home_);
    if (view) failovers_are_hidden_ = view->hides_failovers;
    if (!view || (!view->is_being_replaced && view->master.text() == home_.text())) return {};
    if (view->is_being_replaced || !may_switch)
      return fail(Errc::unreachable, "Sentinel is replacing the master " + home_.text());
    clients_.clear();
    return adopt(view->master).map_error([](const Error& error) {
      return Error{Errc::unreachable, error.message};
    });
  }

  /// Without SENTINEL MASTER, the first sign of a failover is that the master has lost a replica. Returns
  /// whether the Sentinels then name another master.
  Result<bool> follow_hidden_failover() {
    if (!failovers_are_hidden_) return false;
    const auto role = demand(home_, {"ROLE"});
    if (!role) return fail(Errc::unreachable, role.error().message);
    if (std::exchange(replicas_, replicas_in(*role)) <= replicas_in(*role)) return false;
    const std::string old_master = home_.text();
    const Duration step = promotion_time_min;
    const Duration reserve =
        std::max(network().time_left() - announcement_time_max, network().time_left() / 4);
    for (Duration waited{0}; waited < announcement_time_max && network().time_left() > reserve;
         waited += step) {
      if (const auto current = check_master({}, true); !current) return error_of(current);
      if (home_.text() != old_master) return true;
      // A wait without a descriptor is a pause that ends when the node stops.
      (void)network().within(step, [this] { return network().wait(-1, 0); });
    }
    return false;
  }

  Result<void> adopt(const Server& master) {
    home_ = master;
    const auto role = demand(home_, {"ROLE"});
    if (!role) return error_of(role);
    if (role->items.empty() || role->items[0].text != "master")
      return fail(Errc::unreachable, home_.text() + " is not the master");
    replicas_ = replicas_in(*role);
    return {};
  }

  Result<void> read_slots(const Server& server) {
    const auto ranges = demand(server, {"CLUSTER", "SLOTS"});
    if (!ranges) return error_of(ranges);
    owners_.clear();
    for (const Reply& range : ranges->items) {
      if (range.items.size() < 3 || range.items[2].items.size() < 2) continue;
      const std::vector<Reply>& master = range.items[2].items;
      owners_[short_number(range.items[1].text)] = {master[0].text.empty() ? server.host : master[0].text,
                                                    short_number(master[1].text)};
    }
    return {};
  }

  const Server& owner_of(std::string_view key) const {
    const auto owner = owners_.empty() ? owners_.end() : owners_.lower_bound(redis_slot(key));
    return owner == owners_.end() ? home_ : owner->second;
  }

  /// `MOVED 3999 10.0.0.7:6381` holds for good, `ASK ...` for the next command. No host means the same one.
  Result<void> follow(const Reply& redirection, Server& server) {
    const std::string place = redirection.text.substr(redirection.text.rfind(' ') + 1);
    const std::size_t colon = place.rfind(':');
    if (colon != 0) server.host = place.substr(0, colon);
    server.port = short_number(place.substr(colon + 1));
    if (redirection.is_error("MOVED")) return read_slots(server);
    if (const auto reply = demand(server, {"ASKING"}); !reply) return error_of(reply);
    return {};
  }

  Server home_;
  Sentinels sentinels_{options(), network()};
  Sentinels::Clock::time_point polled_at_{};
  bool failovers_are_hidden_ = false;
  std::size_t replicas_ = 0;                   ///< of the master, when it was last asked
  std::set<std::string> checked_replicas_;     ///< of these servers
  std::map<std::string, RespClient> clients_;  ///< by host:port
  std::map<unsigned, Server> owners_;          ///< by the last slot of a range
};

}  // namespace

const Driver& redis_driver() {
  return driver_of<RedisConnection>;
}

unsigned redis_slot(std::string_view key) {
  const std::size_t open = key.find('{');
  const std::size_t close = key.find('}', open);
  if (close != std::string_view::npos && close > open + 1) key = key.substr(open + 1, close - open - 1);
  boost::crc_xmodem_t crc;
  crc.process_bytes(key.data(), key.size());
  return crc.checksum() % slot_count;
}

}  // namespace meshmq::db
