#pragma once
// The chain of access for operators: its state, a trial, forgetting.

#include <string>

#include "admin/commands/command.hpp"
#include "broker/access_findings.hpp"
#include "broker/contract/ports/admission.hpp"

namespace meshmq::admin {

/// Zones and backends of this node.
Json chain_json(Context& context);
/// `auth try <Key>=<Value> ...`; false: the words are no form of it.
bool try_access(Context& context, const Call& call);
/// The running node `only`, or all if it is empty, forgets; then `call` is answered with `text`.
void forget_answers(Context& context, const Call& call, const broker::Forgetting& what,
                    const std::string& only, const std::string& text);

/// `auth review` and `auth revoke`; false: the words are no form of these.
bool review_access(Context& context, const Call& call);

/// Answers with whom a command would cut off. `call` has all its words, but not `--dry-run`.
void preview_access(Context& context, const Call& call);
/// The review that previews a command on this node. Fails if the command is invalid, or has no preview.
/// The command's warnings go to Context::effect().
Result<broker::ReviewOptions> preview_options(Context& context, std::span<const std::string> words);

}  // namespace meshmq::admin
