#include <fmt/format.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "admin/data/retained_import.hpp"
#include "base/json.hpp"
#include "ctl/ctl.hpp"
#include "ctl/retained_fetch.hpp"
#include "net/io/clock.hpp"

namespace meshmq::ctl {

namespace {

constexpr int done = 0;
constexpr int refused = 1;
/// What the node takes in one turn of its control thread.
constexpr std::size_t batch_bytes = 1024 * 1024;
constexpr std::size_t batch_messages = 1000;

struct Import {
  std::size_t kept = 0;
  std::vector<std::string> left_out{};
};

int complain(const std::string& line, int status) {
  fmt::print(stderr, "The data import failed: {}\n", line);
  return status;
}

/// Input from a terminal is not echoed.
std::string ask_password(const std::string& user) {
  termios before{};
  const bool typed = ::tcgetattr(STDIN_FILENO, &before) == 0;
  if (typed) {
    termios silent = before;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    fmt::print(stderr, "Password for {}: ", user);
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  }
  std::string password;
  std::getline(std::cin, password);
  if (typed) {
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
    fmt::print(stderr, "\n");
  }
  return password;
}

/// The first line is the number of messages kept, each other one about one that was not.
bool take_answer(const std::string& text, Import& import) {
  const std::size_t end = text.find('\n');
  if (end == std::string::npos) return false;
  import.kept += std::strtoull(text.c_str(), nullptr, 10);
  for (std::size_t at = end + 1; at < text.size();) {
    const std::size_t next = std::min(text.find('\n', at), text.size());
    import.left_out.push_back(text.substr(at, next - at));
    at = next + 1;
  }
  return true;
}

int give(const CtlRequest& request, const std::string& from, const std::string& batch, Import& import) {
  const auto answer =
      call_node({.target = request.target, .tls_file = request.tls_file}, {"data", "retain", from, batch});
  if (!answer) return unreachable;
  if (answer->status == usage_error) return complain("the node is older than this meshmq_ctl", refused);
  if (answer->status != done || !take_answer(answer->text, import)) return complain(answer->text, refused);
  return done;
}

mqtt::MessagePtr with_age(const mqtt::Message& message, WallMillis now) {
  mqtt::MessageParts parts = message.parts();
  parts.created_at = now - parts.created_at;
  return mqtt::Message::make(parts);
}

int give_all(const CtlRequest& request, const std::string& from, const RetainedMessages& messages,
             Import& import) {
  std::string batch;
  std::size_t count = 0;
  for (const auto& [topic, message] : messages) {
    admin::append_retained(batch, *with_age(*message, net::read_clock().wall));
    if (++count < batch_messages && batch.size() < batch_bytes) continue;
    if (const int status = give(request, from, batch, import); status != done) return status;
    batch.clear();
    count = 0;
  }
  return batch.empty() ? done : give(request, from, batch, import);
}

void print(const Import& import, const Fetched& fetched, const std::string& from, bool json) {
  if (json) {
    fmt::print("{}\n", Json::object({{"imported", Json::object({{"retained", import.kept}})},
                                     {"notes", Json::strings(import.left_out)},
                                     {"system", fetched.system}})
                           .text());
    return;
  }
  fmt::print("{} retained messages imported from {}\n", import.kept, from);
  if (!import.left_out.empty()) fmt::print("Skipped ({}):\n", import.left_out.size());
  for (const std::string& line : import.left_out) fmt::print("{}\n", line);
  if (fetched.system != 0)
    fmt::print(
        "{} topics that begin with $ were not requested; use a filter that begins with $ to import them\n",
        fetched.system);
}

}  // namespace

int import_from_broker(const CtlRequest& request) {
  if (request.words.size() != 3)
    return complain("options such as --dry-run and --add-only apply only to files", usage_error);
  auto url = parse_broker_url(request.words[2]);
  if (!url) return complain(url.error().message, usage_error);
  if (url->user && !url->password) url->password = ask_password(*url->user);
  const std::string from = url->shown();
  Import import;
  // Checks that the node accepts the messages before reading them.
  if (const int status = give(request, from, {}, import); status != done) return status;
  const auto fetched = fetch_retained(*url);
  if (!fetched) return complain(fetched.error().message, refused);
  const int status = give_all(request, from, fetched->messages, import);
  import.left_out.insert(import.left_out.end(), fetched->missed.begin(), fetched->missed.end());
  print(import, *fetched, from, request.json);
  return status != done ? status : import.left_out.empty() ? done : refused;
}

}  // namespace meshmq::ctl
