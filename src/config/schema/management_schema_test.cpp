#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "config/load.hpp"

namespace meshmq::config {
namespace {

Loaded started_with(std::vector<std::string> arguments) {
  return load({.file = {}, .environment = {}, .arguments = std::move(arguments)});
}

TEST(Management, IsOnThisMachineUnlessItIsSaid) {
  const Management management = started_with({}).config.management;
  EXPECT_TRUE(management.dashboard.on);
  EXPECT_EQ(management.dashboard.host, "127.0.0.1");
  EXPECT_EQ(management.dashboard.port, 18083);
  EXPECT_FALSE(management.api.on);
  EXPECT_EQ(management.application_id, "admin");
  EXPECT_EQ(management.application_secret, default_application_secret);
}

TEST(Management, StaysWhereAFileOnlyNamesListeners) {
  const std::string path = ::testing::TempDir() + "only-listeners.conf";
  const auto dashboard = [&](const std::string& text) {
    std::ofstream(path) << text;
    return load({.file = path, .environment = {}, .arguments = {}}).config.management.dashboard;
  };
  const std::string listener = "listener.tcp.external = 1883\n";
  EXPECT_TRUE(dashboard(listener).on);
  EXPECT_EQ(dashboard(listener).host, "127.0.0.1");
  EXPECT_FALSE(dashboard(listener + "#dashboard.listener.http = 18083\n").on) << "somebody has closed it";
  EXPECT_FALSE(dashboard("## dashboard.listener.http = 18083\n" + listener).on);
  EXPECT_TRUE(dashboard(listener + "#dashboard.listener.http.max_clients = 5\n").on);
  EXPECT_EQ(dashboard("dashboard.listener.http = 18080\n#dashboard.listener.http = 1\n").port, 18080);
  std::filesystem::remove(path);
}

TEST(Management, IsWhereItIsSaid) {
  EXPECT_FALSE(started_with({"listener.tcp.external=1883"}).config.management.dashboard.on);
  EXPECT_FALSE(started_with({"dashboard.listener.http="}).config.management.dashboard.on);
  const Loaded loaded =
      started_with({"management.listener.http=8081", "management.default_application.secret=s"});
  EXPECT_TRUE(loaded.warnings.empty());
  EXPECT_TRUE(loaded.config.management.dashboard.on);
  EXPECT_EQ(loaded.config.management.api.host, "0.0.0.0");
  EXPECT_EQ(loaded.config.management.api.port, 8081);
}

TEST(Management, HttpsHasKeysOfItsOwn) {
  const Loaded loaded =
      started_with({"dashboard.listener.https=127.0.0.1:18084", "dashboard.listener.https.certfile=c.pem",
                    "dashboard.listener.https.tls_versions=tlsv1.3", "management.listener.https=[::1]:0",
                    "management.listener.https.verify=verify_peer", "dashboard.pages=off"});
  ASSERT_TRUE(loaded.errors.empty()) << loaded.errors.front();
  const Management& management = loaded.config.management;
  EXPECT_TRUE(management.dashboard_tls.on);
  EXPECT_EQ(management.dashboard_tls.port, 18084);
  EXPECT_EQ(management.dashboard_tls.connections_max, 512U);
  EXPECT_EQ(management.dashboard_tls.tls.certificate.certfile, "c.pem");
  EXPECT_EQ(management.dashboard_tls.tls.tls_versions, "tlsv1.3");
  EXPECT_FALSE(management.dashboard_tls.tls.verify_peer);
  EXPECT_EQ(management.api_tls.host, "::1");
  EXPECT_TRUE(management.api_tls.tls.verify_peer);
  EXPECT_FALSE(management.pages);
  EXPECT_FALSE(started_with({}).config.management.dashboard_tls.on);
}

TEST(Management, ADefaultSecretBehindAnOpenDoorIsWarnedAbout) {
  const Loaded open = started_with({"dashboard.listener.http=18083"});
  ASSERT_EQ(open.warnings.size(), 1U);
  EXPECT_TRUE(open.warnings[0].starts_with(
      "!!!! management.default_application.secret has its publicly known default"));
  EXPECT_TRUE(started_with({"dashboard.listener.http=[::1]:18083"}).warnings.empty());
  EXPECT_EQ(started_with({"dashboard.listener.https=18084"}).warnings.size(), 1U);
  for (const char* key :
       {"management.default_application.secret=s", "management.default_application.secret_file=f"})
    EXPECT_TRUE(started_with({"dashboard.listener.http=18083", key}).warnings.empty());
}

TEST(Tls, NamesOfCertificatesThatNobodyIsAskedForAreWarnedAbout) {
  const std::string key = "listener.ssl.external";
  const auto warnings = [&](const std::string& more) {
    return started_with({key + "=8883", key + ".peer_cert_as_username=cn", key + more}).warnings;
  };
  ASSERT_EQ(warnings(".verify=verify_none").size(), 1U);
  EXPECT_TRUE(
      warnings(".verify=verify_none")[0].starts_with("!!!! listener.ssl.external.peer_cert_as_username"));
  EXPECT_TRUE(warnings(".verify=verify_peer").empty());
}

}  // namespace
}  // namespace meshmq::config
