#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>
#include <utility>

#include "base/printable.hpp"
#include "ctl/ctl.hpp"
#include "erldist/term.hpp"
#include "net/tls/dist_tls.hpp"

namespace meshmq::ctl {

namespace {

using erldist::Term;
using namespace std::chrono_literals;

/// A join may take as long as cluster.join_wait.
constexpr Duration answer_wait = 60s;

/// Bulk operations take as long as their data is large.
Duration answer_wait_for(const std::vector<std::string>& words) {
  const bool bulk = words.size() > 1 && (words[1] == "import" || words[1] == "export" ||
                                         (words[0] == "retainer" && words[1] == "clean"));
  return bulk ? Duration(1h) : answer_wait;
}

std::nullopt_t give_up(const std::string& line) {
  std::fprintf(stderr, "%s\n", line.c_str());
  return std::nullopt;
}

/// The user name for the audit log; under sudo, that of the invoking user.
std::string user() {
  // Single-threaded, so the environment and the passwd entry cannot change meanwhile.
  const char* before = std::getenv("SUDO_USER");  // NOLINT(concurrency-mt-unsafe)
  if (before != nullptr && *before != '\0') return before;
  const passwd* entry = ::getpwuid(::geteuid());  // NOLINT(concurrency-mt-unsafe)
  return entry != nullptr ? std::string(entry->pw_name) : std::to_string(::geteuid());
}

std::string advice(const CtlRequest& request, cluster::LinkError error) {
  using cluster::LinkError;
  std::string text;
  const bool absent = error == LinkError::unreachable || error == LinkError::not_registered;
  if (request.target.here && absent) text = "\nIt is not running on this machine.";
  if (!request.note.empty()) text += "\n" + request.note;
  return text;
}

/// What clients have chosen does not steer a terminal; programs get it as it is.
void show(const std::string& text, bool json) {
  const std::string shown = !json && ::isatty(STDOUT_FILENO) == 1 ? printable_lines(text) : text;
  std::fwrite(shown.data(), 1, shown.size(), stdout);
}

}  // namespace

std::optional<NodeAnswer> call_node(const CtlRequest& request, const std::vector<std::string>& said) {
  std::vector<Term> words;
  for (const std::string& word : said) words.push_back(Term::binary(word));
  std::vector<Term> options;
  if (request.json) options.push_back(Term::atom("json"));
  options.push_back(Term::atom("notices"));
  options.push_back(Term::binary("by=" + user()));
  mesh::RpcTarget target = request.target;
  if (!request.tls_file.empty()) {
    net::DistTls::Warnings not_reported;  // the node says them
    auto tls = net::DistTls::open(request.tls_file, not_reported);
    if (!tls && target.local.port == 0) return give_up(tls.error().message);
    if (tls) target.tls = std::move(*tls);
  }
  const auto answer =
      mesh::rpc_call(target, "meshmq_ctl", "run_command",
                     {Term::list(std::move(words)), Term::list(std::move(options))}, answer_wait_for(said));
  const std::string node = erldist::print_atom(request.target.node);
  if (!answer) {
    const auto& [error, detail] = answer.error();
    return give_up(fmt::format("Node {} not responding: {}{}{}", node, to_string(error),
                               detail.empty() ? "" : " (" + detail + ")", advice(request, error)));
  }
  const bool expected = (answer->is_tuple(2) || answer->is_tuple(3)) &&
                        answer->items[0].kind == Term::Kind::integer &&
                        answer->items[1].kind == Term::Kind::binary;
  if (!expected) return give_up(fmt::format("RPC to {} failed: {}", node, erldist::print(*answer)));
  if (answer->is_tuple(3)) std::fputs(answer->items[2].text.c_str(), stderr);
  return NodeAnswer{static_cast<int>(answer->items[0].integer), answer->items[1].text};
}

int ask(const CtlRequest& request) {
  const auto answer = call_node(request, request.words);
  if (!answer) return unreachable;
  show(answer->text, request.json);
  const bool is_archive = !request.words.empty() && request.words.front() == "support-bundle";
  if (is_archive && (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)) {
    std::perror("Error: cannot write the bundle");
    return 1;
  }
  if (answer->status == 0 && !request.json && ::isatty(STDOUT_FILENO) == 1) hint_at_other_nodes(request);
  return answer->status;
}

}  // namespace meshmq::ctl
