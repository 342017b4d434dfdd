#include "os/crash_handler.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <filesystem>
#include <fstream>
#include <utility>

#include "base/assertion_failure.hpp"
#include "os/fatal_signals.hpp"
#include "os/stack_trace.hpp"

// The heap may be corrupt and any lock may be held, so reporting uses neither the heap nor the logger.

namespace meshmq::os {

/// What does not fit is cut off.
template <std::size_t Capacity>
class FixedText {
 public:
  template <class... Args>
  void add(fmt::format_string<Args...> format, Args&&... args) {
    const auto result =
        fmt::format_to_n(bytes_.data() + size_, Capacity - size_, format, std::forward<Args>(args)...);
    size_ = static_cast<std::size_t>(result.out - bytes_.data());
  }
  std::string_view view() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, Capacity> bytes_{};
  std::size_t size_ = 0;
};

namespace {

constexpr std::size_t report_bytes_max = 16 * 1024;
/// A hung disk or a full pipe must not keep a crashed node from ending, because failover waits for that.
constexpr unsigned report_seconds_max = 3;

using ThreadName = FixedText<16>;
using Cause = FixedText<1024>;
using Report = FixedText<report_bytes_max>;
using LogEntry = FixedText<3 * report_bytes_max>;

/// Never destroyed, because a process can also crash while it exits.
struct CrashState {
  CrashOptions options;
  SignalStack main_stack{};
  std::atomic<pid_t> reporting_thread{0};
  std::atomic<int> signal{SIGABRT};
  std::atomic<pid_t> stalled_thread{0};
  ThreadName stalled_name{};              ///< changes only while `stalled_thread` is 0
  std::atomic<pid_t> thread_to_trace{0};  ///< has been asked to finish the report
  bool cause_printed = false;
  FixedText<32> time{};
  Report report{};
  LogEntry text{};
  LogEntry json_cause{};
  LogEntry json{};
};
CrashState* crash = nullptr;

void unblock(int number) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  ::pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

[[noreturn]] void end_process() {
  const int number = crash->signal;
  std::signal(number, SIG_DFL);
  unblock(number);
  std::raise(number);
  // The first process of a container ignores a signal that it sends to itself.
  ::_exit(128 + number);
}

/// Returns only in the first thread that crashes.
void begin_report(int number) {
  if (pid_t first = 0; !crash->reporting_thread.compare_exchange_strong(first, ::gettid())) {
    if (first == ::gettid()) end_process();
    while (true) ::pause();
  }
  crash->signal = number;
  std::signal(SIGALRM, [](int) { end_process(); });
  unblock(SIGALRM);
  ::alarm(report_seconds_max);
}

/// In UTC, because converting to local time takes a lock.
FixedText<32> current_time() {
  namespace chrono = std::chrono;
  const auto now = chrono::floor<chrono::milliseconds>(chrono::system_clock::now());
  const auto midnight = chrono::floor<chrono::days>(now);
  const chrono::year_month_day date(midnight);
  const chrono::hh_mm_ss time(now - midnight);
  FixedText<32> text;
  text.add("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}+00:00", static_cast<int>(date.year()),
           static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), time.hours().count(),
           time.minutes().count(), time.seconds().count(), time.subseconds().count());
  return text;
}

void add_frames(Report& report, const StackTrace& trace) {
  const char* program = crash->options.program.c_str();
  int number = 0;
  for (const auto& [library, offset, symbol] : trace.frames()) {
    report.add("\n  #{} {}+{:#x}", number++, *library == '\0' ? program : library, offset);
    if (*symbol != '\0') report.add(" {:.100}", symbol);
  }
  report.add("\n  For functions, files and lines, run: addr2line -Cfipe '{}'", program);
  for (const StackFrame& frame : trace.frames()) {
    if (*frame.library == '\0') report.add(" {:#x}", frame.offset);
  }
}

/// The text of an exception need not be UTF-8, so only ASCII is kept.
void add_json_escaped(LogEntry& entry, std::string_view text) {
  for (const char c : text) {
    if (c == '\n' || c == '"' || c == '\\') {
      entry.add("\\{}", c == '\n' ? 'n' : c);
    } else {
      entry.add("{}", c >= ' ' && c <= '~' ? c : '?');
    }
  }
}

std::string_view report_as_json(LogEntry& entry) {
  entry.add(R"({{"time":"{}","level":"critical","node":")", crash->time.view());
  add_json_escaped(entry, crash->options.node);
  entry.add(R"(","msg":")");
  add_json_escaped(entry, crash->report.view());
  entry.add("\"}}\n");
  return entry.view();
}

void write_fully(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

void write_to_file(const std::string& path, int flags, std::string_view text) {
  if (path.empty()) return;
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0640);
  if (descriptor < 0) return;
  write_fully(descriptor, text);
  ::close(descriptor);
}

bool stderr_has_room() {
  pollfd output{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
  return ::poll(&output, 1, 0) == 1 && output.revents == POLLOUT;
}

ThreadName name_of_this_thread() {
  char bytes[16] = "control";
  if (::gettid() != ::getpid()) ::prctl(PR_GET_NAME, bytes);
  ThreadName name;
  name.add("{}", std::string_view(bytes));
  return name;
}

/// Comes first, because unwinding takes locks and can crash again. The disk can hang too, so stderr precedes
/// it, unless that is a full pipe.
void report_cause(const ThreadName& thread, const Cause& cause) {
  const CrashOptions& options = crash->options;
  crash->time = current_time();
  crash->report.add("{} crashed in thread {}: {}", options.build, thread.view(), cause.view());
  crash->text.add("{} [critical] {}\n", crash->time.view(), crash->report.view());
  crash->cause_printed = stderr_has_room();
  if (crash->cause_printed)
    write_fully(STDERR_FILENO, options.json ? report_as_json(crash->json_cause) : crash->text.view());
  write_to_file(options.report_file, O_TRUNC, crash->text.view());
}

[[noreturn]] void report_stack(const void* signal_context) {
  const CrashOptions& options = crash->options;
  const std::size_t printed_bytes = crash->cause_printed && !options.json ? crash->text.view().size() : 0;
  const std::size_t first_line_bytes = crash->report.view().size() + 1;
  add_frames(crash->report, StackTrace(signal_context));
  crash->text.add("{}\n", crash->report.view().substr(first_line_bytes));
  write_to_file(options.report_file, O_TRUNC, crash->text.view());
  const auto entry = options.json ? report_as_json(crash->json) : crash->text.view();
  write_to_file(options.log_file, O_APPEND, entry);
  write_fully(STDERR_FILENO, entry.substr(printed_bytes));
  end_process();
}

/// A thread can unwind only its own stack. If it is stuck in the kernel, the alarm ends the process.
[[noreturn]] void report_stack_of(pid_t thread, const void* own_context) {
  if (thread == ::gettid()) report_stack(own_context);
  crash->reporting_thread = thread;
  crash->thread_to_trace = thread;
  ::tgkill(::getpid(), thread, SIGABRT);
  while (true) ::pause();
}

void on_fatal_signal(int number, siginfo_t* info, void* context) {
  if (pid_t self = ::gettid(); crash->thread_to_trace.compare_exchange_strong(self, 0)) report_stack(context);
  begin_report(number);
  Cause cause;
  for (const FatalSignal& signal : fatal_signals) {
    if (signal.number == number) cause.add("fatal signal {} ({})", number, signal.name);
  }
  const bool from_kernel = info->si_code > 0;
  if (from_kernel) cause.add(" at address {}", info->si_addr);
  if (!from_kernel && info->si_pid != ::getpid()) cause.add(", sent by process {}", info->si_pid);
  const bool aborts_process = number == SIGABRT && (info->si_code == SI_USER || info->si_code == SI_QUEUE);
  if (const pid_t stalled = crash->stalled_thread; stalled != 0 && aborts_process) {
    cause.add(", while this thread was stalled");
    report_cause(crash->stalled_name, cause);
    report_stack_of(stalled, context);
  }
  report_cause(name_of_this_thread(), cause);
  report_stack(context);
}

[[noreturn]] void on_terminate() {
  begin_report(SIGABRT);
  Cause cause;
  try {
    if (std::current_exception()) throw;
    cause.add("terminate called without an exception");
  } catch (const AssertionFailure& failure) {
    cause.add("{}", failure.what());
  } catch (const std::exception& exception) {
    cause.add("uncaught exception: {}", exception.what());
  } catch (...) {
    cause.add("uncaught exception of an unknown type");
  }
  report_cause(name_of_this_thread(), cause);
  report_stack(nullptr);
}

/// 0 if there is none.
pid_t thread_named(std::string_view name) {
  std::error_code error;
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task", error)) {
    std::ifstream file(task.path() / "comm");
    if (std::string line; std::getline(file, line) && line == name)
      return std::stoi(task.path().filename().string());
  }
  return 0;
}

}  // namespace

void install_crash_handler(CrashOptions options) {
  crash = new CrashState{std::move(options)};
  [[maybe_unused]] const StackTrace loads_the_unwinder;
  std::set_terminate(on_terminate);
  for (const FatalSignal& signal : fatal_signals) {
    struct sigaction action {};
    if (::sigaction(signal.number, nullptr, &action) != 0 || action.sa_handler != SIG_DFL) continue;
    action.sa_sigaction = on_fatal_signal;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    ::sigaction(signal.number, &action, nullptr);
  }
}

void set_stalled_thread(std::string_view name) {
  if (crash == nullptr) return;
  crash->stalled_thread = 0;
  if (name.empty()) return;
  crash->stalled_name = {};
  crash->stalled_name.add("{}", name);
  crash->stalled_thread = thread_named(name);
}

}  // namespace meshmq::os
