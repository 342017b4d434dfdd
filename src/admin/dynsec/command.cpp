#include "admin/dynsec/command.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "admin/context/audit.hpp"
#include "base/printable.hpp"
#include "mqtt/utf8.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin::dynsec {

namespace {

tl::unexpected<Error> refusal(std::string text) {
  return fail(Errc::invalid_argument, std::move(text));
}

bool is_printable(std::string_view text) {
  return mqtt::check_name(text) == mqtt::NameText::valid;
}

Json described(const Directory& directory, Kind kind, std::string_view name, const Entity& entity) {
  Members members = entity_members(kind, name, entity);
  if (kind != Kind::group) return Json::object(members);
  const auto row = [](const std::string& user) { return Json::object({{"username", user}}); };
  members.emplace_back("clients", Json::array(directory.holders(kind, name, Kind::client), row));
  return Json::object(members);
}

/// Leaves out what mosquitto would not read, such as a password in a member with a typo.
Json audited(const Fields& fields) {
  Members members;
  for (const char* key : {"username", "groupname", "rolename", "clientid", "acltype", "topic", "allow",
                          "priority", "allowwildcardsubs"}) {
    if (const auto* value = fields.find(key); value != nullptr && value->is_primitive())
      members.emplace_back(key, Json::raw(boost::json::serialize(*value)));
  }
  if (fields.find("password") != nullptr) members.emplace_back("password", audit_mask);
  for (const char* key : {"roles", "groups", "clients", "acls"}) {
    if (fields.has_list(key))
      members.emplace_back(
          key, Json::array(fields.list(key), [](const auto& item) { return audited(Fields(item)); }));
  }
  return Json::object(members);
}

}  // namespace

struct Command::Verb {
  std::string_view name;
  Kind kind;
  Result<void> (Command::*run)();
};

const Command::Verb* Command::find_verb(std::string_view name) {
  static constexpr Verb verbs[] = {
      {"createClient", Kind::client, &Command::create},
      {"modifyClient", Kind::client, &Command::modify},
      {"deleteClient", Kind::client, &Command::erase},
      {"getClient", Kind::client, &Command::get},
      {"listClients", Kind::client, &Command::list},
      {"createGroup", Kind::group, &Command::create},
      {"modifyGroup", Kind::group, &Command::modify},
      {"deleteGroup", Kind::group, &Command::erase},
      {"getGroup", Kind::group, &Command::get},
      {"listGroups", Kind::group, &Command::list},
      {"createRole", Kind::role, &Command::create},
      {"modifyRole", Kind::role, &Command::modify},
      {"deleteRole", Kind::role, &Command::erase},
      {"getRole", Kind::role, &Command::get},
      {"listRoles", Kind::role, &Command::list},
      {"addClientRole", Kind::client, &Command::change_link<Kind::role, true>},
      {"removeClientRole", Kind::client, &Command::change_link<Kind::role, false>},
      {"addGroupRole", Kind::group, &Command::change_link<Kind::role, true>},
      {"removeGroupRole", Kind::group, &Command::change_link<Kind::role, false>},
      {"addGroupClient", Kind::client, &Command::change_link<Kind::group, true>},
      {"removeGroupClient", Kind::client, &Command::change_link<Kind::group, false>},
      {"addRoleACL", Kind::role, &Command::change_acl<true>},
      {"removeRoleACL", Kind::role, &Command::change_acl<false>},
      {"enableClient", Kind::client, &Command::set_disabled<false>},
      {"disableClient", Kind::client, &Command::set_disabled<true>},
      {"setClientId", Kind::client, &Command::set_client_id},
      {"setClientPassword", Kind::client, &Command::set_password},
      {"getDetails", Kind::setting, &Command::get_details},
      {"getDefaultACLAccess", Kind::setting, &Command::get_defaults},
      {"setDefaultACLAccess", Kind::setting, &Command::set_defaults},
      {"getAnonymousGroup", Kind::group, &Command::get_anonymous_group},
      {"setAnonymousGroup", Kind::group, &Command::set_anonymous_group},
  };
  const Verb* found =
      std::ranges::find_if(verbs, [&](const Verb& verb) { return is_same_word(verb.name, name); });
  return found == std::end(verbs) ? nullptr : found;
}

