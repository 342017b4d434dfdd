#pragma once
// Reads the archive of EMQX 5's `emqx ctl data export`. It needs no node, and runs on any thread.

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "admin/data/file_source.hpp"
#include "base/printable.hpp"
#include "base/result.hpp"
#include "broker/acl/acl_rule.hpp"
#include "mqtt/message.hpp"
#include "node/access/api_accounts.hpp"

namespace meshmq::admin {

/// Names what an import leaves out. One cause may affect a million rows, so only the first ones are listed.
class SkippedRows {
 public:
  static constexpr std::size_t listed_max = 100;  ///< for each section

  void add(const std::string& section, std::string_view name, std::string_view why) {
    if (++counts_[section] > listed_max) return;
    lines_.push_back(
        printable(fmt::format("{}, {}: skipped, {}", section, shortened(name, 200), shortened(why, 500))));
  }

  void append_to(std::vector<std::string>& notes) const {
    notes.insert(notes.end(), lines_.begin(), lines_.end());
    for (const auto& [section, count] : counts_) {
      if (count > listed_max)
        notes.push_back(fmt::format("{}: {} more skipped", section, count - listed_max));
    }
  }

 private:
  std::map<std::string, std::size_t> counts_;
  std::vector<std::string> lines_;
};

/// Times are seconds since 1970, and 0 means never.
struct Emqx5Export {
  struct User {
    std::string chain{};  ///< `mqtt:global`, or a listener or gateway
    std::string name{};
    std::string hash{};  ///< or the stored key of SCRAM
    std::string salt{};
    std::string server_key{};  ///< only with SCRAM
    bool superuser = false;
  };
  struct AclList {
    std::string name{};  ///< empty: all clients
    bool by_client_id = false;
    broker::AclRules rules{};
  };
  struct Ban {
    std::string as{};
    std::string who{};
    std::string by{};
    std::string reason{};
    std::int64_t at_s = 0;
    std::int64_t until_s = 0;
  };
  struct Account {
    std::string id{};
    std::string hash{};  ///< in the format of src/sasl
    std::string description{};
    node::Role role = node::Role::administrator;
    std::string name{};  ///< this and the rest only for API keys
    bool enabled = true;
    std::int64_t expires_s = 0;
  };

  std::string cluster_hocon{};
  std::vector<User> users{};
  std::vector<User> scram_users{};
  std::vector<AclList> acl_lists{};
  std::vector<Ban> bans{};
  std::vector<Account> api_keys{};
  std::vector<Account> administrators{};
  std::vector<mqtt::MessagePtr> retained{};
  SkippedRows skipped{};
};

/// Takes the place of deny rules that cannot be imported.
broker::AclRule deny_all_topics();

/// Refuses a large archive of something else, without loading it. Blocks.
Result<void> check_emqx5_archive(const FileSource& file, std::size_t bytes_max);
/// `bytes_max` is management.max_import_size. Fails if any part of the archive is damaged.
Result<Emqx5Export> read_emqx5_export(std::string_view archive, std::size_t bytes_max);
/// Adds the rows of one file of the archive's `mnesia` directory.
Result<void> read_emqx5_table(const std::string& table, std::string_view bytes, Emqx5Export& into);

}  // namespace meshmq::admin
