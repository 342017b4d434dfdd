// The driver of MongoDB, on libmongoc.

#include <mongoc/mongoc.h>

#include "db/driver.hpp"
#include "drivers/mongo_stream.hpp"

namespace meshmq::db {

namespace {

using Document = Owned<_bson_t, bson_destroy>;  // bson_t has an attribute that templates drop
using Uri = Owned<mongoc_uri_t, mongoc_uri_destroy>;

/// `scalars`: see Query::scalars_from.
void add_values(const bson_iter_t& field, bool scalars, Cell& cell) {
  std::uint32_t size = 0;
  bson_iter_t item;
  if (BSON_ITER_HOLDS_UTF8(&field)) {
    const char* text = bson_iter_utf8(&field, &size);
    cell.emplace_back(text, size);
  } else if (BSON_ITER_HOLDS_BINARY(&field)) {
    const std::uint8_t* bytes = nullptr;
    bson_iter_binary(&field, nullptr, &size, &bytes);
    cell.emplace_back(bytes, bytes + size);
  } else if (scalars && BSON_ITER_HOLDS_NUMBER(&field)) {
    cell.push_back(std::to_string(bson_iter_as_int64(&field)));
  } else if (scalars && BSON_ITER_HOLDS_BOOL(&field)) {
    cell.emplace_back(bson_iter_bool(&field) ? "true" : "false");
  } else if (BSON_ITER_HOLDS_BOOL(&field)) {
    if (bson_iter_bool(&field)) cell.emplace_back(bson_true);
  } else if (BSON_ITER_HOLDS_ARRAY(&field) && bson_iter_recurse(&field, &item)) {
    while (bson_iter_next(&item)) {
      if (BSON_ITER_HOLDS_UTF8(&item) || (scalars && BSON_ITER_HOLDS_NUMBER(&item)))
        add_values(item, scalars, cell);
    }
  }
}

Row row_of(const bson_t* document, const Query& query) {
  Row row;
  for (const std::string& path : query.fields) {
    Cell& cell = row.emplace_back();
    bson_iter_t top;
    bson_iter_t field;
    if (bson_iter_init(&top, document) && bson_iter_find_descendant(&top, path.c_str(), &field))
      add_values(field, row.size() > query.scalars_from, cell);
  }
  return row;
}

Result<Document> selector_of(const Query& query) {
  Document selector(bson_new());
  for (std::size_t i = 0; i < query.names.size(); ++i) {
    const std::string& value = *query.arguments.at(i);
    if (!bson_utf8_validate(value.data(), value.size(), true))
      return fail(Errc::invalid_argument, "a value is not UTF-8");
    bson_append_utf8(selector.get(), query.names[i].c_str(), -1, value.data(),
                     static_cast<int>(value.size()));
  }
  return selector;
}

Uri uri_of(const Options& options) {
  std::string text = "mongodb://";
  for (const Server& server : options.servers) text += server.text() + ",";
  text.back() = '/';
  // The pool tries again on a new connection, which does not wait out the library's pauses between scans.
  text += "?appname=meshmq&retryReads=false&connectTimeoutMS=300000";
  text += "&heartbeatFrequencyMS=" + std::to_string(options.mongo.heartbeat.count());
  text += "&localThresholdMS=" + std::to_string(options.mongo.local_threshold.count());
  if (options.mongo.secondary_ok) text += "&readPreference=secondaryPreferred";
  const bool direct = options.type == "single" && options.servers.size() == 1;
  text += direct ? "&directConnection=true" : "&directConnection=false";
  Uri uri(mongoc_uri_new_with_error(text.c_str(), nullptr));
  if (uri && options.type == "rs")
    mongoc_uri_set_option_as_utf8(uri.get(), MONGOC_URI_REPLICASET, options.group.c_str());
  if (uri && !options.username.empty()) {
    mongoc_uri_set_username(uri.get(), options.username.c_str());
    mongoc_uri_set_password(uri.get(), options.password.c_str());
    mongoc_uri_set_auth_source(uri.get(), options.mongo.auth_source.c_str());
  }
  return uri;
}

class MongoConnection final : public Connection {
 public:
  using Connection::Connection;

  Result<void> open() override {
    const Uri uri = uri_of(options());
    if (uri) client_.reset(mongoc_client_new_from_uri(uri.get()));
    if (!client_) return fail(Errc::refused, "auth.mongo.server is not a valid list of hosts");
    const Duration share = options().type == "single" ? options().timeout : options().timeout / 4;
    transport_.greeting_time = std::min(share, options().mongo.connect_timeout);
    mongoc_client_set_stream_initiator(client_.get(), MongoStream::dial, &transport_);
    const Document ping(BCON_NEW("ping", BCON_INT32(1)));
    const mongoc_read_prefs_t* whom = mongoc_client_get_read_prefs(client_.get());
    bson_error_t error;
    if (mongoc_client_command_simple(client_.get(), "admin", ping.get(), whom, nullptr, &error)) return {};
    return failure(error);
  }

  Result<Rows> run(const Query& query) override {
    const auto selector = selector_of(query);
    if (!selector) return error_of(selector);
    transport_.last_error.clear();
    const Owned<mongoc_collection_t, mongoc_collection_destroy> collection(
        mongoc_client_get_collection(client_.get(), options().database.c_str(), query.text.c_str()));
    // The server would run an abandoned query to its end.
    const Document limit(BCON_NEW("maxTimeMS", BCON_INT64(network().time_left().count() + 1)));
    const Owned<mongoc_cursor_t, mongoc_cursor_destroy> cursor(
        mongoc_collection_find_with_opts(collection.get(), selector->get(), limit.get(), nullptr));
    Rows rows;
    for (const bson_t* document = nullptr; mongoc_cursor_next(cursor.get(), &document);)
      rows.push_back(row_of(document, query));
    bson_error_t error;
    if (!mongoc_cursor_error(cursor.get(), &error)) return rows;
    if (error.domain == MONGOC_ERROR_QUERY) return fail(Errc::refused, error.message);
    return failure(error);
  }

 private:
  tl::unexpected<Error> failure(const bson_error_t& error) const {
    const std::string& cause = transport_.last_error;
    return fail(Errc::unreachable, error.message + (cause.empty() ? "" : " (" + cause + ")"));
  }

  MongoTransport transport_{network()};
  Owned<mongoc_client_t, mongoc_client_destroy> client_;
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  mongoc_log_set_handler(nullptr, nullptr);
  mongoc_init();
  return &driver_of<MongoConnection>;
}

}  // namespace meshmq::db