Command::Command(node::dynsec::Table& table, const boost::json::value& request, std::string password_hash)
    : table_(table),
      is_object_(request.is_object()),
      fields_(request),
      password_hash_(std::move(password_hash)),
      name_(fields_.text("command").value_or("Unknown command")) {}

bool Command::advance(Budget& budget, Now now) {
  now_ = now;
  if (!rest_) {
    result_ = start();
    budget.spend(4 * Budget::heavy_row + entity_.acls.size(),
                 data_.empty() ? 0 : data_.front().second.text().size());
  }
  return !result_ || !rest_ || rest_(budget, now);
}

Result<void> Command::start() {
  if (!is_object_) return refusal("Command not an object");
  if (!fields_.text("command")) return refusal("Missing command");
  if (fields_.is_no_text("correlationData")) return refusal("Invalid correlationData data type.");
  const Verb* verb = find_verb(name_);
  if (verb == nullptr) return refusal("Unknown command");
  name_ = verb->name;
  kind_ = verb->kind;
  writes_ = !name_.starts_with("get") && !name_.starts_with("list");
  return (this->*verb->run)();
}

Members Command::response() const {
  Members members{{"command", name_}};
  if (const auto tag = fields_.text("correlationData")) members.emplace_back("correlationData", *tag);
  if (!result_) members.emplace_back("error", result_.error().message);
  if (!data_.empty()) members.emplace_back("data", Json::object(data_));
  return members;
}

std::string Command::audit_detail() const {
  return std::string(shortened(audited(fields_).text(), 4096));
}

// ---------------------------------------------------------------- common steps

Result<std::string> Command::name_of(Kind kind) const {
  auto text = fields_.text(terms(kind).key);
  if (!text) return refusal("Invalid/missing " + terms(kind).key);
  if (!is_printable(*text)) return refusal(terms(kind).key_title + " not valid UTF-8");
  return *std::move(text);
}

Result<void> Command::load() {
  const auto wanted = name_of(kind_);
  if (!wanted) return tl::unexpected(wanted.error());
  subject_ = *wanted;
  const Entity* found = directory_.find(kind_, subject_);
  if (found == nullptr)
    return fail(Errc::not_found,
                name_ == "modifyRole" ? "Role does not exist" : terms(kind_).title + " not found");
  entity_ = *found;
  return {};
}

Result<void> Command::store() {
  return check_limits(subject_, entity_).map([this] {
    has_unenforced_rules_ = denies_unsubscribing(entity_);
    table_.put(kind_, subject_, entity_, now_);
  });
}

Result<void> Command::check_texts() const {
  if (kind_ == Kind::client) {
    if (fields_.is_no_text("password")) return refusal("Invalid/missing password");
    if (fields_.is_no_text("clientid")) return refusal("Invalid/missing client id");
    if (!is_printable(fields_.text("clientid").value_or(""))) return refusal("Client ID not valid UTF-8");
  }
  for (const std::string key : {"textname", "textdescription"}) {
    if (fields_.is_no_text(key)) return refusal("Invalid/missing " + key);
  }
  return {};
}

Result<void> Command::check_links(const Links& links, Kind kind) const {
  const auto exists = [&](const Link& link) { return directory_.find(kind, link.name) != nullptr; };
  if (std::ranges::all_of(links, exists)) return {};
  return refusal(terms(kind).title + " not found");
}

Result<void> Command::read_members() {
  fields_.copy_to(entity_, kind_);
  if (kind_ != Kind::role && fields_.find("roles") != nullptr) {
    const auto is_named = [](const auto& item) { return Fields(item).text("rolename").has_value(); };
    if (!fields_.has_list("roles") || !std::ranges::all_of(fields_.list("roles"), is_named))
      return refusal(name_ == "createGroup" ? "Internal error"
                                            : "'roles' not an array or missing/invalid rolename");
    entity_.roles = fields_.links(Kind::role);
    if (auto known = check_links(entity_.roles, Kind::role); !known) return known;
  }
  if (kind_ != Kind::client) return {};
  if (!password_hash_.empty()) entity_.password_hash = password_hash_;
  if (!fields_.has_list("groups")) return {};
  entity_.groups = fields_.links(Kind::group);
  return check_links(entity_.groups, Kind::group);
}

