#include "access/go_auth/sql.hpp"

#include <cstdlib>

#include "access/go_auth/hashes.hpp"
#include "access/go_auth/rules.hpp"

namespace meshmq::access::go_auth {

namespace {

std::string first_cell(const db::Row& row) {
  return row.empty() || row[0].empty() ? std::string() : row[0][0];
}

}  // namespace

Result<node::AuthAnswer> query_rules(const std::string& super_query, const std::string& acl_query,
                                     db::Connection& connection, const node::AuthQuestion& question) {
  if (auto answer = answer_unasked(question)) return *std::move(answer);
  if (!super_query.empty()) {
    const auto rows = connection.run({.text = super_query, .arguments = {question.username}});
    if (!rows) return db::error_of(rows);
    if (!rows->empty() && std::strtoll(first_cell(rows->front()).c_str(), nullptr, 10) > 0)
      return superuser_rules();
  }
  if (acl_query.empty()) return node::AuthAnswer::unknown();
  broker::AclRules rules;
  for (const broker::AclAction action : actions) {
    const std::string acc = std::to_string(access_number(action));
    const auto rows = connection.run({.text = acl_query, .arguments = {question.username, acc}});
    if (!rows) return db::error_of(rows);
    rules.push_back({.allow = true, .action = action, .part = "the rows for acc " + acc});
    for (const db::Row& row : *rows) add_filter(rules.back(), with_names(first_cell(row), question));
  }
  return node::AuthAnswer::with_rules(std::move(rules));
}

std::string with_named_parameter(std::string_view query, std::string_view parameter) {
  std::string text;
  for (bool in_string = false; !query.empty();) {
    const bool is_parameter = !in_string && query.starts_with(parameter);
    if (query.front() == '\'') in_string = !in_string;
    text += is_parameter ? "${username}" : query.substr(0, 1);
    query.remove_prefix(is_parameter ? parameter.size() : 1);
  }
  return text;
}

node::AuthAnswer user_answer(const std::string& hasher, const db::Rows& rows) {
  return rows.empty() ? node::AuthAnswer::unknown() : hash_answer(hasher, first_cell(rows.front()));
}

}  // namespace meshmq::access::go_auth
