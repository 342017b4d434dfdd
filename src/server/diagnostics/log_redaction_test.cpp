#include "server/diagnostics/log_redaction.hpp"

#include <gtest/gtest.h>

#include "server/log/recent_lines.hpp"

namespace meshmq::server {
namespace {

TEST(LogRedaction, RemovesWhatMayQuoteAPayloadOrACredential) {
  for (const char* line :
       {"rule 'a': {\"payload\": \"hush\"}", "rule '\xff' failed: hush: no number",
        "sink 's' is unreachable: 500 hush",
        "Alarm resource/x/down is activated, sink s cannot be written: hush",
        "hook server h: message.publish failed: hush", "client 'c' is refused: pgsql failed: hush",
        "cannot reach mongodb://u:hush@db", "http://u:hush@x@h/a@hush?hush", "http://u:hush/hush@h",
        "with username 'eyJhbGciOiJIUzI1NiJ9.hush.hush'", "with username 'hush-cookie'",
        "m.conf:7: expected `key = value`, not 'password: hush'", "m.conf:8: unknown key hush"}) {
    const std::string redacted = redact_log({"hush-cookie"}, std::string(line) + "\nnext: line\n");
    EXPECT_EQ(redacted.find("hush"), std::string::npos) << redacted;
    EXPECT_TRUE(redacted.ends_with("\nnext: line\n")) << redacted;
  }
}

TEST(LogRedaction, KeepsOrdinaryLines) {
  const std::string lines =
      "client 'c' cannot publish to 't': not authorized: rule 4 of acl_file\n"
      "meshmq@a cannot reach http://db:80 from meshmq@b\n";
  EXPECT_EQ(redact_log({}, lines), lines);
}

TEST(RecentLogLines, CountsWhatItDrops) {
  RecentLines recent;
  for (const char letter : {'a', 'b', 'c'}) recent.add(std::string(RecentLines::bytes_max / 2, letter));
  EXPECT_TRUE(recent.text().starts_with("[1 earlier lines are left out]\nb"));
}

}  // namespace
}  // namespace meshmq::server
