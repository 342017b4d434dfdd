#include "access/database_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sasl/foreign_hash.hpp"
#include "topic/filter.hpp"

namespace meshmq::access {

namespace {

using broker::AclAction;
using broker::AclRule;
using broker::AclWho;
using node::AuthAnswer;

/// NULL reads as empty.
std::string text_in(const db::Cell& cell) {
  return cell.empty() ? std::string() : cell.front();
}

std::optional<AclAction> action_in(const db::Cell& cell) {
  const std::string digit = text_in(cell);
  if (digit == "1") return AclAction::subscribe;
  if (digit == "2") return AclAction::publish;
  if (digit == "3") return AclAction::pubsub;
  return std::nullopt;
}

/// Rules with the numbers of their rows, and the first row that was of no use.
class RowRules {
 public:
  void add(std::size_t index, AclRule rule, broker::AclTopic topic) {
    if (!topic::is_valid_filter(topic.filter)) return skip(topic.filter, "invalid topic filter");
    if (!topic.unknown_placeholder().empty() && skipped_.empty())
      skipped_ =
          fmt::format("the rule for '{}' fails closed: {}", topic.filter, unknown_placeholder_error(topic));
    rule.row = static_cast<std::uint32_t>(index + 1);
    rule.topics.push_back(std::move(topic));
    rules_.push_back(std::move(rule));
  }

  /// `lists` are those for publish, subscribe and both.
  void allow_lists(std::size_t index, std::span<const db::Cell> lists, broker::AclTopic form) {
    constexpr AclAction actions[] = {AclAction::publish, AclAction::subscribe, AclAction::pubsub};
    for (std::size_t i = 0; i < std::size(actions); ++i) {
      for (const std::string& filter : lists[i]) {
        form.filter = filter;
        add(index, {.allow = true, .action = actions[i]}, form);
      }
    }
  }

  void skip(std::string_view filter, std::string_view why) {
    if (skipped_.empty()) skipped_ = fmt::format("skipped the ACL rule for '{}': {}", filter, why);
  }

  AuthAnswer answer() {
    AuthAnswer made = AuthAnswer::with_rules(std::move(rules_));
    made.why = skipped_;
    return made;
  }

  AuthAnswer whitelist() {
    rules_.push_back(AclRule::deny_the_rest());
    return answer();
  }

 private:
  broker::AclRules rules_;
  std::string skipped_;
};

struct SqlColumn {
  enum : std::uint8_t { allow, ipaddr, username, clientid, access, topic, count };
};

Result<AclWho> who_in(const db::Row& row) {
  const std::string address = text_in(row[SqlColumn::ipaddr]);
  const std::string username = text_in(row[SqlColumn::username]);
  const std::string client_id = text_in(row[SqlColumn::clientid]);
  if (username == "$all") return AclWho{};
  AclWho who{.kind = AclWho::Kind::all_of};
  if (!username.empty()) who.parts.push_back({.kind = AclWho::Kind::username, .text = username});
  if (!client_id.empty()) who.parts.push_back({.kind = AclWho::Kind::client_id, .text = client_id});
  if (!address.empty()) {
    const auto range = front::AddressRange::parse(address);
    if (!range) return fail(Errc::malformed, "ipaddr is not an IP address or range");
    who.parts.push_back({.kind = AclWho::Kind::address, .text = address, .range = *range});
  }
  if (who.parts.empty())
    return fail(Errc::not_found,
                "the rule has no ipaddr, username or clientid; use the username $all for all clients");
  return who.parts.size() == 1 ? who.parts.front() : who;
}

/// PostgreSQL writes booleans as `t` and `f`.
bool row_allows(const db::Row& row) {
  return text_in(row[SqlColumn::allow]) == "1" || text_in(row[SqlColumn::allow]) == "t";
}

Result<AclRule> rule_in(const db::Row& row, const broker::AclTopic& topic) {
  const std::string allow = text_in(row[SqlColumn::allow]);
  if (!row_allows(row) && allow != "0" && allow != "f") return fail(Errc::malformed, "allow is not 0 or 1");
  const auto action = action_in(row[SqlColumn::access]);
  if (!action) return fail(Errc::malformed, "access is not 1, 2 or 3");
  const auto who = who_in(row);
  if (!who) return db::error_of(who);
  if (!topic::is_valid_filter(topic.filter))
    return fail(Errc::malformed, "topic is not a valid topic filter");
  return AclRule{.allow = row_allows(row), .who = *who, .action = *action};
}

}  // namespace

AuthAnswer password_answer(std::string_view scheme, const db::Row& row) {
  if (row.empty() || row[0].empty())
    return AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "the user's row has no password");
  const bool salted = row.size() > 1 && !row[1].empty();
  const auto hash = sasl::foreign_hash(scheme, row[0][0], salted ? std::optional(row[1][0]) : std::nullopt);
  if (!hash)
    return AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "the user's row " + hash.error().message);
  return AuthAnswer::check({hash->fits, hash->slow, hash->identity});
}

