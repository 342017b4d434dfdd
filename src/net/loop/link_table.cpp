#include "net/loop/link_table.hpp"

#include <utility>

namespace meshmq::net {

LinkTable::LinkTable(Poller& poller, LinkHost& host, std::size_t link_bytes_max)
    : poller_(poller),
      watcher_(poller, [this](std::uint32_t id, Readiness ready) { on_ready(node::LinkId(id), ready); }),
      host_(host),
      pressure_bytes_(link_bytes_max / 2) {}

LinkTable::Entry* LinkTable::find(node::LinkId id) {
  const auto it = links_.find(id);
  return it == links_.end() || it->second.closed ? nullptr : &it->second;
}

node::LinkId LinkTable::add(std::unique_ptr<ForwardLink> link) {
  const node::LinkId id(++last_id_);
  links_.emplace(id, Entry{id, std::move(link)});
  poller_.after(Duration(0), [this, id] {
    // Frames may have come together with the handshake.
    on_ready(id, {.read = true});
    tick(id);
  });
  return id;
}

void LinkTable::on_ready(node::LinkId id, Readiness ready) {
  Entry* entry = find(id);
  if (entry == nullptr) return;
  const Now now = host_.turn();
  if (ready.read) {
    entry->link->read(now, [this, entry](std::string_view frame) {
      turn_read_ += frame.size();
      if (!entry->closed) host_.worker().link_frame(entry->id, frame, host_.turn());
    });
  }
  if (ready.write) entry->link->write();
  follow(*entry);
  if (entry->closed || !entry->pressed || entry->link->queued() >= pressure_bytes_) return;
  entry->pressed = false;
  host_.worker().link_drained(id, now);
}

void LinkTable::tick(node::LinkId id) {
  Entry* entry = find(id);
  if (entry == nullptr) return;
  poller_.on_beat(entry->link->tick(host_.turn()), [this, id] { tick(id); });
  follow(*entry);
}

void LinkTable::follow(Entry& entry) {
  const ForwardLink& link = *entry.link;
  const Readiness wanted{.read = true, .write = link.queued() > 0};
  const auto tag = static_cast<std::uint32_t>(entry.id.value);
  if (link.broken() || !watcher_.watch(link.descriptor(), tag, entry.watched, wanted)) close(entry.id);
}

std::size_t LinkTable::send(node::LinkId id, Gathered frame) {
  Entry* entry = find(id);
  if (entry == nullptr) return 0;
  entry->link->send(frame, host_.turn());
  follow(*entry);
  const std::size_t queued = entry->link->queued();
  if (queued >= pressure_bytes_) entry->pressed = true;
  return queued;
}

void LinkTable::close(node::LinkId id) {
  Entry* entry = find(id);
  if (entry == nullptr) return;
  entry->closed = true;
  // Later: this may be a call from within the link or the worker.
  poller_.after(Duration(0), [this, id] {
    links_.erase(id);
    host_.worker().link_down(id, host_.turn());
  });
}

}  // namespace meshmq::net
