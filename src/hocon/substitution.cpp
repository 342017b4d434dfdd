#include "hocon/substitution.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "hocon/reader.hpp"

namespace meshmq::hocon {

namespace {

Result<void> concatenate(Value& value, Value next) {
  if (value.is_scalar() && next.is_scalar()) {
    value.kind = Kind::text;
    value.text += next.text;
  } else if (value.kind == Kind::list && next.kind == Kind::list) {
    std::move(next.items.begin(), next.items.end(), std::back_inserter(value.items));
  } else if (value.kind == Kind::object && next.kind == Kind::object) {
    return merge(value, std::move(next));
  } else {
    return fail(Errc::malformed, next.origin + ": values of different types stand side by side");
  }
  return {};
}

/// Works in place. A value is entered a second time only through a cycle, which ends at the depth limit
/// before anything is changed under the first call.
class Substitution {
 public:
  Substitution(Value& root, Budget& budget) : root_(root), budget_(budget) {}

  Result<void> resolve(Value& value, std::size_t depth) {
    if (depth > depth_max) {
      return fail(Errc::limit_exceeded,
                  fmt::format("{}: values and substitutions form a cycle or are nested more than {} deep",
                              value.origin, depth_max));
    }
    if (value.kind == Kind::reference || value.kind == Kind::optional_reference) return follow(value, depth);
    for (Value& item : value.items) {
      if (auto resolved = resolve(item, depth + 1); !resolved) return resolved;
    }
    std::erase_if(value.items, [](const Value& item) { return item.kind == Kind::undefined; });
    return value.kind == Kind::concatenation || value.kind == Kind::overlay ? combine(value) : Result<void>();
  }

 private:
  static Result<void> combine(Value& value) {
    Value result{.kind = Kind::undefined};
    for (Value& item : value.items) {
      if (result.kind == Kind::undefined) {
        result = std::move(item);
        continue;
      }
      auto combined = (value.kind == Kind::overlay ? merge : concatenate)(result, std::move(item));
      if (!combined) return combined;
    }
    result.name = value.name;
    value = std::move(result);
    return {};
  }

  Result<void> follow(Value& reference, std::size_t depth) {
    Value* target = &root_;
    const std::string path = reference.text;
    for (std::size_t at = 0; target != nullptr && at <= path.size();) {
      const std::size_t end = std::min(path.find('.', at), path.size());
      target = target->member(std::string_view(path).substr(at, end - at));
      at = end + 1;
      if (target == nullptr || (!target->is_pending() && end < path.size())) continue;
      if (auto resolved = resolve(*target, depth + 1); !resolved) return resolved;
    }
    if (target != nullptr && target->kind != Kind::undefined) return copy(*target, reference);
    if (reference.kind == Kind::reference) {
      return fail(Errc::malformed,
                  fmt::format("{}: ${{{}}} names no key; environment variables are not substituted",
                              reference.origin, path));
    }
    reference.kind = Kind::undefined;
    return {};
  }

  Result<void> copy(const Value& target, Value& reference) {
    if (auto paid = pay_for(target, reference.origin); !paid) return paid;
    reference.kind = target.kind;
    reference.text = target.text;
    reference.items = target.items;
    return {};
  }

  Result<void> pay_for(const Value& value, const std::string& origin) {
    Result<void> paid = budget_.spend(1, value.text.size() + value.name.size(), origin);
    for (auto item = value.items.begin(); paid && item != value.items.end(); ++item)
      paid = pay_for(*item, origin);
    return paid;
  }

  Value& root_;
  Budget& budget_;
};

}  // namespace

Result<void> Budget::spend(std::size_t values, std::size_t bytes, const std::string& origin) {
  values_ += values;
  bytes_ += bytes;
  if (values_ > values_max)
    return fail(Errc::limit_exceeded,
                fmt::format("{}: the document has more than {} values", origin, values_max));
  if (bytes_ > megabytes_max * 1024 * 1024)
    return fail(Errc::limit_exceeded,
                fmt::format("{}: the document exceeds the limit of {} MB", origin, megabytes_max));
  return {};
}

Result<void> substitute(Value& root, Budget& budget) {
  return Substitution(root, budget).resolve(root, 0);
}

}  // namespace meshmq::hocon
