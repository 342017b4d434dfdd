// What operators have entered, to a file and back.

#include <fmt/format.h>

#include "admin/commands/command.hpp"
#include "admin/context/formats.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/import_routes.hpp"
#include "admin/data/retained_import.hpp"
#include "base/quantity.hpp"
#include "node/backup/last_backup.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine data_usage[] = {
    {"data backup <Directory>",
     "Back up all nodes, with their sessions and queues, to a new directory on this machine"},
    {"data import <File> [--env '<json>']",
     "Import a MeshMQ, EMQ X 4 or EMQX 5 export. Skipped rows are listed and set the exit status to 1. With "
     "--env "
     "'{\"auth.mnesia.as\":\"clientid\"}', logins from EMQ X before 4.3 are imported as client IDs instead "
     "of usernames. With --env '{\"settings\":false}', the settings in an EMQX 5 export are not applied"},
    {"data import <File> --dry-run", "List what the import would add and replace, and change nothing"},
    {"data import <File> --add-only", "Import only the entries that do not exist"},
    {"data import mqtt[s]://[<User>[:<Password>]@]<Host>[:<Port>][/<Filter>]",
     "Import the retained messages of a running broker, all or those that match the filter. Topics that "
     "begin with $ require a filter that does too. Prompts for a missing password"},
    {"data export", "Export data"},
    {"data list", "List the export files on this node"},
};

void export_to_file(Context& context, const Call& call) {
  write_backup(context, call.now, [&context, call](const Result<BackupFiles::File>& file) {
    if (!file) return call.refuse("The data export failed: " + file.error().message);
    const std::string path = context.backups->path_of(file->name);
    call.answer(fmt::format("The data has been successfully exported to {}.\n", path),
                Json::object({{"filename", file->name}, {"path", path}, {"size", file->bytes}}));
  });
}

std::string import_preview(const ImportReport& report) {
  std::string text = report.changes.text();
  if (text.empty()) text = "The import would change nothing.\n";
  for (const std::string& note : report.notes) text += note + "\n";
  for (const std::string& remark : report.remarks) text += remark + "\n";
  return text + "This was a dry run: nothing was imported.\n";
}

void report(const Call& call, const ImportReport& report) {
  const bool whole = report.notes.empty();
  std::string text = whole ? "The data has been imported successfully.\n"
                           : fmt::format("The data has been imported, but some entries were skipped ({}):\n",
                                         report.notes.size());
  for (const std::string& note : report.notes) text += note + "\n";
  for (const auto& [section, count] : report.imported) text += fmt::format("{}: {}\n", section, count);
  for (const std::string& remark : report.remarks) text += remark + "\n";
  const Outcome outcome = whole ? Outcome::done : Outcome::refused;
  if (call.json) return call.done({outcome, report_json(report).text() + "\n"});
  if (report.changes.mode().dry_run) return call.done({outcome, import_preview(report)});
  call.done({.outcome = outcome, .text = text, .notice = report.changes.text()});
}

/// Version 0.1 ignored the directory, so scripts pass one that exists only on another machine.
Result<FileSource> open_import(const BackupFiles& files, const std::string& path, std::string& remark) {
  if (is_backup_name(path)) return files.open(path);
  auto file = files.open_path(path);
  const bool lacks_directory = !file && file.error().code == Errc::not_found;
  if (!lacks_directory) return file;
  auto stored = files.open(path.substr(path.rfind('/') + 1));
  if (!stored) return file;
  remark = fmt::format("{} does not exist on the node; {} was imported instead", path, stored->name);
  return stored;
}

void import_from_file(Context& context, const Call& call, ImportMode mode) {
  // The name may hold a password: it is not repeated.
  if (call.words[1].find("://") != std::string::npos)
    return call.refuse("The data import failed: importing from a running broker requires a newer meshmq_ctl");
  if (context.backups == nullptr)
    return call.refuse("The data import failed: this node has no backup directory");
  std::string remark;
  const auto document = open_import(*context.backups, call.words[1], remark);
  if (!document) return call.refuse("The data import failed: " + document.error().message);
  const auto done = [call, remark](Result<ImportReport> imported) {
    if (!imported) return call.refuse("The data import failed: " + imported.error().message);
    if (!remark.empty()) imported->remarks.push_back(remark);
    report(call, *imported);
  };
  import_data(context, *document, awaiting_new_routes(context, done),
              call.words.size() == 4 ? call.words[3] : "{}", mode);
}

bool run_data_import(Context& context, Call call) {
  const ImportMode mode{.dry_run = std::erase(call.words, "--dry-run") != 0,
                        .add_only = std::erase(call.words, "--add-only") != 0};
  if (!call.is("import", 1) && !(call.is("import", 3) && call.words[2] == "--env")) return false;
  import_from_file(context, call, mode);
  return true;
}

/// meshmq_ctl sends this once a backup is complete.
void record_backup(Context& context, const Call& call) {
  const WallMillis taken_at = parse_integer(call.words[1]).value_or(0);
  if (taken_at <= 0) return call.refuse("Error: expected milliseconds since 1970");
  context.control.last_backup().record(std::min(taken_at, call.now.wall), call.now);
  call.report(Result<void>());
}

/// What meshmq_ctl has fetched from another broker; answered with the number kept and a line for each other
/// one.
void retain_batch(Context& context, const Call& call) {
  const auto batch = keep_batch(context, call.words[2], call.now);
  if (!batch) return call.refuse(batch.error().message);
  std::string text = fmt::format("{}\n", batch->kept);
  for (const std::string& line : batch->left_out) text += line + "\n";
  context.when_known(call.now, [call, text] { call.done({Outcome::done, text}); });
}

void list_files(const Context& context, const Call& call) {
  const auto files = context.backups == nullptr ? std::vector<BackupFiles::File>() : context.backups->list();
  std::string text;
  for (const BackupFiles::File& file : files)
    text += fmt::format("{} {} {}\n", file.name, file.bytes, format_datetime(file.created_at));
  call.answer(text, Json::array(files, [](const BackupFiles::File& file) {
                return Json::object({{"filename", file.name}, {"size", file.bytes}});
              }));
}

bool run_data(Context& context, const Call& call) {
  if (call.is("export", 0)) {
    export_to_file(context, call);
  } else if (call.is("backup", 1) && !call.words[1].starts_with('-')) {
    call.refuse(
        "The backup failed: run it directly with the meshmq_ctl of this version, which writes the files");
  } else if (call.is("record-backup", 1)) {
    record_backup(context, call);
  } else if (call.is("retain", 2)) {
    retain_batch(context, call);
  } else if (call.is("list", 0)) {
    list_files(context, call);
  } else {
    return run_data_import(context, call);
  }
  return true;
}

constexpr SecretArguments data_secrets[] = {{SecretArguments::Kind::omitted, "retain", 3}};
constexpr Command data_rows[] = {{"data", data_usage, run_data, data_secrets, "list"}};

}  // namespace

std::span<const Command> data_commands() {
  return data_rows;
}

}  // namespace meshmq::admin
