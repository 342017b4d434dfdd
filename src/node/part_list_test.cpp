#include "node/part_list.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>

#include "node/contract/peer_frames.hpp"

namespace meshmq::node {
namespace {

class Part final : public ControlPart {
 public:
  Part(std::string& log, FrameOwner owner) : log_(log), owner_(owner) {}

  FrameOwner frames() const override { return owner_; }
  void frame(const std::string& node, std::string_view bytes, Now) override {
    EXPECT_EQ(node, "b@h");
    EXPECT_EQ(owner_of(bytes), owner_);
    ++heard;
  }
  void peer(const PeerEvent&, Now) override { log_ += "peer" + name(); }
  void tick(Now) override { log_ += "tick" + name(); }
  void write_rows(Now) override { log_ += "write" + name(); }
  bool answer_waiting(Now) override {
    log_ += "answer" + name();
    return owner_ == FrameOwner::sessions;
  }

  int heard = 0;

 private:
  std::string name() const { return std::to_string(static_cast<int>(owner_)) + " "; }

  std::string& log_;
  const FrameOwner owner_;
};

class PartListTest : public ::testing::Test {
 protected:
  PartListTest() {
    for (const FrameRow& row : peer_frames) {
      if (std::ranges::count(parts, row.owner, &Part::frames) != 0) continue;
      parts.emplace_back(log, row.owner);
      order.push_back(&parts.back());
    }
  }

  std::string log;
  std::deque<Part> parts;
  std::vector<ControlPart*> order;
  Now now{};
};

TEST_F(PartListTest, EachFrameComesToItsOwner) {
  const PartList list(order, Logger());
  std::size_t heard = 0;
  for (const FrameRow& row : peer_frames) {
    list.pass_on({"b@h", PeerMessage{std::string(1, static_cast<char>(row.frame)) + "body"}}, now);
  }
  for (const Part& part : parts) heard += static_cast<std::size_t>(part.heard);
  EXPECT_EQ(heard, peer_frames.size());
  list.pass_on({"b@h", PeerMessage{"\x7f"}}, now);
  list.pass_on({"b@h", PeerMessage{""}}, now);
  EXPECT_EQ(log, "");
}

TEST_F(PartListTest, AllAreCalledInTheirOrder) {
  const auto of_all = [&](const std::string& call) {
    std::string calls;
    for (const Part& part : parts) calls += call + std::to_string(static_cast<int>(part.frames())) + " ";
    return calls;
  };
  const PartList list(order, Logger());
  list.pass_on({"b@h", PeerCame{}}, now);
  EXPECT_EQ(log, of_all("peer"));
  log.clear();
  list.write_rows(now);
  EXPECT_TRUE(list.answer_waiting(now)) << "one goes on, and the others are asked all the same";
  EXPECT_EQ(log, of_all("write") + of_all("answer"));
}

}  // namespace
}  // namespace meshmq::node
