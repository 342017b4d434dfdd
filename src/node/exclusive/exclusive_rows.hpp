#pragma once
// The replicated rows that record which client holds or requests an exclusive subscription.

#include <optional>
#include <string>
#include <string_view>

#include "cluster/contract/shared_rows.hpp"
#include "node/tables/plain_rows.hpp"

namespace meshmq::node {

/// One client's claim on one node.
struct ExclusiveClaim {
  std::string client_id;
  cluster::RowStamp stamp;  ///< of the request; the earlier one wins
  bool granted = false;     ///< false: only requested

  friend bool operator==(const ExclusiveClaim&, const ExclusiveClaim&) = default;
};
/// Value of a row: docs/wire/exclusive-v1.md.
std::string encode_claim(const ExclusiveClaim& claim);
/// Returns nothing for a value in an unknown format.
std::optional<ExclusiveClaim> decode_claim(std::string_view value);

/// Key: `$exclusive/<filter>`.
using ExclusiveRows = PlainRows;

}  // namespace meshmq::node
