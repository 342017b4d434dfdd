#include "os/stack_trace.hpp"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <ucontext.h>

#include <algorithm>

namespace meshmq::os {

namespace {

void* interrupted_instruction(const void* signal_context) {
  if (signal_context == nullptr) return nullptr;
  [[maybe_unused]] const auto& registers = static_cast<const ucontext_t*>(signal_context)->uc_mcontext;
#if defined(__x86_64__)
  return reinterpret_cast<void*>(registers.gregs[REG_RIP]);
#elif defined(__aarch64__)
  return reinterpret_cast<void*>(registers.pc);
#else
  return nullptr;
#endif
}

StackFrame locate(std::uintptr_t address) {
  Dl_info info{};
  void* found = nullptr;
  if (::dladdr1(reinterpret_cast<void*>(address), &info, &found, RTLD_DL_LINKMAP) == 0)
    return {.offset = address};
  const auto* file = static_cast<const link_map*>(found);
  return {file->l_name, address - file->l_addr, info.dli_sname == nullptr ? "" : info.dli_sname};
}

}  // namespace

StackTrace::StackTrace(const void* signal_context) {
  void* addresses[frames_max];
  void** const end = addresses + ::backtrace(addresses, frames_max);
  void** const interrupted = std::find(addresses, end, interrupted_instruction(signal_context));
  for (void** at = interrupted == end ? addresses : interrupted; at != end; ++at) {
    // A return address follows its call, and may belong to the next line.
    frames_[size_++] = locate(reinterpret_cast<std::uintptr_t>(*at) - (at == interrupted ? 0 : 1));
  }
}

}  // namespace meshmq::os
