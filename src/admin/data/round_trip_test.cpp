// Whatever a node exports, an empty node imports, and neither holds the file in memory.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "admin/context/configuration.hpp"
#include "admin/context/context_harness.hpp"
#include "admin/data/backup_harness.hpp"
#include "admin/data/export_members.hpp"
#include "admin/data/json_file.hpp"
#include "admin/data/rule_data.hpp"
#include "admin/data/user_import.hpp"
#include "admin/dynsec/file.hpp"
#include "base/random.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "node/queues/queue_control.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/streams/stream_control.hpp"
#include "node/tables/shared_settings.hpp"

namespace meshmq::admin {
namespace {

using node::SubjectKind;

class AnySettings final : public Configuration {
  std::vector<ConfigEntry> entries() const override { return {}; }
  std::vector<ConfigChange> change(const ConfigValues&) override { return {}; }
  std::vector<ConfigChange> try_for_cluster(const ConfigValues& values) const override {
    std::vector<ConfigChange> changes;
    changes.reserve(values.size());
    for (const auto& [key, value] : values) changes.push_back({key});
    return changes;
  }
  std::vector<ConfigChange> reload() override { return {}; }
  std::string hint(std::string_view) const override { return {}; }
};

class BackedUpNode final : public testing::ContextTest {
 public:
  explicit BackedUpNode(std::uint64_t seed = 0) : random_(seed) {
    context_->backups = &files;
    context_->configuration = &settings_;
  }

  /// Up to `rows_max` random rows in each table.
  void fill(std::size_t rows_max) {
    using Self = BackedUpNode;
    for (const auto add : {&Self::add_users, &Self::add_acl, &Self::add_ban, &Self::add_accounts,
                           &Self::add_message, &Self::add_dynsec}) {
      for (auto n = below(rows_max + 1); n > 0; --n) (this->*add)();
    }
    for (auto n = below(4); n > 0; --n) add_queue_and_setting(n);
    add_definitions();
  }
  void store_message(const mqtt::MessageParts& parts) {
    control_->handle(node::RetainRequest{mqtt::Message::make(parts)}, now_);
  }

  Result<std::string> exported() {
    Result<std::string> result;
    write_backup(*context_, now_,
                 [&](const auto& file) { result = file.map([&](const auto&) { return files.last(); }); });
    settle();
    return result;
  }
  /// The file is delivered in pieces of at most `piece` bytes.
  Result<ImportReport> restore(const std::string& text, std::size_t piece = SIZE_MAX) {
    const auto read = [&](std::uint64_t offset, std::size_t count) {
      largest_read = std::max(largest_read, count);
      return text.substr(offset, std::min(count, piece));
    };
    Result<ImportReport> result = fail(Errc::timed_out, "no answer");
    import_data(*context_, {"file", text.size(), read}, [&](const auto& report) { result = report; });
    settle();
    return result;
  }

  /// All rows as they are stored.
  std::vector<std::string> rows() {
    std::vector<std::string> all;
    const auto add = [&](const std::string& key, const auto& row) { all.push_back(key + row.encode()); };
    for (const SubjectKind kind : {SubjectKind::client_id, SubjectKind::username, SubjectKind::everybody}) {
      for (const auto& [who, row] : all_rows(tables().scan_users(kind))) add(who.key(), row);
      for (const auto& [key, row] : tables().rules(kind))
        add(acl_key(key.subject, key.topic), node::AclRows(row));
      for (const auto& [who, list] : all_rows(tables().scan_acl_lists(kind)))
        add(who.key(), node::AclListRow{list});
    }
    for (const auto digest : {sasl::Digest::sha256, sasl::Digest::sha512}) {
      for (const auto& [name, row] : all_rows(tables().scan_scram_users(digest)))
        add(node::scram_key(digest, name), row);
    }
    for (const auto& [who, row] : tables().bans(now_)) add(who.key(), row);
    for (const auto& [id, row] : accounts().applications()) add(id + std::string(to_string(row.role)), row);
    for (const auto& [id, row] : accounts().administrators()) add(id + std::string(to_string(row.role)), row);
    for (const char* filter : {"#", "$aws/#", "$SYS/#"}) {
      for (const auto& message : control_->messages().retained(filter)) message->encode(all.emplace_back());
    }
    for (const auto kind :
         {rule::DefinitionKind::resource, rule::DefinitionKind::action, rule::DefinitionKind::rule})
      all.push_back(export_definitions(*context_, kind).text());
    for (const auto& one : all_rows(dynsec::scan_for_export(control_->dynsec().directory())))
      all.push_back(one.name + one.entity.encode());
    for (const auto& [id, queue] : control_->queues().catalog().all()) {
      for (const auto& [field, value] : broker::fields_of(queue)) all.push_back(field + value);
    }
    for (const auto& [id, stream] : control_->streams().catalog().all()) {
      for (const auto& [field, value] : broker::stream_fields_of(stream)) all.push_back(field + value);
    }
    for (const auto& [key, value] : control_->shared_settings().all()) all.push_back(key + value);
    return all;
  }

  FilesInMemory files;
  std::size_t largest_read = 0;

