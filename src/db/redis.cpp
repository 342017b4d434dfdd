#include "db/redis.hpp"

#include <boost/crc.hpp>
#include <charconv>
#include <map>

#include "db/resp.hpp"

namespace meshmq::db {

namespace {

constexpr unsigned slot_count = 16384;
constexpr int redirections_max = 5;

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

class RedisConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    return network().first_of(options().servers, [this](const Server& server, const std::string& address) {
      if (!is_cluster() && !options().group.empty()) return ask_sentinel(server, address);
      home_ = server;
      auto done = connect(server, address);
      return done && is_cluster() ? read_slots(server) : done;
    });
  }

  Result<Rows> run(const Query& query) override {
    RespClient::Command command;
    for (const auto& word : query.arguments) command.push_back(word.value_or(""));
    Server server = owner_of(command);
    for (int i = 0; i < redirections_max; ++i) {
      const auto client = client_of(server);
      if (!client) return error_of(client);
      const auto reply = (*client)->call(command);
      if (!reply) return error_of(reply);
      if (!is_cluster() || !(reply->is_error("MOVED ") || reply->is_error("ASK "))) return rows_of(*reply);
      if (auto followed = follow(*reply, server); !followed) return error_of(followed);
    }
    return fail(Errc::unreachable, "too many redirects between the cluster's nodes");
  }

 private:
  bool is_cluster() const { return options().type == "cluster"; }

  static Result<Reply> log_in(RespClient& client, const std::string& username, const std::string& password) {
    if (password.empty()) return Reply{};
    return username.empty() ? client.demand({"AUTH", password}) : client.demand({"AUTH", username, password});
  }
  Result<Reply> log_in(RespClient& client) const {
    return log_in(client, options().username, options().password);
  }

  Result<void> connect(const Server& server, const std::string& address) {
    auto stream = network().dial(server, address);
    if (!stream) return error_of(stream);
    RespClient client(std::move(*stream));
    auto reply = log_in(client);
    if (reply && options().database != "0") reply = client.demand({"SELECT", options().database});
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

  /// Sentinel closes the connections of a master that it demotes, which brings them here again.
  Result<void> ask_sentinel(const Server& server, const std::string& address) {
    auto stream = network().dial(server, address);
    if (!stream) return error_of(stream);
    RespClient sentinel(std::move(*stream));
    if (const auto own = log_in(sentinel, options().sentinel_username, options().sentinel_password); !own)
      return fail(own.error().code, own.error().message + " (" + options().key("sentinel_password") + ")");
    const RespClient::Command question{"SENTINEL", "get-master-addr-by-name", options().group};
    auto master = sentinel.demand(question);
    if (!master && master.error().message.starts_with("NOAUTH") && log_in(sentinel))
      master = sentinel.demand(question);
    if (!master) return error_of(master);
    if (master->items.size() != 2)
      return fail(Errc::not_found,
                  "unknown master " + options().group + " (" + options().key("sentinel") + ")");
    home_ = {master->items[0].text, short_number(master->items[1].text)};
    const auto role = demand(home_, {"ROLE"});
    if (!role) return error_of(role);
    if (role->items.empty() || role->items[0].text != "master")
      return fail(Errc::unreachable, home_.text() + " is not the master");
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

  const Server& owner_of(const RespClient::Command& command) const {
    const auto owner = command.size() < 2 ? owners_.end() : owners_.lower_bound(redis_slot(command[1]));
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
