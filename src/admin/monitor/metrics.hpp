#pragma once
// Workers' counters added up and named as EMQ X 4.3 names them.

#include <vector>

#include "admin/context/context.hpp"
#include "admin/context/formats.hpp"
#include "node/contract/queries.hpp"

namespace meshmq::admin {

/// All counters, added over the workers.
Counters metrics_of(const std::vector<node::QueryReply>& replies);
/// The same and `auth.<backend>.*`, for each backend of access.
Counters metrics_of(Context& context, const std::vector<node::QueryReply>& replies);
/// Sizes: `.count` of now, `.max` the largest that was seen.
Counters stats_of(Context& context, const std::vector<node::QueryReply>& replies);
/// Notes the sizes of now for later `.max`. Call now and then.
void sample(Context& context, Now now);

}  // namespace meshmq::admin
