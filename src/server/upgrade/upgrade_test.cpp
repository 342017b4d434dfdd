#include <gtest/gtest.h>

#include "access/client_attributes.hpp"
#include "config/schema/schema.hpp"
#include "server/upgrade/advice.hpp"
#include "server/upgrade/downgrade.hpp"

namespace meshmq::server {
namespace {

using UpgradeLines = std::vector<std::string>;

TEST(AdviceTable, EveryRowNamesAKeyAndAValidValue) {
  for (const Advice& row : advice_table()) {
    const config::Key* key = config::find_key(row.key);
    ASSERT_NE(key, nullptr) << row.key;
    EXPECT_TRUE(config::parse_value(key->type, row.value, key->range, key->words)) << row.key;
  }
}

TEST(AdviceTable, TheDefaultConfigurationGetsNoWarning) {
  EXPECT_EQ(advice_warnings(config::load(config::Request())), UpgradeLines());
}

TEST(AdviceTable, OnlyExpressionsWithTwoMeaningsAreReported) {
  for (const char* text : {R"(lower("username"))", "concat(cn, username)"})
    EXPECT_TRUE(access::attribute_languages_differ(text)) << text;
  for (const char* text : {"lower(username)", "nth(1, tokens(clientid, '-'))", "cn", "clientid + 'x'"})
    EXPECT_FALSE(access::attribute_languages_differ(text)) << text;
}

TEST(Pins, RankBelowTheFileAndNeverStopANode) {
  config::Layers layers;
  layers.saved.pinned = {{"mqtt.check_internal_topics", "false"},
                         {"mqtt.client_attrs_allow_empty", "off"},
                         {"mqtt.client_attrs_language", "future"},
                         {"key.of_the_future", "1"},
                         {"rule.elsewhere.enable", "off"}};
  layers.file = config::parse_file("mqtt.check_internal_topics = true", "file");
  const config::Loaded loaded = config::load(config::merge(layers), {});
  EXPECT_EQ(loaded.errors, UpgradeLines());
  EXPECT_TRUE(loaded.config.node.broker.check_internal_topics);
  EXPECT_FALSE(loaded.config.node.broker.attributes_allow_empty);
}

TEST(ReleaseList, AcceptsTheDefaultOfEveryKeyThatItKnows) {
  const Release release(version_0_3);
  for (const config::Key& row : config::keys()) {
    const std::string key(row.key);
    EXPECT_TRUE(row.fallback.empty() || release.accepts(key, row.fallback) || !release.knows_key(key)) << key;
  }
}

TEST(ReleaseList, NamesSettingsAfter02) {
  for (const char* line :
       {"auth.http_2.timeout=1s", "dashboard.listener.http=off", "client_attrs.a=user_property.a",
        "auth.http.auth_req.params=c=${cert_pem}", "exhook.server.a.url=http://127.0.0.1:1"}) {
    config::Layers layers;
    layers.file = config::parse_file(line, "file");
    EXPECT_EQ(downgrade_obstacles(version_0_2, config::merge(layers), {}).size(), 1U) << line;
    EXPECT_EQ(downgrade_obstacles(version_0_3, config::merge(layers), {}), UpgradeLines());
  }
}

TEST(ReleaseList, NamesRowsOfTablesThatAreNewerThanTheRelease) {
  using enum cluster::SharedTable;
  const StoredData stored{.reported_rows = {{publisher_applications, {"k"}}, {streams, {"s"}}}};
  EXPECT_EQ(downgrade_obstacles(version_0_2, {}, stored),
            (UpgradeLines{"stream s: version 0.2.0 does not support streams",
                          "API key k: version 0.2.0 does not support the role publisher"}));
  EXPECT_EQ(downgrade_obstacles(version_0_4, {}, stored).size(), 1U);
  EXPECT_EQ(downgrade_obstacles({0, 5, 0}, {}, stored), UpgradeLines());
}

TEST(ReleaseList, NamesWhatADefinitionNeeds) {
  const rule::Resource hook{.type = "web_hook",
                            .config = R"({"url": "u", "dead_letter_overflow": "x", "y": 1})"};
  EXPECT_EQ(Release(version_0_3).lacks(hook),
            (UpgradeLines{"this value of dead_letter_overflow", "the setting y"}));
  const rule::Action fallback{.name = "republish", .params = R"({"topic": "t", "escape_json": true})"};
  const rule::Rule one{.sql = "SELECT spb_decode(payload), 'spb_encode(' FROM t",
                       .actions = {{.name = "do_nothing", .fallbacks = {fallback}}}};
  EXPECT_EQ(Release(version_0_2).lacks(one),
            (UpgradeLines{"the function spb_decode", "the setting escape_json"}));
  EXPECT_EQ(Release(version_0_3).lacks(one), UpgradeLines());
}

}  // namespace
}  // namespace meshmq::server
