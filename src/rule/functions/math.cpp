#include <cmath>

#include "rule/functions/library.hpp"
#include "rule/runtime/operators.hpp"

namespace meshmq::rule::functions {
namespace {

Value finite_result(const Call& c, double number) {
  return std::isfinite(number) ? Value(number) : c.stop("the result is not a finite number");
}

/// `rounded` is the argument after rounding. Integers pass unchanged, since a float cannot hold them all.
Value rounded_argument(const Call& c, double rounded) {
  return c.args[0].is_integer() || c.args[0].is_big_integer() ? c.args[0].view() : whole_number(c, rounded);
}

Value arithmetic(const Call& c, Operator op, const Value& left, const Value& right) {
  return apply_operator(op, left, right, c.dialect, c.work);
}

constexpr Function math_table[] = {
    {"abs", "i",
     [](const Call& c) {
       return arithmetic(c, c.integer(0) < 0 ? Operator::subtract : Operator::add, 0, c.args[0]);
     }},
    {"ceil", "n", [](const Call& c) { return rounded_argument(c, std::ceil(c.args[0].real())); }},
    {"floor", "n", [](const Call& c) { return rounded_argument(c, std::floor(c.args[0].real())); }},
    {"round", "n", [](const Call& c) { return rounded_argument(c, std::round(c.args[0].real())); }},
    {"div", "ii", [](const Call& c) { return arithmetic(c, Operator::div, c.args[0], c.args[1]); }},
    {"mod", "ii", [](const Call& c) { return arithmetic(c, Operator::mod, c.args[0], c.args[1]); }},
    {"eq", "xx", [](const Call& c) { return Value(compare_values(c.args[0], c.args[1], c.work) == 0); }},
    {"power", "nn",
     [](const Call& c) { return finite_result(c, std::pow(c.args[0].real(), c.args[1].real())); }},
    {"fmod", "nn",
     [](const Call& c) { return finite_result(c, std::fmod(c.args[0].real(), c.args[1].real())); }},
    {"sqrt", "n", [](const Call& c) { return finite_result(c, std::sqrt(c.args[0].real())); }},
    {"exp", "n", [](const Call& c) { return finite_result(c, std::exp(c.args[0].real())); }},
    {"log", "n", [](const Call& c) { return finite_result(c, std::log(c.args[0].real())); }},
    {"log10", "n", [](const Call& c) { return finite_result(c, std::log10(c.args[0].real())); }},
    {"log2", "n", [](const Call& c) { return finite_result(c, std::log2(c.args[0].real())); }},
    {"sin", "n", [](const Call& c) { return finite_result(c, std::sin(c.args[0].real())); }},
    {"cos", "n", [](const Call& c) { return finite_result(c, std::cos(c.args[0].real())); }},
    {"tan", "n", [](const Call& c) { return finite_result(c, std::tan(c.args[0].real())); }},
    {"asin", "n", [](const Call& c) { return finite_result(c, std::asin(c.args[0].real())); }},
    {"acos", "n", [](const Call& c) { return finite_result(c, std::acos(c.args[0].real())); }},
    {"atan", "n", [](const Call& c) { return finite_result(c, std::atan(c.args[0].real())); }},
    {"sinh", "n", [](const Call& c) { return finite_result(c, std::sinh(c.args[0].real())); }},
    {"cosh", "n", [](const Call& c) { return finite_result(c, std::cosh(c.args[0].real())); }},
    {"tanh", "n", [](const Call& c) { return finite_result(c, std::tanh(c.args[0].real())); }},
    {"asinh", "n", [](const Call& c) { return finite_result(c, std::asinh(c.args[0].real())); }},
    {"acosh", "n", [](const Call& c) { return finite_result(c, std::acosh(c.args[0].real())); }},
    {"atanh", "n", [](const Call& c) { return finite_result(c, std::atanh(c.args[0].real())); }},
};

}  // namespace

Table math_functions() {
  return math_table;
}

}  // namespace meshmq::rule::functions
