#pragma once
// Which keys a request for an authenticator or a source would change.

#include <set>
#include <string>
#include "base/result.hpp"
#include "rest/v5/chain_objects.hpp"

namespace meshmq::rest::v5 {

/// `wanted` replaces `current`. Both are parts of an EMQX 5 configuration, and go through the translator of
/// its files. Fails with what that cannot translate. The order of a chain is not compared.
/// `backend` is the one that `current` describes.
Result<std::set<std::string>> changed_keys(const admin::Configuration& configuration,
                                           const ChainObjects& running, const rule::Value& wanted,
                                           const rule::Value& current, std::string_view backend);

}  // namespace meshmq::rest::v5
