// Clients that are known, and what they prove it with.

#include <fmt/format.h>

#include <charconv>
#include <span>

#include "admin/commands/command.hpp"
#include "admin/commands/listing.hpp"
#include "admin/context/bulk.hpp"
#include "admin/context/row.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/user_import.hpp"
#include "admin/operations/users.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/base64.hpp"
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
    {"user import <File> background [overwrite]", "Import usernames with strong hashes, in the background"},
    {"user import-status", "Show the progress of the background import on this node"},
    {"user superuser <Username> on|off", "Grant or revoke superuser status, which bypasses the ACL"},
    {"user list superusers", "List the usernames that are superusers"},
};
constexpr UsageLine clientid_usage[] = {
    {"clientid list", "List clientid auth rules"},
    {"clientid add <ClientId> <Password>", "Add clientid auth rule"},
    {"clientid update <ClientId> <NewPassword>", "Update clientid auth rule"},
    {"clientid del <ClientId>", "Delete clientid auth rule"},
    {"clientid import <File> [hash] [overwrite]", "Import client IDs from a .csv or .json file on the node"},
    {"clientid import <File> background [overwrite]",
     "Import client IDs with strong hashes, in the background"},
    {"clientid import-status", "Show the progress of the background import on this node"},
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

// ---------------------------------------------------------------- user, clientid

void list_users(Context& context, const Call& call, SubjectKind kind, bool only_superusers) {
  const auto wanted = [only_superusers](const node::UserEntry& user) {
    return !only_superusers || user.second.superuser;
  };
  // Scripts read the list as the stored accounts, so configured ones are named beside it.
  for (const node::ConfiguredUser& user : context.control.access().config().users) {
    if (!only_superusers && user.by_client_id == (kind == node::SubjectKind::client_id))
      context.effect()->warn("the configuration also defines " + user.name);
  }
  answer_names(context, call, only(context.control.access().tables().scan_users(kind), wanted),
               [](const node::UserEntry& user) { return user.first.name; });
}

void change_user(Context& context, const Call& call, SubjectKind kind, const UserChange& change) {
  put_user(context, {kind, call.words[1]}, change, call.now,
           [call](const Result<node::UserRow>& user) { call.report(user); });
}

void import_users_at(Context& context, const std::string& path, const UserImport& how, Now now,
                     const UsersImported& done) {
  if (context.backups == nullptr) return done(fail(Errc::unsupported, "this node cannot read files"));
  const auto file = context.backups->open_path(path);
  if (!file) return done(tl::unexpected(file.error()));
  in_background(
      context, [file, limit = context.backups->bytes_max()] { return load_user_file(*file, limit); },
      [&context, how, now, done](Result<std::string> bytes) {
        if (!bytes) return done(tl::unexpected(bytes.error()));
        import_users(context, *std::move(bytes), how, now, done);
      });
}

void show_import_status(const Context& context, const Call& call) {
  const auto last = context.background_import.value_or(ImportProgress{.running = false});
  const std::string state = last.running ? "running" : context.background_import ? "finished" : "none";
  call.answer(
      context.background_import ? fmt::format("{}: {} of {} passwords hashed, {} users stored\n", state,
                                              last.hashed, last.total, last.stored)
                                : "No background import has run since this node started\n",
      Json::object(
          {{"state", state}, {"total", last.total}, {"hashed", last.hashed}, {"stored", last.stored}}));
}

void answer_started_import(const Call& call, const UserImportReport& report) {
  call.answer(
      fmt::format("{} pending, {} skipped because they exist\nThe users are stored once their passwords "
                  "are hashed, unless this node stops first; see `user import-status`\n",
                  report.pending, report.skipped),
      Json::object({{"pending", report.pending}, {"skipped", report.skipped}}));
}

/// `import <File> [hash|background] [overwrite]`
bool import_user_file(Context& context, const Call& call, SubjectKind kind) {
  UserImport how{.kind = kind};
  for (const std::string& word : std::span(call.words).subspan(2)) {
    if (word != "hash" && word != "overwrite" && word != "background")
      return call.reject_argument("the options after <File> must be hash or overwrite");
    (word == "hash" ? how.hashed : word == "background" ? how.background : how.overwrite) = true;
  }
  if (how.hashed && how.background)
    return call.reject_argument("background is for plain-text passwords, and cannot be combined with hash");
  const auto done = [call, how](const Result<UserImportReport>& report) {
    if (!report) return call.refuse("Error: no users were imported: " + report.error().message);
    if (how.background) return answer_started_import(call, *report);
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
  } else if (call.is("import-status", 0)) {
    show_import_status(context, call);
  } else if (call.is("del", 1)) {
    // Deleting is idempotent, as in EMQ X, but a mistyped name must not look like a revoked login.
    const bool existed = remove_user(context, {kind, call.words[1]}, call.now);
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

/// 0 if it is no number.
std::uint32_t iterations_of(const std::string& text) {
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  return error == std::errc() && end == text.data() + text.size() ? count : 0;
}

void answer_scram(const Call& call, const Result<void>& done, std::string_view what) {
  if (done) return call.answer(fmt::format("Authentication information {} successfully\n", what), Json("ok"));
  call.refuse((done.error().code == Errc::invalid_argument ? "Error: " : "") + done.error().message);
}

void put_scram(Context& context, const Call& call, bool add) {
  ScramUserChange change{.username = call.words[2], .password = call.words[3], .add = add};
  if (call.words.size() > 4) change.iterations = iterations_of(call.words[4]);
  put_scram_user(context, change, call.now, [call, add](const Result<void>& done) {
    answer_scram(call, done, add ? "added" : "updated");
  });
}

/// Nothing that a proof could be made from.
void look_up_scram(Context& context, const Call& call, const std::string& username) {
  const auto known = context.control.access().tables().scram_user(sasl::Digest::sha256, username);
  if (!known) return call.refuse("Authentication information not found");
  const sasl::ScramVerifier& verifier = known->verifier;
  const std::string salt = sasl::to_base64(verifier.salt);
  call.answer(
      format_row("Username: {}, Salt: {}, Iteration Count: {}\n", username, salt, verifier.iterations),
      Json::object({{"username", username}, {"salt", salt}, {"iteration_count", verifier.iterations}}));
}

void list_scram(Context& context, const Call& call) {
  answer_names(context, call, context.control.access().tables().scan_scram_users(sasl::Digest::sha256),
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
  if (puts) {
    put_scram(context, call, verb == "add");
  } else if (verb == "delete") {
    answer_scram(call, remove_scram_user(context, call.words[2], call.now), "deleted");
  } else {
    const auto username = scram_username(call.words[2]);
    username ? look_up_scram(context, call, *username) : call.report(username);
  }
  return true;
}

constexpr SecretArguments user_secrets[] = {{SecretArguments::Kind::hidden, "add", 3},
                                            {SecretArguments::Kind::hidden, "update", 3}};
constexpr SecretArguments sasl_secrets[] = {{SecretArguments::Kind::hidden, "scram", 4}};
constexpr Command user_rows[] = {
    {"user", user_usage, run_user, user_secrets, "list,import-status"},
    {"clientid", clientid_usage, run_clientid, user_secrets, "list,import-status"},
    {"sasl", sasl_usage, run_sasl, sasl_secrets, "scram list,scram lookup"},
};

}  // namespace

std::span<const Command> user_commands() {
  return user_rows;
}

}  // namespace meshmq::admin