Jobs::Step Command::relinking(Priorities clients) {
  using Holder = std::pair<Kind, std::string>;
  std::vector<Holder> holders;
  for (const auto& [user, priority] : clients) holders.emplace_back(Kind::client, user);
  for (const Kind holder : {Kind::setting, Kind::group, Kind::client}) {
    if (holder == Kind::setting && directory_.find(kind_, subject_) != nullptr) continue;
    for (const std::string& one : directory_.holders(kind_, subject_, holder))
      holders.emplace_back(holder, one);
  }
  return
      [this, wanted = std::move(clients), rows = cursor_over(std::move(holders))](Budget& budget, Now now) {
        return rows.advance(budget, [&](const Holder& holder) {
          budget.spend(Budget::heavy_row);
          const Entity* former = directory_.find(holder.first, holder.second);
          if (former == nullptr) return;
          Entity changed = *former;
          Links& links = changed.links(kind_);
          std::erase_if(links, [this](const Link& link) { return link.name == subject_; });
          if (wanted.contains(holder.second)) links.push_back({subject_, wanted.at(holder.second)});
          sort_links(links);
          if (links != former->links(kind_)) table_.put(holder.first, holder.second, changed, now);
        });
      };
}

// ---------------------------------------------------------------- clients, groups and roles

Result<void> Command::create() {
  auto loaded = load();
  if (!loaded && loaded.error().code != Errc::not_found) return loaded;
  if (auto checked = check_texts(); !checked) return checked;
  if (loaded) return refusal(terms(kind_).title + " already exists");
  // A crash or a concurrent command may have left links to an earlier bearer of the name.
  rest_ = [this, unlink = relinking({})](Budget& budget, Now now) {
    if (!unlink(budget, now)) return false;
    result_ = store();
    return true;
  };
  return read_members();
}

Result<void> Command::modify() {
  if (auto read = load().and_then([this] { return read_members(); }); !read) return read;
  if (kind_ != Kind::group || !fields_.has_list("clients")) return store();
  const Links members = fields_.links(Kind::client);
  Priorities clients;
  for (const Link& link : members) clients.emplace(link.name, link.priority);
  rest_ = relinking(std::move(clients));
  return check_links(members, Kind::client).and_then([this] { return store(); });
}

Result<void> Command::erase() {
  if (auto loaded = load(); !loaded) return loaded;
  if (kind_ == Kind::group && subject_ == directory_.anonymous_group())
    return refusal("Deleting the anonymous group is forbidden");
  table_.erase(kind_, subject_, now_);
  rest_ = relinking({});
  return {};
}

Result<void> Command::get() {
  return load().map(
      [this] { data_.emplace_back(terms(kind_).one, described(directory_, kind_, subject_, entity_)); });
}

Result<void> Command::list() {
  const std::int32_t count = fields_.integer("count", -1);
  // mosquitto returns one row for a count of 0.
  const std::size_t limit = count < 0 ? SIZE_MAX : static_cast<std::size_t>(std::max(count, 1));
  rest_ = [this, limit, verbose = fields_.flag("verbose").value_or(false),
           skip = std::int64_t{fields_.integer("offset", 0)}, all = directory_.scan(kind_),
           rows = std::vector<Json>()](Budget& budget, Now) mutable {
    const bool at_end = all.advance(budget, [&](const Directory::Entry& entry) {
      if (skip-- > 0) return;
      rows.push_back(verbose ? described(directory_, kind_, entry.first, *entry.second) : Json(entry.first));
      budget.spend(verbose ? Budget::heavy_row : 0, rows.back().text().size());
      if (rows.size() == limit) budget.exhaust();
    });
    if (!at_end && rows.size() < limit) return false;
    data_.emplace_back("totalCount", directory_.size(kind_));
    data_.emplace_back(terms(kind_).one + "s", Json::array(rows));
    return true;
  };
  return {};
}

