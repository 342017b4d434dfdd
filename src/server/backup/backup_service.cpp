#include "server/backup/backup_service.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "admin/context/bulk.hpp"
#include "net/io/clock.hpp"
#include "node/backup/write_hold.hpp"
#include "server/backup/part_source.hpp"

namespace meshmq::server {

namespace {

class BackupService {
 public:
  explicit BackupService(const BackupWiring& wiring) : node_(wiring) {}

  void serve(const erldist::RpcCall& call, Now now, const RemoteCalls::Done& done,
             const admin::CallerGone& caller_gone) {
    const Reply reply = [done](Result<Value> result) {
      RemoteAnswer answer;
      answer.value = Value::tuple({Value::atom(result ? "ok" : "error")});
      answer.value.items.push_back(result ? *std::move(result) : Value::binary(result.error().message));
      done(std::move(answer));
    };
    const std::vector<Value>& arguments = call.arguments;
    const auto names = [&](std::string_view function, std::size_t arity) {
      return call.function == function && arguments.size() == arity;
    };
    end_if_abandoned(now);
    if (names("view", 0)) return reply(view());
    if (names("hold", 2)) return reply(hold(call, now, caller_gone));
    if (arguments.empty() || !attempt_ || attempt_->id != arguments[0])
      return reply(fail(Errc::not_found, "no such backup is running"));
    // The command has several connections, of which an idle one may time out.
    attempt_->caller_gone = caller_gone;
    if (names("release", 1)) return release(reply);
    if (names("read", 3))
      return read(arguments[1].text, static_cast<std::uint64_t>(arguments[2].integer), reply);
    reply(fail(Errc::unsupported, "unknown function"));
  }

 private:
  using Value = erldist::Term;
  using Reply = std::function<void(Result<Value>)>;

  struct Attempt {
    Value id;
    admin::CallerGone caller_gone;
    WallMillis taken_at = 0;
    /// After a failure, its reason.
    Result<std::shared_ptr<PartSource>> source = std::make_shared<PartSource>();
    int checkpoints_due = 2;
    bool checking_space = false;
    Reply on_checkpoints{};
  };

  Result<void> check_idle() const {
    if (attempt_) return fail(Errc::refused, "another backup is running");
    return {};
  }

  Result<Value> view() const {
    const auto to_list = [](const std::vector<std::string>& names) {
      Value list;
      for (const std::string& name : names) list.items.push_back(Value::binary(name));
      return list;
    };
    return check_idle().and_then([this] { return hold_.view(); }).map([&](const node::backup::View& found) {
      return Value::tuple({Value::binary(found.token()), to_list(found.running), to_list(found.absent)});
    });
  }

  Result<Value> hold(const erldist::RpcCall& call, Now now, const admin::CallerGone& caller_gone) {
    const auto attempt = std::make_shared<Attempt>(Attempt{call.arguments[0], caller_gone, now.wall});
    const Result<void> held =
        check_idle()
            .and_then(
                [&] { return (*attempt->source)->add_small_files(node_.data, hold_.membership_image()); })
            .and_then([&] { return hold_.begin(call.arguments[1].text, now); });
    if (!held) return tl::unexpected(held.error());
    attempt_ = attempt;
    node_.store.query(checkpoint_task(node::backup::tables_path));
    node_.store.sessions().query(checkpoint_task(node::backup::journal_path));
    node_.context.audit.record({now.wall, call.caller, "command line", "data", "backup", "ok"});
    watch();
    return Value();
  }

  store::CommitThread::Reader checkpoint_task(const char* path) {
    return [this, path, attempt = attempt_](const store::Database& database) {
      boost::asio::post(node_.io, [this, path, attempt, checkpoint = database.checkpoint()] {
        --attempt->checkpoints_due;
        if (!checkpoint) discard(*attempt, checkpoint.error());
        if (attempt->source) (*attempt->source)->add_database(path, *checkpoint);
        report_files(*attempt);
      });
    };
  }

  void release(const Reply& reply) {
    if (const Result<void> released = hold_.release(); !released) discard(*attempt_, released.error());
    attempt_->on_checkpoints = reply;
    report_files(*attempt_);
  }

  void report_files(Attempt& attempt) const {
    if (attempt.checkpoints_due != 0 || !attempt.on_checkpoints) return;
    std::exchange(attempt.on_checkpoints,
                  nullptr)(attempt.source.map([&](const std::shared_ptr<PartSource>& source) {
      const node::backup::Part part{node_.context.name, MESHMQ_VERSION, source->files()};
      return Value::binary(node::backup::Manifest{attempt.taken_at, {part}}.encode());
    }));
  }

  void read(const std::string& path, std::uint64_t offset, const Reply& reply) {
    if (!attempt_->source) return reply(tl::unexpected(attempt_->source.error()));
    if (attempt_->checkpoints_due != 0) return reply(fail(Errc::refused, "the checkpoints are not ready"));
    const auto piece = std::make_shared<Result<Value>>();
    node_.context.host.offload_response(
        [source = *attempt_->source, path, offset, piece] {
          *piece = source->read(path, offset).map([](std::string bytes) {
            return Value{.kind = Value::Kind::binary, .text = std::move(bytes)};
          });
        },
        [reply, piece] { reply(std::move(*piece)); });
  }

  /// The timer runs only during a backup, so that an idle node does not wake for it.
  void watch() {
    timer_.expires_after(std::chrono::milliseconds(100));
    timer_.async_wait([this](boost::system::error_code error) {
      if (error) return;
      end_if_abandoned(net::read_clock());
      node_.shell.end_turn_soon();
      if (!attempt_) return;
      check_space();
      watch();
    });
  }

  void end_if_abandoned(Now now) {
    if (!attempt_ || !attempt_->caller_gone(now)) return;
    (void)hold_.release();
    discard(*std::exchange(attempt_, nullptr), {Errc::unreachable, "the command has ended"});
  }

  void check_space() {
    if (!attempt_->source || attempt_->checkpoints_due != 0 || std::exchange(attempt_->checking_space, true))
      return;
    admin::in_background(
        node_.context,
        [source = *attempt_->source, backlog = node_.context.control.stats().session_store_bytes] {
          return source->takes_needed_space(backlog);
        },
        [this, attempt = attempt_](bool is_short) {
          attempt->checking_space = false;
          if (!is_short) return;
          node_.context.log.warning("Cancelled a backup, because the disk of node.data_dir is nearly full");
          discard(*attempt, {Errc::io, "the disk of its node.data_dir is nearly full"});
        });
  }

  /// Deleting large files takes too long for the control thread.
  void discard(Attempt& attempt, const Error& why) {
    if (!attempt.source) return;
    node_.context.host.offload([source = *std::move(attempt.source)]() mutable { source.reset(); }, [] {});
    attempt.source = tl::unexpected(why);
  }

  const BackupWiring node_;
  node::backup::WriteHold& hold_ = node_.context.control.write_hold();
  boost::asio::steady_timer timer_{node_.io};
  std::shared_ptr<Attempt> attempt_;
};

}  // namespace

RemoteCalls::Module make_backup_service(const BackupWiring& wiring) {
  return std::bind_front(&BackupService::serve, std::make_shared<BackupService>(wiring));
}

}  // namespace meshmq::server
