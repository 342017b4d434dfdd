#pragma once
// mosquitto's dynamic-security.json, and the same entities as the rows of an export.

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/jobs.hpp"
#include "base/json.hpp"
#include "base/result.hpp"
#include "node/dynsec/table.hpp"

namespace meshmq::admin::dynsec {

struct File {
  std::vector<node::dynsec::NamedEntity> entities{};  ///< restrictions before the clients that they apply to
  std::uint64_t hash = 0;
  std::vector<std::string> warnings{};
};

/// Fails as a whole, because a part could allow too much.
Result<File> read_file(std::string_view bytes);
/// Writes the file as a seed, unless the table is initialized.
Jobs::Step seeding(node::dynsec::Table& table, File file);

Cursor<node::dynsec::NamedEntity> scan_for_export(const node::dynsec::Directory& directory);
/// With the password hash.
Json export_row(const node::dynsec::NamedEntity& one);
Result<node::dynsec::NamedEntity> parse_export_row(const boost::json::value& row);

}  // namespace meshmq::admin::dynsec
