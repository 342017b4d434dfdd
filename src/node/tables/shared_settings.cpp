#include "node/tables/shared_settings.hpp"

#include "node/contract/ports.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

void SharedSettings::put(std::string_view key, std::string_view value, const SettingAuthor& author, Now now) {
  std::string row(value);
  for (const std::string* part : {&author.who, &author.from, &author.node}) {
    const std::size_t begin = row.size();
    row += separator + *part;
    std::replace(row.begin() + static_cast<std::ptrdiff_t>(begin) + 1, row.end(), separator, ' ');
  }
  writer_.write(SharedTable::settings, rows_, key, row, now);
}

SettingAuthor SharedSettings::author(std::string_view key) const {
  const std::string* row = rows_.find(key);
  if (row == nullptr) return {};
  return {std::string(part_of(*row, 1)), std::string(part_of(*row, 2)), std::string(part_of(*row, 3))};
}

std::map<std::string, std::string> SharedSettings::all() const {
  std::map<std::string, std::string> values;
  rows_.for_each_live([&](std::string_view key, std::string_view row) {
    if (const auto value = part_of(row, 0); !value.empty()) values.emplace(key, value);
  });
  return values;
}

void SharedSettings::pin(std::string_view key, std::string_view value, Now now) {
  if (pins_.find(key) == nullptr) writer_.write(SharedTable::pins, pins_, key, value, now);
}

std::map<std::string, std::string, std::less<>> SharedSettings::pins() const {
  std::map<std::string, std::string, std::less<>> values;
  pins_.for_each_live([&](std::string_view key, std::string_view row) { values.emplace(key, row); });
  return values;
}

void SharedSettings::write_rows(Now) {
  if (std::exchange(pins_changed_, false) || !changed_.empty()) ports_.settings_changed();
}

}  // namespace meshmq::node