template <bool disabled>
Result<void> Command::set_disabled() {
  if (auto loaded = load(); !loaded) return loaded;
  entity_.disabled = disabled;
  return store();
}

Result<void> Command::set_client_id() {
  const std::string id = fields_.text("clientid").value_or("");
  if (name_of(kind_) && fields_.is_no_text("clientid")) return refusal("Invalid/missing client ID");
  if (name_of(kind_) && !is_printable(id)) return refusal("Client ID not valid UTF-8");
  if (auto loaded = load(); !loaded) return loaded;
  entity_.client_id = id;
  return store();
}

Result<void> Command::set_password() {
  if (name_of(kind_) && password_hash_.empty())
    return refusal(fields_.text("password") ? "Empty password is not allowed" : "Invalid/missing password");
  if (auto loaded = load(); !loaded) return loaded;
  entity_.password_hash = password_hash_;
  return store();
}

template <Kind target, bool adds>
Result<void> Command::change_link() {
  const auto other = name_of(target);
  if (name_of(kind_) && !other) return tl::unexpected(other.error());
  if (auto loaded = load(); !loaded) return loaded;
  if (directory_.find(target, *other) == nullptr) return refusal(terms(target).title + " not found");
  Links& links = entity_.links(target);
  const bool existed = std::erase_if(links, [&](const Link& link) { return link.name == *other; }) != 0;
  if (!adds) return existed ? store() : Result<void>();
  if (existed && kind_ == Kind::client && target == Kind::role) return refusal("Internal error");
  if (existed) return refusal(terms(kind_).title + " is already in this " + terms(target).one);
  links.push_back({*other, fields_.integer("priority", -1)});
  return store();
}

Result<Acl> Command::requested_acl() const {
  auto acl = fields_.acl();
  if (acl && !is_printable(acl->topic)) return refusal("Topic not valid UTF-8");
  if (acl && !topic::is_valid_filter(acl->topic)) return refusal("Invalid ACL topic");
  return acl;
}

template <bool adds>
Result<void> Command::change_acl() {
  const auto acl = load().and_then([this] { return requested_acl(); });
  if (!acl) return tl::unexpected(acl.error());
  const bool existed = std::erase_if(entity_.acls, [&](const Acl& one) {
                         return one.type == acl->type && one.topic == acl->topic;
                       }) != 0;
  if (existed == adds) return refusal(adds ? "ACL with this topic already exists" : "ACL not found");
  if (adds) entity_.acls.push_back(*acl);
  return store();
}

// ---------------------------------------------------------------- settings

Result<void> Command::get_defaults() {
  const auto row = [](const Acl& acl) {
    return Json::object({{"acltype", default_name(acl.type)}, {"allow", acl.allow}});
  };
  data_.emplace_back("acls", Json::array(directory_.defaults().acls, row));
  return {};
}

Result<void> Command::set_defaults() {
  if (!fields_.has_list("acls")) return refusal("Missing/invalid actions array");
  subject_ = node::dynsec::defaults_setting;
  entity_ = directory_.defaults();
  for (const boost::json::value& item : fields_.list("acls")) {
    for (Acl& acl : entity_.acls) {
      if (is_same_word(Fields(item).text("acltype").value_or(""), default_name(acl.type)))
        acl.allow = Fields(item).flag("allow").value_or(acl.allow);
    }
  }
  return store();
}

/// Nodes share no counter, so changeIndex is a checksum, cut to what a JSON number holds exactly.
Result<void> Command::get_details() {
  data_ = {{"clientCount", directory_.size(Kind::client)},
           {"groupCount", directory_.size(Kind::group)},
           {"roleCount", directory_.size(Kind::role)},
           {"changeIndex", table_.rows().sum() >> 11}};
  return {};
}

Result<void> Command::get_anonymous_group() {
  data_.emplace_back("group", Json::object({{"groupname", directory_.anonymous_group()}}));
  return {};
}

Result<void> Command::set_anonymous_group() {
  return load().map(
      [this] { table_.put(Kind::setting, node::dynsec::anonymous_setting, {.groups = {{subject_}}}, now_); });
}

}  // namespace meshmq::admin::dynsec
