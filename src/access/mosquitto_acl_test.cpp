#include "access/mosquitto_acl.hpp"

#include <gtest/gtest.h>

#include <string>

#include "broker/acl/client_acl.hpp"

namespace meshmq::access {
namespace {

using broker::AclClient;
using broker::ClientAclPtr;

const AclClient nameless{.client_id = "m7", .username = "", .address = ""};
const AclClient ann{.client_id = "m7", .username = "ann", .address = ""};
const AclClient bob{.client_id = "a/b", .username = "bob", .address = ""};

ClientAclPtr mosquitto_acl_of(const std::string& text, const AclClient& client) {
  const AclFile file = parse_mosquitto_acl(text, "acl");
  EXPECT_TRUE(file.errors.empty()) << file.errors.front();
  const broker::AclRulesPtr layers[] = {file.rules};
  return broker::ClientAcl::make(layers, client, true);
}

TEST(MosquittoAcl, HasTopicsOfThoseWithoutNameAndOfUsers) {
  const std::string text =
      "# everybody else\n"
      "topic read public/#\n"
      "user ann\n"
      "topic home/+/state\n"
      "topic write home/cmd\n"
      "user bob\n"
      "topic readwrite #\n"
      "user ann\n"
      "topic  read  with blanks/x  \n";
  const auto a = mosquitto_acl_of(text, ann);
  EXPECT_TRUE(a->may_publish("home/k/state"));
  EXPECT_TRUE(a->may_subscribe("home/+/state"));
  EXPECT_TRUE(a->may_publish("home/cmd"));
  EXPECT_FALSE(a->may_subscribe("home/cmd"));
  EXPECT_TRUE(a->may_subscribe("with blanks/x"));
  EXPECT_FALSE(a->may_subscribe("public/x")) << "that is for those without a name";
  EXPECT_FALSE(a->may_subscribe("#"));
  const auto n = mosquitto_acl_of(text, nameless);
  EXPECT_TRUE(n->may_subscribe("public/#"));
  EXPECT_FALSE(n->may_publish("public/x"));
  EXPECT_FALSE(n->may_publish("home/cmd"));
  const auto b = mosquitto_acl_of(text, bob);
  EXPECT_TRUE(b->may_subscribe("#"));
  EXPECT_FALSE(b->may_subscribe("$SYS/#")) << "a wildcard at the front takes no $";
  EXPECT_FALSE(b->may_subscribe("$other/x"));
  EXPECT_FALSE(mosquitto_acl_of("", ann)->may_publish("x")) << "nothing is allowed";
}

TEST(MosquittoAcl, WhatIsDeniedNoSubscriptionBrings) {
  const auto a =
      mosquitto_acl_of("user ann\ntopic readwrite #\ntopic deny secret/+/key\ntopic read $SYS/#\n", ann);
  EXPECT_FALSE(a->may_publish("secret/1/key"));
  EXPECT_TRUE(a->may_publish("secret/1/door"));
  for (const char* filter : {"#", "+/#", "secret/#", "secret/1/#", "+/1/+", "secret/1/key", "secret/+/key/#"})
    EXPECT_FALSE(a->may_subscribe(filter)) << filter;
  for (const char* filter : {"home/#", "secret", "secret/1", "secret/+/door", "+", "$SYS/#"})
    EXPECT_TRUE(a->may_subscribe(filter)) << filter;
}

TEST(MosquittoAcl, PatternsHoldForEverybody) {
  const std::string text =
      "pattern write dev/%c/up\npattern read id-%c/#\npattern %u/x\npattern deny dev/locked/up\n"
      "user ann\ntopic own\n";
  const auto a = mosquitto_acl_of(text, ann);
  EXPECT_TRUE(a->may_publish("own"));
  EXPECT_TRUE(a->may_publish("dev/m7/up"));
  EXPECT_FALSE(a->may_publish("dev/m8/up"));
  EXPECT_TRUE(a->may_subscribe("id-m7/#"));
  EXPECT_TRUE(a->may_publish("ann/x"));
  EXPECT_FALSE(mosquitto_acl_of(text, nameless)->may_publish("/x")) << "no name, no %u";
  EXPECT_TRUE(mosquitto_acl_of(text, bob)->may_publish("dev/a/b/up")) << "a name may hold a /";
  EXPECT_FALSE(mosquitto_acl_of(text, {.client_id = "locked", .username = "x", .address = ""})
                   ->may_publish("dev/locked/up"));
  EXPECT_FALSE(
      mosquitto_acl_of(text, {.client_id = "+", .username = "ann", .address = ""})->may_publish("dev/m7/up"));
  EXPECT_FALSE(
      mosquitto_acl_of(text, {.client_id = "c", .username = "#", .address = ""})->may_publish("dev/c/up"));
}

TEST(MosquittoAcl, SaysOfEveryMistakeWhereItIs) {
  const AclFile file = parse_mosquitto_acl("topic rad x\ntopic a#\n\nuser\ntopics x\n", "acl");
  EXPECT_EQ(file.errors,
            (std::vector<std::string>{"acl:1: expected read, write, readwrite or deny, not rad",
                                      "acl:2: expected a topic filter, not 'a#'", "acl:4: user needs a name",
                                      "acl:5: expected user, topic or pattern, not topics"}));
}

TEST(MosquittoAcl, IsToldFromErlangTerms) {
  for (const char* text : {"# x\n", "\n\n topic x", "pattern read %c/#", "user joe"})
    EXPECT_TRUE(is_mosquitto_acl(text)) << text;
  for (const char* text :
       {"", "% topic x", "# x\n{allow, all}.", "{allow, all}.", "allow.", "topic", "user."})
    EXPECT_FALSE(is_mosquitto_acl(text)) << text;
}

}  // namespace
}  // namespace meshmq::access
