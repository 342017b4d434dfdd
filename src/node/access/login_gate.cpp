#include "node/access/login_gate.hpp"

namespace meshmq::node {

void LoginGate::update(const Progress& progress, Now now) {
  const std::string& why = progress.refusal;
  is_refusing_ = !why.empty();
  access_.alarms().set("access_policy", why.empty() ? why : "all clients are refused: " + why, now);
  if (has_joined() || progress.is_loading) return access_.suspend(now);
  // Workers get this after the results of the old chain, and before those of the new one.
  if (std::exchange(sources_changed_, false)) access_.outdate_rights();
  access_.chain().resume(why, now);
}

void LoginGate::schedule_retry(Now now) {
  // A missing file may appear at any time. Settings that do not keep clients out are less urgent.
  retry_at_ = now.mono + std::chrono::seconds(is_refusing_ ? 2 : 30);
}

void LoginGate::retried() {
  if (is_refusing_) access_.disconnect_all();
}

}  // namespace meshmq::node
