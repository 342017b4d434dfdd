#include <fmt/format.h>

#include "admin/commands/command_table.hpp"
#include "config/schema/effect.hpp"
#include "config/schema/schema.hpp"
#include "manual/manual.hpp"
#include "manual/roff.hpp"
#include "server/settings/options.hpp"

namespace meshmq::manual {

namespace {

std::string head(std::string_view page, int section, std::string_view name, std::string_view what) {
  return fmt::format(".TH {} {} \"\" \"MeshMQ {}\" \"MeshMQ\"\n.SH NAME\n{} \\- {}\n", page, section,
                     MESHMQ_VERSION, roff(name), roff(what));
}

/// A term and what it means.
std::string item(std::string_view term, std::string_view meaning) {
  return fmt::format(".TP\n.B {}\n{}\n", roff(term), roff(meaning));
}

std::string paragraph(std::string_view text) {
  return fmt::format(".PP\n{}\n", roff(text));
}

}  // namespace

std::string roff(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\\') {
      result += "\\(rs";
    } else if (c == '-') {
      result += "\\-";
    } else if (c == '"') {
      result += "\\(dq";
    } else {
      result += c;
    }
  }
  // At the beginning of a line they would begin a request.
  if (result.starts_with('.') || result.starts_with('\'')) result.insert(0, "\\&");
  return result;
}

std::string meshmq_page() {
  std::string text = head("MESHMQ", 1, "meshmq", "run a node of a clustered MQTT broker");
  text += ".SH SYNOPSIS\n.B meshmq\n.I command\n.RI [ options ]\n.SH COMMANDS\n";
  for (const server::Verb& verb : server::all_verbs()) text += item(verb.word, std::string(verb.help) + ".");
  text += ".SH OPTIONS\n";
  text +=
      item("--config FILE", "The configuration file; see meshmq.conf(5). Without one, the defaults apply.");
  text += item("--data-dir DIR", "Directory for persistent data; sets node.data_dir.");
  text += item("--set KEY=VALUE", "Overrides the configuration file and the environment; may be repeated.");
  text += item("--ports-file FILE", "Write the ports that the node listens on to FILE, as JSON.");
  text += item("--pid-file FILE", "Write the process ID to FILE while the node accepts clients.");
  text += item("--to VERSION", "With downgrade: the earlier version. Fails if anything would stop it.");
  text += item("--from-emqx FILE, --from-mosquitto FILE",
               "With check-config: translate another broker's configuration and print the result.");
  text += item("--out DIR", "With init: the directory for the CA, the passwords and a folder for each node.");
  text += item("--hosts A,B,C, --add HOST, --renew",
               "With init: create a cluster, add a node, or renew the certificates.");
  text +=
      item("--names NAME,...", "With init: other names that clients connect to, such as a load balancer's.");
  text += item("--devices NAME,...", "With init: issue client certificates for these user names.");
  text += item("--rsa", "With init: use RSA keys, for devices that do not support ECDSA.");
  text += item("--in-place", "With init: run each node from its folder, without installing the files.");
  text += item("--check", "With restore DIR: only verify the backup, and show what it holds.");
  text += item("--rename OLD=NEW,...", "With restore DIR: the new name of every node of the backup.");
  text += item("--from NODE", "With restore DIR --copy: the node to copy.");
  text += item("--copy", "With restore or adopt: mark the data as a copy, which runs no sink or bridge.");
  text += item("--verbose", "With version: also print the commit.");
  text += ".SH EXIT STATUS\n";
  text += item("0", "Success.") + item("1", "Failure; the reason is printed.") +
          item("2", "Invalid command line.");
  text += ".SH SIGNALS\n";
  text += item("SIGTERM, SIGINT",
               "Graceful shutdown: clients are disconnected and sessions are handed over to other nodes or "
               "saved to disk. A second signal exits immediately.");
  text += item("SIGHUP", "Reload the configuration, certificates and ACL file, and reopen the log files.");
  text += ".SH ENVIRONMENT\n";
  text += item(
      "MESHMQ_NODE__NAME, ...",
      "Configuration keys: MESHMQ_ followed by the key in upper case, with two underscores for each dot.");
  text += item("NOTIFY_SOCKET, WATCHDOG_USEC",
               "Set by systemd. The node reports when it is ready, reloading or stopping, and sends watchdog "
               "notifications while all its threads are responsive.");
  return text + ".SH SEE ALSO\n.BR meshmq_ctl (1),\n.BR meshmq.conf (5)\n";
}

std::string meshmq_ctl_page() {
  std::string text = head("MESHMQ_CTL", 1, "meshmq_ctl", "administer a running MeshMQ node");
  text += ".SH SYNOPSIS\n.B meshmq_ctl\n.RI [ options ]\n.I words ...\n.SH OPTIONS\n";
  text += item("--node NAME, --cookie COOKIE", "The node to connect to, as name@host, and its cookie.");
  text += item("--config FILE", "Read the node's name and cookie from this configuration file.");
  text += item("--data-dir DIR", "Connect to the node that runs in this data directory.");
  text += item("--json", "Print JSON.");
  text += item("--table", "Print an aligned table for the whole cluster.");
  text += ".SH COMMANDS\n";
  for (const admin::CommandUsage& command : admin::all_commands()) {
    text += fmt::format(".SS {}\n", roff(command.name));
    for (const admin::UsageLine& line : command.usage)
      text += item(line.form, std::string(line.meaning) + ".");
  }
  text += ".SH EXIT STATUS\n";
  text += item("0", "Success.") + item("1", "The command failed; the reason is printed.") +
          item("2", "Unknown command or invalid arguments.") +
          item("3", "The node is unreachable; the reason is printed.");
  return text + ".SH SEE ALSO\n.BR meshmq (1),\n.BR meshmq.conf (5)\n";
}

std::string meshmq_conf_page() {
  std::string text = head("MESHMQ.CONF", 5, "meshmq.conf", "configuration of a MeshMQ node");
  text += ".SH DESCRIPTION\n";
  text +=
      roff(
          "Each line is `key = value`. A # at the start of a line or after a space begins a comment. "
          "Durations require a unit (500ms, 8s, 1m30s, 2h); sizes may have one (64KB, 1MB). An invalid key "
          "or value prevents startup; the error gives its location and suggests the closest valid key.") +
      "\n";
  text += paragraph(
      "Later sources override earlier ones: defaults, this file, `meshmq_ctl conf set --cluster`, `conf "
      "set`, the environment, the command line.");
  text += ".SH KEYS\n";
  for (const config::Key& key : config::keys()) {
    const std::string fallback = key.fallback.empty() ? "" : " = " + std::string(key.fallback);
    text += fmt::format(".TP\n.BR {} \"{}\"\n{}.\nExpects {}. A change takes effect {}.\n", roff(key.key),
                        roff(fallback), roff(key.help),
                        roff(config::describe_type(key.type, key.range, key.words)),
                        roff(to_string(config::effect_of(key.key))));
  }
  return text + ".SH SEE ALSO\n.BR meshmq (1),\n.BR meshmq_ctl (1)\n";
}

}  // namespace meshmq::manual
