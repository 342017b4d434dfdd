// The driver of MongoDB, on libmongoc.

#include <bson/bson.h>
#include <mongoc/mongoc.h>

#include <charconv>
#include <map>

#include "db/driver.hpp"
#include "destinations/mongo/driver_stream.hpp"
#include "destinations/mongo/record.hpp"

namespace meshmq::db {

namespace {

// Converts the document of a record to BSON.
using Document = Owned<_bson_t, bson_destroy>;  // bson_t has an attribute that templates drop

Document without_literal_markers(bson_iter_t& field) {
  Document copy(bson_new());
  for (bool first = true; bson_iter_next(&field); first = false) {
    const char* const name = bson_iter_key(&field);
    if (bson_iter_t inner; bson_iter_recurse(&field, &inner)) {
      const auto append = BSON_ITER_HOLDS_ARRAY(&field) ? bson_append_array : bson_append_document;
      append(copy.get(), name, -1, without_literal_markers(inner).get());
    } else if (!first || name != rule::mongo_literal_marker) {
      bson_append_iter(copy.get(), name, -1, &field);
    }
  }
  return copy;
}

/// bson_new_from_json() would accept an array, and ignore what follows the first object.
Result<Document> document_of(std::string_view json) {
  constexpr std::size_t document_bytes_max = (16 << 20) - 64;
  const std::size_t start = json.find_first_not_of(" \t\r\n");
  if (start == json.npos || json[start] != '{') return fail(Errc::malformed, "expected a JSON object");
  json = json.substr(0, json.find_last_not_of(std::string_view(" \t\r\n\0", 5)) + 1);
  const Owned<bson_json_reader_t, bson_json_reader_destroy> reader(bson_json_data_reader_new(true, 0));
  bson_json_data_reader_ingest(reader.get(), reinterpret_cast<const std::uint8_t*>(json.data()), json.size());
  Document document(bson_new());
  bson_error_t error{0, 0, "incomplete JSON"};
  if (bson_json_reader_read(reader.get(), document.get(), &error) != 1)
    return fail(Errc::malformed, error.message);
  if (document->len > document_bytes_max) return fail(Errc::malformed, "it exceeds 16 MB");
  const Document further(bson_new());
  if (bson_json_reader_read(reader.get(), further.get(), &error) != 0)
    return fail(Errc::malformed, "text follows the JSON object");
  bson_iter_t top;
  if (json.find(rule::mongo_literal_marker) != json.npos && bson_iter_init(&top, document.get()))
    return without_literal_markers(top);
  return document;
}

using Client = Owned<mongoc_client_t, mongoc_client_destroy>;
using Cursor = Owned<mongoc_cursor_t, mongoc_cursor_destroy>;
using Session = Owned<mongoc_client_session_t, mongoc_client_session_destroy>;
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

Rows rows_in_array(const bson_t* document, const Query& query) {
  Rows rows;
  bson_iter_t field;
  bson_iter_t item;
  if (!bson_iter_init_find(&field, document, query.array.c_str()) || !BSON_ITER_HOLDS_ARRAY(&field) ||
      !bson_iter_recurse(&field, &item))
    return rows;
  while (bson_iter_next(&item)) {
    std::uint32_t size = 0;
    const std::uint8_t* bytes = nullptr;
    bson_iter_document(&item, &size, &bytes);
    bson_t inner;
    if (bytes != nullptr && bson_init_static(&inner, bytes, size)) rows.push_back(row_of(&inner, query));
  }
  return rows;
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

bool is_direct(const Options& options) {
  return options.type == "single" && options.servers.size() == 1 && !options.mongo.srv_record;
}

std::vector<Server> servers_of(const Cell& addresses) {
  std::vector<Server> servers;
  for (const std::string& address : addresses) {
    const Uri uri(mongoc_uri_new_with_error(("mongodb://" + address).c_str(), nullptr));
    if (const auto* host = uri ? mongoc_uri_get_hosts(uri.get()) : nullptr)
      servers.push_back({host->host, host->port});
  }
  return servers;
}

Uri uri_of(const Options& options) {
  const bool srv = options.mongo.srv_record;
  std::string text = srv ? "mongodb+srv://" : "mongodb://";
  for (const Server& server : options.servers) text += (srv ? server.host : server.text()) + ",";
  text.back() = '/';
  // The pool tries again on a new connection, which does not wait out the library's pauses between scans.
  text += "?appname=meshmq&retryReads=false&connectTimeoutMS=300000";
  text += "&heartbeatFrequencyMS=" + std::to_string(options.mongo.heartbeat.count());
  text += "&localThresholdMS=" + std::to_string(options.mongo.local_threshold.count());
  if (options.mongo.secondary_ok) text += "&readPreference=secondaryPreferred";
  // SRV would turn on the TLS of the library, but the streams bring their own.
  if (srv) text += "&tls=false";
  text += is_direct(options) ? "&directConnection=true" : "&directConnection=false";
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

enum MongoField : std::uint8_t { collection_field, document_field, id_field, mongo_field_count };

struct Insert {
  Write* row = nullptr;
  Document document{};
  bool has_record_id = false;  ///< as its _id, which makes a repetition harmless
};

/// Rejects a row of which no document can be made.
std::optional<Insert> insert_of(Write& row) {
  const std::string_view collection = row.values[collection_field].value_or("");
  if (row.values.size() != mongo_field_count || collection.empty() || collection.starts_with("system.") ||
      collection.find('$') != collection.npos ||
      !bson_utf8_validate(collection.data(), collection.size(), false)) {
    row.reject("not a valid collection name");
    return std::nullopt;
  }
  auto document = document_of(row.values[document_field].value_or(""));
  if (!document) {
    row.reject("not a valid document: " + document.error().message);
    return std::nullopt;
  }
  Insert insert{&row, std::move(*document)};
  const std::string_view id = row.values[id_field].value_or("");
  insert.has_record_id = !bson_has_field(insert.document.get(), "_id");
  if (insert.has_record_id)
    bson_append_utf8(insert.document.get(), "_id", -1, id.data(), static_cast<int>(id.size()));
  return insert;
}

std::optional<std::int64_t> number_at(const bson_t& document, const char* path) {
  bson_iter_t top;
  bson_iter_t field;
  if (!bson_iter_init(&top, &document) || !bson_iter_find_descendant(&top, path, &field)) return std::nullopt;
  return bson_iter_as_int64(&field);
}

/// BadValue, DollarPrefixedFieldName, InvalidIdField, DocumentValidationFailure, DuplicateKey, and a
/// location that cannot be indexed.
bool blames_document(std::int64_t code) {
  return code == 2 || code == 52 || code == 53 || code == 121 || code == 11000 || code == 16755;
}

/// ShutdownInProgress, PrimarySteppedDown, NotWritablePrimary and their like.
bool is_election(std::int64_t code) {
  return code == 91 || code == 189 || code == 10107 || code == 11600 || code == 11602 || code == 13435 ||
         code == 13436;
}

bool is_refusal(const bson_error_t& error) {
  return error.domain == MONGOC_ERROR_QUERY && !is_election(error.code);
}

/// An unreachable shard, a lock, a write conflict, a full disk, or a rate limit.
bool is_transient(std::int64_t code) {
  constexpr std::int64_t codes[] = {6, 7, 24, 89, 112, 133, 14031, 16500};
  return std::ranges::count(codes, code) != 0;
}

Document insert_options(const std::string& concern) {
  std::int32_t members = 0;
  std::from_chars(concern.data(), concern.data() + concern.size(), members);
  const Document w(members > 0 ? BCON_NEW("w", BCON_INT32(members)) : BCON_NEW("w", "majority"));
  return Document(BCON_NEW("validate", BCON_BOOL(false), "writeConcern", BCON_DOCUMENT(w.get())));
}

/// The server moves _id to the front.
Document without_id(const bson_t* document) {
  Document rest(bson_new());
  bson_copy_to_excluding_noinit(document, rest.get(), "_id", nullptr);
  return rest;
}

class MongoConnection final : public Connection {
 public:
  using Connection::Connection;

  /// A sink's only server is used directly while it is the primary, because the names that the members have
  /// for each other may not be reachable from here.
  Result<void> open() override {
    if (options().user != "sink" || !is_direct(options())) return connect(options());
    auto direct = network().within(network().time_left() / (replica_set() ? 2 : 1), [this] {
      return connect(options()).and_then([this] { return learn_members(); });
    });
    const auto set = direct ? std::nullopt : replica_set();
    if (!set) return direct;
    return connect(*set).map_error([&](const Error& error) {
      return Error{error.code, direct.error().message + "; replica set " + set->group + ": " + error.message};
    });
  }

  Result<void> ping() override {
    const Document command(BCON_NEW("ping", BCON_INT32(1)));
    const mongoc_read_prefs_t* whom = mongoc_client_get_read_prefs(client_.get());
    bson_error_t error;
    if (mongoc_client_command_simple(client_.get(), "admin", command.get(), whom, nullptr, &error)) return {};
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
    const Cursor cursor(
        mongoc_collection_find_with_opts(collection.get(), selector->get(), limit.get(), nullptr));
    Rows rows;
    for (const bson_t* document = nullptr; mongoc_cursor_next(cursor.get(), &document);) {
      if (!query.array.empty()) return rows_in_array(document, query);
      rows.push_back(row_of(document, query));
    }
    bson_error_t error;
    if (!mongoc_cursor_error(cursor.get(), &error)) return rows;
    if (error.domain == MONGOC_ERROR_QUERY) return fail(Errc::refused, error.message);
    return failure(error);
  }

  Result<void> write_rows(std::span<Write> rows) override {
    transport_.last_error.clear();
    std::map<std::string_view, std::vector<Insert>> by_collection;
    for (Write& row : rows) {
      if (auto insert = insert_of(row))
        by_collection[row.values[collection_field].value_or("")].push_back(*std::move(insert));
    }
    for (const auto& [name, inserts] : by_collection) {
      for (std::span rest(inserts); !rest.empty();) {
        if (is_overdue()) return fail(Errc::timed_out, "timed out");
        const auto settled = insert_into(std::string(name), rest);
        if (!settled) return error_of(settled);
        rest = rest.subspan(*settled);
      }
    }
    return {};
  }

 private:
  Result<void> connect(const Options& target) {
    if (auto made = make_client(target); !made) return made;
    const Duration share =
        network().time_left() / (target.type == "single" && !target.mongo.srv_record ? 1 : 4);
    transport_.greeting_time = std::min(share, target.mongo.connect_timeout);
    mongoc_client_set_stream_initiator(client_.get(), MongoStream::dial, &transport_);
    return ping();
  }

  /// The library blocks here while it looks up SRV and TXT records.
  Result<void> make_client(const Options& target) {
    const std::shared_ptr<mongoc_uri_t> uri = uri_of(target);
    if (!uri) return fail(Errc::refused, target.key("server") + " is not a valid list of hosts");
    const auto made = std::make_shared<Result<Client>>();
    const auto make = [uri, made] {
      bson_error_t error{};
      *made = Client(mongoc_client_new_from_uri_with_error(uri.get(), &error));
      if (!**made) *made = fail(Errc::unreachable, error.message);
    };
    if (!target.mongo.srv_record) {
      make();
    } else if (const auto done = network().detached(make); !done) {
      return fail(done.error().code, "SRV lookup: " + done.error().message);
    }
    if (!*made) return error_of(*made);
    client_ = std::move(**made);
    return {};
  }

  /// Fails if the server is a member of a replica set, but not its primary.
  Result<void> learn_members() {
    bson_error_t error;
    const Owned<mongoc_server_description_t, mongoc_server_description_destroy> server(
        mongoc_client_select_server(client_.get(), true, nullptr, &error));
    if (!server) return failure(error);
    const Row hello =
        row_of(mongoc_server_description_hello_response(server.get()), {.fields = {"setName", "hosts"}});
    ServerHints& hints = network().hints();
    const std::lock_guard lock(hints.mutex);
    hints.group = hello[0].empty() ? "" : hello[0][0];
    hints.members = servers_of(hello[1]);
    if (hints.group.empty() || std::string_view(mongoc_server_description_type(server.get())) == "RSPrimary")
      return {};
    return fail(Errc::unreachable, options().servers[0].text() + " is not the primary");
  }

  std::optional<Options> replica_set() const {
    ServerHints& hints = network().hints();
    const std::lock_guard lock(hints.mutex);
    if (hints.group.empty() || hints.members.empty()) return std::nullopt;
    Options set = options();
    set.type = "rs";
    set.group = hints.group;
    set.servers = hints.members;
    return set;
  }

  /// An insert that waits for its write concern has been applied, and cannot be taken back.
  bool keep_waiting(Network& side, unsigned round) const override {
    if (!options().has_spare_connection) return waits_without_asking(round);
    MongoConnection observer(options(), side);
    return session_id_ && observer.open() && observer.finds_operation_of(session_id_.get());
  }

  /// Users need no privilege to list their own operations.
  bool finds_operation_of(const bson_t* session_id) {
    const Document filter(bson_new());
    if (bson_iter_t id; bson_iter_init_find(&id, session_id, "id"))
      bson_append_iter(filter.get(), "lsid.id", -1, &id);
    const Document stages(BCON_NEW("0", "{", "$currentOp", "{", "localOps", BCON_BOOL(true), "}", "}", "1",
                                   "{", "$match", BCON_DOCUMENT(filter.get()), "}"));
    const Owned<mongoc_database_t, mongoc_database_destroy> admin(
        mongoc_client_get_database(client_.get(), "admin"));
    const Cursor cursor(mongoc_database_aggregate(admin.get(), stages.get(), nullptr, nullptr));
    const bson_t* operation = nullptr;
    return mongoc_cursor_next(cursor.get(), &operation);
  }

  /// Whether a duplicate key is that of the same document, from an attempt whose response was lost.
  Result<bool> is_repetition(mongoc_collection_t* collection, const Insert& insert, std::string_view why) {
    if (insert.has_record_id && why.substr(0, why.find("dup key")).ends_with("index: _id_ ")) return true;
    const Document equals(bson_new());
    if (bson_iter_t id; bson_iter_init_find(&id, insert.document.get(), "_id"))
      bson_append_iter(equals.get(), "$eq", -1, &id);
    const Document selector(BCON_NEW("_id", BCON_DOCUMENT(equals.get())));
    const Cursor cursor(mongoc_collection_find_with_opts(collection, selector.get(), nullptr, nullptr));
    if (const bson_t* stored = nullptr; mongoc_cursor_next(cursor.get(), &stored))
      return bson_equal(without_id(stored).get(), without_id(insert.document.get()).get());
    // The user may lack the permission to read.
    bson_error_t error;
    if (!mongoc_cursor_error(cursor.get(), &error) || is_refusal(error)) return false;
    return failure(error);
  }

  /// The session identifies an insert in the server's list of operations.
  Session begin_session(bson_t* command_options) {
    bson_error_t error;
    Session session(mongoc_client_start_session(client_.get(), nullptr, &error));
    const bool used = session && mongoc_client_session_append(session.get(), command_options, &error);
    session_id_.reset(used ? bson_copy(mongoc_client_session_get_lsid(session.get())) : nullptr);
    return session;
  }

  /// The server stops at the first document that it refuses. Returns how many have an outcome.
  Result<std::size_t> insert_into(const std::string& name, std::span<const Insert> inserts) {
    const Owned<mongoc_collection_t, mongoc_collection_destroy> collection(
        mongoc_client_get_collection(client_.get(), options().database.c_str(), name.c_str()));
    std::vector<const _bson_t*> documents;
    for (const Insert& insert : inserts) documents.push_back(insert.document.get());
    const Document how = insert_options(options().mongo.write_concern);
    const Session session = begin_session(how.get());
    bson_t reply;
    bson_error_t error;
    const bool done = mongoc_collection_insert_many(collection.get(), documents.data(), documents.size(),
                                                    how.get(), &reply, &error);
    const auto count = static_cast<std::size_t>(number_at(reply, "insertedCount").value_or(0));
    const auto code = number_at(reply, "writeErrors.0.code");
    const bool is_durable = !number_at(reply, "writeConcernErrors.0.code");
    bson_destroy(&reply);
    if (!done && !code && count == 0 && is_refusal(error) && is_transient(error.code))
      return fail(partly_down, error.message);
    if (!done && (!code || is_election(*code) || !is_durable || count >= inserts.size()))
      return is_refusal(error) ? fail(Errc::refused, error.message) : failure(error);
    for (const Insert& insert : done ? inserts : inserts.first(count))
      insert.row->state = Write::State::written;
    if (done) return inserts.size();
    if (is_transient(code.value_or(0))) return fail(partly_down, error.message);
    if (!blames_document(code.value_or(0))) return fail(Errc::refused, error.message);
    const auto repeated = code == MONGOC_ERROR_DUPLICATE_KEY
                              ? is_repetition(collection.get(), inserts[count], error.message)
                              : false;
    if (!repeated) return error_of(repeated);
    *repeated ? void(inserts[count].row->state = Write::State::written)
              : inserts[count].row->reject(error.message);
    return count + 1;
  }

  tl::unexpected<Error> failure(const bson_error_t& error) const {
    const std::string& cause = transport_.last_error;
    return fail(Errc::unreachable, error.message + (cause.empty() ? "" : " (" + cause + ")"));
  }

  Document session_id_;  ///< of the last insert; null if the server has no sessions
  MongoTransport transport_{network()};
  Client client_;
};

}  // namespace

extern "C" const Driver* meshmq_driver() {
  mongoc_log_set_handler(nullptr, nullptr);
  mongoc_init();
  return &driver_of<MongoConnection>;
}

}  // namespace meshmq::db
