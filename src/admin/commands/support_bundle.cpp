#include "admin/commands/support_bundle.hpp"

#include <memory>

#include "admin/commands/command.hpp"
#include "admin/commands/doctor.hpp"
#include "admin/commands/every_node.hpp"
#include "admin/context/bulk.hpp"
#include "admin/context/diagnostics.hpp"
#include "admin/context/row.hpp"
#include "admin/data/tar_archive.hpp"
#include "admin/data/tar_writer.hpp"
#include "base/text.hpp"
#include "json/json.hpp"
#include "rule/catalog/secrets.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine bundle_usage[] = {
    {"support-bundle <File>",
     "Save settings, findings, metrics and logs of all nodes as .tar.gz; - for stdout"}};

std::string bundled_settings(const Diagnostics& diagnostics, const json::Value& entries) {
  std::string text;
  for (const json::Value& entry : entries.items()) {
    const auto field = [&](const char* name) { return std::string(entry[name].text()); };
    const auto value = [&](const char* name) {
      const bool hide =
          diagnostics.is_confidential({.key = field("key"), .value = field(name), .type = field("type")});
      return hide ? std::string(rule::hidden_value) : field(name);
    };
    const std::string pending = field("pending").empty() ? "" : " ## after a restart: " + value("pending");
    if (field("source") != "default" || !pending.empty())
      text += format_row("{} = {} ## {}{}\n", field("key"), value("value"), field("source"), pending);
  }
  return text;
}

std::string bundled_alarms(const Diagnostics&, const json::Value& alarms) {
  std::string text;
  for (const json::Value& alarm : alarms.items()) {
    text += format_row("{} {} ({}), {}\n", format_datetime(alarm["activate_at"].integer() / 1000),
                       alarm["name"].text(), alarm["activated"].boolean() ? "active" : "ended",
                       alarm["message"].text());
  }
  return text;
}

/// The text form of the command truncates long names.
std::string bundled_counters(const Diagnostics&, const json::Value& counters) {
  std::string text;
  for (const json::Member& one : counters.members())
    text += format_row("{} {}\n", one.name(), one.value.integer());
  return text;
}

struct BundlePart {
  const char* file;     ///< nullptr: the output is a tar archive of redacted files
  const char* command;  ///< its words, separated by commas
  std::string (*from_json)(const Diagnostics&, const json::Value&) = nullptr;
};

/// Earlier versions know all but the last.
constexpr BundlePart bundle_parts[] = {
    {"broker.txt", "broker"},
    {"cluster.txt", "cluster,status"},
    {"listeners.txt", "listeners"},
    {"metrics.txt", "broker,metrics", bundled_counters},
    {"stats.txt", "broker,stats"},
    {"runtime.txt", "runtime"},
    {"alarms.txt", "alarms,list", bundled_alarms},
    {"settings.conf", "conf,show", bundled_settings},
    {nullptr, "support-bundle,--local"},
};

/// Sends all requests at once, so that a silent node costs one timeout.
class BundleCollector : public std::enable_shared_from_this<BundleCollector> {
 public:
  BundleCollector(Context& context, Now now, BundleDone done)
      : context_(context), now_(now), done_(std::move(done)), redact_(context.diagnostics->redactor()) {}

  void start() {
    for (const std::string& node : members_that_are_down(context_)) missing_[node] = "stopped or unreachable";
    for (const BundlePart& part : bundle_parts) {
      run_on_every_node(context_, {split_list(part.command), {.json = part.from_json != nullptr}}, now_,
                        [self = shared_from_this(), part](const AnswersByNode& answers) {
                          for (const auto& [node, answer] : answers) self->receive(node, part, answer);
                          self->finish_part();
                        });
    }
    check_cluster(context_, now_, [self = shared_from_this()](const Checkup& checkup) {
      self->add("findings.txt", self->redact_(checkup.text()));
      self->finish_part();
    });
  }

 private:
  void add(const std::string& path, std::string content) {
    files_["meshmq-support/" + path] = std::move(content);
  }

  void receive(const std::string& node, const BundlePart& part, const Result<Answer>& answer) {
    if (!answer) {
      missing_[node] = answer.error().message;
    } else if (answer->outcome == Outcome::usage) {
      missing_.emplace(node, "no log or crash report, because it runs a version before 0.4");
    } else if (part.file == nullptr) {
      const auto files = read_tar(answer->text);
      if (!files) missing_[node] = files.error().message;
      for (const TarFile& file : files.value_or(std::vector<TarFile>()))
        add(node + "/" + file.path, std::string(file.bytes));
    } else if (part.from_json == nullptr) {
      add(node + "/" + part.file, redact_(answer->text + answer->notice));
    } else {
      const json::Value value = json::parse_json(answer->text).value_or(json::Value());
      add(node + "/" + part.file, redact_(part.from_json(*context_.diagnostics, value)));
    }
  }

  void finish_part() {
    if (--pending_ != 0) return;
    std::string missing;
    for (const auto& [node, why] : missing_) missing += format_row("Missing: {}: {}\n", node, why);
    add("README.txt", fmt::format("Collected by {} (MeshMQ {}) at {}.\n{}", context_.name,
                                  context_.host.version(), format_datetime(now_.wall), missing));
    auto pack = [files = std::move(files_), missing, at = now_.wall] {
      return gzip(write_tar(files, at)).map([&](std::string archive) {
        return SupportBundle{std::move(archive), missing};
      });
    };
    in_background(context_, std::move(pack), done_);
  }

  Context& context_;
  const Now now_;
  const BundleDone done_;
  const Diagnostics::Redact redact_;
  std::size_t pending_ = std::size(bundle_parts) + 1;  ///< the parts and the findings
  BundleFiles files_;
  std::map<std::string, std::string> missing_;  ///< why, by node
};

void answer_local_files(Context& context, const Call& call) {
  const auto work = [read = context.diagnostics->file_reader(), redact = context.diagnostics->redactor()] {
    BundleFiles files = read();
    for (auto& [path, content] : files) content = redact(content);
    return write_tar(files, 0);
  };
  in_background(context, work, [call](std::string archive) {
    call.done({Outcome::done, std::move(archive)});
  });
}

/// meshmq_ctl asks for `-`, and writes the file itself.
bool run_support_bundle(Context& context, const Call& call) {
  if (call.is("--local", 0) && context.diagnostics != nullptr) {
    answer_local_files(context, call);
    return true;
  }
  if (!call.is("-", 0)) return false;
  collect_support_bundle(context, call.now, [call](const Result<SupportBundle>& bundle) {
    bundle ? call.done({Outcome::done, bundle->archive, bundle->missing}) : call.report(bundle);
  });
  return true;
}

constexpr Command bundle_rows[] = {{"support-bundle", bundle_usage, run_support_bundle}};

}  // namespace

void collect_support_bundle(Context& context, Now now, const BundleDone& done) {
  if (context.diagnostics == nullptr) return done(fail(Errc::unsupported, "this node has no diagnostics"));
  std::make_shared<BundleCollector>(context, now, done)->start();
}

std::span<const Command> bundle_commands() {
  return bundle_rows;
}

}  // namespace meshmq::admin
