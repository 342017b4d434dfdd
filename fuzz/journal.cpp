// Rows of a journal, replayed as a node's own or as a copy: no session needs what is to be erased.

#include <map>
#include <set>

#include "broker/journal/journal_replay.hpp"
#include "fuzz.hpp"

namespace meshmq::fuzz {
namespace {

using broker::RowKind;

/// Numbers are small, so that rows speak of each other.
std::map<std::string, std::string_view> rows_of(Input& input) {
  std::map<std::string, std::string_view> rows;
  while (!input.at_end()) {
    const auto kind = static_cast<RowKind>(input.below(10));
    std::string key = row_key(kind, input.below(16));
    if (kind == RowKind::subscription) key += input.text();
    rows[key] = input.text();
  }
  return rows;
}

void check_written_again(broker::Session& session) {
  // The offset of a replica's clock can move a time beyond the bound of ByteReader::time().
  for (WallMillis* time : {&session.created_at, &session.disconnected_at}) *time /= 2;
  const std::string head = head_value(session);
  ByteReader of_head(std::string_view(head).substr(1));
  broker::Session again;
  again.journal = std::make_unique<broker::JournalState>();
  FUZZ_CHECK(read_head(of_head, again, *again.journal) && head_value(again) == head);
  const std::string value = window_value(session);
  ByteReader of_window(std::string_view(value).substr(1));
  broker::JournalWindow window;
  FUZZ_CHECK(read_window(of_window, window) && window.sent.size() == session.inflight.size());
}

void check_sessions(broker::Replayed& replayed) {
  const std::set<std::string> garbage(replayed.garbage.begin(), replayed.garbage.end());
  std::set<std::string> clients;
  for (broker::ReplayedSession& one : replayed.sessions) {
    FUZZ_CHECK(clients.insert(one.session->client_id.str()).second);
    FUZZ_CHECK(!garbage.contains(row_key(RowKind::head, one.state->number)));
    one.state->open.for_each([&](broker::MessageRow message) {
      FUZZ_CHECK(message.row <= replayed.row_max && !replayed.garbage_messages.take(message.row));
    });
    one.session->journal = std::move(one.state);
    check_written_again(*one.session);
  }
}

void run(Input input) {
  const bool replica = input.below(3) != 0;
  const auto clock_ahead = static_cast<std::int8_t>(input.byte());
  const broker::Config config{.paging = {.front = {2, 1000}}};
  auto replay = replica ? broker::JournalReplay::of_replica(clock_ahead) : broker::JournalReplay(config);
  const std::string_view superseded = input.text();
  for (const auto& [key, value] : rows_of(input)) {
    (void)replay.load(key, ExactCopy(value).bytes());
    (void)broker::stored_message(ExactCopy(value).bytes(), 1, 1);
  }
  replay.discard(superseded);
  broker::Replayed replayed = replay.finish({TimePoint(Duration(1000)), 1000});
  check_sessions(replayed);
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
