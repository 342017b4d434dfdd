#include "access/go_auth/mongo.hpp"

#include "access/go_auth/rules.hpp"

namespace meshmq::access::go_auth {

namespace {

/// The row has `topic` and `acc`. In this backend, 3 includes subscribing.
bool document_allows(const db::Row& row, broker::AclAction action) {
  return row[0].size() == 1 &&
         (row[1] == db::Cell{"3"} || row[1] == db::Cell{std::to_string(access_number(action))});
}

/// Only the common ACLs have placeholders.
broker::AclRules rules_of_documents(const db::Rows& own, const db::Rows& common,
                                    const node::AuthQuestion& question) {
  broker::AclRules rules;
  for (const broker::AclAction action : actions) {
    rules.push_back({.allow = true,
                     .action = action,
                     .part = "the documents for acc " + std::to_string(access_number(action))});
    for (const db::Row& row : own) {
      if (document_allows(row, action)) add_filter(rules.back(), row[0][0]);
    }
    for (const db::Row& row : common) {
      if (document_allows(row, action)) add_filter(rules.back(), with_names(row[0][0], question));
    }
  }
  return rules;
}

}  // namespace

Result<node::AuthAnswer> MongoRules::operator()(db::Connection& connection,
                                                const node::AuthQuestion& question) const {
  if (auto answer = answer_unasked(question)) return *std::move(answer);
  db::Query query{.text = users, .arguments = {question.username}, .names = {"username"}};
  if (!super_field.empty()) query.fields = {super_field};
  const auto user = connection.run(query);
  if (!user) return db::error_of(user);
  if (user->empty()) return node::AuthAnswer::unknown();
  if (!super_field.empty() && user->front()[0] == db::Cell{std::string(db::bson_true)})
    return superuser_rules();
  if (common.empty()) return node::AuthAnswer::unknown();
  query.fields = {"topic", "acc"};
  query.scalars_from = 1;
  query.array = "acls";
  const auto own = connection.run(query);
  if (!own) return db::error_of(own);
  return connection.run({.text = common, .fields = query.fields, .scalars_from = 1})
      .map([&](const db::Rows& rows) {
        return node::AuthAnswer::with_rules(rules_of_documents(*own, rows, question));
      });
}

}  // namespace meshmq::access::go_auth
