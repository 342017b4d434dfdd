#include "broker/channel/connect/dead_letter_guard.hpp"

#include <memory>
#include <utility>

#include "topic/system_topic.hpp"

namespace meshmq::broker {

namespace {

constexpr std::string_view well_known_monitor = "dashboard";

class DeadLetterFilter final : public DeliveryFilter {
 public:
  DeadLetterFilter(World& world, std::unique_ptr<DeliveryFilter> next)
      : world_(world), next_(std::move(next)) {}

  bool allows(const Session& session, std::string_view name) override {
    if (next_ && !next_->allows(session, name)) return false;
    // A queued message is checked again when it is sent.
    if (!name.starts_with(topic::sinks_prefix) || !session.online) return true;
    return world_.access.nameless_acl(*world_.channels.find(session.conn))->may_subscribe(name);
  }
  bool applies_acl() const override { return next_ != nullptr; }
  bool is_reversible() const override { return false; }

 private:
  World& world_;
  std::unique_ptr<DeliveryFilter> next_;
};

bool has_verified_name(const Channel& channel) {
  if (channel.peer && !channel.peer->username.empty()) return true;
  return channel.auth && channel.auth->admission && !channel.auth->admission->anonymous;
}

}  // namespace

void guard_dead_letters(World& world, Channel& channel) {
  Session& session = *channel.session;
  if (session.username.view() != well_known_monitor || !channel.zone->enable_acl ||
      has_verified_name(channel))
    return;
  TopicView& view = session.ensure_extras().view;
  view.filter = std::make_unique<DeadLetterFilter>(world, std::move(view.filter));
}

}  // namespace meshmq::broker
