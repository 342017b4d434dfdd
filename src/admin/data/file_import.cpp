// The stages of `data import`: recognize and check the whole file, then apply it piece by piece.

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "admin/context/bulk.hpp"
#include "admin/data/backup_import.hpp"
#include "admin/data/emqx5_export.hpp"
#include "admin/data/emqx5_import.hpp"
#include "admin/data/entry_import.hpp"
#include "admin/data/import_row.hpp"
#include "admin/data/mosquitto_import.hpp"
#include "admin/data/tar_archive.hpp"
#include "admin/dynsec/file.hpp"
#include "admin/operations/setting_groups.hpp"
#include "base/text.hpp"
#include "node/dynsec/dynamic_security.hpp"

namespace meshmq::admin {

namespace {

constexpr std::string_view import_job = "data import";

ConfigValues settings_of(const boost::json::object& document) {
  ConfigValues values;
  const boost::json::value* settings = document.if_contains("settings");
  const auto* object = settings == nullptr ? nullptr : settings->if_object();
  if (object == nullptr) return values;
  for (const auto& [key, value] : *object) {
    if (value.is_string() && !value.get_string().empty())
      values.emplace_back(std::string(key), std::string(value.get_string()));
  }
  return values;
}

/// Applies a document whose syntax has been checked.
class DocumentImport : public std::enable_shared_from_this<DocumentImport> {
 public:
  DocumentImport(Context& context, FileSource file, JsonOutline outline, ImportMode mode, Imported done)
      : context_(context),
        file_(std::move(file)),
        outline_(std::move(outline)),
        mode_(mode),
        done_(std::move(done)) {}

  /// Settings come first, because they may raise limits that the rows need.
  void start(Now now) {
    apply_settings(now, [self = shared_from_this()] { self->next_piece(); });
  }

 private:
  using Rows = std::vector<ParsedRow>;

  void apply_settings(Now now, const std::function<void()>& then) {
    if (settings_.wanted().empty() || mode_.dry_run || context_.configuration == nullptr) return then();
    const Audit::Acting acting(context_.audit, author_);
    apply_usable_groups(context_, settings_.wanted(), now,
                        [self = shared_from_this(), now, then](const std::vector<ConfigChange>& changes) {
                          self->changes_ = changes;
                          self->context_.when_known(now, then);
                        });
  }

  void next_piece() {
    while (rows_left_ == 0 && sections_opened_ < import_sections().size()) open_section();
    if (rows_left_ == 0) return finish();
    in_background(
        context_, [this] { return read_piece(); },
        [self = shared_from_this()](Rows rows) { self->write_piece(std::move(rows)); });
  }

  void open_section() {
    section_ = &import_sections()[sections_opened_++];
    if (const auto it = outline_.long_lists.find(section_->name); it != outline_.long_lists.end()) {
      reader_.emplace(file_, it->second.offset, context_.backups->bytes_max());
      rows_left_ = it->second.rows;
    } else if (const boost::json::value* list = outline_.members.if_contains(section_->name);
               list != nullptr && list->is_array()) {
      reader_.emplace(FileSource::of_text(boost::json::serialize(*list)), 1, SIZE_MAX);
      rows_left_ = list->get_array().size();
    }
  }

  Rows read_piece() {
    Rows rows;
    const std::uint64_t until = reader_->offset() + 2 * file_piece_bytes;
    while (rows_left_ > 0 && reader_->status() && reader_->offset() < until) {
      const std::uint64_t begin = reader_->offset();
      boost::json::value value = reader_->value();
      rows.push_back(ParsedRow::of(*section_, std::move(value), reader_->offset() - begin));
      reader_->expect(--rows_left_ == 0 ? ']' : ',');
    }
    return rows;
  }

  void write_piece(Rows rows) {
    if (!reader_->status())
      return done_(
          fail(Errc::io, "only a part was imported, because the file has changed or cannot be read: " +
                             reader_->status().error().message));
    const auto write = [this](const ParsedRow& row, Now now) {
      rows_->write(*section_, row, now);
      // Declaring a queue also opens two lanes, so a slice takes only a few.
      constexpr std::size_t queue_cost_bytes = 32 * 1024;
      using enum cluster::SharedTable;
      return section_->table == queues || section_->table == streams ? row.bytes + queue_cost_bytes
                                                                     : row.bytes;
    };
    run_writes(context_, import_job, writing_each(cursor_over(std::move(rows)), write),
               [self = shared_from_this()] { self->next_piece(); });
  }

