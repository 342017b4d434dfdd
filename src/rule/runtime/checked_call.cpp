#include "rule/runtime/checked_call.hpp"

#include <fmt/format.h>

namespace meshmq::rule {
namespace {

/// What the argument should have been; empty if it fits. Decodes the JSON of an object.
std::string_view check_argument(char type, Value& argument, Workspace& work) {
  switch (type) {
    case 's':
    case 'r':
      work.spend(argument.text().size() / limits::step_bytes);
      return argument.is_text() ? "" : "a string";
    case 'i':
      return argument.is_integer() ? "" : "an integer";
    case 'n':
      work.spend(argument.number_text().size() / limits::step_bytes);
      return argument.is_number() ? "" : "a number";
    case 'a':
      return argument.is_list() ? "" : "an array";
    case 'm':
      if (Value opened = work.open(argument); opened.is_object()) argument = std::move(opened);
      return argument.is_object() ? "" : "an object";
    default:
      return "";
  }
}

}  // namespace

Value checked_call(const Function& function, const Call& call, std::span<Value> arguments) {
  for (std::size_t i = 0; i < arguments.size() && !call.work.failed(); ++i) {
    const std::string_view wanted = check_argument(function.type_of(i), arguments[i], call.work);
    if (!wanted.empty())
      call.stop(fmt::format("argument {} must be {}, not {}", i + 1, wanted, arguments[i].kind_name()));
  }
  return call.work.failed() ? Value() : call.work.keep(function.run(call));
}

}  // namespace meshmq::rule
