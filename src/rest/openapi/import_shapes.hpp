#pragma once
// The request and the response of an import.

#include "rest/contract/schema.hpp"

namespace meshmq::rest::import_shapes {

inline constexpr Field file_name[] = {
    {"filename", "string", "Name of an export file on this node"},
    {"env", "any", "Overrides fields of the file, such as `auth.mnesia.as` for EMQ X before 4.3", true},
    {"dry_run", "boolean", "Only report what would change", true},
    {"add_only", "boolean", "Keep the entries that exist", true},
};
inline constexpr Field data_import[] = {
    {"imported", "counters", "Imported rows, by section"},
    {"notes", "[string]", "Skipped entries, with the reason"},
    {"remarks", "[string]", "Informational messages"},
    {"changes", "[DataImportChange]", "The entries that differ from those of the cluster"},
};
inline constexpr Field change[] = {
    {"action", "string", "add, replace, or keep if `add_only` prevents a replacement"},
    {"section", "string", "Section of the export"},
    {"count", "integer", "Number of entries"},
    {"names", "[string]", "The first 1,000 of them"},
};

}  // namespace meshmq::rest::import_shapes