  void finish() {
    context_.control.jobs().start(import_job, [self = shared_from_this()](Budget&, Now now) {
      self->rows_->finish(now, [self, now](const Result<ImportReport>& report) {
        const auto answer = [self, report] { self->answer(*report); };
        // A setting may refer to a resource that exists only now.
        any_refused(self->changes_) ? self->apply_settings(now, answer) : answer();
      });
      return true;
    });
  }

  void answer(ImportReport report) const {
    std::set<std::string> applied;
    for (const ConfigChange& change : changes_) {
      if (change.result != ConfigResult::refused) applied.insert(change.key);
      if (change.result == ConfigResult::refused) {
        report.notes.push_back(fmt::format("settings, {}: skipped, {}", change.key, change.message));
      } else if (change.message.find("warning: ") != std::string::npos) {
        report.remarks.push_back(fmt::format("{}: {}: {}", change.node, change.key, change.message));
      }
    }
    if (!applied.empty()) report.imported["settings"] = applied.size();
    settings_.note(changes_, report.changes);
    done_(report);
  }

  Context& context_;
  const FileSource file_;
  const JsonOutline outline_;
  const ImportMode mode_;
  const Imported done_;
  const Author author_ = context_.audit.author();
  const SettingsImport settings_{context_, settings_of(outline_.members), mode_};
  const std::unique_ptr<RowImport> rows_ = RowImport::make(context_, outline_, mode_);
  std::vector<ConfigChange> changes_;
  std::size_t sections_opened_ = 0;
  const ImportSection* section_ = nullptr;
  std::optional<JsonFileReader> reader_;
  std::size_t rows_left_ = 0;
};

bool is_supported_export(const JsonOutline& outline) {
  return is_own_export(outline) || ImportRow(outline.members).text("version").starts_with("4.");
}

/// Whether a file, in any encoding, has a sign of an export near its beginning.
bool begins_like_export(std::string_view beginning) {
  const std::string text = plain_text(beginning);
  if (const std::size_t first = text.find_first_of("{[\""); first == std::string::npos || text[first] != '{')
    return false;
  const auto has = [&](std::string_view sign) {
    return text.find(fmt::format("\"{}\"", sign)) != std::string::npos;
  };
  // Names such as "users" are too common to justify loading a file that needs no decoding.
  const bool is_encoded = !beginning.starts_with(text.substr(0, 1)) || beginning.find('\0') < 2;
  return has("meshmq") || has("blacklist") || has("acl_mnesia") ||
         (is_encoded &&
          (has("version") || std::ranges::any_of(import_sections(), has, &ImportSection::name)));
}

void import_dynsec(Context& context, dynsec::File file, ImportMode mode, const Imported& done) {
  const auto report =
      std::make_shared<ImportReport>(ImportReport{.imported = {{"dynsec", file.entities.size()}},
                                                  .remarks = file.warnings,
                                                  .changes = ImportChanges(mode)});
  if (!context.control.dynsec().enabled())
    report->remarks.emplace_back("dynamic security applies once auth.dynsec.enable is true");
  const auto write = [&context, report](const node::dynsec::NamedEntity& one, Now now) {
    EntryImport{context, report->changes, "dynsec", now}.dynsec_entity(one);
    return one.entity.acls.size() * Budget::bytes_per_unit;
  };
  run_writes(context, import_job, writing_each(cursor_over(std::move(file.entities)), write),
             [done, report] { done(*report); });
}

/// Finds out what a file is. JSON in UTF-8 is checked piece by piece; other known kinds are loaded whole.
class FileImport : public std::enable_shared_from_this<FileImport> {
 public:
  FileImport(Context& context, FileSource file, std::string overrides, ImportMode mode, Imported done)
      : context_(context),
        file_(std::move(file)),
        overrides_(std::move(overrides)),
        mode_(mode),
        done_(std::move(done)) {}

  void next_piece() {
    in_background(
        context_, [this] { return check_piece(); },
        [self = shared_from_this()](const Result<bool>& complete) { self->checked(complete); });
  }

 private:
  Result<bool> check_piece() {
    auto complete = outliner_->advance();
    if (complete && !*complete) return complete;
    // A larger export is damaged rather than edited, and loading it would only cost memory.
    if (is_own_export(outliner_->outline()) &&
        (complete || file_.size > std::min(bytes_max_, small_file_bytes)))
      return complete;
    if (complete && outliner_->outline().members.contains(node::dynsec::defaults_setting))
      return load_dynsec();
    if (complete) return file_.check_size(bytes_max_).map([] { return true; });
    return file_.check_size(bytes_max_)
        .and_then([this] { return file_.read(0, 2 * file_piece_bytes); })
        .and_then([&](const std::string& beginning) { return load(beginning, complete.error()); });
  }

