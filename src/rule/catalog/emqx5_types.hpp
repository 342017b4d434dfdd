#pragma once
// Which member of an EMQX 5 connector or action is which param. Both directions use these tables.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace meshmq::rule::emqx5 {

struct Field {
  enum class Form : std::uint8_t {
    same,
    millis,    ///< a duration; a number without a unit is in milliseconds
    verify,    ///< verify_peer, verify_none
    pem,       ///< a path, or the file's text
    protocol,  ///< v3, v4, v5
  };
  std::string_view path{};
  std::string_view param{};
  Form form = Form::same;
  std::string_view default_json{};  ///< EMQX 5's default where ours differs
};

struct Type {
  std::string_view name{};
  std::string_view resource{};
  std::string_view action{};
  std::vector<Field> connector{};
  std::vector<Field> parameters{};  ///< of an action
};

std::span<const Type> types();
/// The type of `type:name`; nullptr if it is not supported.
const Type* type_of(std::string_view id);
std::span<const Field> source_fields();
/// Whether the member tunes something that works differently here, such as EMQX's buffers and pools.
bool has_no_effect(std::string_view path);

}  // namespace meshmq::rule::emqx5
