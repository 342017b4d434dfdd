#pragma once
// Resources, shared actions and rules in exports.

#include "admin/data/backup.hpp"
#include "base/json.hpp"
#include "rule/contract/definitions.hpp"

namespace meshmq::admin {

/// Without those of configuration files.
Json export_definitions(Context& context, rule::DefinitionKind kind);

/// Resources first. A definition replaces the one with its id; one that is refused becomes a note.
void import_definitions(Context& context, const rule::Definitions& definitions, Now now,
                        ImportReport& report);
/// The lists `resources`, `shared_actions` and `rules` of an export, ours or that of EMQ X 4.
void import_definitions(Context& context, const boost::json::object& document, Now now, ImportReport& report);

}  // namespace meshmq::admin
