#include "discovery/provider.hpp"

#include <string_view>
#include <utility>

namespace meshmq::discovery {

bool is_node_name(std::string_view name) {
  const std::size_t at = name.find('@');
  return at != std::string_view::npos && at > 0 && at + 1 < name.size() && name.size() <= 255 &&
         name.find_first_of(" \t\r\n,'\"", 0) == std::string_view::npos &&
         name.find('@', at + 1) == name.npos;
}

Result<std::unique_ptr<Provider>> make_provider(boost::asio::io_context& io, Options options,
                                                OnAnswer on_answer, Logger log) {
  for (std::string* app : {&options.sources.dns.app, &options.sources.k8s.app_name}) {
    if (app->empty()) *app = options.node.substr(0, options.node.find('@'));
  }
  const std::string& provider = options.provider;
  if (provider == "manual") return std::unique_ptr<Provider>();
#define MESHMQ_ROW(name) {#name, make_##name##_provider},
  const std::pair<std::string_view, MakeProvider*> strategies[] = {MESHMQ_DISCOVERY_STRATEGIES(MESHMQ_ROW)};
#undef MESHMQ_ROW
  for (const auto& [name, make] : strategies) {
    if (name == provider) return make(io, options, std::move(on_answer), log);
  }
  return fail(Errc::unsupported, "cluster.discovery = " + provider + " is not a known discovery method");
}

}  // namespace meshmq::discovery
