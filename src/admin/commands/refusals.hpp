#pragma once
// The recent refusals of clients, from all nodes.

#include <functional>
#include <string>
#include <vector>

#include "admin/context/context.hpp"
#include "rule/sql/value.hpp"

namespace meshmq::admin {

struct RecentRefusals {
  std::vector<rule::Value> rows;        ///< objects of the API's shape Refusal, the latest first
  std::vector<std::string> unanswered;  ///< includes nodes of a version without this feature

  Json json() const;
};

/// An empty ID selects all clients.
void gather_refusals(Context& context, const std::string& client_id, Now now,
                     const std::function<void(const RecentRefusals&)>& done);

/// `clients refusals [<ClientId>]`, and one node's part of it. False: the words are no form of these.
struct Call;
bool run_refusals(Context& context, const Call& call);

}  // namespace meshmq::admin
