#include "node/access/admissions.hpp"

#include <fmt/format.h>

#include <utility>

#include "broker/channel/access.hpp"
#include "node/access/login_judge.hpp"
#include "node/access/revocation.hpp"
#include "sasl/base64.hpp"

namespace meshmq::node {

using broker::Admission;
using broker::AdmissionRequest;
using mqtt::ReasonCode;

namespace {

constexpr std::size_t nonce_bytes = 24;

Admission refusal(ReasonCode reason, std::string why) {
  return {.reason = reason, .why = std::move(why)};
}

Admission busy() {
  AuthAnswer answer = AuthAnswer::busy();
  return refusal(answer.reason, std::move(answer.why));
}

}  // namespace

Admissions::Admissions(const Config& config, AccessAdmin& access, ControlPorts& ports, Logger log)
    : config_(config),
      tables_(access.tables()),
      chain_(access.chain()),
      ports_(ports),
      log_(log),
      mock_salt_key_(access.mock_salt_key()) {
  chain_.add_built_in(configured_users_);
  chain_.add_built_in(stored_users_);
  chain_.add_built_in(scram_names_);
}

void Admissions::handle(AdmitRequest& m, Now now) {
  const Asker asker{m.worker, m.token};
  const bool is_new = m.request.purpose == broker::AdmissionPurpose::connect && !m.request.again;
  if (config_.broker.zone(m.request.zone).enable_ban && is_new) {
    if (auto ban = banned(m.request, now)) return answer(asker, *std::move(ban));
  }
  if (!m.request.method.empty()) return answer(asker, begin_exchange(asker, m.request, now));
  chain_.ask(asker, {std::move(m.request)}, now);
}

// ---------------------------------------------------------------- bans

std::optional<Admission> Admissions::banned(const AdmissionRequest& request, Now now) const {
  const std::string address = broker::address_of(request.peername);
  const Subject subjects[] = {
      {SubjectKind::client_id, request.client_id},
      {SubjectKind::username, request.username},
      Subject::of_peerhost(host_of(request.peername)).value_or(Subject{SubjectKind::peerhost, {}}),
      tables_.banned_pattern({request.client_id, request.username, address}, now).value_or(Subject{})};
  for (const Subject& subject : subjects) {
    if (subject.name.empty()) continue;
    const auto ban = tables_.ban(subject, now);
    if (!ban) continue;
    return refusal(ReasonCode::banned, fmt::format("{} '{}' is banned by {}: {}", to_string(subject.kind),
                                                   subject.name, ban->by, ban->reason));
  }
  return std::nullopt;
}

// ---------------------------------------------------------------- enhanced authentication

Admission Admissions::begin_exchange(const Asker& asker, AdmissionRequest& request, Now now) {
  const auto digest = sasl::scram_digest(request.method);
  if (!digest) {
    return refusal(ReasonCode::bad_authentication_method,
                   fmt::format("unsupported authentication method '{}'", request.method));
  }
  const std::string first = std::exchange(request.data, {});
  Exchange exchange{*digest, std::move(request), sasl::ScramExchange(*digest, nonce()),
                    now.mono + config_.auth_timeout};
  if (const auto begun = exchange.scram.begin(first); !begun)
    return refusal(ReasonCode::not_authorized, begun.error().message);
  const sasl::ScramVerifier verifier = verifier_for(exchange, now);
  exchange.login_proof = LoginJudge::proof_of(verifier);
  std::string challenge = exchange.scram.challenge(verifier);
  // Stalled exchanges block neither password logins nor exchanges that make progress.
  exchange_slots_.set_places(config_.auth_pending_max);
  exchange_slots_.leave(asker);
  const auto slot = exchange_slots_.take(asker, share_of_address(host_of(exchange.request.peername)));
  if (!slot.admitted) return busy();
  // Until tick() finds it stalled, it keeps its slot. In a storm, retries would evict each other for ever.
  exchange_slots_.set_served(asker, true);
  if (slot.leaves) {
    exchanges_.erase(*slot.leaves);
    answer(*slot.leaves, busy());
  }
  exchanges_.insert_or_assign(asker, std::move(exchange));
  return {.reason = ReasonCode::continue_authentication, .data = std::move(challenge)};
}

sasl::ScramVerifier Admissions::verifier_for(const Exchange& exchange, Now now) {
  const std::string& username = exchange.scram.username();
  if (auto user = tables_.scram_user(exchange.digest, username)) return std::move(user->verifier);
  // All nodes give the same response for this unknown user.
  return sasl::make_mock_verifier(exchange.digest, username, mock_salt_key_.get(now),
                                  config_.scram_iterations);
}

void Admissions::handle(AdmitMore& m, Now now) {
  const Asker asker{m.worker, m.token};
  const auto exchange = exchanges_.extract(asker);
  exchange_slots_.leave(asker);
  // The exchange has timed out, and the refusal is already on its way.
  if (!exchange) return;
  Admission admission = finish_exchange(exchange.mapped(), m.data, now);
  AdmissionRequest& request = exchange.mapped().request;
  if (request.again || admission.reason != ReasonCode::success) return answer(asker, std::move(admission));
  request.username = admission.username;
  chain_.ask(asker, {std::move(request), std::move(admission)}, now);
}

Admission Admissions::finish_exchange(const Exchange& exchange, std::string_view message, Now now) const {
  auto proof = exchange.scram.finish(message);
  if (!proof) {
    return refusal(ReasonCode::not_authorized,
                   fmt::format("{}, for user '{}'", proof.error().message, exchange.scram.username()));
  }
  const std::string& username = exchange.scram.username();
  const AdmissionRequest& request = exchange.request;
  // ACL rules and client ids depend on the user name in CONNECT.
  if (!request.username.empty() && request.username != username) {
    return refusal(ReasonCode::not_authorized, fmt::format("authenticated as '{}', but the username is '{}'",
                                                           username, request.username));
  }
  const auto user = tables_.scram_user(exchange.digest, username);
  if (!user || LoginJudge::proof_of(user->verifier) != exchange.login_proof) {
    return refusal(ReasonCode::not_authorized,
                   fmt::format("user '{}' was deleted or changed during the exchange", username));
  }
  // A ban may be newer than CONNECT, which also need not contain the user name.
  if (config_.broker.zone(request.zone).enable_ban && !request.again) {
    const AdmissionRequest named{
        .client_id = request.client_id, .username = username, .peername = request.peername};
    if (auto ban = banned(named, now)) return *std::move(ban);
  }
  return {.data = *std::move(proof), .username = username, .proof = exchange.login_proof};
}

/// base64 has no comma.
std::string Admissions::nonce() {
  return sasl::to_base64(ports_.entropy().bytes(nonce_bytes));
}

// ---------------------------------------------------------------- completion

void Admissions::handle(const AdmitNoMore& m, Now) {
  const Asker asker{m.worker, m.token};
  exchanges_.erase(asker);
  exchange_slots_.leave(asker);
  chain_.withdraw(asker);
}

void Admissions::handle(const AdmitAbandoned& m, Now now) {
  // A few scripts that half-close their connections are not a storm.
  constexpr std::uint64_t storm_logins = 50;
  chain_.abandon({m.worker, m.token}, now);
  if (chain_.closed_logins_kept() < storm_logins || std::exchange(warned_of_closed_logins_, true)) return;
  log_.warning(
      "Clients close their connections while their logins are queued, and are still authenticated; "
      "auth.drop_closed_logins = on saves that work");
}

void Admissions::tick(Now now) {
  chain_.tick(now);
  std::erase_if(exchanges_, [&](const auto& item) {
    const bool stalled = item.second.deadline - now.mono <= config_.auth_timeout / 2;
    if (stalled) exchange_slots_.set_served(item.first, false);
    if (item.second.deadline > now.mono) return false;
    answer(item.first,
           refusal(ReasonCode::not_authorized, "the client did not continue within auth.timeout"));
    exchange_slots_.leave(item.first);
    return true;
  });
}

}  // namespace meshmq::node
