#include "rule/actions/params.hpp"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace meshmq::rule {

namespace {

std::optional<ServerAddress> parse_server_address(std::string_view text, std::uint16_t port) {
  const std::size_t colon = text.rfind(':');
  if (colon != std::string_view::npos && !text.ends_with(']')) {
    const auto [end, error] = std::from_chars(text.data() + colon + 1, text.data() + text.size(), port);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    text = text.substr(0, colon);
  }
  const bool bracketed = text.starts_with('[') && text.ends_with(']');
  if (bracketed) text = text.substr(1, text.size() - 2);
  if (port == 0 || text.empty() || text.find_first_of(bracketed ? "/@?= []" : "/@?= []:") != text.npos)
    return std::nullopt;
  return ServerAddress{std::string(text), port};
}

bool has_file(const Value& file) {
  return !file.text().empty() || !file["file"].text().empty();
}

}  // namespace

void add_tls_params(std::vector<Param>& params, bool verify_by_default) {
  using enum Param::Type;
  params.push_back({"cacertfile", file, "", "The CA certificates to trust. Default: those of the system."});
  params.push_back({"certfile", file, "", "The client certificate."});
  params.push_back({"keyfile", file, "", "The private key of the client certificate.", false, true});
  params.push_back(
      {"verify", boolean, verify_by_default ? "true" : "false", "Verify the server's certificate."});
  params.push_back({"server_name_indication", string, "",
                    "The name that the server's certificate must have, or `disable`. Default: the host."});
}

void add_timing_params(std::vector<Param>& params, std::string_view timeout_json) {
  using enum Param::Type;
  params.push_back(
      {"request_timeout", duration, timeout_json, "How long a write may take before it is retried."});
  params.push_back({"health_check_interval", duration, R"("15s")", "How often an idle server is checked."});
}

Result<void> check_connection_params(const Value& config) {
  constexpr std::int64_t hour_ms = 3'600'000;
  for (const std::string_view name : {"connect_timeout", "request_timeout", "health_check_interval"}) {
    const std::int64_t time = config[name].integer(1);
    if (time < 1 || time > hour_ms) return bad_param(name, "expected 1ms to 1h");
  }
  if (const Value& size = config["pool_size"];
      !size.is_missing() && (size.integer() < 1 || size.integer() > 1024))
    return bad_param("pool_size", "expected an integer from 1 to 1024");
  if (has_file(config["keyfile"]) != has_file(config["certfile"]))
    return bad_param("certfile", "certfile and keyfile must be set together");
  const bool any_name = config["server_name_indication"].text() == "disable";
  if (config["verify"].boolean() && any_name && !has_file(config["cacertfile"]))
    return bad_param("cacertfile",
                     "required when the host name is not verified; otherwise any publicly trusted "
                     "certificate would be accepted");
  return {};
}

tl::unexpected<Error> bad_param(std::string_view name, std::string_view what) {
  return fail(Errc::invalid_argument, fmt::format("{}: {}", name, what));
}

Result<std::vector<ServerAddress>> parse_servers(const Value& config, std::string_view name,
                                                 std::uint16_t default_port) {
  const std::vector<std::string> listed = split_list(config[name].text());
  std::vector<ServerAddress> servers;
  for (const std::string& text : listed) {
    if (auto server = parse_server_address(text, default_port)) servers.push_back(std::move(*server));
  }
  if (listed.empty() || servers.size() != listed.size())
    return bad_param(name, "expected a comma-separated list of host or host:port");
  return servers;
}

}  // namespace meshmq::rule
