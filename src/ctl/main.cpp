// meshmq_ctl: operators' commands.

#include <algorithm>
#include <cstdio>

#include "ctl/broker_url.hpp"
#include "ctl/ctl.hpp"
#include "ctl/help.hpp"

int main(int argc, char** argv) {
  const auto parsed = meshmq::ctl::parse_request(argc, argv);
  if (const auto* exit = std::get_if<meshmq::ctl::ExitStatus>(&parsed)) return exit->code;
  meshmq::ctl::hide_passwords(argc, argv);
  const auto& request = std::get<meshmq::ctl::CtlRequest>(parsed);
  const std::vector<std::string>& words = request.words;
  const bool from_broker = words.size() >= 3 && words[0] == "data" && words[1] == "import" &&
                           std::ranges::any_of(words, meshmq::ctl::is_broker_url);
  const bool is_backup =
      words.size() == 3 && words[0] == "data" && words[1] == "backup" && !words[2].starts_with('-');
  const bool to_file = words.size() == 2 && words[0] == "support-bundle" && !words[1].starts_with('-');
  const int status = request.table ? meshmq::ctl::ask_for_table(request)
                     : to_file     ? meshmq::ctl::save_bundle(request)
                     : is_backup   ? meshmq::ctl::take_backup(request)
                     : from_broker ? meshmq::ctl::import_from_broker(request)
                                   : meshmq::ctl::ask(request);
  if (status >= meshmq::ctl::usage_error) {
    std::fflush(stdout);
    std::fputs((words.empty() ? meshmq::ctl::overview() : meshmq::ctl::suggestion(words)).c_str(), stderr);
  }
  return status;
}
