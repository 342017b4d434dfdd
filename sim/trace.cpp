#include "sim/trace.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/core/demangle.hpp>
#include <typeinfo>

namespace meshmq::sim {

namespace {

template <class Message>
std::string description_of([[maybe_unused]] const Message& m) {
  std::string text;
  if constexpr (requires { m.client_id; }) {
    const std::string type = boost::core::demangle(typeid(m).name());
    text = type.substr(type.rfind(':') + 1) + " " + m.client_id;
  }
  if constexpr (requires { m.newer; }) text += m.newer ? " (newer)" : "";
  return text;
}

std::string description_of(const node::PlacementChanged& m) {
  return fmt::format("stale routes [{}] missing [{}] promoted [{}] replica nodes [{}]{}",
                     fmt::join(m.now->stale_routes, " "), fmt::join(m.now->missing, " "),
                     fmt::join(m.now->promoted, " "), fmt::join(m.now->replica_nodes, " "),
                     m.now->complete ? " complete" : "");
}

}  // namespace

std::string describe(const node::ToWorker& message) {
  return message.visit([](const auto& m) { return description_of(m); });
}

std::string client_id_of(const node::ToWorker& message) {
  return message.visit([]([[maybe_unused]] const auto& m) {
    std::string client_id;
    if constexpr (requires { m.client_id; }) client_id = m.client_id;
    return client_id;
  });
}

}  // namespace meshmq::sim
