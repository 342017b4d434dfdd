// Clients that are known, and what they prove it with.

#include <fmt/format.h>

#include <charconv>
#include <memory>
#include <optional>
#include <span>

#include "admin/commands/command.hpp"
#include "admin/commands/listing.hpp"
#include "admin/context/bulk.hpp"
#include "admin/context/client_access.hpp"
#include "admin/context/row.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/user_import.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/base64.hpp"
#include "sasl/saslprep.hpp"
#include "sasl/scram.hpp"

namespace meshmq::admin {

namespace {

using node::Subject;
using node::SubjectKind;

constexpr UsageLine user_usage[] = {
    {"user list", "List username auth rules"},
    {"user add <Username> <Password>", "Add username auth rule"},
    {"user update <Username> <NewPassword>", "Update username auth rule"},
    {"user del <Username>", "Delete username auth rule"},
    {"user import <File> [hash] [overwrite]", "Import usernames from a .csv or .json file on the node"},
    {"user superuser <Username> on|off", "Grant or revoke superuser status, which bypasses the ACL"},
    {"user list superusers", "List the usernames that are superusers"},
};
constexpr UsageLine clientid_usage[] = {
    {"clientid list", "List clientid auth rules"},
    {"clientid add <ClientId> <Password>", "Add clientid auth rule"},
    {"clientid update <ClientId> <NewPassword>", "Update clientid auth rule"},
    {"clientid del <ClientId>", "Delete clientid auth rule"},
    {"clientid import <File> [hash] [overwrite]", "Import client IDs from a .csv or .json file on the node"},
    {"clientid superuser <ClientId> on|off", "Grant or revoke superuser status, which bypasses the ACL"},
    {"clientid list superusers", "List the client IDs that are superusers"},
};
constexpr UsageLine sasl_usage[] = {
    {"sasl scram list", "List SCRAM users"},
    {"sasl scram add <Username> <Password> [<IterationCount>]",
     "Add SCRAM-SHA-256 and SCRAM-SHA-512 authentication information"},
    {"sasl scram update <Username> <Password> [<IterationCount>]", "Update a SCRAM user"},
    {"sasl scram delete <Username>", "Delete a SCRAM user"},
    {"sasl scram lookup <Username>", "Show a SCRAM user"},
};

/// Lengths are 16 bits wide in rows, as in MQTT.
constexpr std::size_t user_name_bytes_max = 65535;

// ---------------------------------------------------------------- user, clientid

void list_users(Context& context, const Call& call, SubjectKind kind, bool only_superusers) {
  const auto wanted = [only_superusers](const node::UserEntry& user) {
    return !only_superusers || user.second.superuser;
  };
  answer_names(context, call, only(context.control.access().tables().scan_users(kind), wanted),
               [](const node::UserEntry& user) { return user.first.name; });
}

void change_user(Context& context, const Call& call, SubjectKind kind, const UserChange& change) {
  put_user(context, {kind, call.words[1]}, change, call.now, [call](const Result<node::UserRow>& user) {
    user ? call.answer("ok\n", Json("ok")) : call.refuse("Error: " + user.error().message);
  });
}

void import_users_at(Context& context, const std::string& path, const UserImport& how, Now now,
                     const UsersImported& done) {
  if (context.backups == nullptr) return done(fail(Errc::unsupported, "this node cannot read files"));
  const auto file = context.backups->open_path(path);
  if (!file) return done(tl::unexpected(file.error()));
  in_background(
      context, [file, limit = context.backups->bytes_max()] { return file->read_whole(limit); },
      [&context, how, now, done](Result<std::string> bytes) {
        if (!bytes) return done(tl::unexpected(bytes.error()));
        import_users(context, *std::move(bytes), how, now, done);
      });
}

/// `import <File> [hash] [overwrite]`
bool import_user_file(Context& context, const Call& call, SubjectKind kind) {
  UserImport how{.kind = kind};
  for (const std::string& word : std::span(call.words).subspan(2)) {
    if (word != "hash" && word != "overwrite")
      return call.reject_argument("the options after <File> must be hash or overwrite");
    (word == "hash" ? how.hashed : how.overwrite) = true;
  }
  const auto done = [call](const Result<UserImportReport>& report) {
    if (!report) return call.refuse("Error: no users were imported: " + report.error().message);
    call.answer(
        fmt::format("{} added, {} replaced, {} skipped because they exist\n{}{}", report->added,
                    report->replaced, report->skipped, report->remark, report->remark.empty() ? "" : "\n"),
        Json::object({{"added", report->added},
                      {"replaced", report->replaced},
                      {"skipped", report->skipped},
                      {"remark", report->remark}}));
  };
  import_users_at(context, call.words[1], how, call.now, done);
  return true;
}

bool run_users(Context& context, const Call& call, SubjectKind kind) {
  if (call.is("list", 0) || (call.is("list", 1) && call.words[1] == "superusers")) {
    list_users(context, call, kind, call.words.size() == 2);
  } else if (call.is("add", 2) || call.is("update", 2)) {
    change_user(context, call, kind, {.password = call.words[2], .add = call.words[0] == "add"});
  } else if (call.is("superuser", 2) && (call.words[2] == "on" || call.words[2] == "off")) {
    change_user(context, call, kind, {.superuser = call.words[2] == "on"});
  } else if (call.words.size() > 1 && call.words[0] == "import") {
    return import_user_file(context, call, kind);
  } else if (call.is("del", 1)) {
    // Deleting is idempotent, as in EMQ X, but a mistyped name must not look like a revoked login.
    const bool existed = context.control.access().tables().remove_user({kind, call.words[1]}, call.now);
    call.answer(existed ? "ok\n" : format_row("ok: {} does not exist, nothing was deleted\n", call.words[1]),
                Json("ok"));
  } else {
    return false;
  }
  return true;
}

bool run_user(Context& context, const Call& call) {
  return run_users(context, call, SubjectKind::username);
}
bool run_clientid(Context& context, const Call& call) {
  return run_users(context, call, SubjectKind::client_id);
}

// ---------------------------------------------------------------- sasl

constexpr sasl::Digest digests[] = {sasl::Digest::sha256, sasl::Digest::sha512};

std::optional<std::uint32_t> iterations_of(const Call& call, std::uint32_t otherwise) {
  if (call.words.size() < 5) return otherwise;
  const std::string& text = call.words[4];
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  const bool fits = error == std::errc() && end == text.data() + text.size() &&
                    count >= sasl::scram_iterations_min && count <= sasl::scram_iterations_max;
  return fits ? std::optional(count) : std::nullopt;
}

void put_scram(Context& context, const Call& call, const std::string& username, bool update) {
  node::AccessAdmin& access = context.control.access();
  const auto prepared = sasl::saslprep(call.words[3]);
  if (!prepared) return call.refuse("Error: the password contains characters that SASLprep prohibits");
  const auto iterations = iterations_of(call, access.config().scram_iterations);
  if (!iterations) {
    return call.refuse(fmt::format("Error: <IterationCount> must be between {} and {}",
                                   sasl::scram_iterations_min, sasl::scram_iterations_max));
  }
  const auto made = std::make_shared<std::vector<sasl::ScramVerifier>>();
  const auto work = [made, password = *prepared, iterations = *iterations, salt = access.salt()] {
    for (const sasl::Digest digest : digests)
      made->push_back(sasl::make_scram_verifier(digest, password, salt, iterations));
  };
  context.host.offload(work, [&access, call, username, update, made] {
    const auto known = access.tables().scram_user(digests[0], username);
    if (known.has_value() != update) {
      return call.refuse(update ? "Authentication information not found"
                                : "Authentication information already exists");
    }
    for (std::size_t i = 0; i < made->size(); ++i) {
      const WallMillis created_at = update ? known->created_at : call.now.wall;
      access.tables().put_scram_user(digests[i], username,
                                     {.created_at = created_at, .verifier = std::move((*made)[i])}, call.now);
    }
    const std::string_view what = update ? "updated" : "added";
    call.answer(fmt::format("Authentication information {} successfully\n", what), Json("ok"));
  });
}

void delete_scram(Context& context, const Call& call, const std::string& username) {
  for (const sasl::Digest digest : digests)
    context.control.access().tables().remove_scram_user(digest, username, call.now);
  call.answer("Authentication information deleted successfully\n", Json("ok"));
}

/// Nothing that a proof could be made from.
void look_up_scram(Context& context, const Call& call, const std::string& username) {
  const auto known = context.control.access().tables().scram_user(digests[0], username);
  if (!known) return call.refuse("Authentication information not found");
  const sasl::ScramVerifier& verifier = known->verifier;
  const std::string salt = sasl::to_base64(verifier.salt);
  call.answer(
      format_row("Username: {}, Salt: {}, Iteration Count: {}\n", username, salt, verifier.iterations),
      Json::object({{"username", username}, {"salt", salt}, {"iteration_count", verifier.iterations}}));
}

void list_scram(Context& context, const Call& call) {
  answer_names(context, call, context.control.access().tables().scan_scram_users(digests[0]),
               [](const node::ScramEntry& user) { return user.first; });
}

bool run_sasl(Context& context, const Call& call) {
  if (call.is("scram", 1) && call.words[1] == "list") {
    list_scram(context, call);
    return true;
  }
  if (call.words.size() < 3 || call.words.size() > 5 || call.words[0] != "scram") return false;
  const std::string& verb = call.words[1];
  const bool puts = (verb == "add" || verb == "update") && call.words.size() >= 4;
  if (!puts && (call.words.size() != 3 || (verb != "delete" && verb != "lookup"))) return false;
  // As it will be looked for.
  const auto username = sasl::saslprep(call.words[2]);
  if (!username || username->size() > user_name_bytes_max) {
    call.refuse("Error: the username contains characters that SASLprep prohibits");
  } else if (puts) {
    put_scram(context, call, *username, verb == "update");
  } else if (verb == "delete") {
    delete_scram(context, call, *username);
  } else {
    look_up_scram(context, call, *username);
  }
  return true;
}

constexpr SecretArguments user_secrets[] = {{SecretArguments::Kind::hidden, "add", 3},
                                            {SecretArguments::Kind::hidden, "update", 3}};
constexpr SecretArguments sasl_secrets[] = {{SecretArguments::Kind::hidden, "scram", 4}};
constexpr Command user_rows[] = {
    {"user", user_usage, run_user, user_secrets},
    {"clientid", clientid_usage, run_clientid, user_secrets},
    {"sasl", sasl_usage, run_sasl, sasl_secrets},
};

}  // namespace

std::span<const Command> user_commands() {
  return user_rows;
}

}  // namespace meshmq::admin
