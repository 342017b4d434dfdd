#include "sim/scenarios/rights.hpp"

#include <fmt/format.h>

#include <set>

#include "node/access/access_reviews.hpp"
#include "node/access/login_gate.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "sim/device.hpp"
#include "sim/scenario.hpp"

namespace meshmq::sim {

namespace {

class ChangingRights final : public Scenario {
 public:
  ChangingRights(std::uint64_t seed, bool verbose) : Scenario(seed, verbose) {}
  ~ChangingRights() override { processes_.clear(); }

  Outcome run() {
    add_nodes_and_clients();
    for (int round = 0; round < 8; ++round) {
      // The first two readers are always allowed.
      toggle(readers_.at(fmt::format("r{}", 2 + random_.below(readers_.size() - 2))));
      round == 3 ? join_new_node() : fault();
      ++outcome_.faults;
    }
    check_end();
    outcome_.events = scheduler.executed();
    return outcome_;
  }

 private:
  enum class Source : std::uint8_t { tables, dynsec, rules_backend, topic_backend };
  using About = node::AuthQuestion::About;
  using Kind = node::dynsec::Kind;
  static constexpr Micros enforcement_time = 2_s;
  static constexpr MessageId never = UINT64_MAX;

  struct Reader {
    std::shared_ptr<Device> device{};
    bool allowed = true;
    bool was_denied = false;
    bool is_enforced = false;
    Micros judged_at = 0;  ///< if it stays connected and the backend works until then
    MessageId suspended_after = never;
    std::set<MessageId> owed{};
    std::set<MessageId> forbidden{};
    std::set<MessageId> received{};
  };

  /// Without it, anybody is accepted as anonymous.
  struct Authenticator final : node::AuthBackend {
    node::AuthTraits traits() const override {
      return {.name = "login", .questions = {{About::connect, {"user", "u"}}}, .is_local = true};
    }
    std::optional<node::AuthAnswer> ask(node::AuthQuestionId, const node::AuthQuestion& question) override {
      return question.username == "refused" ? node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "no")
                                            : node::AuthAnswer::allow();
    }
  };

  struct AclBackend final : node::AuthBackend {
    AclBackend(ChangingRights& whole, std::weak_ptr<Process> own)
        : scenario(whole), process(std::move(own)) {}
    node::AuthTraits traits() const override {
      if (scenario.source_ == Source::rules_backend)
        return {.name = "acl", .questions = {{About::rules, {"rules", "u"}}}};
      return {.name = "acl", .questions = {{About::topic, {"topic", "ut"}}}};
    }
    std::optional<node::AuthAnswer> ask(node::AuthQuestionId id,
                                        const node::AuthQuestion& question) override {
      const auto delay = static_cast<Micros>(scenario.random_.below(50)) * 1_ms;
      scenario.scheduler.after(delay, [weak = process, id, answer = scenario.look_up(question)] {
        if (const auto alive = weak.lock())
          alive->with_control([&](node::Control& control, Now now) {
            control.access().chain().backend_answered(id, answer, now);
          });
      });
      return std::nullopt;
    }

    ChangingRights& scenario;
    std::weak_ptr<Process> process;
  };

  node::AuthAnswer look_up(const node::AuthQuestion& question) const {
    if (backend_fails_) return node::AuthAnswer::unusable("503");
    const auto reader = readers_.find(question.username);
    if (reader == readers_.end() || !reader->second.allowed) return node::AuthAnswer::unknown();
    return node::AuthAnswer::with_rules({{.allow = true, .topics = {{"t/#"}}}});
  }

  void must(bool holds, const std::string& otherwise) {
    ++outcome_.promises;
    if (!holds) violated(otherwise);
  }
  std::string any_member() { return names_[random_.below(members_)]; }

  // --- nodes

  void add_nodes_and_clients() {
    note(fmt::format("the source of rights is {}", static_cast<int>(source_)));
    for (int i = 0; i < 6; ++i) add_reader(fmt::format("r{}", i));
    writer_->settings.zone = 1;
    intruder_->settings = {.clean_start = true, .other_username = "intruder"};
    while (names_.size() < members_) add_node();
    join_all();
    scheduler.run_until(warm_up);
    for (auto& [name, reader] : readers_) publish_right(reader);
    scheduler.run_until(warm_up + 2_s);
    for (auto& [name, reader] : readers_) reader.device->connect(find(any_member()));
    scheduler.run_until(warm_up + 4_s);
    work_for(3_s);
  }

