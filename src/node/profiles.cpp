#include "node/profiles.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/bytes.hpp"
#include "cluster/cluster.hpp"
#include "node/sessions/directory/session_directory.hpp"

namespace meshmq::node {

namespace {

std::vector<std::string> differing_keys(const SettingHashes& ours, const SettingHashes& theirs) {
  std::vector<std::string> keys;
  for (const auto& [key, hash] : ours) {
    const auto other = theirs.find(key);
    const bool fits =
        other != theirs.end() && (other->second == hash || other->second == Profiles::any_value);
    if (!fits && hash != Profiles::any_value) keys.push_back(key);
  }
  for (const auto& [key, hash] : theirs) {
    if (hash != Profiles::any_value && !ours.contains(key)) keys.push_back(key);
  }
  std::sort(keys.begin(), keys.end());
  return keys;
}

/// Version 0.2 reports no defaults, so the same file would differ during an upgrade.
SettingHashes comparable_with(const std::string& node, const cluster::Cluster& cluster,
                              SettingHashes settings) {
  if (!cluster.has_feature(node, cluster::wire::feature_identity))
    std::erase_if(settings, [](const auto& item) { return item.second == Profiles::explicit_default; });
  return settings;
}

}  // namespace

// ---------------------------------------------------------------- exchange

void Profiles::set_settings(SettingHashes settings) {
  if (settings == settings_) return;
  settings_ = std::move(settings);
  send_to_all();
}

void Profiles::send(const std::string& node) {
  if (!settings_ || !cluster_.has_feature(node, cluster::wire::feature_profile)) return;
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::profile);
  w.varint(config_.cookie_masks.size());
  for (const CookieMask& mask : config_.cookie_masks) {
    w.u64(mask.id);
    w.u64(directory_.key_seed() ^ mask.bits);
  }
  const SettingHashes settings = comparable_with(node, cluster_, *settings_);
  w.varint(settings.size());
  for (const auto& [key, hash] : settings) {
    w.bytes16(key);
    w.u64(hash);
  }
  (void)cluster_.send_message(node, std::move(bytes));
}

void Profiles::send_to_all() {
  for (const std::string& node : cluster_.membership().others()) send(node);
}

void Profiles::frame(const std::string& node, std::string_view bytes, Now) {
  ByteReader r(bytes);
  (void)read_frame(r);
  Profile profile;
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    const CookieMask masked{.id = r.u64(), .bits = r.u64()};
    for (const CookieMask& mask : config_.cookie_masks) {
      if (mask.id == masked.id) profile.key_seed = masked.bits ^ mask.bits;
    }
  }
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    std::string key(r.bytes16());
    profile.settings.emplace(std::move(key), r.u64());
  }
  if (!r.ok() || !cluster_.running(node)) return;
  peers_[node] = std::move(profile);
  follow_cluster_seed();
}

void Profiles::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerWent>(event.what)) peers_.erase(event.node);
  if (!std::holds_alternative<PeerCame>(event.what)) return;
  follow_cluster_seed();
  send(event.node);
}

// ---------------------------------------------------------------- the seed of client keys

std::uint64_t Profiles::cluster_seed() const {
  for (const std::string& node : cluster_.membership().others()) {
    // Version 0.1 always derives it from its cookie.
    if (cluster_.running(node) && !cluster_.has_feature(node, cluster::wire::feature_profile))
      return config_.client_key_seed;
  }
  const auto oldest = peers_.find(cluster_.oldest_running());
  return oldest == peers_.end() ? directory_.key_seed()
                                : oldest->second.key_seed.value_or(directory_.key_seed());
}

void Profiles::follow_cluster_seed() {
  const std::uint64_t seed = cluster_seed();
  if (seed == directory_.key_seed()) return;
  directory_.rekey(seed);
  send_to_all();
}

// ---------------------------------------------------------------- drift

Profiles::Drift Profiles::drift() const {
  Drift result;
  if (!settings_) return result;
  for (const auto& [node, profile] : peers_) {
    if (auto keys = differing_keys(comparable_with(node, cluster_, *settings_), profile.settings);
        !keys.empty())
      result[node] = std::move(keys);
  }
  return result;
}

std::vector<std::string> Profiles::describe_drift() const {
  std::vector<std::string> lines;
  for (const auto& [node, keys] : drift())
    lines.push_back(fmt::format("the configuration of {} differs from that of {}: {}", node, config_.name,
                                fmt::join(keys, ", ")));
  return lines;
}

void Profiles::tick(Now now) {
  if (now.mono < next_check_) return;
  next_check_ = now.mono + check_interval;
  if (!peers_.empty()) follow_cluster_seed();
  const std::vector<std::string> lines = describe_drift();
  drifting_since_ = lines.empty() ? TimePoint::max() : std::min(drifting_since_, now.mono);
  const bool lasts = !lines.empty() && drifting_since_ + drift_settle <= now.mono;
  alarms_.set("config_drift", lasts ? fmt::format("{}", fmt::join(lines, "; ")) : std::string(), now);
}

}  // namespace meshmq::node
