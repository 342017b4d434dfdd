#include "net/io/step_meter.hpp"

#include <gtest/gtest.h>

#include "net/io/clock.hpp"

namespace meshmq::net {
namespace {

struct SlowStepLog final : LogSink {
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view line, const LogContext&) override { text += line; }
  std::string text;
};

TEST(StepMeter, LogsASlowStepWithItsName) {
  SlowStepLog log;
  StepMeter meter("control", Logger(&log));
  meter.record(StepMeter::info_us - 1, "a short step", 0);
  StepMeter::restart();
  StepMeter::name_step("spinning");
  const std::uint64_t until = thread_cpu_us() + StepMeter::info_us;
  while (thread_cpu_us() < until) continue;
  meter.end_step(monotonic_us());
  EXPECT_TRUE(log.text.starts_with("Slow step in the control loop: spinning took ")) << log.text;
  EXPECT_GE(meter.longest_us(monotonic_us()), StepMeter::info_us);
}

TEST(StepMeter, ReportsAPeakForOneToTwoMinutes) {
  constexpr std::uint64_t second = 1'000'000;
  StepMeter meter("control", Logger());
  meter.record(900, "", 58 * second);
  meter.record(100, "", 59 * second);
  meter.record(200, "", 61 * second);
  EXPECT_EQ(meter.longest_us(119 * second), 900U);
  meter.record(50, "", 120 * second);
  EXPECT_EQ(meter.longest_us(120 * second), 200U);
  EXPECT_EQ(meter.longest_us(240 * second), 0U);
}

}  // namespace
}  // namespace meshmq::net
