#include "admin/data/import_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "base/printable.hpp"

namespace meshmq::admin {

namespace {

constexpr const char* import_actions[] = {"replace", "keep", "add"};
constexpr const char* import_actions_done[] = {"Replaced", "Kept", "Added"};

}  // namespace

void NameList::add(std::string_view name) {
  constexpr std::size_t shown_bytes_max = 256;
  if (++count <= names_max) names.push_back(printable(shortened(name, shown_bytes_max)));
}

std::string NameList::text(std::size_t shown_max) const {
  const auto shown = std::span(names).first(std::min(names.size(), shown_max));
  const std::string more = count > shown.size() ? fmt::format(" and {} more", count - shown.size()) : "";
  return fmt::format("{}{}", fmt::join(shown, ", "), more);
}

Result<void> ImportChanges::apply(const std::string& section, std::string_view name, Existing existing,
                                  const std::function<Result<void>()>& write) {
  const bool writes = !mode_.dry_run && (!mode_.add_only || existing == Existing::nothing);
  return (writes ? write() : Result<void>()).map([&] { note(section, name, existing); });
}

void ImportChanges::note(const std::string& section, std::string_view name, Existing existing) {
  if (existing == Existing::same) return;
  const Action action = existing == Existing::nothing ? Action::add
                        : mode_.add_only              ? Action::keep
                                                      : Action::replace;
  lists_[{action, section}].add(name);
}

std::size_t ImportChanges::kept(const std::string& section) const {
  const auto found = lists_.find({Action::keep, section});
  return found == lists_.end() ? 0 : found->second.count;
}

std::string ImportChanges::text() const {
  // Messages grant no rights, and would bury the entries that do.
  constexpr std::size_t topics_max = 10;
  std::string lines;
  for (const auto& [key, list] : lists_) {
    const auto action = static_cast<std::size_t>(key.first);
    lines += mode_.dry_run ? fmt::format("Would {}", import_actions[action]) : import_actions_done[action];
    lines += fmt::format(" in {} ({}): {}\n", key.second, list.count,
                         key.second == "retained" ? list.text(topics_max) : list.text());
  }
  return lines;
}

Json ImportChanges::json() const {
  return Json::array(lists_, [](const auto& item) {
    const auto& [key, list] = item;
    return Json::object({{"action", import_actions[static_cast<std::size_t>(key.first)]},
                         {"section", key.second},
                         {"count", list.count},
                         {"names", Json::strings(list.names)}});
  });
}

}  // namespace meshmq::admin
