#include "broker/observe/refusal_log.hpp"

#include <algorithm>
#include <forward_list>
#include <utility>

#include "base/printable.hpp"

namespace meshmq::broker {

namespace {

constexpr Duration refusal_record_window = std::chrono::seconds(1);
constexpr Duration refusal_line_window = std::chrono::minutes(1);

/// Owns the texts that it had to shorten. A shortened client ID stays as it is, so it can be looked up.
class RefusalShortener {
 public:
  std::string_view name(std::string_view text) { return fit(text, 256); }
  std::string_view reason(std::string_view text) { return fit(text, 512); }
  RefusalEvent names(RefusalEvent event) {
    for (std::string_view* text : {&event.client_id, &event.username, &event.peer, &event.topic})
      *text = name(*text);
    return event;
  }

 private:
  std::string_view fit(std::string_view text, std::size_t bytes_max) {
    constexpr std::size_t ellipsis_bytes = 32;
    if (text.size() <= bytes_max) return text;
    return texts_.emplace_front(shortened(text, bytes_max - ellipsis_bytes));
  }

  std::forward_list<std::string> texts_;
};

/// These happen once per connection, so each can go to the log, which suppresses and counts repeats.
bool ends_connection(RefusalKind kind) {
  return kind == RefusalKind::connect || kind == RefusalKind::disconnect;
}

std::string refusal_phrase(const RefusalEvent& event) {
  const auto topic = [&](std::string_view preposition) {
    return event.topic.empty() ? std::string() : fmt::format(" {} '{}'", preposition, event.topic);
  };
  switch (event.kind) {
    case RefusalKind::connect:
      return "is refused: ";
    case RefusalKind::disconnect:
      return "disconnected: ";
    case RefusalKind::publish:
      return "cannot publish" + topic("to") + ": ";
    case RefusalKind::subscribe:
      return "cannot subscribe" + topic("to") + ": ";
    case RefusalKind::delivery:
      return "misses messages" + topic("on") + ": ";
    case RefusalKind::throttle:
      break;
  }
  return {};
}

}  // namespace

bool RefusalLog::Window::take(std::uint32_t limit, Duration length, TimePoint now) {
  if (now >= end) *this = {now + length, 0};
  if (used >= limit) return false;
  ++used;
  return true;
}

RefusalLog::Client* RefusalLog::Table::touch(std::string_view id) {
  const auto found = by_id.find(id);
  if (found == by_id.end()) return nullptr;
  clients.splice(clients.begin(), clients, found->second);
  return &clients.front();
}

void RefusalLog::add(const RefusalEvent& event, std::string_view reason) {
  RefusalShortener shorten;
  const RefusalEvent brief = shorten.names(event);
  reason = shorten.reason(reason);
  Table& table = table_of(event.kind);
  Client* client = table.touch(brief.client_id);
  Entry* entry = find(client, brief, reason);
  if (entry == nullptr && may_add(table, client)) entry = &insert(table, client, brief, reason);
  if (entry != nullptr) return count(table.clients.front(), *entry, brief);
  omitted_ += event.count;
  if (ends_connection(event.kind)) write(brief, reason);
}

void RefusalLog::add(const RefusalEvent& event, std::uint64_t inputs,
                     const std::function<std::string()>& find_reason) {
  RefusalShortener shorten;
  const RefusalEvent brief = shorten.names(event);
  Table& table = table_of(event.kind);
  Client* client = table.touch(brief.client_id);
  if (client != nullptr) {
    for (Entry& entry : client->entries) {
      if (entry.inputs == inputs && now_.mono < entry.reusable_until && entry.record.topic == brief.topic)
        return count(*client, entry, brief);
    }
  }
  if (!may_add(table, client)) {
    omitted_ += event.count;
    return;
  }
  const std::string reason(shorten.reason(find_reason()));
  Entry* entry = find(client, brief, reason);
  if (entry == nullptr) entry = &insert(table, client, brief, reason);
  entry->inputs = inputs;
  entry->reusable_until = now_.mono + refusal_record_window;
  count(table.clients.front(), *entry, brief);
}

RefusalLog::Entry* RefusalLog::find(Client* client, const RefusalEvent& event, std::string_view reason) {
  if (client == nullptr) return nullptr;
  // A full queue drops messages of any topic.
  const bool any_topic = event.kind == RefusalKind::delivery;
  for (Entry& entry : client->entries) {
    if (entry.record.reason == reason && (any_topic || entry.record.topic == event.topic)) return &entry;
  }
  return nullptr;
}

bool RefusalLog::may_add(Table& table, Client* client) const {
  if (client != nullptr &&
      !client->additions.take(new_records_per_client_second, refusal_record_window, now_.mono))
    return false;
  return table.additions.take(new_records_per_second, refusal_record_window, now_.mono);
}

RefusalLog::Entry& RefusalLog::insert(Table& table, Client* client, const RefusalEvent& event,
                                      std::string_view reason) const {
  if (client == nullptr) {
    client = &table.clients.emplace_front(Client{std::string(event.client_id)});
    table.by_id.emplace(client->id, table.clients.begin());
  }
  Entry entry{{.kind = event.kind, .reason = std::string(reason), .first_at = now_.wall}};
  if (client->entries.size() == records_per_client)
    return *std::ranges::min_element(client->entries, {}, &Entry::sequence) = std::move(entry);
  if (++table.records > records_max) {
    table.records -= table.clients.back().entries.size();
    table.by_id.erase(table.clients.back().id);
    table.clients.pop_back();
  }
  return client->entries.emplace_back(std::move(entry));
}

void RefusalLog::count(Client& client, Entry& entry, const RefusalEvent& event) {
  RefusalRecord& record = entry.record;
  record.username = event.username;
  record.peer = event.peer;
  record.topic = event.topic;
  record.count += event.count;
  record.last_at = now_.wall;
  entry.sequence = ++sequence_;
  if (ends_connection(event.kind) ||
      (entry.lines.take(1, refusal_line_window, now_.mono) &&
       client.lines.take(lines_per_client_minute, refusal_line_window, now_.mono)))
    write(event, record.reason);
}

void RefusalLog::write(const RefusalEvent& event, std::string_view reason) const {
  const std::string user = event.username.empty() ? "" : fmt::format(" with username '{}'", event.username);
  log_.about({event.client_id, event.peer, event.topic}, event.level, "client '{}' ({}){} {}{}",
             event.client_id, event.peer, user, refusal_phrase(event), reason);
}

std::vector<RefusalRecord> RefusalLog::list(std::string_view client_id) const {
  RefusalShortener shorten;
  client_id = shorten.name(client_id);
  std::vector<std::pair<const Client*, const Entry*>> found;
  for (const Table& table : tables_) {
    for (const Client& client : table.clients) {
      if (!client_id.empty() && client.id != client_id) continue;
      for (const Entry& entry : client.entries) found.emplace_back(&client, &entry);
    }
  }
  std::ranges::sort(found, std::greater(), [](const auto& item) { return item.second->sequence; });
  found.resize(std::min(found.size(), refusals_listed_max));
  std::vector<RefusalRecord> records;
  for (const auto& [client, entry] : found) records.emplace_back(entry->record).client_id = client->id;
  return records;
}

void RefusalLog::tick(Now now) {
  now_ = now;
  if (omitted_ == 0 || !omission_lines_.take(1, refusal_line_window, now.mono)) return;
  log_.warning("{} refusals came too fast to be recorded individually; the metrics include them",
               std::exchange(omitted_, 0));
}

}  // namespace meshmq::broker
