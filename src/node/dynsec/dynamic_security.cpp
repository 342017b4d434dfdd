#include "node/dynsec/dynamic_security.hpp"

#include <fmt/format.h>

#include "base/hash.hpp"
#include "node/dynsec/client_rules.hpp"
#include "sasl/password_hash.hpp"
#include "topic/control_topic.hpp"

namespace meshmq::node {

class DynamicSecurity::Backend final : public AuthBackend {
 public:
  explicit Backend(DynamicSecurity& owner) : owner_(owner) {}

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
    auto rules = dynsec::rules_of(owner_.directory_, {question.client_id, question.username});
    if (rules) return AuthAnswer::with_rules(*std::move(rules));
    ++owner_.counters_.over_limit;
    return denied(fmt::format("its roles have more than {} ACL rules", dynsec::client_rules_max));
  }

 private:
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
    return AuthAnswer::check({std::bind_front(sasl::password_fits, client->password_hash), slow});
  }

  DynamicSecurity& owner_;
};

DynamicSecurity::DynamicSecurity(AccessAdmin& access, SharedTables& shared, SharedWriter& writer,
                                 ControlPorts& ports)
    : access_(access),
      ports_(ports),
      table_(directory_, [this, &writer](std::string_view key, std::string_view value, Now now) {
        writer.write(SharedTable::dynamic_security, table_.rows(), key, value, now);
      }) {
  shared.add(SharedTable::dynamic_security, table_.rows());
  directory_.on_change = std::bind_front(&DynamicSecurity::note_change, this);
}

std::unique_ptr<AuthBackend> DynamicSecurity::make_backend() {
  return std::make_unique<Backend>(*this);
}

void DynamicSecurity::respond(const CommandRequest& request, std::string_view response, Now now) {
  if (request.token != 0) ports_.to_worker(request.worker, CommandsDone{request.token});
  const mqtt::MessagePtr message = mqtt::Message::make(
      {.topic = topic::command_response_topic, .payload = response, .created_at = now.wall});
  ports_.to_worker(request.worker, PublishRequest{.message = message, .system = true});
}

void DynamicSecurity::note_change(dynsec::Kind kind, std::string_view name, bool is_new) {
  if (!has_answered_ || !enabled()) return;
  if (is_new && kind == dynsec::Kind::client &&
      !unknown_users_.test(hash_bytes(name) % unknown_users_.size()))
    return;
  changed_.emplace(kind, name);
}

void DynamicSecurity::write_rows(Now now) {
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
