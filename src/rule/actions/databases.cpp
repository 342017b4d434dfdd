#include "rule/actions/databases.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace meshmq::rule {

namespace {

/// A driver's name, and then one field for each template.
class WordsFormat final : public RecordFormat {
 public:
  WordsFormat(std::string_view driver, std::vector<FieldTemplate> words)
      : driver_(driver), words_(std::move(words)) {}

  bool reads_only_placeholders() const override {
    return std::ranges::none_of(words_, &FieldTemplate::is_all_columns);
  }

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    constexpr std::size_t usual_bytes = 512;
    std::string scratch;
    scratch.reserve(usual_bytes);
    out.add(driver_);
    for (const FieldTemplate& word : words_) {
      if (auto done = word.write(out, input, scratch); !done) return tl::unexpected(std::move(done.error()));
    }
    return mqtt::QoS::at_least_once;
  }

 private:
  std::string_view driver_;
  std::vector<FieldTemplate> words_;
};

emqx5::Type sql_connector_type(std::string_view name, std::string_view resource, std::string_view action,
                               const SqlConnectors& defaults) {
  using Form = emqx5::Field::Form;
  return {name,
          resource,
          action,
          emqx5::with_tls({{"server", "server"},
                           {"database", "database"},
                           {"username", "username", Form::same, defaults.username},
                           {"password", "password"},
                           {"pool_size", "pool_size"}},
                          "ssl"),
          {{"sql", "sql", Form::same, defaults.statement}}};
}

}  // namespace

std::vector<Param> database_params(const DatabaseKind& kind, std::string_view pool_size,
                                   const std::vector<Param>& own) {
  using enum Param::Type;
  std::vector<Param> params = {
      {kind.servers_param, string, "", "host or host:port; several are separated by commas.", true}};
  params.insert(params.end(), own.begin(), own.end());
  params.push_back({"username", string, "", "The user to log in as."});
  params.push_back({"password", string, "", "The user's password.", false, true});
  params.push_back({"pool_size", number, pool_size, "The maximum number of connections from each node."});
  add_timing_params(params, R"("10s")");
  params.push_back({"ssl", boolean, "false", "Connect with TLS."});
  add_tls_params(params, true);
  return params;
}

RecordFormatPtr words_format(const DatabaseKind& kind, std::vector<FieldTemplate> words) {
  return std::make_shared<WordsFormat>(kind.driver, std::move(words));
}

ResourceType sql_type(const DatabaseKind& kind, ActionType action, const SqlConnectors& connectors) {
  action.description = "Runs a statement for each result.";
  action.params = {
      {"sql", Param::Type::string, "", "The statement. Each ${placeholder} is bound as a parameter.", true}};
  ResourceType type{
      .name = kind.type,
      .description = "An SQL database.",
      .params = database_params(kind, "4", {{"database", Param::Type::string, "", "The database.", true}}),
      .actions = {action}};
  for (const std::string_view name : connectors.names)
    type.connectors.push_back(sql_connector_type(name, kind.type, action.name, connectors));
  return type;
}

}  // namespace meshmq::rule
