#include "node/sessions/departure/evacuation.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node {

namespace {

constexpr Duration no_end = std::chrono::hours(24 * 365);

}  // namespace

Evacuation::Evacuation(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                       SessionMoves& moves, Logger log)
    : config_(config),
      cluster_(cluster),
      moves_(moves),
      log_(log),
      shedding_(config.workers, ports),
      spread_(config, ports, cluster, moves) {}

std::vector<std::string> Evacuation::running() const {
  std::vector<std::string> result;
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.running(node)) result.push_back(node);
  }
  return result;
}

void Evacuation::broadcast(const std::string& bytes) {
  for (const std::string& node : running()) (void)cluster_.send_message(node, bytes);
}

// ---------------------------------------------------------------- start and stop

Result<void> Evacuation::may_begin() const {
  if (what_ == Shedding::evacuation) return fail(Errc::already_exists, "this node is being evacuated");
  if (what_ == Shedding::rebalancing) return fail(Errc::already_exists, "the cluster is being rebalanced");
  if (running().empty()) return fail(Errc::unreachable, "no other node is running");
  return {};
}

void Evacuation::begin(Shedding what, std::size_t rate, Now now) {
  what_ = what;
  done_ = false;
  begun_at_ = now.wall;
  at_start_.reset();
  moved_ = 0;
  handover_.reset();
  loads_.clear();
  budget_.reset();
  next_report_ = busy_ = changed_ = now.mono;
  sent_before_ = 0;
  if (what == Shedding::rebalancing) spread_.begin_count();
  shedding_.begin(rate == 0 ? config_.evacuation_rate : rate, now);
}

void Evacuation::end() {
  what_ = Shedding::none;
  sheds_ = false;
  moves_.decline_offers(false);
  shedding_.end();
  spread_.cancel();
}

Result<void> Evacuation::evacuate(std::size_t rate, Now now) {
  if (auto good = may_begin(); !good) return good;
  begin(Shedding::evacuation, rate, now);
  moves_.decline_offers(true);
  log_.warning("Evacuation started: moving {} clients per second to other nodes", shedding_.rate());
  return {};
}

Result<void> Evacuation::rebalance(std::size_t rate, Now now) {
  if (auto good = may_begin(); !good) return good;
  begin(Shedding::rebalancing, rate, now);
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::rebalance);
  w.u8(1);
  w.u32(static_cast<std::uint32_t>(shedding_.rate()));
  broadcast(bytes);
  log_.info("Rebalancing started: moving {} clients per second from each overloaded node", shedding_.rate());
  return {};
}

bool Evacuation::stop(Shedding what) {
  if (what_ != what) return false;
  log_.info("{} stopped: {} clients moved, {} remain",
            what == Shedding::evacuation ? "Evacuation" : "Rebalancing", shedding_.sent(),
            shedding_.connections());
  end();
  if (what == Shedding::evacuation) return true;
  announce_end();
  return true;
}

void Evacuation::announce_end() {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::rebalance);
  w.u8(0);
  w.u32(0);
  broadcast(bytes);
}

EvacuationStatus Evacuation::status() const {
  EvacuationStatus result{.what = what_,
                          .done = done_,
                          .rate = shedding_.rate(),
                          .begun_at = begun_at_,
                          .connections_at_start = at_start_.value_or(0),
                          .connections = shedding_.connections(),
                          .sessions = shedding_.sessions(),
                          .sent_away = shedding_.sent(),
                          .sessions_moved = handover_ ? handover_->moved() : moved_};
  if (what_ != Shedding::rebalancing) return result;
  for (const auto& [node, load] : loads_) result.loads[node] = load.connections;
  result.loads[config_.name] = shedding_.connections();
  return result;
}

// ---------------------------------------------------------------- other nodes

void Evacuation::frame(const std::string& node, std::string_view bytes, Now now) {
  ByteReader r(bytes);
  if (read_frame(r) == PeerFrame::load) {
    Load load{.connections = r.u64(), .evacuating = r.u8() != 0, .said = now.mono};
    if (r.ok() && !r.at_end()) load.sheds = r.u8() != 0;
    if (r.ok() && !r.at_end()) load.offline = r.u64();
    if (r.ok() && what_ == Shedding::rebalancing) loads_[node] = load;
    return;
  }
  const bool on = r.u8() != 0;
  const std::uint32_t rate = r.u32();
  if (!r.ok()) return;
  if (on && what_ == Shedding::none) begin(Shedding::rebalancing, rate, now);
  if (!on && what_ == Shedding::rebalancing) end();
}

