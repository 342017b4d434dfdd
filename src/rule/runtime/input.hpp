#pragma once
// What a statement runs on: an event, whose columns are computed when they are read, or given columns.

#include <optional>
#include <string_view>

#include "mqtt/event.hpp"
#include "rule/runtime/workspace.hpp"
#include "rule/sql/columns.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

class Input {
 public:
  Input(const mqtt::Event& event, Dialect dialect, const Environment& environment, Workspace& work)
      : event_(&event),
        columns_(columns_of(event.kind, dialect)),
        dialect_(dialect),
        environment_(environment),
        work_(work) {}
  Input(const Value& columns, const Environment& environment, Workspace& work)
      : environment_(environment), work_(work), all_(columns.view()) {}

  /// `column` is column_named(name).
  Value get(Column column, std::string_view name);
  Value get(Column column) { return get(column, name_of(column)); }
  /// An object.
  Value all();
  /// nullptr for given columns.
  const mqtt::Event* event() const { return event_; }

 private:
  Value compute(Column column);
  Value client_column(Column column);
  Value message_column(Column column);
  Value properties(std::string_view encoded);
  Value message_properties();
  Value headers();
  Value attributes();

  const mqtt::Event* event_ = nullptr;
  ColumnSet columns_ = 0;
  Dialect dialect_ = Dialect::v4;
  const Environment& environment_;
  Workspace& work_;
  Value all_;
};

/// The MQTT 5 property that EMQ X calls so, such as `Content-Type`.
std::optional<mqtt::PropertyId> property_named(std::string_view name);

}  // namespace meshmq::rule
