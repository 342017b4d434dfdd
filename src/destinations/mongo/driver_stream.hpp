#pragma once
// The node's Stream as one of libmongoc, whose own sockets cannot be broken off and know one name for TLS.

#include <mongoc/mongoc.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "db/driver.hpp"

namespace meshmq::db {

/// What the streams of one client share.
struct MongoTransport {
  Network& network;
  /// The time that one server has to connect and say what it is: a dead one leaves time for others.
  Duration greeting_time{};
  std::string last_error{};  ///< the library has only errno
};

class MongoStream : public mongoc_stream_t {
 public:
  /// Without `stream` the first write fails.
  MongoStream(MongoTransport& transport, std::unique_ptr<Stream> stream)
      : mongoc_stream_t{}, transport_(transport), stream_(std::move(stream)) {
    destroy = failed = [](mongoc_stream_t* self) { delete &of(self); };
    close = flush = [](mongoc_stream_t*) { return 0; };
    check_closed = timed_out = should_retry = [](mongoc_stream_t*) { return false; };
    writev = [](mongoc_stream_t* self, iovec* parts, size_t count, int32_t) {
      return of(self).send({parts, count});
    };
    readv = [](mongoc_stream_t* self, iovec* parts, size_t, size_t bytes_min, int32_t timeout) {
      return of(self).receive({static_cast<char*>(parts->iov_base), parts->iov_len}, bytes_min, timeout);
    };
    poll = first_is_ready;
  }

  /// A mongoc_stream_initiator_t; `shared` is a MongoTransport. It never fails: libmongoc 1.23 would take
  /// its topology's lock a second time, if it dials while it reads another server's greeting.
  static mongoc_stream_t* dial(const mongoc_uri_t*, const mongoc_host_list_t* host, void* shared,
                               bson_error_t*) {
    auto& transport = *static_cast<MongoTransport*>(shared);
    const Server server{host->host, host->port};
    std::unique_ptr<Stream> made;
    const auto attempt = [&](const Server&, const std::string& address) -> Result<void> {
      auto stream = transport.network.dial(server, address);
      if (!stream) return error_of(stream);
      made = std::move(*stream);
      return {};
    };
    const auto done = transport.network.within(transport.greeting_time, [&] {
      return transport.network.first_of({&server, 1}, attempt);
    });
    if (!done) transport.last_error = done.error().message;
    return new MongoStream(transport, std::move(made));
  }

 private:
  static MongoStream& of(mongoc_stream_t* stream) { return *static_cast<MongoStream*>(stream); }

  /// Reading and writing wait by themselves. So servers are greeted one after the other, and a slow
  /// one is not counted into the round trip of another.
  static ssize_t first_is_ready(mongoc_stream_poll_t* streams, size_t count, int32_t /*timeout*/) {
    for (size_t i = 0; i < count; ++i) streams[i].revents = i == 0 ? streams[i].events : 0;
    return 1;
  }

  ssize_t send(std::span<const iovec> parts) {
    if (!stream_) {
      errno = ECONNREFUSED;
      return -1;
    }
    std::string bytes;
    for (const iovec& part : parts) bytes.append(static_cast<const char*>(part.iov_base), part.iov_len);
    return count_or_error(stream_->write(bytes), bytes.size());
  }

  /// The library reads greetings with a timeout of 0.
  ssize_t receive(std::span<char> into, size_t bytes_min, int32_t timeout) {
    size_t filled = 0;
    const auto fill = [&]() -> Result<void> {
      while (filled < std::max<size_t>(bytes_min, 1)) {
        const auto count = stream_->read(into.subspan(filled));
        if (!count) return error_of(count);
        filled += *count;
      }
      return {};
    };
    const auto done = timeout == 0 ? transport_.network.within(transport_.greeting_time, fill) : fill();
    return count_or_error(done, filled);
  }

  ssize_t count_or_error(const Result<void>& done, size_t count) {
    if (done) return static_cast<ssize_t>(count);
    transport_.last_error = done.error().message;
    errno = ECONNRESET;
    return -1;
  }

  MongoTransport& transport_;
  std::unique_ptr<Stream> stream_;
};

}  // namespace meshmq::db
