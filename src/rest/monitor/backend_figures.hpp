#pragma once
// This node's counts for each authenticator, ACL source and sink, with the names that EMQX 5 gives them.

#include <map>
#include <span>
#include <string>

#include "admin/context/context.hpp"
#include "admin/context/formats.hpp"

namespace meshmq::rest {

struct BackendFigures {
  std::uint64_t total = 0;
  admin::Counters outcomes{};
  bool is_up = true;
};

/// By `authn/BACKEND`, `authz/BACKEND` and `sink/ID`. `replies` are the workers' answers to QueryKind::stats.
std::map<std::string, BackendFigures> backend_figures(admin::Context& context,
                                                      std::span<const node::QueryReply> replies, Now now);

}  // namespace meshmq::rest
