#pragma once
// Carries calls from one event loop to another.

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <utility>
#include <vector>

namespace meshmq::sinks {

/// Calls keep their order, and those that are made together wake the other thread once. Thread rule: the loop
/// of `from`.
class ThreadLink {
 public:
  ThreadLink(boost::asio::io_context& from, boost::asio::io_context& to) : from_(from), to_(to) {}

  void post(std::function<void()> call) {
    if (calls_.empty()) boost::asio::post(from_, [this] { flush(); });
    calls_.push_back(std::move(call));
  }

 private:
  void flush() {
    boost::asio::post(to_, [calls = std::exchange(calls_, {})] {
      for (const auto& call : calls) call();
    });
  }

  boost::asio::io_context& from_;
  boost::asio::io_context& to_;
  std::vector<std::function<void()>> calls_;
};

}  // namespace meshmq::sinks
