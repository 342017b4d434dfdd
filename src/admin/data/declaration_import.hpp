#pragma once
// Imports the declaration of one queue or stream.

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/data/backup.hpp"
#include "admin/queues/views.hpp"
#include "json/json.hpp"

namespace meshmq::admin {

/// `declarations` is a QueueDeclarations or a StreamDeclarations, whose own checks also decide a dry run. A
/// refused row becomes a note.
template <class Declarations>
void import_declaration(Declarations& declarations, const std::string& section, const boost::json::value& row,
                        Now now, ImportReport& report) {
  const json::Value object = json::parse_json(boost::json::serialize(row)).value_or(json::Value());
  const std::string_view name = object["name"].text();
  const broker::QueueFields fields = queue_fields(object);
  const auto current = declarations.find(name);
  const auto is_same = [&](const broker::QueueDefinition& old) {
    return broker::with_fields(old, fields) == old;
  };
  const auto write = [&] {
    return current ? declarations.update(name, fields, now) : declarations.create(fields, now);
  };
  const auto checked = current ? declarations.check_update(name, fields) : declarations.check_create(fields);
  const bool is_kept = current && report.changes.mode().add_only;
  const Result<void> stored =
      checked || is_kept ? report.changes.apply(section, name, compare_existing(current, is_same), write)
                         : tl::unexpected(checked.error());
  if (!stored)
    return report.notes.push_back(fmt::format("{}, {}: skipped, {}", section, name, stored.error().message));
  ++report.imported[section];
}

}  // namespace meshmq::admin
