#include "admin/operations/traces.hpp"

#include <fmt/format.h>
#include <cctype>

namespace meshmq::admin {

std::optional<broker::TraceKind> trace_kind_of(std::string_view word) {
  if (word == "client" || word == "clientid") return broker::TraceKind::client_id;
  if (word == "topic") return broker::TraceKind::topic;
  if (word == "ip" || word == "ip_address") return broker::TraceKind::ip_address;
  return std::nullopt;
}

std::string_view name_of(broker::TraceKind kind) {
  switch (kind) {
    case broker::TraceKind::client_id:
      return "clientid";
    case broker::TraceKind::topic:
      return "topic";
    case broker::TraceKind::ip_address:
      return "ip_address";
  }
  return "unknown";
}

Result<std::string> start_trace(Context& context, std::string name, node::TraceRow row, Duration duration,
                                Now now) {
  node::Watches& watches = context.control.watches();
  if (name.empty()) {
    constexpr std::size_t value_shown = 40;
    std::string base(name_of(row.kind));
    base += '-';
    for (const char c : row.value.substr(0, value_shown))
      base += std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
    name = base;
    for (int i = 2; watches.find(name); ++i) name = fmt::format("{}-{}", base, i);
  }
  const auto started = watches.start(name, std::move(row), duration, now);
  if (!started) return tl::unexpected<Error>(started.error());
  return name;
}

bool stop_traces(Context& context, broker::TraceKind kind, std::string_view value, Now now) {
  bool stopped = false;
  for (const auto& [name, row] : context.control.watches().traces()) {
    if (row.kind == kind && row.value == value && context.control.watches().stop(name, now)) stopped = true;
  }
  return stopped;
}

}  // namespace meshmq::admin
