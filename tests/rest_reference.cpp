// Prints the reference of the management API as docs/reference/rest-api.md holds it.

#include <cstdio>

#include "rest/openapi.hpp"

int main() {
  std::fputs(meshmq::rest::describe_endpoints().c_str(), stdout);
  return 0;
}
