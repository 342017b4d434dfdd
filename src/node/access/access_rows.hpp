#pragma once
// Rows of the access control tables, and their encoding (docs/wire/access-v1.md).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/acl/acl_rule.hpp"
#include "sasl/scram.hpp"

namespace meshmq::node {

/// What a user, an ACL rule or a ban refers to. The numbers appear on the wire and on disk.
enum class SubjectKind : std::uint8_t {
  everybody = 0,  ///< ACL rules only
  client_id = 1,
  username = 2,
  peerhost = 3,  ///< bans only; an address as text
  // --- bans only, and unknown to version 0.1
  client_id_pattern = 4,
  username_pattern = 5,
  network = 6,
};
/// "clientid", "username", "peerhost", "_all", "clientid_re", "username_re", "peerhost_net"
std::string_view to_string(SubjectKind kind);

struct Subject {
  SubjectKind kind = SubjectKind::client_id;
  std::string name;  ///< empty: everybody

  /// nullopt if `host` is not an IP address.
  static std::optional<Subject> of_peerhost(std::string_view host);
  /// `as` is the name of a kind. Fails with what was expected.
  static Result<Subject> of_ban(std::string_view as, std::string_view who);
  bool is_pattern() const { return kind >= SubjectKind::client_id_pattern; }
  /// The clients that a pattern matches; fails if it is invalid.
  Result<broker::AclWho> pattern() const;
  std::string key() const;
  static std::optional<Subject> from_key(std::string_view key);
  friend auto operator<=>(const Subject&, const Subject&) = default;
};

/// A user's password hash. Key: Subject::key().
struct UserRow {
  WallMillis created_at = 0;
  std::string hash{};  ///< in the format of src/sasl
  bool superuser = false;
  bool from_bootstrap = false;  ///< written from auth.mnesia.bootstrap_file, and not changed since

  std::string encode() const;
  static std::optional<UserRow> decode(std::string_view bytes);
};

/// One verdict about one topic of one subject.
struct AclRow {
  WallMillis created_at = 0;
  broker::AclAction action = broker::AclAction::pubsub;
  bool allow = false;

  friend bool operator==(const AclRow&, const AclRow&) = default;
  static void fields(auto& io, auto& f) { io(f.created_at, f.action, f.allow); }
};
/// All verdicts about a topic: one about both actions, or up to one about each. Key: acl_key().
class AclRows {
 public:
  AclRows() = default;
  explicit AclRows(const AclRow& first) : rows_{first} {}
  /// Replaces the verdict for this row's action, and keeps the other.
  void put(const AclRow& row);
  /// The newest first.
  const std::vector<AclRow>& all() const { return rows_; }

  std::string encode() const;
  static std::optional<AclRows> decode(std::string_view bytes);

 private:
  std::vector<AclRow> rows_;
};
std::string acl_key(const Subject& subject, std::string_view topic);
struct AclKey {
  Subject subject;
  std::string topic;
};
std::optional<AclKey> acl_from_key(std::string_view key);

/// The ordered rules of one subject, each with one topic. Key: Subject::key().
struct AclListRow {
  broker::AclRules rules{};

  /// A rule with several topics becomes several rules.
  static AclListRow of(const broker::AclRules& list);
  std::string encode() const;
  static std::optional<AclListRow> decode(std::string_view bytes);
};

/// A ban. Key: Subject::key().
struct BanRow {
  std::string by{};
  std::string reason{};
  std::int64_t at_s = 0;     ///< seconds since 1970
  std::int64_t until_s = 0;  ///< 0: permanent

  bool over(WallMillis now) const { return until_s != 0 && until_s * 1000 <= now; }
  std::string encode() const;
  static std::optional<BanRow> decode(std::string_view bytes);
  static void fields(auto& io, auto& f) { io(f.at_s, f.until_s, f.by, f.reason); }
};

/// A user's SCRAM credentials. Key: the mechanism's number (u8) and the username.
struct ScramRow {
  WallMillis created_at = 0;
  sasl::ScramVerifier verifier{};

  std::string encode() const;
  static std::optional<ScramRow> decode(std::string_view bytes);
  static void fields(auto& io, auto& f) {
    io(f.created_at, f.verifier.iterations, f.verifier.salt, f.verifier.stored_key, f.verifier.server_key);
  }
};
std::string scram_key(sasl::Digest digest, std::string_view username);

}  // namespace meshmq::node
