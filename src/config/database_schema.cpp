// Keys of the databases in which clients are looked up. Those of TLS stand in backend_schema.cpp.

#include "config/schema.hpp"

namespace meshmq::config {

namespace {

constexpr Range question_time = {1, 300'000};

constexpr Key database_key(std::string_view key, Type type, std::string_view fallback, std::string_view help,
                           Range range = {}, std::string_view words = {}) {
  return {key, type, restart, fallback, help, backend_setting, range, words};
}

constexpr Key database_table[] = {
    database_key("auth.pgsql.server", Type::text, "127.0.0.1:5432", "Servers as host:port, with commas"),
    database_key("auth.mysql.server", Type::text, "127.0.0.1:3306", "Servers as host:port, with commas"),
    database_key("auth.redis.server", Type::text, "127.0.0.1:6379", "Servers as host:port, with commas"),
    database_key("auth.mongo.server", Type::text, "127.0.0.1:27017", "Servers as host:port, with commas"),
    database_key("auth.ldap.servers", Type::text, "127.0.0.1", "Servers as host:port, with commas"),
    database_key("auth.{pgsql,mysql,redis,mongo}.username", Type::text, "",
                 "Name with which the node logs in to the database"),
    database_key("auth.{pgsql,mysql,redis,mongo}.password", Type::text, "",
                 "Password with which the node logs in to the database"),
    database_key("auth.pgsql.database", Type::text, "", "Database that holds users and rules"),
    database_key("auth.{mysql,mongo}.database", Type::text, "mqtt", "Database that holds users and rules"),
    database_key("auth.redis.database", Type::integer, "0", "Database that holds users and rules",
                 {0, INT32_MAX}),
    database_key("auth.{pgsql,mysql,redis,ldap,mongo}.pool", Type::integer, "8",
                 "Connections to the database, each with one question at a time", {1, 1024}),
    database_key("auth.{pgsql,mysql,redis,mongo}.query_timeout", Type::duration_or_integer, "5s",
                 "Longest time for one question, connecting included", question_time),
    database_key("auth.{pgsql,mysql,redis,ldap,mongo}.ssl", Type::word, "off",
                 "Whether the database is reached by TLS, and never without", {}, "on off true false"),
    database_key("auth.pgsql.ssl.tls_versions", Type::text, "",
                 "Versions of TLS towards the database; not set: tlsv1.3,tlsv1.2"),
    database_key("auth.{pgsql,mysql,redis,mongo.auth_query}.password_hash", Type::text, "",
                 "How passwords are stored: plain, md5, sha, sha256, sha512, bcrypt, `salt,sha256`, "
                 "`sha256,salt`, `pbkdf2,sha256,1000,20`"),

    database_key("auth.{pgsql,mysql}.auth_query", Type::text, "",
                 "Statement that selects a client's password, then its salt"),
    database_key("auth.{pgsql,mysql}.super_query", Type::text, "",
                 "Statement that selects whether a client is a superuser"),
    database_key("auth.{pgsql,mysql}.acl_query", Type::text, "",
                 "Statement that selects allow, ipaddr, username, clientid, access and topic of rules"),

    database_key("auth.redis.type", Type::word, "single", "How the servers work together", {},
                 "single sentinel cluster"),
    database_key("auth.redis.sentinel", Type::text, "",
                 "Name of the master; if set, the servers are Sentinels"),
    database_key("auth.redis.auth_cmd", Type::text, "",
                 "Command that returns a client's password, then its salt"),
    database_key("auth.redis.super_cmd", Type::text, "", "Command that returns 1 for a superuser"),
    database_key("auth.redis.acl_cmd", Type::text, "",
                 "Command that returns a client's topic filters, each with its access"),

    database_key("auth.ldap.port", Type::integer, "389", "Port of servers that name none", {1, 65535}),
    database_key("auth.ldap.timeout", Type::duration_or_integer, "30s",
                 "Longest time for one question, connecting included", question_time),
    database_key("auth.ldap.bind_dn", Type::text, "cn=root,dc=emqx,dc=io",
                 "Entry as which the node searches"),
    database_key("auth.ldap.bind_password", Type::text, "public", "Password of auth.ldap.bind_dn"),
    database_key("auth.ldap.device_dn", Type::text, "ou=device,dc=emqx,dc=io",
                 "Entry below which the users are"),
    database_key("auth.ldap.custom_base_dn", Type::text, "${username_attr}=${user},${device_dn}",
                 "Where the search for a user begins"),
    database_key("auth.ldap.match_objectclass", Type::text, "mqttUser",
                 "Object class of users, if there are no filters"),
    database_key("auth.ldap.username.attributetype", Type::text, "uid", "Attribute that holds the user name"),
    database_key("auth.ldap.password.attributetype", Type::text, "userPassword",
                 "Attribute that holds the password's hash"),
    database_key("auth.ldap.bind_as_user", Type::boolean, "false",
                 "Whether the directory checks the password, by a bind as the user"),
    database_key("auth.ldap.filters.*.key", Type::text, "", "Attribute that the search compares"),
    database_key("auth.ldap.filters.*.value", Type::text, "", "Value that the attribute must have"),
    database_key("auth.ldap.filters.*.op", Type::word, "", "How the next filter is joined to those before it",
                 {}, "and or"),

    database_key("auth.mongo.type", Type::word, "single", "How the servers work together", {},
                 "single unknown sharded rs"),
    database_key("auth.mongo.rs_set_name", Type::text, "mqtt", "Name of the replica set"),
    database_key("auth.mongo.auth_source", Type::text, "mqtt", "Database that knows the node's login"),
    database_key("auth.mongo.r_mode", Type::word, "master", "Whether secondaries are read too", {},
                 "master slave_ok undef"),
    database_key("auth.mongo.topology.connect_timeout_ms", Type::integer, "20000",
                 "Milliseconds for connecting to one server", question_time),
    database_key("auth.mongo.topology.heartbeat_frequency_ms", Type::integer, "60000",
                 "Milliseconds after which the servers are asked for their roles again", {500, INT32_MAX}),
    database_key("auth.mongo.topology.local_threshold_ms", Type::integer, "15",
                 "Milliseconds by which a server that is read may be slower than the fastest",
                 {0, INT32_MAX}),
    database_key("auth.mongo.{auth_query,super_query,acl_query}.collection", Type::text, "mqtt_user",
                 "Collection that is searched"),
    database_key("auth.mongo.{auth_query,super_query,acl_query}.selector", Type::text, "",
                 "Fields that a document must have, as `username=%u`; not set: no question"),
    database_key("auth.mongo.acl_query.selector.*", Type::text, "",
                 "One more selector, whose documents count too"),
    database_key("auth.mongo.auth_query.password_field", Type::text, "password",
                 "Field of the password, or `password,salt`"),
    database_key("auth.mongo.super_query.super_field", Type::text, "is_superuser",
                 "Field that is true for a superuser"),

    database_key("auth.mongo.login", Type::text, "", "Older spelling of auth.mongo.username"),
    database_key("auth.pgsql.ssl_opts.{cacertfile,certfile,keyfile,tls_versions}", Type::text, "",
                 "Older spelling of the key below `ssl.`"),
    database_key("auth.mongo.ssl_opts.{cacertfile,certfile,keyfile}", Type::text, "",
                 "Older spelling of the key below `ssl.`"),
    database_key("auth.{mysql.ssl.cafile,redis.cafile,redis.certfile,redis.keyfile}", Type::text, "",
                 "Older spelling of the key below `ssl.`"),
};

}  // namespace

std::span<const Key> database_keys() {
  return database_table;
}

}  // namespace meshmq::config