 private:
  void TestBody() override {}
  node::AccessTables& tables() { return control_->access().tables(); }
  node::ApiAccounts& accounts() { return control_->access().accounts(); }

  std::uint64_t below(std::uint64_t limit) { return random_.next() % limit; }
  bool flip() { return below(2) == 0; }
  std::int64_t past() { return 1 + static_cast<std::int64_t>(below(1'600'000'000)); }
  std::int64_t end() { return flip() ? 0 : now_.wall / 1000 + past(); }
  std::string name() {
    constexpr const char* parts[] = {"a", "b",        "\"",           "\\", "],", "}",
                                     " ", "\xc2\xa0", "\xe6\xb8\xa9", "\n", "/"};
    std::string text = "n";
    for (auto n = below(4); n > 0; --n) text += parts[below(std::size(parts))];
    return text;
  }
  std::string bytes() {
    std::string text(1 + below(200), '\0');
    for (char& c : text) c = static_cast<char>(below(256));
    return text;
  }
  node::Subject client() { return {flip() ? SubjectKind::client_id : SubjectKind::username, name()}; }
  node::Subject acl_subject() { return flip() ? client() : node::Subject{SubjectKind::everybody, ""}; }
  node::Role role() { return flip() ? node::Role::viewer : node::Role::administrator; }
  broker::AclAction action() {
    using enum broker::AclAction;
    return std::array{publish, subscribe, pubsub}[below(3)];
  }

  void add_users() {
    tables().put_user(client(), {past(), "sha256$" + name(), flip()}, now_);
    tables().put_scram_user(flip() ? sasl::Digest::sha256 : sasl::Digest::sha512, name(),
                            {past(), {bytes(), 4096, bytes(), bytes()}}, now_);
    if (flip()) tables().remove_user(client(), now_);
  }
  void add_acl() {
    tables().put_acl_rule(acl_subject(), name() + "/#", {past(), action(), flip()}, now_);
    if (flip()) tables().remove_acl_rule(acl_subject(), name() + "/#", now_);
    broker::AclRules list;
    for (auto n = below(4); n > 0; --n)
      list.push_back({.allow = flip(), .action = action(), .topics = {{name() + "/+"}}});
    tables().put_acl_list(acl_subject(), list, now_);
  }
  void add_ban() {
    const auto network = node::Subject::of_ban("peerhost_net", fmt::format("10.{}.0.0/16", below(256)));
    tables().put_ban(flip() ? client() : *network, {name(), name(), past(), end()}, now_);
  }
  void add_accounts() {
    const node::Role of_key = below(3) == 0 ? node::Role::publisher : role();
    accounts().put_application(name(), {name(), name(), name(), flip(), end(), of_key, flip()}, now_);
    accounts().put_administrator(name(), {"sha256$" + name(), name(), role()}, now_);
  }
  void add_message() {
    store_message({.topic = (flip() ? "$aws/" : "") + name(),
                   .payload = below(8) == 0 ? "" : bytes(),
                   .properties = flip() ? "\x01\x01" : "",
                   .publisher = name(),
                   .qos = static_cast<mqtt::QoS>(below(3)),
                   .retain = true,
                   .expiry_s = flip() ? 60 : mqtt::Message::no_expiry,
                   .created_at = now_.wall,
                   .id = random_.next()});
  }
  void add_queue_and_setting(std::uint64_t number) {
    const auto span = [this] { return Duration(1000 + below(100'000)); };
    const broker::QueueDefinition queue{fmt::format("q{}", number),
                                        fmt::format("{}/{}/#", number, name()),
                                        span(),
                                        static_cast<broker::DispatchStrategy>(below(5)),
                                        below(3),
                                        below(3) * 1'000'001,
                                        static_cast<broker::QueueOverflow>(below(2)),
                                        span(),
                                        span(),
                                        below(3)};
    EXPECT_TRUE(control_->queues().declarations().create(broker::fields_of(queue), now_));
    EXPECT_TRUE(control_->streams().declarations().create(broker::stream_fields_of(queue), now_));
    control_->shared_settings().put(fmt::format("mqtt.client_attrs_init.{}.expression", number),
                                    fmt::format("concat([clientid, \"{}\"])", past()), {}, now_);
  }
  void add_dynsec() {
    using enum node::dynsec::Kind;
    node::dynsec::Table& table = control_->dynsec().table();
    const std::string id = std::to_string(below(1000));
    const auto priority = static_cast<std::int32_t>(below(4)) - 2;
    const node::dynsec::Acl acl{static_cast<node::dynsec::AclType>(below(6)), id, priority, below(2) == 0};
    table.put(role, id, {.text_name = "", .allows_wildcards = below(2) == 0, .acls = {acl}}, now_);
    table.put(group, id, {.text_description = id, .roles = {{id, priority}}}, now_);
    table.put(client, id,
              {.client_id = id,
               .password_hash = "$argon2id$x",
               .disabled = below(2) == 0,
               .groups = {{id, priority}}},
              now_);
  }
  void add_definitions() {
    const auto report = restore(fmt::format(R"({{"version":"4.3",
        "resources":[{{"id":"hook","type":"web_hook","description":{0},
                       "config":{{"url":"http://localhost"}}}}],
        "shared_actions":[{{"id":"post","name":"data_to_webserver","params":{{"$resource":"hook"}}}}],
        "rules":[{{"id":"r","rawsql":"SELECT * FROM \"t\"","description":{0},"actions":[]}}]}})",
                                            Json(name()).text()));
    EXPECT_EQ(report.value().notes, std::vector<std::string>());
  }

  AnySettings settings_;
  Random random_;
};

TEST(BackupRoundTrip, CoversEveryTableThatIsRegisteredAsExported) {
  std::map<std::string, std::size_t> imported;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    BackedUpNode original(seed);
    original.fill(20);
    imported.merge(BackedUpNode().restore(original.exported().value()).value().imported);
  }
  for (const cluster::SharedTableRow& row : cluster::shared_tables) {
    if (row.sections == cluster::not_exported) continue;
    EXPECT_TRUE(imported.contains(std::string(row.sections[0])))
        << "add the table '" << row.name << "' to the export, the import and BackedUpNode";
  }
}

TEST(BackupRoundTrip, SectionsAreImportedInTheReleasedOrder) {
  std::string names;
  for (const ImportSection& section : import_sections()) names += section.name + " ";
  EXPECT_TRUE(names.starts_with(
      "blacklist apps users viewer_apps viewer_users publisher_apps acl_mnesia acl_lists auth_mnesia "
      "auth_clientid auth_username auth_scram retained resources shared_actions rules queues dynsec "
      "streams "))
      << names;
}

TEST(BackupRoundTrip, EveryTableComesBackEqual) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    BackedUpNode original(seed);
    BackedUpNode restored;
    original.fill(seed * seed / 3);
    const std::string text = original.exported().value();
    EXPECT_TRUE(boost::json::parse(text).is_object());
    const auto report = restored.restore(text, seed * seed);
    ASSERT_TRUE(report) << report.error().message;
    ASSERT_EQ(report->notes, std::vector<std::string>());
    ASSERT_EQ(restored.rows(), original.rows());
  }
}

TEST(BackupRoundTrip, AnExportAboveTheImportLimitIsWrittenAndReadInPieces) {
  BackedUpNode original;
  BackedUpNode restored;
  for (int n = 0; n < 3000; ++n)
    original.store_message({.topic = std::to_string(n), .payload = std::string(600, 'x')});
  const std::string text = original.exported().value();
  EXPECT_LT(original.files.largest_append, text.size() / 3);
  restored.files.limit = 1024;
  EXPECT_EQ(restored.restore(text).error().code, Errc::limit_exceeded) << "the limit applies to each entry";
  restored.files.limit = 4096;
  EXPECT_EQ(restored.restore(text).value().imported.at("retained"), 3000U);
  EXPECT_LE(restored.largest_read, file_piece_bytes);
  EXPECT_TRUE(restored.rows() == original.rows());
}

TEST(BackupRoundTrip, ATruncatedExportChangesNothing) {
  BackedUpNode original(7);
  BackedUpNode restored;
  original.fill(5);
  const std::string text = original.exported().value();
  for (std::size_t cut = 2; cut < text.size(); cut += 37)
    EXPECT_FALSE(restored.restore(text.substr(0, text.size() - cut))) << cut;
  EXPECT_EQ(restored.rows(), BackedUpNode().rows());
}

TEST(BackupRoundTrip, SystemTopicsAreNotExported) {
  BackedUpNode original;
  original.store_message({.topic = "$SYS/brokers", .payload = "x"});
  EXPECT_EQ(original.exported().value().find("$SYS"), std::string::npos);
}

TEST(BackupRoundTrip, AFailedExportLeavesNoFile) {
  BackedUpNode original;
  original.files.disk_full = true;
  EXPECT_FALSE(original.exported());
  EXPECT_TRUE(original.files.list().empty());
}

TEST(JsonOutliner, AcceptsWhatTheWholeDocumentParserAccepts) {
  constexpr std::string_view characters = "{}[],:\" 1e";
  Random random(1);
  for (int n = 0; n < 5000; ++n) {
    std::string text = R"({"a":[1,{"b":[]},"]"],"file":{"c":[],"d":2.5},"e":null,"f":{}} )";
    const std::size_t at = random.next() % text.size();
    const std::string_view inserted = characters.substr(random.next() % characters.size(), n % 2);
    text.replace(at, random.next() % 3, inserted);
    boost::system::error_code error;
    const bool valid = boost::json::parse(text, error).is_object();
    ASSERT_EQ(JsonOutliner(FileSource::of_text(text), SIZE_MAX, "file").advance().has_value(), valid) << text;
  }
}

TEST(UserFileLimits, ARowOfEndlessEmptyCellsIsRefused) {
  const auto users = read_users("user_id,password\nann,x" + std::string(20'000, ','), {});
  ASSERT_FALSE(users);
  EXPECT_EQ(users.error().message, "line 2: more than 16384 cells");
}

}  // namespace
}  // namespace meshmq::admin
