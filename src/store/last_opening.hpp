#pragma once
// Which version has opened a database last.

#include <string>

namespace meshmq::store {

/// Whether a version without the journal opened the database last. True only on proof, because sessions are
/// discarded for it: no crash or damage looks like that version. Call it before opening the database.
bool opened_by_version_without_journal(const std::string& path);

}  // namespace meshmq::store
