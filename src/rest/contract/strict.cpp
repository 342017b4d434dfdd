#include "rest/contract/strict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "rest/contract/schema.hpp"

namespace meshmq::rest {

namespace {

template <class Described>
std::string undescribed(std::string_view name, std::span<const Described> described) {
  std::string names;
  for (const Described& one : described) names.append(names.empty() ? "" : ", ").append(one.name);
  return fmt::format("unknown parameter '{}'; accepted: {}", name, names.empty() ? "none" : names);
}

}  // namespace

Body strict_body(const boost::json::value* value, std::string_view shape) {
  Body body(value);
  if (!body.good()) return body;
  const std::span<const Field> fields = std::ranges::find(shapes(), shape, &Shape::name)->fields;
  for (const auto& member : value->get_object()) {
    const std::string_view name = member.key();
    if (body.good() && std::ranges::count(fields, name, &Field::name) == 0)
      body.fail(Code::bad_parameter, undescribed(name, fields));
  }
  return body;
}

bool refuse_undescribed_parameter(const Call& call) {
  const std::string path = fmt::format("{}/", call.endpoint->path);
  for (const auto& [name, value] : call.params) {
    if (path.find(fmt::format("/:{}/", name)) != std::string::npos) continue;
    if (std::ranges::count(call.endpoint->query, std::string_view(name), &Parameter::name) > 0) continue;
    call.fail(Code::bad_parameter, undescribed(name, call.endpoint->query));
    return true;
  }
  return false;
}

}  // namespace meshmq::rest
