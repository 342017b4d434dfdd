#include "node/access/access_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/fields.hpp"
#include "front/peer_address.hpp"
#include "node/access/text_pattern.hpp"

namespace meshmq::node {

namespace {

constexpr std::uint8_t user_is_superuser = 1;
constexpr std::uint8_t user_from_bootstrap = 2;

std::optional<AclRow> read_acl_rule(ByteReader& r) {
  AclRow row;
  FieldReader{r}(row);
  const auto action = static_cast<unsigned>(row.action);
  return r.ok() && action >= 1 && action <= 3 ? std::optional(row) : std::nullopt;
}

/// Returns false if no action would remain; the row is then unchanged.
bool leave_out(AclRow& row, broker::AclAction action) {
  const unsigned left = static_cast<unsigned>(row.action) & ~static_cast<unsigned>(action);
  if (left != 0) row.action = static_cast<broker::AclAction>(left);
  return left != 0;
}

}  // namespace

std::string_view to_string(SubjectKind kind) {
  switch (kind) {
    case SubjectKind::everybody:
      return "_all";
    case SubjectKind::client_id:
      return "clientid";
    case SubjectKind::username:
      return "username";
    case SubjectKind::peerhost:
      return "peerhost";
    case SubjectKind::client_id_pattern:
      return "clientid_re";
    case SubjectKind::username_pattern:
      return "username_re";
    case SubjectKind::network:
      return "peerhost_net";
  }
  return "unknown";
}

std::optional<Subject> Subject::of_peerhost(std::string_view host) {
  const auto raw = front::parse_address(host);
  if (!raw) return std::nullopt;
  // Normalizes the text, so that each address has one spelling.
  std::string text = front::format_peer(*raw, 0);
  text.resize(text.rfind(':'));
  if (text.front() == '[') text = text.substr(1, text.size() - 2);
  return Subject{SubjectKind::peerhost, std::move(text)};
}

Result<Subject> Subject::of_ban(std::string_view as, std::string_view who) {
  using enum SubjectKind;
  for (const SubjectKind kind :
       {client_id, username, peerhost, client_id_pattern, username_pattern, network}) {
    if (as != to_string(kind)) continue;
    if (who.empty() || who.size() > 0xFFFF)
      return fail(Errc::invalid_argument, "who must be 1 to 65535 bytes long");
    const auto subject = kind == peerhost ? of_peerhost(who) : Subject{kind, std::string(who)};
    if (!subject) return fail(Errc::invalid_argument, "with peerhost, who must be an IP address");
    if (!subject->is_pattern()) return *subject;
    return subject->pattern().map([&](const broker::AclWho&) { return *subject; });
  }
  return fail(Errc::invalid_argument,
              "as must be clientid, username, peerhost, clientid_re, username_re or peerhost_net");
}

Result<broker::AclWho> Subject::pattern() const {
  using Kind = broker::AclWho::Kind;
  if (kind == SubjectKind::network) {
    const auto range = front::AddressRange::parse(name);
    if (!range)
      return fail(Errc::invalid_argument, "with peerhost_net, who must be a network such as 10.0.0.0/8");
    return broker::AclWho{.kind = Kind::address, .range = *range};
  }
  const auto made = make_text_pattern(name);
  if (!made)
    return fail(Errc::invalid_argument,
                fmt::format("who is not a valid regular expression: {}", made.error().message));
  return broker::AclWho{
      .kind = kind == SubjectKind::client_id_pattern ? Kind::client_id_pattern : Kind::username_pattern,
      .pattern = *made};
}

std::string Subject::key() const {
  std::string result(1, static_cast<char>(kind));
  return result += name;
}

std::optional<Subject> Subject::from_key(std::string_view key) {
  if (key.empty() || static_cast<unsigned char>(key[0]) > static_cast<unsigned char>(SubjectKind::network))
    return std::nullopt;
  return Subject{static_cast<SubjectKind>(key[0]), std::string(key.substr(1))};
}

std::string UserRow::encode() const {
  const auto flags = static_cast<std::uint8_t>((superuser ? user_is_superuser : 0) |
                                               (from_bootstrap ? user_from_bootstrap : 0));
  return flags == 0 ? encode_fields(created_at, hash) : encode_fields(created_at, hash, flags);
}

std::optional<UserRow> UserRow::decode(std::string_view bytes) {
  ByteReader r(bytes);
  UserRow row;
  FieldReader{r}(row.created_at, row.hash);
  if (!r.ok()) return std::nullopt;
  const std::uint8_t flags = r.at_end() ? 0 : r.u8();
  row.superuser = (flags & user_is_superuser) != 0;
  row.from_bootstrap = (flags & user_from_bootstrap) != 0;
  return row;
}

void AclRows::put(const AclRow& row) {
  std::vector<AclRow> rows = {row};
  for (AclRow old : rows_) {
    if (leave_out(old, row.action)) rows.push_back(old);
  }
  rows_ = std::move(rows);
}

std::string AclRows::encode() const {
  std::vector<AclRow> rows = rows_;
  // Nodes that read only the first verdict must still deny everything that is denied.
  std::stable_sort(rows.begin(), rows.end(),
                   [](const auto& a, const auto& b) { return !a.allow && b.allow; });
  if (rows.size() == 2 && rows[0].allow == rows[1].allow) rows[0].action = broker::AclAction::pubsub;
  std::string bytes;
  FieldWriter(bytes).repeated(rows);
  return bytes;
}

std::optional<AclRows> AclRows::decode(std::string_view bytes) {
  ByteReader r(bytes);
  auto first = read_acl_rule(r);
  if (!first) return std::nullopt;
  // The second verdict applies to its action, and the first to the remaining one.
  const auto second = read_acl_rule(r);
  AclRows result;
  if (second && second->action != broker::AclAction::pubsub && leave_out(*first, second->action)) {
    result.rows_ = {*first, *second};
    if (second->created_at > first->created_at) std::swap(result.rows_[0], result.rows_[1]);
  } else {
    result.rows_ = {*first};
  }
  return result;
}

std::string acl_key(const Subject& subject, std::string_view topic) {
  std::string bytes;
  ByteWriter w(bytes);
  w.u8(static_cast<std::uint8_t>(subject.kind));
  w.bytes16(subject.name);
  w.bytes(topic);
  return bytes;
}

std::optional<AclKey> acl_from_key(std::string_view key) {
  ByteReader r(key);
  const std::uint8_t kind = r.u8();
  AclKey result;
  result.subject = {static_cast<SubjectKind>(kind), std::string(r.bytes16())};
  result.topic = r.rest();
  if (!r.ok() || kind > 2) return std::nullopt;
  return result;
}

AclListRow AclListRow::of(const broker::AclRules& list) {
  AclListRow row;
  for (const broker::AclRule& rule : list) {
    for (const broker::AclTopic& where : rule.everywhere ? std::vector<broker::AclTopic>{{"#"}} : rule.topics)
      row.rules.push_back({.allow = rule.allow,
                           .action = rule.action,
                           .topics = {where},
                           .qos = rule.qos,
                           .retain = rule.retain});
  }
  return row;
}

std::string AclListRow::encode() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u32(static_cast<std::uint32_t>(rules.size()));
  for (const broker::AclRule& rule : rules) {
    w.u8(rule.allow ? 1 : 0);
    w.u8(static_cast<std::uint8_t>(rule.action));
    w.u8(rule.qos);
    w.u8(!rule.retain ? 0 : *rule.retain ? 2 : 1);
    w.u8(rule.topics.front().exact ? 1 : 0);
    w.bytes16(rule.topics.front().filter);
  }
  return bytes;
}

