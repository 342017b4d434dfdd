// Keys of the authentication databases. Their TLS keys are in backend_schema.cpp.

#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

constexpr Range question_time = {1, 300'000};

constexpr Key database_key(std::string_view key, Type type, std::string_view fallback, std::string_view help,
                           Range range = {}, std::string_view words = {}) {
  return {key, type, at_once, fallback, help, backend_setting, range, words};
}

constexpr Key database_table[] = {
    database_key("auth.pgsql.server", Type::text, "127.0.0.1:5432",
                 "Database servers, as a comma-separated list of host:port"),
    database_key("auth.mysql.server", Type::text, "127.0.0.1:3306",
                 "Database servers, as a comma-separated list of host:port"),
    database_key("auth.redis.server", Type::text, "127.0.0.1:6379",
                 "Database servers, as a comma-separated list of host:port"),
    database_key("auth.mongo.server", Type::text, "127.0.0.1:27017",
                 "Database servers, as a comma-separated list of host:port"),
    database_key("auth.ldap.servers", Type::text, "127.0.0.1",
                 "Database servers, as a comma-separated list of host:port"),
    database_key("auth.{pgsql,mysql,redis,mongo}.username", Type::text, "",
                 "Username for connecting to the database"),
    keeping_logins(secret_key(database_key("auth.{pgsql,mysql,redis,mongo}.password", Type::text, "",
                                           "Password for connecting to the database"))),
    database_key("auth.pgsql.database", Type::text, "", "Database that contains the users and ACL rules"),
    database_key("auth.{mysql,mongo}.database", Type::text, "mqtt",
                 "Database that contains the users and ACL rules"),
    database_key("auth.redis.database", Type::integer, "0", "Database that contains the users and ACL rules",
                 {0, INT32_MAX}),
    keeping_logins(database_key("auth.{pgsql,mysql,redis,ldap,mongo}.pool", Type::integer, "8",
                                "Number of connections to the database; each runs one query at a time",
                                {1, 1024})),
    keeping_logins(database_key("auth.{pgsql,mysql,redis,mongo}.query_timeout", Type::duration_or_integer,
                                "5s", "Timeout for one database query, including the time to connect",
                                question_time)),
    keeping_logins(database_key("auth.{pgsql,mysql,redis,ldap,mongo}.ssl", Type::word, "off",
                                "Require TLS for connections to the database", {}, "on off true false")),
    database_key("auth.{pgsql,mysql,ldap,mongo}.exact_names", Type::flag, "on",
                 "Reject a login whose name differs from the stored one, such as in case or trailing spaces"),
    database_key(
        "auth.{pgsql,mysql,mongo}.result_format", Type::word, "positional",
        "How query results are read. positional: as in EMQ X 4; named: by column name, and the "
        "first matching ACL rule decides; go_auth: queries, results and hashes as in mosquitto-go-auth",
        {}, "positional named go_auth"),
    database_key("auth.redis.result_format", Type::word, "positional",
                 "How query results are read. positional: as in EMQ X 4; named: by column name, and the "
                 "first matching ACL rule decides",
                 {}, "positional named"),
    keeping_logins(database_key("auth.pgsql.ssl.tls_versions", Type::text, "",
                                "TLS versions for connections to the database; if unset, tlsv1.3,tlsv1.2")),
    database_key("auth.{pgsql,mysql,redis,mongo.auth_query}.password_hash", Type::text, "",
                 "Format of the stored password hashes: plain, md5, sha, sha256, sha512, bcrypt, "
                 "`salt,sha256`, `sha256,salt`, `pbkdf2,sha256,1000,20`"),

    database_key("auth.{pgsql,mysql}.auth_query", Type::text, "",
                 "SQL query that returns a client's password hash and, optionally, its salt"),
    database_key("auth.{pgsql,mysql}.super_query", Type::text, "",
                 "SQL query that returns whether a client is a superuser"),
    keeping_logins(
        database_key("auth.{pgsql,mysql}.acl_query", Type::text, "",
                     "SQL query that returns a client's ACL rules as the columns allow, ipaddr, username, "
                     "clientid, access and topic")),

    database_key("auth.redis.type", Type::word, "single", "Deployment topology of the database servers", {},
                 "single sentinel cluster"),
    database_key("auth.redis.sentinel", Type::text, "",
                 "Redis Sentinel master name; if set, auth.redis.server lists the Sentinels"),
    keeping_logins(database_key("auth.redis.sentinel_username", Type::text, "",
                                "Username for the Redis Sentinels; if unset, their default user")),
    keeping_logins(secret_key(database_key(
        "auth.redis.sentinel_password", Type::text, "",
        "Password for the Redis Sentinels; if unset, the master's credentials are used if required"))),
    database_key("auth.redis.auth_cmd", Type::text, "",
                 "Redis command that returns a client's password hash and, optionally, its salt"),
    database_key("auth.redis.super_cmd", Type::text, "", "Redis command that returns 1 for a superuser"),
    keeping_logins(
        database_key("auth.redis.acl_cmd", Type::text, "",
                     "Redis command that returns a client's topic filters, each with its access level")),

    database_key("auth.ldap.port", Type::integer, "389", "Port for LDAP servers listed without one",
                 {1, 65535}),
    keeping_logins(database_key("auth.ldap.timeout", Type::duration_or_integer, "30s",
                                "Timeout for one database query, including the time to connect",
                                question_time)),
    database_key("auth.ldap.bind_dn", Type::text, "cn=root,dc=emqx,dc=io",
                 "DN that the node binds as to search the LDAP directory"),
    keeping_logins(secret_key(
        database_key("auth.ldap.bind_password", Type::text, "public", "Password for auth.ldap.bind_dn"))),
    database_key("auth.ldap.device_dn", Type::text, "ou=device,dc=emqx,dc=io",
                 "DN of the LDAP subtree that contains the users"),
    database_key("auth.ldap.custom_base_dn", Type::text, "${username_attr}=${user},${device_dn}",
                 "Base DN of the LDAP search for a user"),
    database_key("auth.ldap.match_objectclass", Type::text, "mqttUser",
                 "LDAP object class of users; used when no filters are configured"),
    database_key("auth.ldap.username.attributetype", Type::text, "uid",
                 "LDAP attribute that contains the username"),
    database_key("auth.ldap.password.attributetype", Type::text, "userPassword",
                 "LDAP attribute that contains the password hash"),
    database_key("auth.ldap.bind_as_user", Type::boolean, "false",
                 "Verify passwords by binding to the LDAP server as the user"),
    database_key("auth.ldap.filters.*.key", Type::text, "",
                 "Attribute that this LDAP search filter compares"),
    database_key("auth.ldap.filters.*.value", Type::text, "", "Value that this LDAP search filter requires"),
    database_key("auth.ldap.filters.*.op", Type::word, "",
                 "Operator that combines the next LDAP search filter with the preceding ones", {}, "and or"),

    database_key("auth.mongo.type", Type::word, "single", "Deployment topology of the database servers", {},
                 "single unknown sharded rs"),
    database_key("auth.mongo.rs_set_name", Type::text, "mqtt", "Name of the MongoDB replica set"),
    database_key("auth.mongo.auth_source", Type::text, "mqtt",
                 "MongoDB authentication database (authSource) of the node's user"),
    database_key("auth.mongo.r_mode", Type::word, "master",
                 "MongoDB read mode; slave_ok also reads from secondaries", {}, "master slave_ok undef"),
    keeping_logins(database_key("auth.mongo.topology.connect_timeout_ms", Type::integer, "20000",
                                "Timeout for connecting to one MongoDB server, in milliseconds",
                                question_time)),
    keeping_logins(database_key("auth.mongo.topology.heartbeat_frequency_ms", Type::integer, "60000",
                                "Interval between checks of the MongoDB servers' roles, in milliseconds",
                                {500, INT32_MAX})),
    keeping_logins(database_key(
        "auth.mongo.topology.local_threshold_ms", Type::integer, "15",
        "Latency window for selecting a MongoDB server to read from, in milliseconds above the fastest",
        {0, INT32_MAX})),
    database_key("auth.mongo.{auth_query,super_query}.collection", Type::text, "mqtt_user",
                 "MongoDB collection that this query searches"),
    keeping_logins(database_key("auth.mongo.acl_query.collection", Type::text, "mqtt_user",
                                "MongoDB collection that this query searches")),
    database_key("auth.mongo.{auth_query,super_query}.selector", Type::text, "",
                 "Selector of this MongoDB query, such as `username=%u`; if unset, the query is not run"),
    keeping_logins(database_key(
        "auth.mongo.acl_query.selector", Type::text, "",
        "Selector of this MongoDB query, such as `username=%u`; if unset, the query is not run")),
    keeping_logins(
        database_key("auth.mongo.acl_query.selector.*", Type::text, "",
                     "Additional selector for the MongoDB ACL query; documents that match it also apply")),
    database_key("auth.mongo.auth_query.password_field", Type::text, "password",
                 "Document field that contains the password hash, or two fields as `password,salt`"),
    database_key("auth.mongo.super_query.super_field", Type::text, "is_superuser",
                 "Document field that is true for a superuser"),

    database_key("auth.mongo.login", Type::text, "", "Legacy alias of auth.mongo.username"),
    database_key("auth.{pgsql.ssl_opts,mongo.ssl_opts,redis}.certfile", Type::text, "",
                 "Legacy alias of the backend's corresponding `ssl.` key"),
    keeping_logins(database_key("auth.pgsql.ssl_opts.{cacertfile,keyfile,tls_versions}", Type::text, "",
                                "Legacy alias of the backend's corresponding `ssl.` key")),
    keeping_logins(database_key("auth.mongo.ssl_opts.{cacertfile,keyfile}", Type::text, "",
                                "Legacy alias of the backend's corresponding `ssl.` key")),
    keeping_logins(database_key("auth.{mysql.ssl.cafile,redis.cafile,redis.keyfile}", Type::text, "",
                                "Legacy alias of the backend's corresponding `ssl.` key")),
};

}  // namespace

std::span<const Key> database_keys() {
  return database_table;
}

}  // namespace meshmq::config
