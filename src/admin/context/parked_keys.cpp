#include "admin/context/parked_keys.hpp"

#include "admin/context/row.hpp"

namespace meshmq::admin {

rule::Value parked_view(const broker::ParkedSummary& parked) {
  rule::Value listed = rule::Value::list();
  for (const broker::ParkedKey& key : parked.listed)
    listed.push(rule::Value::object({{"key", key.name},
                                     {"messages", key.messages},
                                     {"attempts", std::uint64_t{key.attempts}},
                                     {"error", key.error}}));
  return rule::Value::object(
      {{"keys", parked.keys}, {"messages", parked.messages}, {"listed", std::move(listed)}});
}

rule::Value parked_total(std::span<const rule::Value> nodes) {
  rule::Value total = parked_view({});
  rule::Value listed = rule::Value::list();
  for (const rule::Value& node : nodes) {
    for (const char* name : {"keys", "messages"})
      total.set(name, total[name].integer() + node["parked"][name].integer());
    for (const rule::Value& key : node["parked"]["listed"].items()) {
      if (listed.size() < broker::ParkedSummary::listed_max) listed.push(key);
    }
  }
  total.set("listed", std::move(listed));
  return total;
}

std::string parked_lines(const rule::Value& parked) {
  std::string text;
  for (const rule::Value& key : parked["listed"].items())
    text += format_row("Parked({}, messages={}, attempts={}, error={})\n", key["key"].text(),
                       key["messages"].integer(), key["attempts"].integer(), key["error"].text());
  return text + format_row("{} of {} keys, {} messages\n", parked["listed"].size(), parked["keys"].integer(),
                           parked["messages"].integer());
}

}  // namespace meshmq::admin
