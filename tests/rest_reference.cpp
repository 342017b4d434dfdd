// Prints the reference of the management API as docs/reference/rest-api.md holds it, or with --openapi its
// OpenAPI document.

#include <cstdio>
#include <string>
#include <string_view>

#include "rest/openapi/openapi.hpp"

int main(int argc, char** argv) {
  const bool wants_openapi = argc == 2 && std::string_view(argv[1]) == "--openapi";
  const std::string text = wants_openapi ? meshmq::rest::openapi("") : meshmq::rest::describe_endpoints();
  std::fputs(text.c_str(), stdout);
  return 0;
}
