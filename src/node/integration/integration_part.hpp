#pragma once
// Integration as a part of the control thread.

#include <memory>

#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/presence_port.hpp"
#include "node/integration/integration.hpp"
#include "node/integration/integration_context.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class IntegrationPart final : public ControlPart {
 public:
  explicit IntegrationPart(const IntegrationContext& context);
  ~IntegrationPart() override;

  Integration& managed();
  /// `presence` must outlive it.
  void connect(PresencePort& presence);
  /// Polled while a session is about to move. If it is a sink's lane, the sink stops writing it. Returns
  /// true once its running writes have ended, or half of cluster.handover_wait has passed.
  bool drain_lane(const std::string& client_id, Now now);
  /// The same for all lanes of a node that stops. They are not written again.
  bool drain_all(Now now);
  void handle(ToControlIntegration& m, Now now);
  FrameOwner frames() const override { return FrameOwner::sinks; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;
  void write_rows(Now now) override;
  /// Rows of other nodes have just been applied, and their writer waits for them to be in effect.
  bool answer_waiting(Now now) override;

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace meshmq::node