  Result<bool> load_dynsec() {
    auto read = file_.read_whole(bytes_max_).and_then(dynsec::read_file);
    if (!read) return tl::unexpected(read.error());
    dynsec_ = *std::move(read);
    return true;
  }

  /// For a file that is not JSON in UTF-8, as `json_error` says.
  Result<bool> load(std::string_view beginning, const Error& json_error) {
    const bool is_archive = is_gzip(beginning) || is_tar(beginning);
    const bool is_foreign = is_archive || is_of_mosquitto(beginning);
    if (!is_foreign && file_.size > small_file_bytes && !begins_like_export(beginning))
      return tl::unexpected(json_error);
    const auto plausible = is_archive ? check_emqx5_archive(file_, bytes_max_) : Result<void>();
    auto bytes = plausible.and_then([this] { return file_.read_whole(bytes_max_); });
    if (!bytes) return tl::unexpected(bytes.error());
    if (!is_foreign) return check_edited(*bytes);
    foreign_ = *std::move(bytes);
    return true;
  }

  /// First only decodes the text, because names may contain any blank. Then also removes what web pages and
  /// editors have added.
  Result<bool> check_edited(std::string_view bytes) {
    constexpr char no_comment = '\x01';
    Result<bool> complete;
    for (const char comment : {'\0', no_comment}) {
      auto text = checked_text(bytes, "line", comment);
      if (!text) return tl::unexpected(text.error());
      file_ = FileSource::of_text(*std::move(text));
      outliner_.emplace(file_, bytes_max_);
      for (complete = false; complete && !*complete;) complete = outliner_->advance();
      if (complete) break;
    }
    return complete;
  }

  void checked(const Result<bool>& complete) {
    if (!complete) return done_(tl::unexpected(complete.error()));
    if (!*complete) return next_piece();
    context_.control.jobs().start(import_job, [self = shared_from_this()](Budget&, Now now) {
      self->apply(now);
      return true;
    });
  }

  void apply(Now now) {
    const Audit::Acting acting(context_.audit, author_);
    if (is_gzip(foreign_) || is_tar(foreign_))
      return import_emqx5(context_, std::move(foreign_), now, done_, overrides_, mode_);
    if (dynsec_) return import_dynsec(context_, *std::move(dynsec_), mode_, done_);
    if (!foreign_.empty()) return import_mosquitto(context_, std::move(foreign_), mode_, now, done_);
    boost::system::error_code error;
    const boost::json::value overrides = boost::json::parse(overrides_, error);
    if (!overrides.is_object()) return done_(fail(Errc::malformed, "--env must be a JSON object"));
    JsonOutline& outline = outliner_->outline();
    for (const auto& [name, member] : overrides.get_object()) {
      outline.members[name] = member;
      outline.long_lists.erase(std::string(name));
    }
    if (!is_supported_export(outline)) return done_(fail(Errc::invalid_argument, "Unsupported version."));
    std::make_shared<DocumentImport>(context_, file_, std::move(outline), mode_, done_)->start(now);
  }

  Context& context_;
  FileSource file_;
  const std::string overrides_;
  const ImportMode mode_;
  const Imported done_;
  const Author author_ = context_.audit.author();
  const std::size_t bytes_max_ = context_.backups->bytes_max();
  std::optional<JsonOutliner> outliner_{std::in_place, file_, bytes_max_};
  std::string foreign_;  ///< a file of EMQX 5 or mosquitto
  std::optional<dynsec::File> dynsec_;
};

}  // namespace

void import_data(Context& context, FileSource file, Imported done, std::string overrides, ImportMode mode) {
  const auto without_kept = [respond = std::move(done)](Result<ImportReport> report) {
    if (!report) return respond(report);
    // Rows are counted as they are read, and settings as they are applied.
    for (auto& [section, count] : report->imported) {
      if (section != "settings") count -= std::min(count, report->changes.kept(section));
    }
    respond(report);
  };
  std::make_shared<FileImport>(context, std::move(file), std::move(overrides), mode, without_kept)
      ->next_piece();
}

}  // namespace meshmq::admin
