#include "node/dynsec/dynamic_security.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/hash.hpp"
#include "base/printable.hpp"
#include "node/contract/ports.hpp"
#include "node/tables/shared_writer.hpp"
#include "sasl/password_hash.hpp"
#include "topic/control_topic.hpp"

namespace meshmq::node {

class DynamicSecurity::Backend final : public AuthBackend {
 public:
  Backend(DynamicSecurity& owner, dynsec::Placeholders placeholders, dynsec::Wildcards wildcards)
      : owner_(owner), placeholders_(placeholders), wildcards_(wildcards) {}

  AuthTraits traits() const override {
    return {.name = std::string(broker::dynsec_member),
            .server = "dynamic security",
            .questions = {{AuthQuestion::About::connect, {"client", "u"}},
                          {AuthQuestion::About::rules, {"roles", "u"}}},
            .is_local = true};
  }
  std::string trouble() const override {
    return owner_.table_.is_seeding() ? "auth.dynsec.bootstrap_file is only partly loaded" : "";
  }
  std::optional<AuthAnswer> ask(AuthQuestionId, const AuthQuestion& question) override {
    if (owner_.table_.is_seeding()) return AuthAnswer::failed(trouble());
    owner_.has_answered_ = true;
    const dynsec::Entity* client = owner_.directory_.find(dynsec::Kind::client, question.username);
    // Also if a certificate or another backend has authenticated it.
    if (client != nullptr && client->disabled) return denied("the client is disabled");
    if (question.about == AuthQuestion::About::connect) return authenticate(client, question);
    if (client == nullptr)
      owner_.unknown_users_.set(hash_bytes(question.username) % owner_.unknown_users_.size());
    warn_of_placeholders();
    warn_of_wildcards();
    auto rules = owner_.roles_.rules_of(question.username, placeholders_, wildcards_);
    if (rules) return AuthAnswer::with_rules(*std::move(rules));
    ++owner_.counters_.over_limit;
    return denied(fmt::format("its roles have more than {} ACL rules", dynsec::client_rules_max));
  }

 private:
  void warn_of_placeholders() {
    const auto& roles = owner_.roles_with_placeholders_;
    if (placeholders_ == dynsec::Placeholders::replaced || roles.empty() || std::exchange(has_warned_, true))
      return;
    owner_.log_.warning(
        "role '{}' of dynamic security allows a topic with %c or %u, which is taken literally as in "
        "mosquitto 2.0: set auth.dynsec.placeholders = true for the behavior of 2.1",
        shortened(*roles.begin(), 100));
  }

  void warn_of_wildcards() {
    const auto& roles = owner_.roles_with_leading_wildcards_;
    if (wildcards_ == dynsec::Wildcards::strict || roles.empty() ||
        std::exchange(has_warned_of_wildcards_, true))
      return;
    owner_.log_.warning(
        "role '{}' of dynamic security has a leading wildcard that also allows subscriptions to $SYS, as in "
        "mosquitto 2.0: set auth.dynsec.strict_wildcards = true for the behavior of 2.1",
        shortened(*roles.begin(), 100));
  }

  static AuthAnswer denied(std::string why) {
    return AuthAnswer::deny(mqtt::ReasonCode::not_authorized, std::move(why));
  }

  static AuthAnswer authenticate(const dynsec::Entity* client, const AuthQuestion& question) {
    if (client != nullptr && !client->client_id.empty() && client->client_id != question.client_id)
      return denied("the user must connect with another client ID");
    if (client == nullptr || client->password_hash.empty() || !question.password) {
      AuthAnswer answer = AuthAnswer::unknown();
      // Roles go by the user name, so nobody may just claim one.
      answer.forbids_anonymous = !question.username.empty();
      return answer;
    }
    // The 101 iterations of mosquitto 2.0 are not worth the round trip to another thread.
    const bool slow = !client->password_hash.starts_with("$7$101$");
    return AuthAnswer::check(
        {std::bind_front(sasl::password_fits, client->password_hash), slow, client->password_hash});
  }

  DynamicSecurity& owner_;
  const dynsec::Placeholders placeholders_;
  const dynsec::Wildcards wildcards_;
  bool has_warned_ = false;
  bool has_warned_of_wildcards_ = false;
};

DynamicSecurity::DynamicSecurity(AccessAdmin& access, SharedTables& shared, SharedWriter& writer,
                                 ControlPorts& ports, Logger log)
    : access_(access),
      ports_(ports),
      log_(log),
      table_(directory_, [this, &writer](std::string_view key, std::string_view value, Now now) {
        writer.write(SharedTable::dynamic_security, table_.rows(), key, value, now);
      }) {
  shared.add(SharedTable::dynamic_security, table_.rows());
  directory_.on_change = std::bind_front(&DynamicSecurity::note_change, this);
}

std::unique_ptr<AuthBackend> DynamicSecurity::make_backend(dynsec::Placeholders placeholders,
                                                           dynsec::Wildcards wildcards) {
  return std::make_unique<Backend>(*this, placeholders, wildcards);
}

void DynamicSecurity::respond(const CommandRequest& request, std::string_view response, Now now) {
  if (request.token != 0) ports_.to_worker(request.worker, CommandsDone{request.token});
  const mqtt::MessagePtr message = mqtt::Message::make(
      {.topic = topic::command_response_topic, .payload = response, .created_at = now.wall});
  ports_.to_worker(request.worker, PublishRequest{.message = message, .system = true});
}

void DynamicSecurity::note_change(dynsec::Kind kind, std::string_view name, bool is_new) {
  roles_.forget(kind, name);
  if (kind == dynsec::Kind::role) {
    const dynsec::Entity* role = directory_.find(kind, name);
    roles_with_placeholders_.erase(std::string(name));
    if (role != nullptr && std::ranges::any_of(role->acls, dynsec::allows_by_placeholder))
      roles_with_placeholders_.emplace(name);
    roles_with_leading_wildcards_.erase(std::string(name));
    if (role != nullptr && std::ranges::any_of(role->acls, dynsec::allows_by_leading_wildcard))
      roles_with_leading_wildcards_.emplace(name);
  }
  if (!has_answered_ || !enabled()) return;
  if (is_new && kind == dynsec::Kind::client &&
      !unknown_users_.test(hash_bytes(name) % unknown_users_.size()))
    return;
  changed_.emplace(kind, name);
}

/// The rows of a joining node arrive a round trip after it is accepted, and so after this call.
void DynamicSecurity::watch_seed(Now now) {
  if (std::exchange(is_being_joined_, false)) table_.defend_seed(now);
  if (!table_.is_initialized() || table_.seed() == seed_) return;
  if (std::exchange(seed_, table_.seed()) != 0)
    log_.warning(
        "the data of dynamic security now comes from another node, whose auth.dynsec.bootstrap_file differs: "
        "entries that only the former file has no longer apply");
}

void DynamicSecurity::write_rows(Now now) {
  watch_seed(now);
  // A node that has the feature off must not route the commands that were meant for its cluster.
  access_.reserve_control_topics(enabled() || directory_.size(dynsec::Kind::client) != 0);
  if (changed_.empty()) return;
  dynsec::Directory::Names users;
  for (const auto& [kind, name] : std::exchange(changed_, {})) {
    const bool is_default = kind == dynsec::Kind::setting && name == dynsec::defaults_setting;
    is_default ? access_.forget({.acl_only = true}, now) : directory_.add_users(kind, name, users);
  }
  if (!users.empty()) access_.disconnect_users(std::move(users), now);
}

}  // namespace meshmq::node
