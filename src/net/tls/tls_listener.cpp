#include "net/tls/tls_listener.hpp"

#include <utility>

#include "net/tls/client_credential.hpp"
#include "net/tls/tls_stage.hpp"
#include "tls/context.hpp"

namespace meshmq::net {

Result<std::shared_ptr<TlsListener>> TlsListener::open(tls::Options options, Warnings& warnings,
                                                       std::shared_ptr<const tls::TicketKeys> ticket_keys) {
  std::shared_ptr<TlsListener> listener(new TlsListener(std::move(options), std::move(ticket_keys)));
  if (auto loaded = listener->reload(warnings); !loaded) return tl::unexpected(loaded.error());
  return listener;
}

StageFactory TlsListener::factory() {
  return [self = shared_from_this()] { return self->make_stage(); };
}

std::shared_ptr<const tls::Context> TlsListener::context() const {
  const std::lock_guard lock(mutex_);
  return context_;
}

std::unique_ptr<Stage> TlsListener::make_stage() const {
  return std::make_unique<TlsStage>(context());
}

std::pair<ssl_st*, std::shared_ptr<const void>> TlsListener::make_ssl() const {
  std::shared_ptr<const tls::Context> now = context();
  ssl_st* ssl = now->make_ssl().release();
  return {ssl, std::move(now)};
}

std::string_view TlsListener::denial(const broker::TlsCredential& credential) const {
  return static_cast<const ClientCredential&>(credential).denial(context());
}

std::vector<tls::Expiry> TlsListener::expiries() const {
  return context()->expiries();
}

Result<void> TlsListener::reload(Warnings& warnings) {
  trust_is_stale_ = trust_is_stale_ || (context() && stamps_.changed());
  stamps_.take(tls::files_of(options_));
  auto loaded = tls::Context::load(options_, ticket_keys_);
  if (!loaded && trust_is_stale_) {
    if (auto partly = context()->reload_trust(ticket_keys_)) install(std::move(partly->context));
  }
  if (!loaded) return tl::unexpected(loaded.error());
  for (std::string& warning : loaded->warnings) warnings.push_back(std::move(warning));
  install(std::move(loaded->context));
  return {};
}

void TlsListener::install(std::shared_ptr<const tls::Context> loaded) {
  trust_is_stale_ = false;
  const std::lock_guard lock(mutex_);
  context_ = std::move(loaded);
}

}  // namespace meshmq::net
