#include "admin/dynsec/command_queue.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>
#include <span>
#include <utility>

#include "admin/context/when_committed.hpp"
#include "admin/dynsec/command.hpp"
#include "broker/contract/messages/publish_refusal.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "sasl/base64.hpp"
#include "sasl/digest.hpp"

namespace meshmq::admin::dynsec {

struct CommandQueue::Batch {
  node::CommandRequest request;
  std::string secret;  ///< from which the salts are derived
  std::uint32_t iterations = 0;
  Result<void> status{};
  boost::json::value document{};
  std::span<const boost::json::value> commands{};
  std::vector<std::string> hashes{};
  std::unique_ptr<Command> running{};
  std::vector<Members> responses{};
  std::vector<std::size_t> changes{};  ///< the responses that report one
  std::size_t response_bytes = 0;

  std::size_t request_bytes() const { return sizeof(Batch) + request.commands.payload.size(); }

  Result<void> parse() {
    std::string_view text = request.commands.payload;
    // C programs may send the terminator of their string.
    if (text.ends_with('\0')) text.remove_suffix(1);
    boost::system::error_code error;
    document = boost::json::parse(text, error);
    if (error) return fail(Errc::malformed, "Payload not valid JSON");
    if (!Fields(document).has_list("commands")) return fail(Errc::malformed, "Invalid/missing commands");
    if (Fields(document).list("commands").size() > commands_max)
      return fail(Errc::limit_exceeded, fmt::format("A message can have at most {} commands", commands_max));
    commands = Fields(document).list("commands");
    return {};
  }

  /// Runs on the threads that check passwords, so logins get their turn after a few hashes.
  void prepare_some() {
    constexpr std::uint32_t iterations_per_turn = 10'000;
    constexpr std::size_t salt_bytes = 12;
    if (hashes.empty()) status = parse();
    for (std::uint32_t spent = 0; hashes.size() < commands.size() && spent < iterations_per_turn;) {
      const std::string password = Fields(commands[hashes.size()]).text("password").value_or("");
      hashes.emplace_back();
      if (password.empty()) continue;
      const std::string salt =
          sasl::hash(sasl::Digest::sha256, secret + std::to_string(hashes.size())).substr(0, salt_bytes);
      hashes.back() =
          fmt::format("$7${}${}${}", iterations, sasl::to_base64(salt),
                      sasl::to_base64(sasl::pbkdf2(sasl::Digest::sha512, password, salt, iterations)));
      spent += iterations;
    }
  }
};

CommandQueue::CommandQueue(Context& context, Logger log) : context_(context), log_(log) {
  context.control.dynsec().on_commands = std::bind_front(&CommandQueue::add, this);
}

void CommandQueue::add(node::CommandRequest request, Now now) {
  node::AccessAdmin& access = context_.control.access();
  const auto batch = std::make_shared<Batch>(
      Batch{std::move(request), access.new_secret(), access.config().access.dynsec_hash_iterations});
  if (batch->request.commands.payload.size() > message_bytes_max) {
    batch->status =
        fail(Errc::limit_exceeded, fmt::format("A message can have at most {} MB", message_bytes_max >> 20));
  } else if (request_bytes_ >= held_bytes_max) {
    batch->status = fail(Errc::limit_exceeded,
                         fmt::format("{} MB of commands are waiting; try again later", held_bytes_max >> 20));
  }
  if (!batch->status) return respond(*batch, {}, now);
  request_bytes_ += batch->request_bytes();
  batches_.push_back(batch);
  if (batches_.size() == 1) prepare();
}

void CommandQueue::prepare() {
  const auto prepared = [this] {
    if (batches_.front()->hashes.size() < batches_.front()->commands.size()) return prepare();
    context_.control.jobs().start("dynamic security", std::bind_front(&CommandQueue::advance, this));
  };
  context_.host.offload([batch = batches_.front()] { batch->prepare_some(); }, prepared);
}

bool CommandQueue::advance(Budget& budget, Now now) {
  Batch& batch = *batches_.front();
  if (context_.control.paused())
    batch.status = fail(Errc::unreachable, std::string(to_string(broker::PublishRefusal::paused)));
  while (batch.status && batch.responses.size() < batch.commands.size()) {
    if (budget.exhausted()) return false;
    const std::size_t next = batch.responses.size();
    if (response_bytes_ >= held_bytes_max) {
      batch.status = fail(Errc::limit_exceeded,
                          fmt::format("The responses exceed {} MB; the remaining commands were not run",
                                      held_bytes_max >> 20));
      break;
    }
    if (!batch.running)
      batch.running = std::make_unique<Command>(context_.control.dynsec().table(), batch.commands[next],
                                                batch.hashes[next]);
    if (!batch.running->advance(budget, now)) return false;
    record(batch, now);
  }
  finish(now);
  return true;
}

void CommandQueue::record(Batch& batch, Now now) {
  const std::unique_ptr<Command> command = std::move(batch.running);
  const Result<void>& result = command->result();
  node::DynamicSecurity::Counters& counters = context_.control.dynsec().counters();
  ++counters.commands;
  if (!result) ++counters.failed;
  if (!result && result.error().code == Errc::limit_exceeded) ++counters.over_limit;
  if (result && command->writes()) batch.changes.push_back(batch.responses.size());
  const std::size_t bytes = batch.responses.emplace_back(command->response()).back().second.text().size();
  batch.response_bytes += bytes;
  response_bytes_ += bytes;
  if (command->has_unenforced_rules() && !std::exchange(warned_, true))
    log_.warning("{}", unsubscribe_warning);
  if (!command->writes()) return;
  const broker::SecurityCommands& sender = batch.request.commands;
  context_.audit.record({now.wall,
                         sender.username.empty() ? "anonymous client " + sender.client_id : sender.username,
                         sender.peername, "dynsec " + command->name(), command->audit_detail(),
                         result ? "ok" : result.error().message});
}

void CommandQueue::finish(Now now) {
  const std::shared_ptr<Batch> batch = std::move(batches_.front());
  batches_.pop_front();
  batch->running.reset();
  batch->commands = {};
  batch->document = nullptr;
  when_committed(context_, now, [this, batch, now](const Result<void>& committed) {
    request_bytes_ -= batch->request_bytes();
    response_bytes_ -= batch->response_bytes;
    respond(*batch, committed, now);
  });
  if (!batches_.empty()) prepare();
}

void CommandQueue::respond(Batch& batch, const Result<void>& committed, Now now) {
  node::DynamicSecurity& security = context_.control.dynsec();
  for (const std::size_t change : batch.changes) {
    if (!committed) batch.responses[change].emplace_back("error", committed.error().message);
  }
  if (!batch.status) {
    batch.responses.push_back({{"command", "Unknown command"}, {"error", batch.status.error().message}});
    if (batch.status.error().code == Errc::limit_exceeded) ++security.counters().over_limit;
  }
  security.respond(batch.request,
                   Json::object({{"responses", Json::array(batch.responses, Json::object)}}).text(), now);
}

}  // namespace meshmq::admin::dynsec
