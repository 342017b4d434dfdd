#pragma once
// Carries the text of a failed assertion to the terminate handler.

#include <cstdio>
#include <exception>

namespace meshmq {

/// It never unwinds the stack, so only a terminate handler can catch it.
class AssertionFailure final : public std::exception {
 public:
  AssertionFailure(const char* condition, const char* why, const char* file, int line) {
    std::snprintf(text_, sizeof text_, "%s:%d: assertion failed: %s (%s)", file, line, condition, why);
  }
  const char* what() const noexcept override { return text_; }

 private:
  char text_[768];
};

}  // namespace meshmq
