#pragma once
// Whatever /api/v4 can do, /api/v5 can do: by a route of EMQX 5, or else below /api/v5/meshmq.

#include <span>
#include <string_view>

#include "rest/contract/endpoint.hpp"

namespace meshmq::rest::v5 {

/// A route of EMQX 5, and the routes of /api/v4 whose work it does.
struct Counterpart {
  std::string_view method;
  std::string_view path;
  std::string_view v4_names;  ///< separated by blanks
};
std::span<const Counterpart> counterparts();

/// All other routes of /api/v4, with their own handlers and objects, but the statuses and pages of /api/v5.
std::span<const Endpoint> meshmq_routes();

}  // namespace meshmq::rest::v5
