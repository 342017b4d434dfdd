#pragma once
// What operators have entered, as one JSON document: users, rules, bans, accounts, settings, retained
// messages. Reads exports of EMQ X 4 and EMQX 5 too, where they mean the same.

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "admin/context/context.hpp"
#include "admin/data/emqx5_settings.hpp"
#include "admin/data/file_source.hpp"
#include "admin/data/import_changes.hpp"
#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

/// A new file, which disappears unless it is committed. Blocks. Thread rule: one thread at a time.
class DraftFile {
 public:
  virtual ~DraftFile() = default;
  virtual Result<void> append(std::string_view bytes) = 0;
  virtual FileSource contents() const = 0;
  /// Makes it durable under this name, replacing any file of that name.
  virtual Result<void> commit(const std::string& name) = 0;
};

/// Where the documents are, on this node. Implemented by the server; names have no `/` in them.
class BackupFiles {
 public:
  struct File {
    std::string name;
    std::uint64_t bytes = 0;
    WallMillis created_at = 0;
  };
  virtual ~BackupFiles() = default;
  /// The newest first.
  virtual std::vector<File> list() const = 0;
  virtual Result<FileSource> open(const std::string& name) const = 0;
  /// An export or a file of mosquitto's, anywhere on this node. For the command line, not for the API.
  /// Errc::not_found: its directory does not exist.
  virtual Result<FileSource> open_path(const std::string& path) const {
    return fail(Errc::not_found, "no such file: " + path);
  }
  virtual Result<std::shared_ptr<DraftFile>> create() = 0;
  virtual Result<void> remove(const std::string& name) = 0;
  /// Where a file is, for people.
  virtual std::string path_of(const std::string& name) const = 0;
  /// management.max_import_size
  virtual std::size_t bytes_max() const = 0;
  /// Reads the cluster.hocon of an EMQX 5 export together with this node's configuration files.
  virtual Result<Emqx5Settings> translate_emqx5(std::string_view cluster_hocon) const = 0;
};
/// Of letters, digits, `-`, `_` and `.`, not beginning with one of these, ending in `.json`.
bool is_backup_name(std::string_view name);

using Exported = std::function<void(const Result<BackupFiles::File>&)>;
/// Writes everything to a file with the time in its name: passwords only as hashes, but secrets of
/// applications as they are. A row that changes meanwhile appears in either state.
void write_backup(Context& context, Now now, Exported done);

struct ImportReport {
  std::map<std::string, std::size_t> imported{};  ///< rows by section
  std::vector<std::string> notes{};               ///< what was left out, and why; for people
  std::vector<std::string> remarks{};             ///< what else is good to know
  ImportChanges changes{};
};
using Imported = std::function<void(const Result<ImportReport>&)>;
/// Rows of the document replace those of the same name; others stay. Fails, with nothing changed, if it is no
/// such document. `overrides`, a JSON object, has members that count instead of those of the document:
/// `auth.mnesia.as` says whether logins of EMQ X before 4.3 are user names or client ids. `done` is called
/// once, perhaps before this returns.
void import_data(Context& context, FileSource file, Imported done, std::string overrides = "{}",
                 ImportMode mode = {});
Json report_json(const ImportReport& report);

/// A hash of EMQ X 4's in our words: `salted` is its 4 bytes of salt, if it has some, and what follows.
/// Empty: it is none.
std::string hash_of_emqx(std::string_view salted);

}  // namespace meshmq::admin
