#pragma once
// How a driver reaches its database.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace meshmq::db {

struct Server {
  std::string host;
  std::uint16_t port = 0;

  std::string text() const {
    return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + std::to_string(port);
  }
};

struct TlsOptions {
  bool on = false;
  bool verify = false;
  std::string cacertfile;
  std::string certfile;
  std::string keyfile;
  std::string server_name;  ///< .server_name_indication
  std::string versions;

  bool checks_name() const { return verify && server_name != "disable"; }
  /// The name that the server's certificate must have.
  const std::string& name_of(const Server& server) const {
    return server_name.empty() || server_name == "disable" ? server.host : server_name;
  }
};

struct MongoOptions {
  std::string auth_source;
  bool secondary_ok = false;
  Duration connect_timeout{};
  Duration heartbeat{};
  Duration local_threshold{};
  std::string write_concern{};
  bool srv_record = false;
};

struct Options {
  std::string name;           ///< as the keys have it: `pgsql`
  std::string user = "auth";  ///< `auth` or `sink`
  std::vector<Server> servers;
  std::string type;   ///< of Redis and MongoDB
  std::string group;  ///< Sentinel's master, MongoDB's replica set
  std::string username;
  std::string password;
  std::string sentinel_username;
  std::string sentinel_password;
  std::string database;
  std::size_t pool = 1;
  bool has_spare_connection = true;  ///< besides `pool`, to ask the server about a late write
  bool tries_other_servers =
      false;                      ///< `servers` are alternatives, for writes that one of them keeps refusing
  std::size_t wait_replicas = 0;  ///< of Redis
  Duration timeout{};
  TlsOptions tls;
  MongoOptions mongo;
  std::vector<std::pair<std::string, std::string>> properties;  ///< of librdkafka

  /// The name of a setting, for messages.
  std::string key(const std::string& last) const {
    return user == "auth" ? "auth." + name + "." + last : last;
  }
};

}  // namespace meshmq::db
