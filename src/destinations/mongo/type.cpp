// The settings of MongoDB.

#include <algorithm>
#include <vector>

#include "destinations/mongo/kind.hpp"
#include "destinations/mongo/type_format.hpp"

namespace meshmq::rule {

namespace {

Result<void> check_mongo(const Value& config) {
  const std::string_view name = config["server"].text();
  if (config["srv_record"].boolean() &&
      (name.find_first_of(",:") != name.npos || std::ranges::count(name, '.') < 2))
    return bad_param("server",
                     "with srv_record, expected one name without a port, such as cluster0.example.net");
  return check_database<mongo_kind>(config);
}

emqx5::Type mongo_connector_type() {
  using Form = emqx5::Field::Form;
  return {"mongodb",
          "backend_mongo",
          "data_to_mongo",
          emqx5::with_tls({{"parameters.mongo_type", ""},
                           {"parameters.server", "server"},
                           {"parameters.servers", "server"},
                           {"parameters.replica_set_name", "replica_set"},
                           {"parameters.w_mode", "", Form::no_effect},
                           {"parameters.r_mode", "", Form::no_effect},
                           {"database", "database"},
                           {"username", "username"},
                           {"password", "password"},
                           {"auth_source", "auth_source"},
                           {"pool_size", "pool_size"},
                           {"srv_record", "srv_record", Form::only_if_true},
                           {"use_legacy_protocol", "", Form::no_effect},
                           {"topology", "", Form::no_effect}},
                          "ssl"),
          {{"collection", "collection", Form::same, R"("mqtt")"}, {"payload_template", "payload_tmpl"}}};
}

}  // namespace

ResourceType mongo_type() {
  using enum Param::Type;
  const std::vector<Param> own = {
      {"database", string, "", "The database.", true},
      {"replica_set", string, "", "The name of the replica set, if the servers form one."},
      {"srv_record", boolean, "false", "Find the servers in DNS, as for a mongodb+srv:// address."},
      {"auth_source", string, R"("admin")", "The database that defines the user."},
      {.name = "write_concern",
       .default_json = R"("majority")",
       .description = "How many members must have a document before it counts as written.",
       .choices = {"majority", "1", "2", "3", "4", "5", "6", "7"}},
      {"native_dates", boolean, "false", "Store the results of mongo_date() as dates instead of text."},
      {"literal_payloads", boolean, "false",
       "Do not read the values of placeholders as Extended JSON, except $date."}};
  const ActionType action{
      .name = "data_to_mongo",
      .title = "Data to MongoDB",
      .description = "Inserts a document for each result.",
      .params = {{"collection", string, "", "A template.", true},
                 {"payload_tmpl", string, R"("")", "A template. Default: all columns as JSON."}},
      .compile = compile_mongo};
  return {.name = mongo_kind.type,
          .title = "MongoDB",
          .description = "A MongoDB server, replica set or sharded cluster.",
          .params = database_params(mongo_kind, "4", own),
          .actions = {action},
          .check = check_mongo,
          .connectors = {mongo_connector_type()}};
}

}  // namespace meshmq::rule