std::optional<AclListRow> AclListRow::decode(std::string_view bytes) {
  ByteReader r(bytes);
  AclListRow row;
  for (std::uint32_t left = r.u32(); left > 0; --left) {
    broker::AclRule& rule = row.rules.emplace_back();
    rule.allow = r.u8() == 1;
    const std::uint8_t action = r.u8();
    rule.qos = r.u8();
    const std::uint8_t retain = r.u8();
    const std::uint8_t exact = r.u8();
    rule.topics.push_back({std::string(r.bytes16()), exact == 1});
    if (!r.ok() || action < 1 || action > 3 || rule.qos > broker::every_qos || retain > 2 || exact > 1)
      return std::nullopt;
    rule.action = static_cast<broker::AclAction>(action);
    if (retain != 0) rule.retain = retain == 2;
  }
  if (!r.ok()) return std::nullopt;
  return row;
}

std::string BanRow::encode() const {
  return encode_fields(*this);
}

std::optional<BanRow> BanRow::decode(std::string_view bytes) {
  return decode_fields<BanRow>(bytes);
}

std::string ScramRow::encode() const {
  return encode_fields(*this);
}

std::optional<ScramRow> ScramRow::decode(std::string_view bytes) {
  return decode_fields<ScramRow>(bytes);
}

std::string scram_key(sasl::Digest digest, std::string_view username) {
  std::string key(1, static_cast<char>(digest));
  return key += username;
}

}  // namespace meshmq::node
