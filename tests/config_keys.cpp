// Prints the table of configuration keys as docs/reference/configuration.md holds it, or with --secrets the
// patterns of the secret ones.

#include <cstdio>
#include <string>
#include <string_view>

#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "--secrets") {
    for (const std::string& pattern : meshmq::config::secret_key_patterns()) std::puts(pattern.c_str());
    return 0;
  }
  std::fputs(meshmq::config::describe_keys().c_str(), stdout);
  return 0;
}
