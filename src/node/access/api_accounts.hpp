#pragma once
// Who may use the management API: applications and administrators, the same on all nodes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

enum class Role : std::uint8_t {
  viewer,         ///< looks at what is no secret, and changes nothing
  administrator,  ///< does everything
};
std::string_view to_string(Role role);

/// A program that asks with its id and its secret. The secret is kept as it is: operators read it again, as
/// in EMQ X.
struct Application {
  std::string secret{};
  std::string name{};
  std::string description{};
  bool enabled = true;
  std::int64_t expires_s = 0;  ///< seconds since 1970; 0: never
  Role role = Role::administrator;

  bool usable(WallMillis now) const { return enabled && (expires_s == 0 || expires_s * 1000 > now); }
  std::string encode() const;
  static std::optional<Application> decode(std::string_view bytes);
};

/// Somebody who logs in with a password.
struct Administrator {
  std::string hash{};  ///< as src/sasl makes and reads it
  std::string tags{};  ///< a remark
  Role role = Role::administrator;

  std::string encode() const;
  static std::optional<Administrator> decode(std::string_view bytes);
};

/// Last-writer-wins tables that every node has; whose row cannot be read does not get in. Thread rule: one
/// owner.
class ApiAccounts {
 public:
  ApiAccounts(SharedTables& shared, SharedWriter& writer);
  ApiAccounts(const ApiAccounts&) = delete;
  ApiAccounts& operator=(const ApiAccounts&) = delete;

  std::optional<Application> application(std::string_view id) const;
  void put_application(std::string_view id, const Application& application, Now now);
  bool remove_application(std::string_view id, Now now);
  /// By id.
  std::vector<std::pair<std::string, Application>> applications() const;

  std::optional<Administrator> administrator(std::string_view username) const;
  void put_administrator(std::string_view username, const Administrator& administrator, Now now);
  bool remove_administrator(std::string_view username, Now now);
  /// By name.
  std::vector<std::pair<std::string, Administrator>> administrators() const;

 private:
  /// The role is not in a row's bytes: each role has a table. A version without roles carries the viewers'
  /// table unread, so it can neither let a viewer in nor rewrite one with all rights. A name in both is a
  /// viewer.
  struct RoleTables {
    SharedTable full_table;
    SharedTable viewer_table;
    LwwRows full{};
    LwwRows viewers{};
  };
  void put(RoleTables& tables, std::string_view name, Role role, std::string_view value, Now now);
  bool remove(RoleTables& tables, std::string_view name, Now now);
  bool erase(SharedTable table, LwwRows& rows, std::string_view name, Now now);

  SharedWriter& writer_;
  RoleTables applications_{SharedTable::applications, SharedTable::viewer_applications};
  RoleTables administrators_{SharedTable::administrators, SharedTable::viewers};
};

}  // namespace meshmq::node