AuthAnswer directory_password_answer(const db::Cell& values) {
  std::vector<sasl::ForeignHash> hashes;
  std::string problem = "has no password that auth.ldap.bind_dn can read";
  std::string identity;
  for (const std::string& value : values) {
    if (auto hash = sasl::directory_hash(value)) {
      hashes.push_back(std::move(*hash));
      identity += fmt::format("{}:{}", value.size(), value);
    } else {
      problem = hash.error().message;
    }
  }
  if (hashes.empty())
    return AuthAnswer::deny(mqtt::ReasonCode::not_authorized,
                            fmt::format("the user's entry {}: see auth.ldap.bind_as_user", problem));
  const auto fits = [hashes](std::string_view password) {
    return std::any_of(hashes.begin(), hashes.end(), [&](const auto& hash) { return hash.fits(password); });
  };
  AuthAnswer answer = AuthAnswer::check(
      {fits, std::any_of(hashes.begin(), hashes.end(), std::mem_fn(&sasl::ForeignHash::slow)), identity});
  answer.reason = mqtt::ReasonCode::bad_user_name_or_password;
  return answer;
}

AuthAnswer superuser_answer(const db::Rows& rows, std::string_view yes) {
  const bool is_one = rows.size() == 1 && !rows[0].empty() && text_in(rows[0][0]) == yes;
  return is_one ? AuthAnswer::allow() : AuthAnswer::unknown();
}

AuthAnswer sql_rules_answer(const db::Rows& rows) {
  if (rows.empty()) return AuthAnswer::unknown();
  if (rows.front().size() != SqlColumn::count)
    return AuthAnswer::failed("acl_query must select allow, ipaddr, username, clientid, access, topic");
  RowRules rules;
  for (std::size_t i = rows.size(); i-- > 0;) {
    const std::string filter = text_in(rows[i][SqlColumn::topic]);
    const auto topic = broker::AclTopic::from_text(filter);
    if (const auto rule = rule_in(rows[i], topic)) {
      rules.add(i, *rule, topic);
    } else if (row_allows(rows[i]) || rule.error().code == Errc::not_found) {
      rules.skip(filter, rule.error().message);
    } else {
      // Skipping a row that forbids would allow more than its author meant.
      return AuthAnswer::unusable(fmt::format("row {} of acl_query: {}", i + 1, rule.error().message));
    }
  }
  return rules.answer();
}

AuthAnswer redis_rules_answer(const db::Row& fields) {
  if (fields.empty()) return AuthAnswer::unknown();
  if (fields.size() % 2 != 0)
    return AuthAnswer::failed("acl_cmd must return fields and values, as HGETALL does");
  RowRules rules;
  for (std::size_t i = 0; i < fields.size(); i += 2) {
    if (const auto action = action_in(fields[i + 1])) {
      rules.add(i / 2, {.allow = true, .action = *action}, {.filter = text_in(fields[i])});
    } else {
      rules.skip(text_in(fields[i]), "its value is not 1, 2 or 3");
    }
  }
  return rules.whitelist();
}

AuthAnswer mongo_rules_answer(const db::Rows& documents) {
  if (documents.empty()) return AuthAnswer::unknown();
  RowRules rules;
  for (std::size_t i = 0; i < documents.size(); ++i) rules.allow_lists(i, documents[i], {});
  return rules.whitelist();
}

AuthAnswer directory_rules_answer(const db::Row& entry) {
  RowRules rules;
  rules.allow_lists(0, std::span(entry).subspan(1), {});
  return rules.answer();
}

}  // namespace meshmq::access
