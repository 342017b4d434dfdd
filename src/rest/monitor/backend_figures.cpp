#include "rest/monitor/backend_figures.hpp"

#include <algorithm>

#include "admin/rules/figures.hpp"
#include "broker/acl/acl_source.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::rest {

namespace {

bool backend_is_up(const node::AuthMember& member) {
  return !member.gate || member.gate->trouble().empty();
}

struct CountedSource {
  std::string name;
  broker::AclSource number;
  bool is_up;
};

/// In the order of the default zone.
std::vector<CountedSource> counted_sources(node::AccessAdmin& access) {
  const std::vector<std::string>& order = access.config().broker.acl_order;
  std::vector<CountedSource> sources;
  for (const node::AuthMember* member : in_order(access.chain().members(), order))
    sources.push_back({member->name, member->number, backend_is_up(*member)});
  const auto follows_file = [&](const CountedSource& source) {
    return access.config().access.strict_acl_order && node::is_after_file(order, source.name);
  };
  sources.insert(std::ranges::find_if(sources, follows_file), {"file", broker::file_acl_source, true});
  return sources;
}

/// Workers count only the source that decides. A source has passed on what was decided after it.
void add_acl_figures(node::AccessAdmin& access, std::span<const node::QueryReply> replies,
                     std::map<std::string, BackendFigures>& figures) {
  std::uint64_t later = 0;
  for (const node::QueryReply& reply : replies)
    later += reply.metrics.client_acl_nomatch_allow + reply.metrics.client_acl_nomatch_deny;
  std::vector<CountedSource> sources = counted_sources(access);
  std::ranges::reverse(sources);
  for (const CountedSource& source : sources) {
    std::uint64_t denied = 0;
    std::uint64_t allowed = 0;
    for (const node::QueryReply& reply : replies) {
      denied += reply.metrics.client_acl_by_source[source.number][0];
      allowed += reply.metrics.client_acl_by_source[source.number][1];
    }
    figures["authz/" + source.name] = {
        allowed + denied + later, {{"allow", allowed}, {"deny", denied}, {"nomatch", later}}, source.is_up};
    later += allowed + denied;
  }
}

}  // namespace

std::map<std::string, BackendFigures> backend_figures(admin::Context& context,
                                                      std::span<const node::QueryReply> replies, Now now) {
  std::map<std::string, BackendFigures> figures;
  for (const node::AuthMember& member : context.control.access().chain().members()) {
    const node::AuthMember::Verdicts& logins = member.verdicts;
    const std::uint64_t failed = logins.deny + logins.failed;
    figures["authn/" + member.name] = {
        logins.allow + failed + logins.unknown,
        {{"success", logins.allow}, {"failed", failed}, {"nomatch", logins.unknown}},
        backend_is_up(member)};
  }
  add_acl_figures(context.control.access(), replies, figures);
  for (const node::SinkStatus& sink : admin::integration_of(context).sinks(now))
    figures["sink/" + sink.id] = {.total = sink.written + sink.rejected + sink.dropped};
  return figures;
}

}  // namespace meshmq::rest
