#pragma once
// Which member of an EMQX 5 connector or action is which param. Both directions use these tables.

#include <cstdint>
#include <string_view>
#include <vector>

namespace meshmq::rule::emqx5 {

struct Field {
  enum class Form : std::uint8_t {
    same,
    millis,        ///< a duration; a number without a unit is in milliseconds
    verify,        ///< verify_peer, verify_none
    pem,           ///< a path, or the file's text
    protocol,      ///< v3, v4, v5
    no_effect,     ///< has no param, and causes a warning
    only_if_true,  ///< its param is left out if it is false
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

/// Without a param, `ssl.enable` is part of the URL.
inline std::vector<Field> with_tls(std::vector<Field> fields, std::string_view enable_param) {
  fields.insert(fields.end(), {{"ssl.enable", enable_param},
                               {"ssl.cacertfile", "cacertfile", Field::Form::pem},
                               {"ssl.certfile", "certfile", Field::Form::pem},
                               {"ssl.keyfile", "keyfile", Field::Form::pem},
                               {"ssl.verify", "verify", Field::Form::verify, R"("verify_none")"},
                               {"ssl.server_name_indication", "server_name_indication"}});
  return fields;
}

}  // namespace meshmq::rule::emqx5
