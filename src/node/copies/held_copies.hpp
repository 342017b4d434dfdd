#pragma once
// A keeper's half of copies: other nodes' journals on this node's disk.

#include <deque>
#include <map>
#include <string>

#include "node/copies/copy_context.hpp"
#include "node/copies/page_checks.hpp"

namespace meshmq::node {

struct HeldCopy : CopyInfo {
  bool complete = false;
  cluster::ClusterId cluster{};
  std::uint64_t last_change = 0;  ///< as StoreWriter counts
  std::string pieces{};           ///< of a batch whose end has not come
  std::uint64_t received = 0;
  std::uint64_t answered = 0;
};

/// Rows are answered from memory, because their home's disk has them; this one follows. Thread rule: one
/// owner.
class HeldCopies {
 public:
  /// Answers stop while so much waits for the disk.
  static constexpr std::size_t unwritten_bytes_max = 32 * 1024 * 1024;

  explicit HeldCopies(CopyContext& context) : context_(context) {}

  bool load(CopyId id, ByteReader& r);
  /// `damaged`: copies may have holes, and stand for nothing that their homes have.
  void loaded(bool damaged);
  void handle(const std::string& node, std::uint64_t incarnation, const copy_wire::Rows& f);
  void handle(const std::string& node, copy_wire::Sums sums, Now now);
  /// Nothing more comes from this node, for one copy or (0) for any.
  void detach(const std::string& node, CopyId id = 0);
  void erase(CopyId id);
  void advance(Now now);

  std::map<CopyId, HeldCopy>& all() { return copies_; }
  const std::map<CopyId, HeldCopy>& all() const { return copies_; }
  bool is_on_disk(const HeldCopy& copy) const {
    return copy.last_change <= context_.journal.writer().durable();
  }
  /// The rows of a copy. Their keys are those of its home behind the copy's id.
  static StoreQuery rows_of(CopyId id);

 private:
  void write_head(CopyId id, HeldCopy& copy);
  void answer(CopyId id, HeldCopy& copy);
  void erase_page();

  struct Erasing {
    CopyId id = 0;
    StoreQuery rest;
    std::uint64_t after_change = 0;
  };

  CopyContext& context_;
  std::map<CopyId, HeldCopy> copies_;
  PageChecks checks_{context_};
  std::deque<Erasing> erasing_;
  std::deque<std::pair<std::uint64_t, std::size_t>> unwritten_;  ///< change and bytes
  std::size_t unwritten_bytes_ = 0;
};

}  // namespace meshmq::node
