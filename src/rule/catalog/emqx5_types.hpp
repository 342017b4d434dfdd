#pragma once
// The EMQX 5 connector types of all destinations.

#include <span>
#include <string_view>

#include "rule/contract/emqx5_mapping.hpp"

namespace meshmq::rule::emqx5 {

std::span<const Type> types();
/// The type of `type:name`; nullptr if it is not supported.
const Type* type_of(std::string_view id);
std::span<const Field> source_fields();
/// Whether the member tunes something that works differently here, such as EMQX's buffers and pools.
bool has_no_effect(std::string_view path);

}  // namespace meshmq::rule::emqx5
