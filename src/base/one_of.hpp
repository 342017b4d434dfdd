#pragma once
// A variant for dozens of alternatives.

#include <algorithm>
#include <cstddef>
#include <new>
#include <tuple>
#include <type_traits>
#include <utility>

#include "base/assert.hpp"

namespace meshmq {

/// The special member functions of one alternative.
struct AlternativeOps {
  void (*move)(void* to, void* from) noexcept;
  void (*copy)(void* to, const void* from);
  void (*destroy)(void* value) noexcept;
};

template <class T>
struct Alternative {
  static void move(void* to, void* from) noexcept { ::new (to) T(static_cast<T&&>(*static_cast<T*>(from))); }
  static void copy([[maybe_unused]] void* to, [[maybe_unused]] const void* from) {
    if constexpr (std::is_copy_constructible_v<T>) ::new (to) T(*static_cast<const T*>(from));
  }
  static void destroy(void* value) noexcept { static_cast<T*>(value)->~T(); }
  template <class Visitor>
  static auto call(Visitor& visitor, void* value) {
    return visitor(*static_cast<T*>(value));
  }
  static constexpr AlternativeOps ops{move, copy, destroy};
};

/// std::variant instantiates a quadratic number of functions wherever one is moved or destroyed: with 58
/// alternatives, a quarter of all functions of a unit. Here a unit compiles only the alternatives that it
/// constructs. Use it with the unqualified get(), get_if() and holds_alternative().
template <class... Ts>
class OneOf {
 public:
  static constexpr std::size_t alternatives = sizeof...(Ts);
  template <std::size_t I>
  using At = std::tuple_element_t<I, std::tuple<Ts...>>;
  /// `alternatives` for any other type.
  template <class T>
  static constexpr std::size_t index_of() {
    std::size_t position = 0;
    (void)(... || (std::is_same_v<T, Ts> || (++position, false)));
    return position;
  }

  OneOf() : OneOf(At<0>{}) {}
  template <class Value, class T = std::remove_cvref_t<Value>, std::size_t Index = index_of<T>(),
            class = std::enable_if_t<(Index < alternatives)>>
  OneOf(Value&& value) : ops_(&Alternative<T>::ops), index_(Index) {
    ::new (static_cast<void*>(storage_)) T(static_cast<Value&&>(value));
  }
  OneOf(OneOf&& other) noexcept : ops_(other.ops_), index_(other.index_) {
    ops_->move(storage_, other.storage_);
  }
  OneOf(const OneOf& other) : ops_(other.ops_), index_(other.index_) {
    static_assert((std::is_copy_constructible_v<Ts> && ...));
    ops_->copy(storage_, other.storage_);
  }
  OneOf& operator=(OneOf other) noexcept {
    ops_->destroy(storage_);
    ops_ = other.ops_;
    index_ = other.index_;
    ops_->move(storage_, other.storage_);
    return *this;
  }
  ~OneOf() { ops_->destroy(storage_); }

  std::size_t index() const { return index_; }
  template <class Visitor>
  auto visit(Visitor visitor) {
    static constexpr decltype(&Alternative<At<0>>::template call<Visitor>) calls[] = {
        &Alternative<Ts>::template call<Visitor>...};
    return calls[index_](visitor, storage_);
  }
  template <class Visitor>
  auto visit(Visitor visitor) const {
    return const_cast<OneOf*>(this)->visit([&](const auto& value) { return visitor(value); });
  }

  template <class T>
  friend bool holds_alternative(const OneOf& one) {
    constexpr std::size_t wanted = index_of<T>();
    static_assert(wanted < alternatives);
    return one.index_ == wanted;
  }
  template <class T>
  friend T* get_if(OneOf* one) {
    return holds_alternative<T>(*one) ? std::launder(reinterpret_cast<T*>(one->storage_)) : nullptr;
  }
  template <class T>
  friend const T* get_if(const OneOf* one) {
    return get_if<T>(const_cast<OneOf*>(one));
  }
  template <class T>
  friend const T& get(const OneOf& one) {
    MESHMQ_ASSERT(holds_alternative<T>(one), "it holds another alternative");
    return *get_if<T>(&one);
  }

 private:
  alignas(std::max({alignof(Ts)...})) unsigned char storage_[std::max({sizeof(Ts)...})];
  const AlternativeOps* ops_;
  std::size_t index_;
};

}  // namespace meshmq
