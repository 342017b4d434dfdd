#include "rest/v5/parity.hpp"

#include <gtest/gtest.h>

#include <map>

#include "config/emqx5/translator.hpp"

namespace meshmq::rest::v5 {
namespace {

TEST(ApiParity, EveryRouteOfV4HasOneOfV5ForTheSameRoles) {
  std::map<std::string, Counterpart, std::less<>> stated;
  for (const Counterpart& row : counterparts()) {
    for (const std::string& name : config::emqx5::words_of(row.v4_names))
      EXPECT_TRUE(stated.emplace(name, row).second) << name;
  }
  for (const Endpoint* old : all_endpoints()) {
    SCOPED_TRACE(old->name);
    const auto row = stated.extract(std::string(old->name));
    const std::string path = row ? std::string(row.mapped().path) : "/meshmq" + std::string(old->path);
    const Endpoint* served =
        find_endpoint(row ? row.mapped().method : old->method, "/api/v5" + path).endpoint;
    ASSERT_NE(served, nullptr);
    EXPECT_TRUE(row ? served->path == path : served->run == old->run);
    EXPECT_EQ(served->credentials, old->credentials);
    EXPECT_EQ(served->open_to_viewers(), old->open_to_viewers());
    EXPECT_EQ(served->open_to_publishers, old->open_to_publishers);
    EXPECT_EQ(served->audited, old->audited);
  }
  for (const auto& left : stated) ADD_FAILURE() << "/api/v4 has no route " << left.first;
}

}  // namespace
}  // namespace meshmq::rest::v5
