// `support-bundle FILE`: the node sends the archive, so that the file is on the operator's machine.

#include <fmt/format.h>

#include "base/json.hpp"
#include "ctl/ctl.hpp"
#include "os/private_file.hpp"

namespace meshmq::ctl {

int save_bundle(const CtlRequest& request) {
  const auto answer = call_node(request, {"support-bundle", "-"});
  if (!answer) return unreachable;
  if (answer->status != 0) {
    fmt::print("{}", answer->text);
    return answer->status;
  }
  const std::string& path = request.words[1];
  if (const auto written = os::create_private_file(path, answer->text); !written) {
    const std::string& why = written.error().message;
    fmt::print("{}\n", request.json ? Json::object({{"error", why}}).text() : "Error: " + why);
    return 1;
  }
  if (request.json) {
    fmt::print("{}\n", Json::object({{"file", path}, {"size", answer->text.size()}}).text());
  } else {
    fmt::print("Wrote {}. It contains addresses, client IDs, usernames and topics.\n", path);
  }
  return 0;
}

}  // namespace meshmq::ctl
