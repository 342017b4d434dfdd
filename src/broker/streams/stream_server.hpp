#pragma once
// Answers the fetches of readers from the streams on this worker.

#include <deque>
#include <map>
#include <set>

#include "broker/streams/local_streams.hpp"

namespace meshmq::broker {

/// A reader has one fetch at a time, so a slow one costs nothing here. Readers take turns, a page each, at
/// the disk and on the link to their node. Thread rule: one owner.
class StreamServer {
 public:
  static constexpr std::size_t readers_max = 1000;  ///< the limit for each stream
  static constexpr std::size_t disk_reads_max = 16;

  StreamServer(World& world, LocalStreams& streams, StreamPort& port);

  /// Handles a reader's fetch or detach.
  void handle(StreamSignal signal, Now now);
  void node_down(std::uint16_t node);
  void work(Now now);
  bool has_work() { return next_turns() != nullptr; }
  void tick(Now now);

 private:
  using Turns = std::deque<ReaderId>;
  using Status = StreamPage::Status;

  struct Reader {
    ReaderId id = 0;
    WorkerAddress peer{};
    std::string lane{};
    std::uint64_t sequence = 0;
    StreamFetch fetch{};
    TimePoint heard_at{};
    std::optional<TimePoint> answered_at{};  ///< unset while the fetch is open
    StreamTime end_at_arrival = stream_end;
    std::size_t link_bytes = 0;  ///< the size of the page that is being read or sent
    bool has_turn = false;
    bool is_reading = false;
  };
  struct Link {
    std::size_t bytes = 0;
    Turns waiting{};
  };

  void take_fetch(Reader& reader, std::uint64_t sequence, StreamFetch fetch, Now now);
  void remove(ReaderId id);
  void remove_if(const std::function<bool(const Reader&)>& which);
  std::size_t count_readers(const std::string& lane) const;

  static void wait_in(Turns& turns, Reader& reader);
  Turns* next_turns();
  bool has_room(const Link& link) const;
  void charge(Reader& reader, std::size_t bytes);

  void serve(Reader& reader, Now now);
  void attach(Reader& reader, const LocalStream& stream, Now now);
  void select_page(Reader& reader, LocalStream& stream, Now now);
  void read_page(Reader& reader, const StreamLog& log, StreamPage page, std::vector<RowNumber> rows);
  void finish_page(Reader& reader, StreamLog& log, StreamPage page, Now now);
  void answer(Reader& reader, StreamPage page, Now now);
  void dismiss(Reader& reader, Status why, Now now);

  World& world_;
  LocalStreams& streams_;
  StreamPort& port_;
  std::map<ReaderId, Reader> readers_;
  std::map<std::string, std::set<ReaderId>> by_lane_;
  Turns ready_;
  Turns awaiting_disk_;
  std::size_t disk_reads_ = 0;
  std::map<std::uint16_t, Link> links_;  ///< by node
};

}  // namespace meshmq::broker
