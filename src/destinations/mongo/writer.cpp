// Connects a sink to the driver of MongoDB.

#include <algorithm>

#include "destinations/mongo/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

namespace {

/// Names that are more likely a device's data than a type in a template.
bool has_unusual_bson_type(std::string_view json) {
  constexpr std::string_view names[] = {"\"$code\"",    "\"$scope\"",    "\"$timestamp\"", "\"$regex\"",
                                        "\"$options\"", "\"$symbol\"",   "\"$undefined\"", "\"$minKey\"",
                                        "\"$maxKey\"",  "\"$dbPointer\""};
  for (std::size_t at = json.find('$', 1); at != json.npos; at = json.find('$', at + 1)) {
    if (std::ranges::any_of(names, [&](auto name) { return json.substr(at - 1).starts_with(name); }))
      return true;
  }
  return false;
}

/// Recommends an option once, when a document would be stored differently with it.
class MongoAdvice {
 public:
  explicit MongoAdvice(const Setup& setup)
      : log_(setup.host->log()),
        resource_(setup.resource.id),
        watches_dates_(!setup.config["native_dates"].boolean()),
        watches_types_(!setup.config["literal_payloads"].boolean()) {}

  void operator()(const Batch& batch) {
    constexpr std::size_t document_field = 2;
    for (const rule::Record& record : batch.records) {
      if (record.fields.size() > document_field)
        inspect(record.rule_id, record.fields[document_field].value_or(""));
    }
  }

 private:
  void inspect(std::string_view rule_id, std::string_view json) {
    if (watches_dates_ && json.find("ISODate(") != json.npos) {
      watches_dates_ = false;
      log_.warning(
          "Rule {} stores the result of mongo_date() as text. To store a date, set native_dates = true in "
          "resource {}",
          rule_id, resource_);
    }
    if (watches_types_ && has_unusual_bson_type(json)) {
      watches_types_ = false;
      log_.warning(
          "A document of rule {} has a member such as $code or $timestamp, which is read as a BSON type. To "
          "store payloads unchanged, set literal_payloads = true in resource {}",
          rule_id, resource_);
    }
  }

  Logger log_;
  std::string resource_;
  bool watches_dates_;
  bool watches_types_;
};

}  // namespace

Result<DestinationPtr> make_mongo_destination(const Setup& setup) {
  db::Options options = with_inquiry_connection(database_options(setup.config, rule::mongo_kind));
  options.group = setup.config["replica_set"].text();
  options.type = options.group.empty() ? "single" : "rs";
  options.mongo = {.auth_source = std::string(setup.config["auth_source"].text()),
                   .connect_timeout = options.timeout,
                   .heartbeat = std::chrono::seconds(10),
                   .local_threshold = Duration(15),
                   .write_concern = std::string(setup.config["write_concern"].text()),
                   .srv_record = setup.config["srv_record"].boolean()};
  return make_database(setup, rule::mongo_kind, std::move(options), MongoAdvice(setup));
}

}  // namespace meshmq::sinks
