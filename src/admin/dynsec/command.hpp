#pragma once
// One command of dynamic security. Programs match the error texts, so they are those of mosquitto.

#include <map>
#include <string>

#include "admin/dynsec/entity_json.hpp"
#include "base/jobs.hpp"
#include "node/dynsec/table.hpp"

namespace meshmq::admin::dynsec {

/// A command that fails changes nothing. Thread rule: the control thread.
class Command {
 public:
  /// `request` must outlive it. `password_hash` is that of the request's `password`.
  Command(node::dynsec::Table& table, const boost::json::value& request, std::string password_hash);
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  /// Returns true once the command has finished.
  bool advance(Budget& budget, Now now);

  const std::string& name() const { return name_; }
  const Result<void>& result() const { return result_; }
  /// Whether it is of a kind that changes something.
  bool writes() const { return writes_; }
  bool has_unenforced_rules() const { return has_unenforced_rules_; }
  /// The members of its response.
  Members response() const;
  /// The request's known members, without the password.
  std::string audit_detail() const;

 private:
  using Priorities = std::map<std::string, std::int32_t>;
  struct Verb;
  static const Verb* find_verb(std::string_view name);

  Result<void> start();
  Result<std::string> name_of(Kind kind) const;
  /// Copies the entity that the command names to `entity_`.
  Result<void> load();
  Result<void> store();
  Result<void> check_texts() const;
  Result<void> read_members();
  Result<void> check_links(const Links& links, Kind kind) const;
  Result<Acl> requested_acl() const;
  /// Afterwards, exactly these clients link to the subject.
  Jobs::Step relinking(Priorities clients);

  Result<void> create();
  Result<void> modify();
  Result<void> erase();
  Result<void> get();
  Result<void> list();
  template <bool disabled>
  Result<void> set_disabled();
  Result<void> set_client_id();
  Result<void> set_password();
  template <Kind target, bool adds>
  Result<void> change_link();
  template <bool adds>
  Result<void> change_acl();
  Result<void> get_details();
  Result<void> get_defaults();
  Result<void> set_defaults();
  Result<void> get_anonymous_group();
  Result<void> set_anonymous_group();

  node::dynsec::Table& table_;
  const Directory& directory_ = table_.directory();
  const bool is_object_;
  const Fields fields_;
  const std::string password_hash_;
  std::string name_;
  Now now_{};
  Kind kind_ = Kind::client;
  std::string subject_;
  Entity entity_;
  Jobs::Step rest_;  ///< the work that grows with the table
  Result<void> result_;
  Members data_;
  bool writes_ = false;
  bool has_unenforced_rules_ = false;
};

}  // namespace meshmq::admin::dynsec
