#pragma once
// The clients of this worker that read streams.

#include <deque>
#include <map>
#include <set>
#include <vector>

#include "broker/streams/reader_rights.hpp"
#include "broker/streams/stream_fetcher.hpp"
#include "broker/streams/waiting_readers.hpp"

namespace meshmq::broker {

class Authorizing;
class Closing;

/// A reader belongs to its connection, and is in no subscription table. It buffers about two pages, and sends
/// only when the connection has room that no live message needs. Thread rule: one owner.
class StreamReaders final : public StreamSubscriptions {
 public:
  static constexpr std::size_t per_connection_max = 10;
  /// SUBACK waits this long for the stream, which covers a failover.
  static constexpr Duration attach_wait = std::chrono::seconds(10);

  StreamReaders(World& world, Closing& closing, Authorizing& authorizing, StreamPort& port)
      : world_(world), closing_(closing), authorizing_(authorizing), port_(port) {}

  // --- StreamSubscriptions
  std::optional<std::vector<std::string>> acl_subjects(Session& session,
                                                       std::string_view subscription) override;
  void add_acl_subjects(const Channel& channel, std::vector<TopicUse>& to) override;
  void note_request(Session& session, std::string_view subscription) override {
    waiting_.note(session, subscription);
  }
  Outcome subscribe(Channel& channel, std::string_view subscription, SubscriptionOptions options,
                    mqtt::UserProperties properties) override;
  bool awaits_stream(ReaderId id, std::function<void(Now)> retry) override;
  std::optional<Outcome> confirm(ReaderId id) override;
  bool unsubscribe(const Channel& channel, std::string_view subscription) override;
  std::optional<Reading> reading(Channel& channel, std::string_view topic) override;

  /// Above node.memory_mark, pages are small.
  void set_low_memory(bool low) { low_memory_ = low; }
  void handle(StreamSignal& signal, Now now);
  void node_down(std::uint16_t node);
  void work(Now now);
  bool has_work() const { return has_news_ || !due_subacks_.empty(); }
  void tick(Now now);

 private:
  struct Reader {
    ReaderId id = 0;
    ConnId conn;
    std::uint32_t generation = 0;
    std::string subscription;
    SubscriptionOptions options;
    ReaderRights rights;
    StreamFetcher fetcher;
    TimePoint progress_at{};  ///< when the reader subscribed, or last sent a message
    TimePoint asks_backend_at{};
    std::function<void(Now)> suback{};
    std::optional<Outcome> refusal{};
    bool is_confirmed = false;
    bool is_active = false;
    std::deque<StreamMessage> unsent{};
    std::size_t unsent_bytes = 0;
  };

  Reader* find(ReaderId id);
  std::vector<Reader*> readers_of(const Channel& channel);
  /// Returns nullptr if the reader's connection has ended.
  Channel* channel_of(const Reader& reader) const;
  void remove(Reader& reader);
  void release_suback(Reader& reader);
  /// Refuses the subscription or, after SUBACK, closes the connection. `text` is a literal.
  void end(Reader& reader, mqtt::ReasonCode code, std::string_view text);

  void activate(Reader& reader);
  bool may_deliver(Reader& reader, Channel& channel);
  void ask_backend(Reader& reader, Channel& channel);
  bool has_room(const Reader& reader, const Session& session) const;
  std::size_t pump(Reader& reader, Channel& channel);
  bool deliver_first(Reader& reader, Channel& channel);
  void request_more(Reader& reader);

  World& world_;
  Closing& closing_;
  Authorizing& authorizing_;
  StreamPort& port_;
  WaitingReaders waiting_{world_, closing_};
  Now now_;  ///< the time of the last iteration of the event loop
  bool low_memory_ = false;
  std::map<ReaderId, Reader> readers_;
  std::set<std::pair<ConnId, ReaderId>> by_connection_;
  std::deque<ReaderId> active_;  ///< the readers with unsent messages, in the order of their turns
  bool has_news_ = false;
  std::vector<std::function<void(Now)>> due_subacks_;
};

}  // namespace meshmq::broker
