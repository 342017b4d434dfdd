#pragma once
// Which version has opened a database last.

#include <string>

namespace meshmq::store {

/// True only on proof, because sessions are given up for it: no crash and no damage looks like that version.
/// To be asked before the database is opened.
bool opened_by_version_without_journal(const std::string& path);

}  // namespace meshmq::store