  void add_node() {
    node::Config config = next_node(2);
    config.access.dynsec = source_ == Source::dynsec;
    config.auth_cache.acl_ttl = std::chrono::seconds(1);
    config.broker.enforces_revocation = true;
    config.broker.bind_sessions = true;
    config.broker.acl_nomatch_allow = false;
    config.broker.auth_order = {"-dynsec"};
    config.broker.more_zones.push_back({.bypass_auth = true, .enable_acl = false});
    configs_[config.name] = config;
    start(config.name);
    if (source_ == Source::dynsec)
      find(config.name)->with_control(std::bind_front(&ChangingRights::seed_roles, this));
  }

  /// Every node has the same bootstrap file, also one that joins after rights were withdrawn.
  void seed_roles(node::Control& control, Now now) {
    node::dynsec::Table& table = control.dynsec().table();
    table.begin_seed(1, now);
    table.put_seeded(
        1, {Kind::role, "reader", {.acls = {{node::dynsec::AclType::subscribe_pattern, "t/#", 0, true}}}},
        now);
    for (const auto& [name, reader] : readers_)
      table.put_seeded(1, {Kind::client, name, {.roles = {{"reader"}}}}, now);
    table.end_seed(1, now);
  }

  void start(const std::string& name) {
    const auto process = launch(configs_.at(name), ++starts_);
    process->with_control([&](node::Control& control, Now now) {
      node::AccessAdmin& access = control.access();
      access.add_backend(std::make_unique<Authenticator>());
      if (source_ == Source::dynsec) access.add_backend(control.dynsec().make_backend({}));
      if (source_ >= Source::rules_backend)
        access.add_backend(std::make_unique<AclBackend>(*this, process), on_error_);
      control.reviews().configured({}, now);
    });
  }

  void join_new_node() {
    add_node();
    work_for(1_s);
    find(names_.back())->with_control([&](node::Control& control, Now now) {
      control.join(node::OperationId(++last_operation_), names_[0], now);
    });
    work_for(3_s);
    ++members_;
    work_for(10_s);
  }

  void fault() {
    const std::string name = any_member();
    const std::uint64_t kind = random_.below(4);
    const auto length = static_cast<Micros>(1 + random_.below(10)) * 1_s;
    note(fmt::format("fault {} at {}", kind, name));
    if (kind == 0) {
      kill(name);
      work_for(length);
      start(name);
      work_for(15_s);
    } else if (kind == 1) {
      replace_authenticator(*find(name));
    } else {
      backend_fails_ = true;
      work_for(length);
      backend_fails_ = false;
    }
    work_for(3_s);
  }

  /// As the server does while it waits for a new hook server.
  void replace_authenticator(Process& process) {
    std::optional<node::LoginGate> gate;
    process.with_control([&](node::Control& control, Now now) {
      gate.emplace(control.access()).begin_change(now);
      control.access().keep_backends({"dynsec", "acl"}, now);
      gate->update({.is_loading = true}, now);
    });
    work_for(2_s);
    process.with_control([&](node::Control& control, Now now) {
      control.access().add_backend(std::make_unique<Authenticator>());
      control.reviews().configured({{.member = "login"}}, now);
      gate->update({}, now);
    });
  }

  // --- rights

  void edit_client(const std::string& name, const std::function<void(node::dynsec::Entity&)>& edit) {
    find(any_member())->with_control([&](node::Control& control, Now now) {
      node::dynsec::Entity client = *control.dynsec().directory().find(Kind::client, name);
      edit(client);
      control.dynsec().table().put(Kind::client, name, client, now);
    });
  }

  void publish_right(const Reader& reader) {
    const std::string& name = reader.device->id();
    if (source_ == Source::dynsec) {
      edit_client(name, [&](auto& client) { client.roles.assign(reader.allowed ? 1 : 0, {"reader"}); });
      // A concurrent edit on another node must not undo it.
      edit_client(name, [&](auto& client) { client.password_hash = std::to_string(random_.next()); });
    } else if (source_ == Source::tables) {
      find(any_member())->with_control([&](node::Control& control, Now now) {
        control.access().tables().put_acl_rule({node::SubjectKind::username, name}, "t/#",
                                               {.created_at = now.wall, .allow = reader.allowed}, now);
      });
    } else {
      for (const auto& [member, process] : processes_)
        process->with_control([&](node::Control& control, Now now) {
          control.access().forget({.username = name, .acl_only = true}, now);
        });
    }
  }

