#pragma once
// Client authentication: bans, passwords and enhanced authentication.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/fair_slots.hpp"
#include "base/time.hpp"
#include "broker/contract/ports/admission.hpp"
#include "node/access/access_admin.hpp"
#include "node/access/built_in_users.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"
#include "sasl/scram.hpp"

namespace meshmq::node {

/// Every AdmitRequest and AdmitMore gets exactly one Admitted. Bans are checked first. Then SCRAM decides if
/// the client names an authentication method, and otherwise AuthChain. Limits of SCRAM:
/// Config::auth_pending_max clients, shared fairly between addresses, and Config::auth_timeout for each.
/// Thread rule: one owner.
class Admissions final : public ControlPart {
 public:
  Admissions(const Config& config, AccessAdmin& access, ControlPorts& ports, Logger log);

  void handle(AdmitRequest& m, Now now);
  void handle(AdmitMore& m, Now now);
  void handle(const AdmitNoMore& m, Now now);
  void handle(const AdmitAbandoned& m, Now now);
  /// The result of ControlPorts::check_password().
  void password_checked(PasswordCheckId id, bool fits) { stored_users_.password_checked(id, fits); }
  void tick(Now now) override;

 private:
  using Asker = AuthChain::Asker;
  struct Exchange {
    sasl::Digest digest{};
    broker::AdmissionRequest request;
    sasl::ScramExchange scram;
    TimePoint deadline;
    broker::LoginProof login_proof{};
  };

  std::optional<broker::Admission> banned(const broker::AdmissionRequest& request, Now now) const;
  broker::Admission begin_exchange(const Asker& asker, broker::AdmissionRequest& request, Now now);
  broker::Admission finish_exchange(const Exchange& exchange, std::string_view message, Now now) const;
  sasl::ScramVerifier verifier_for(const Exchange& exchange, Now now);
  std::string nonce();
  void answer(const Asker& asker, broker::Admission admission) {
    ports_.to_worker(asker.first, Admitted{asker.second, std::move(admission)});
  }

  const Config& config_;
  const AccessTables& tables_;
  AuthChain& chain_;
  ControlPorts& ports_;
  const Logger log_;
  SharedKey& mock_salt_key_;
  ConfiguredUsers configured_users_{config_, tables_};
  StoredUsers stored_users_{config_, tables_, ports_, chain_};
  ScramNames scram_names_{tables_};
  std::map<Asker, Exchange> exchanges_;
  FairSlots<Asker> exchange_slots_{config_.auth_pending_max};
  bool warned_of_closed_logins_ = false;
};

}  // namespace meshmq::node
