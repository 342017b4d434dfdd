#include "config/anonymous.hpp"

#include <gtest/gtest.h>

#include "config/load.hpp"

namespace meshmq::config {
namespace {

std::string said(std::vector<std::string> arguments) {
  const Loaded loaded = load({.file = {}, .environment = {}, .arguments = std::move(arguments)});
  EXPECT_TRUE(loaded.errors.empty()) << loaded.errors.front();
  const auto finding = anonymous_access(loaded.config);
  return finding ? finding->text() : "";
}

TEST(AnonymousAccess, IsSaidOfListenersForOtherMachines) {
  EXPECT_NE(said({}).find("(listener.tcp.external)"), std::string::npos);
  EXPECT_NE(said({}).find("allow_anonymous = false"), std::string::npos);
  EXPECT_EQ(said({"allow_anonymous=false"}), "");
  EXPECT_EQ(said({"listener.tcp.external=127.0.0.1:1883", "listener.ws.external=[::1]:8083"}), "");
  EXPECT_NE(said({"listener.tcp.external=127.0.0.1:1883", "listener.ws.external=8083"})
                .find("(listener.ws.external)"),
            std::string::npos);
}

TEST(AnonymousAccess, GoesByTheZoneOfTheListener) {
  const std::vector<std::string> two = {"listener.tcp.a=1883", "listener.tcp.a.zone=lab",
                                        "listener.tcp.b=1884", "allow_anonymous=false",
                                        "zone.lab.allow_anonymous=true"};
  EXPECT_NE(said(two).find("(listener.tcp.a)"), std::string::npos) << said(two);
}

TEST(AnonymousAccess, IsNoneWhereAllShowACertificateOrAKey) {
  const std::string tls = "listener.ssl.external";
  EXPECT_EQ(said({tls + "=8883", tls + ".psk_file=keys"}), "");
  EXPECT_NE(said({tls + "=8883", tls + ".certfile=c", tls + ".keyfile=k"}), "");
  EXPECT_EQ(said({tls + "=8883", tls + ".certfile=c", tls + ".keyfile=k", tls + ".cacertfile=a",
                  tls + ".verify=verify_peer", tls + ".fail_if_no_peer_cert=true"}),
            "");
}

}  // namespace
}  // namespace meshmq::config