  void toggle(Reader& reader) {
    // Messages in transit belong to neither side of the change.
    scheduler.run_until(scheduler.now_us() + 1_s);
    reader.allowed = !reader.allowed;
    note(reader.device->id() + (reader.allowed ? " is allowed" : " is denied"));
    reader.was_denied = true;
    reader.is_enforced = false;
    reader.suspended_after = never;
    publish_right(reader);
    work_for(enforcement_time);
    reader.is_enforced = !reader.allowed;
  }

  // --- clients

  std::shared_ptr<Device> make_device(const std::string& id, const std::string& filter,
                                      std::function<void(MessageId, bool)> received,
                                      std::function<void()> connected) {
    auto device = std::make_shared<Device>(
        id, mqtt::Version::v5, filter,
        Device::Listener{.received = std::move(received),
                         .acknowledged = [this](MessageId message) { acknowledged(message); },
                         .lost_session = [this, id] { violated(id + " has lost its session"); },
                         .violated = [this, id](const std::string& what) { violated(id + ' ' + what); },
                         .connected = std::move(connected)});
    device->settings.has_username = true;
    return device;
  }

  void add_reader(const std::string& name) {
    Reader& reader = readers_[name];
    const auto received = [this, name, &reader](MessageId message, bool) {
      ++outcome_.delivered;
      must(!reader.is_enforced, fmt::format("{} is denied, and gets {}", name, message));
      must(!reader.forbidden.contains(message), fmt::format("{} gets {} from its suspension", name, message));
      reader.received.insert(message);
    };
    reader.device = make_device(name, "t/#", received, [this, name] { note(name + " is connected"); });
  }

  void acknowledged(MessageId message) {
    note(fmt::format("{} is acknowledged", message));
    for (auto& [name, reader] : readers_) {
      if (!reader.was_denied) reader.owed.insert(message);
      if (message > reader.suspended_after) reader.forbidden.insert(message);
    }
  }

  void connect(Device& device) {
    const auto process = find(any_member());
    if (device.idle() && process != nullptr && process->control().ready()) device.connect(process);
  }

  void act(Reader& reader) {
    Device& device = *reader.device;
    // Only stored rules can judge an offline session.
    if (!device.ready() || backend_fails_ || reader.allowed)
      reader.judged_at = scheduler.now_us() + 2 * enforcement_time;
    if (reader.is_enforced && (source_ == Source::tables || scheduler.now_us() >= reader.judged_at))
      reader.suspended_after = std::min(reader.suspended_after, outcome_.published);
    if (is_calm_) return connect(device);
    if (random_.below(16) != 0) return;
    device.vanish();
    if (random_.below(3) != 0) connect(device);
  }

  void work_for(Micros time) {
    for (const Micros end = scheduler.now_us() + time; scheduler.now_us() < end;) {
      for (auto& [name, reader] : readers_) act(reader);
      connect(*refused_);
      connect(*intruder_);
      connect(*writer_);
      if (writer_->ready() && writer_->in_flight() < 4)
        writer_->publish(++outcome_.published, "t/1", mqtt::QoS::at_least_once);
      scheduler.run_until(scheduler.now_us() + 250_ms);
    }
  }

  void check_end() {
    is_calm_ = true;
    for (auto& [name, reader] : readers_) {
      if (!reader.allowed) toggle(reader);
    }
    work_for(5_s);
    scheduler.run_until(scheduler.now_us() + delivery_time);
    for (auto& [name, reader] : readers_) {
      reader.owed.insert(outcome_.published);
      for (const MessageId message : reader.owed)
        must(reader.received.contains(message), fmt::format("{} never gets {}", name, message));
    }
  }

  const Source source_ = static_cast<Source>(random_.below(4));
  const node::OnError on_error_ = random_.below(3) == 0 ? node::OnError::deny : node::OnError::ignore;
  std::map<std::string, node::Config> configs_;
  std::map<std::string, Reader> readers_;
  std::shared_ptr<Device> writer_ = make_device("writer", "none", {}, [] {});
  std::shared_ptr<Device> refused_ = make_device(
      "refused", "none", {}, [this] { violated("a login has passed between two authenticators"); });
  std::shared_ptr<Device> intruder_ =
      make_device("r0", "none", {}, [this] { violated("another user has taken the session of r0"); });
  std::size_t members_ = 2;
  std::uint64_t starts_ = 0;
  bool backend_fails_ = false;
  bool is_calm_ = false;
};

}  // namespace

Outcome run_rights(std::uint64_t seed, bool verbose) {
  return ChangingRights(seed, verbose).run();
}

}  // namespace meshmq::sim
