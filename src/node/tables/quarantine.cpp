#include "node/tables/quarantine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "node/contract/peer_frames.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

namespace {

/// Whether the row affects authentication or authorization.
bool decides(std::string_view key) {
  return !key.empty() && cluster::controls_access(static_cast<SharedTable>(key[0]));
}

}  // namespace

void Quarantine::load(std::string_view key, std::string_view value) {
  if (key == damage_note) damage_ = value;
  if (key != given_up_note) return;
  for (ByteReader r(value); !r.at_end();) given_up_.insert(r.u64());
}

void Quarantine::unreadable(std::string_view key, std::string_view value) {
  if (decides(key)) unreadable_.insert(hash_bytes(value, hash_bytes(key)));
}

void Quarantine::unreadable_session(std::string_view key, std::string_view value) {
  unreadable_.insert(hash_bytes(value, hash_bytes(key)));
}

void Quarantine::loaded(Now now) {
  reason_ = damage_;
  if (reason_.empty() &&
      !std::includes(given_up_.begin(), given_up_.end(), unreadable_.begin(), unreadable_.end())) {
    reason_ = fmt::format(
        "{} rows of users, ACL rules, bans, accounts, settings or sessions on disk were written by a later "
        "version and cannot be read",
        unreadable_.size());
  }
  alarms_.set(store_damaged_alarm, reason_, now);
  if (reason_.empty()) return;
  log_.critical(
      "Refusing all clients: {}. The node recovers when another node has restored its tables. If there is "
      "none, inspect the data, import a backup and run `meshmq_ctl alarms deactivate store_damaged`",
      reason_);
}

void Quarantine::end() {
  reason_.clear();
  if (!std::exchange(damage_, {}).empty()) writer_.erase(about_store, damage_note);
  if (unreadable_ != given_up_) {
    std::string hashes;
    for (const std::uint64_t hash : unreadable_) ByteWriter(hashes).u64(hash);
    writer_.write(about_store, given_up_note, std::move(hashes));
    given_up_ = unreadable_;
  }
  for (const std::string& node : cluster_.membership().others()) tell(node);
}

void Quarantine::accept() {
  if (reason_.empty()) return;
  log_.warning("An operator accepted the recovered store as complete: accepting clients");
  end();
}

// ---------------------------------------------------------------- other members

void Quarantine::tell(const std::string& node) const {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::quarantine);
  w.u8(reason_.empty() ? 0 : 1);
  (void)cluster_.send_message(node, std::move(bytes));
}

void Quarantine::frame(const std::string& node, std::string_view bytes, Now) {
  if (ByteReader(bytes.substr(1)).u8() != 0) {
    others_.insert(node);
  } else {
    others_.erase(node);
  }
}

void Quarantine::peer(const PeerEvent& event, Now) {
  if (!std::holds_alternative<PeerCame>(event.what)) return;
  others_.erase(event.node);
  if (!reason_.empty()) tell(event.node);
}

std::string Quarantine::giver() const {
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.running(node) && !others_.contains(node)) return node;
  }
  return {};
}

void Quarantine::verified(const cluster::VerifyReport& report, Now now) {
  asked_ = false;
  next_ = now.mono + pause;
  const std::string node = giver();
  const bool compared = std::find(report.nodes.begin(), report.nodes.end(), node) != report.nodes.end();
  if (reason_.empty() || !compared || !report.silent.empty() || !report.differences.empty()) return;
  log_.warning("Restored the tables from {}: accepting clients", node);
  end();
}

void Quarantine::tick(Now now) {
  // Only an operator deactivates this alarm, and thereby accepts the remaining data.
  if (!alarms_.is_active(store_damaged_alarm)) accept();
  if (!reason_.empty() && !asked_ && next_ <= now.mono && !giver().empty()) {
    asked_ = true;
    cluster_.verify(operation, now);
  }
  alarms_.set(store_damaged_alarm, reason_, now);
}

}  // namespace meshmq::node