void Evacuation::report_load(Now now) {
  if (!shedding_.counted() || now.mono < next_report_) return;
  next_report_ = now.mono + report_interval;
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::load);
  w.u64(shedding_.connections());
  w.u8(what_ == Shedding::evacuation ? 1 : 0);
  w.u8(sheds_ || spread_.busy() ? 1 : 0);
  if (spread_.count()) w.u64(*spread_.count());
  broadcast(bytes);
}

std::optional<double> Evacuation::mean_load(Now now) const {
  double sum = static_cast<double>(shedding_.connections());
  double nodes = 1;
  for (const std::string& node : running()) {
    const auto load = loads_.find(node);
    if (load == loads_.end() || load->second.said + load_lifetime < now.mono) return std::nullopt;
    if (load->second.evacuating) continue;
    sum += static_cast<double>(load->second.connections);
    ++nodes;
  }
  return sum / nodes;
}

// ---------------------------------------------------------------- progress

void Evacuation::tick(Now now) {
  spread_.tick(what_ == Shedding::rebalancing, now);
  if (what_ == Shedding::none) return;
  shedding_.tick(now);
  if (!shedding_.counted()) return;
  if (!at_start_) at_start_ = shedding_.connections();
  what_ == Shedding::evacuation ? tick_evacuation(now) : tick_rebalancing(now);
  report_load(now);
}

void Evacuation::tick_evacuation(Now now) {
  // Without another node the clients stay, but new ones are still refused.
  shedding_.allow(running().empty() ? 0 : SIZE_MAX, true);
  if (shedding_.connections() > 0) {
    done_ = false;
    return;
  }
  if (done_) return;
  if (!handover_) {
    handover_.emplace(config_, cluster_, moves_, log_);
    handover_->begin(no_end, now);
  }
  if (!handover_->advance(now)) return;
  moved_ = handover_->moved();
  done_ = true;
  log_.warning("Evacuation finished: {} clients moved, {} sessions handed over, {} remain", shedding_.sent(),
               moved_, moves_.client_ids().size());
}

void Evacuation::rebalance_offline(Now now) {
  moved_ = spread_.moved();
  if (spread_.busy()) busy_ = changed_ = now.mono;
  SessionCounts others;
  for (const std::string& node : running()) {
    const Load& load = loads_.at(node);
    if (load.evacuating || !cluster_.has_feature(node, cluster::wire::feature_resume)) continue;
    if (!load.offline) return;
    others[node] = *load.offline;
  }
  spread_.rebalance(others);
}

void Evacuation::tick_rebalancing(Now now) {
  const auto mean = mean_load(now);
  if (!mean) {
    sheds_ = false;
    busy_ = now.mono;
    shedding_.allow(0, false);
    if (changed_ + give_up_wait <= now.mono) end();
    return;
  }
  rebalance_offline(now);
  const double limit = *mean * (1 + static_cast<double>(config_.rebalance_tolerance) / 100) + 1;
  const auto own = static_cast<double>(shedding_.connections());
  const bool too_many = own > limit;
  const auto excess = static_cast<std::size_t>(std::max(0.0, own - std::ceil(*mean)));
  if (!budget_) budget_ = too_many ? excess : 0;
  const std::size_t left = *budget_ - std::min(*budget_, shedding_.sent());
  sheds_ = too_many && left > 0;
  shedding_.allow(sheds_ ? std::min(excess, left) : 0, sheds_);

  bool uneven = too_many;
  bool others_shed = false;
  for (const auto& [node, load] : loads_) {
    const bool over_limit = !load.evacuating && static_cast<double>(load.connections) > limit;
    uneven = uneven || over_limit;
    others_shed = others_shed || (cluster_.running(node) && load.sheds.value_or(over_limit));
  }
  if (sheds_ || others_shed) busy_ = now.mono;
  // A node that sheds needs the loads of all others for as long as it makes progress.
  const bool awaited = !sheds_ && std::any_of(loads_.begin(), loads_.end(), [](const auto& item) {
    return item.second.sheds.value_or(false);
  });
  if (std::exchange(sent_before_, shedding_.sent()) != shedding_.sent() || awaited) changed_ = now.mono;
  if (now.mono < busy_ + even_wait && now.mono < changed_ + give_up_wait) return;
  done_ = !uneven;
  log_.info("Rebalancing finished: {} clients moved, {} remain, the cluster average is {:.0f}",
            shedding_.sent(), shedding_.connections(), *mean);
  end();
  announce_end();
}

}  // namespace meshmq::node
