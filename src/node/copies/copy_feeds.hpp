#pragma once
// A home's half of copies: its journal goes to its keepers.

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "node/copies/copy_context.hpp"

namespace meshmq::node {

/// A keeper gets a snapshot, page by page, and between the pages each batch that the disk has taken. So a
/// copy is never ahead of a sound disk. Thread rule: one owner.
class CopyFeeds final : public JournalFeed {
 public:
  /// A keeper that is silent for so long is replaced, before cluster.forward_ack_wait refuses publishers.
  static constexpr Duration keeper_wait = std::chrono::seconds(2);
  /// Publishers wait so long for a new copy: a small journal is never without one.
  static constexpr Duration snapshot_wait = std::chrono::seconds(1);

  explicit CopyFeeds(CopyContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// The disk may have lost rows: every copy of its term knows more.
  void distrust_disk() { start_.batch = 0; }
  const LogPosition& start() const { return start_; }
  /// The journal goes on from what the disk has. Until then nothing is copied, and its position stands.
  void begin(Now now);
  bool begun() const { return first_term_change_ != 0; }
  /// The first term of this process counts.
  bool settled() const { return settled_; }
  /// The position that the disk has.
  const LogPosition& position() const { return written_; }

  /// `candidates`: nodes that would keep a copy, the preferred first.
  void choose(std::vector<std::string> candidates, Now now);
  void handle(const std::string& node, const copy_wire::Copied& f);
  void peer_down(const std::string& node, Now now);
  /// The journal goes on without this node's copy. The node may be chosen for a new one.
  void release(const std::string& node, Now now);
  void advance(Now now);

  void writing(StoreBatch& batch) override;
  void written(Now now) override;
  std::uint64_t kept() const override;

  /// Nodes that have a complete copy.
  std::vector<std::string> keepers() const;
  /// Chosen nodes have a copy, or are getting one.
  std::vector<std::string> chosen() const;
  /// 0: the node has no complete copy.
  CopyId complete_copy(const std::string& node) const;
  /// Rows with smaller keys are copied.
  static std::string end_of_copied();
  bool seeding() const { return keepers().size() < feeds_.size(); }
  /// How long the oldest batch without an answer has waited.
  Duration lag() const { return lag_; }

 private:
  enum class Stage : std::uint8_t { seeding, sent, complete };
  struct Sent {
    std::uint64_t number = 0;
    std::uint64_t change = 0;  ///< the keeper has all up to this one then; 0: the snapshot is not through
    TimePoint at{};
  };
  struct Feed {
    CopyId copy = 0;
    TimePoint began{};
    Stage stage = Stage::seeding;
    bool awaited = true;
    std::uint64_t last_number = 0;
    std::uint64_t page_number = 0;  ///< whose answer lets the next page be read
    std::string next_key{};
    std::deque<Sent> unanswered{};
    std::uint64_t copied = 0;
  };

  void begin_term(Now now);
  void read_page(const std::string& node, const Feed& feed);
  void send_page(const std::string& node, Feed& feed, const StorePage& page, Now now);
  void send(const std::string& node, Feed& feed, std::string_view rows, Now now);

  CopyContext& context_;
  std::string owner_;  ///< the name under which the disk was written
  LogPosition start_;
  LogPosition next_;
  LogPosition writing_;
  LogPosition written_;
  std::string rows_;               ///< of the batch that is under way
  std::uint64_t term_change_ = 0;  ///< nothing counts as kept before the disk has it
  std::uint64_t first_term_change_ = 0;
  bool settled_ = false;
  std::map<std::string, Feed> feeds_;
  std::map<std::string, TimePoint> slow_;  ///< keepers that were replaced, and from when they may be chosen
  Duration lag_{0};
};

}  // namespace meshmq::node
