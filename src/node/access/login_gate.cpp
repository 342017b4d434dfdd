#include "node/access/login_gate.hpp"

namespace meshmq::node {

void LoginGate::update(const Progress& progress, Now now) {
  const std::string& why = progress.refusal;
  access_.alarms().set("access_policy", why.empty() ? why : "all clients are refused: " + why, now);
  if (has_joined() || progress.is_loading) return access_.suspend(now);
  // Workers get this after the results of the old chain, and before those of the new one.
  if (std::exchange(sources_changed_, false)) access_.outdate_rights();
  access_.chain().resume(why, now);
}

}  // namespace meshmq::node
