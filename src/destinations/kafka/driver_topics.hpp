#pragma once
// What Kafka's metadata says about the topics of a producer.

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <map>
#include <set>

#include "db/driver.hpp"

namespace meshmq::db {

/// The library queues a record for a failing topic without an error, and the producer would wait for it
/// instead of writing others. Thread rule: the thread of the Connection.
class KafkaTopics {
 public:
  struct Obstacle {
    Write::State state = Write::State::unavailable;
    std::string error{};
  };

  /// A missing topic may be a client's mistake, so its records do not wait as those of a forbidden one do.
  static Obstacle obstacle_of(const std::string& topic, rd_kafka_resp_err_t code) {
    return {is_missing(code) ? Write::State::failed : Write::State::unavailable,
            "topic " + topic + ": " + rd_kafka_err2str(code)};
  }
  static bool is_missing(rd_kafka_resp_err_t code) {
    return code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART || code == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
  }

  /// Returns whether the topic is new or has been failing.
  bool use(rd_kafka_t* producer, std::string_view name) {
    if (const auto known = topics_.find(name); known != topics_.end()) return known->second.is_failing;
    const std::string text(name);
    topics_[text].handle.reset(rd_kafka_topic_new(producer, text.c_str(), nullptr));
    refresh_at_ = {};
    return true;
  }
  void note_failure(const std::string& name) { topics_[name].is_failing = true; }
  /// Before the producer is destroyed.
  void clear() { topics_.clear(); }

  /// Does nothing if the metadata is recent.
  void refresh(rd_kafka_t* producer, Duration limit) {
    if (std::chrono::steady_clock::now() < refresh_at_) return;
    const rd_kafka_metadata_t* metadata = nullptr;
    const auto code = rd_kafka_metadata(producer, 0, nullptr, &metadata, static_cast<int>(limit.count()));
    refresh_at_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(500);
    for (auto& [name, topic] : topics_) {
      topic.error = RD_KAFKA_RESP_ERR_NO_ERROR;
      topic.leaderless.clear();
    }
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return;
    for (int i = 0; i < metadata->topic_cnt; ++i) read(metadata->topics[i]);
    rd_kafka_metadata_destroy(metadata);
  }

  /// A topic that is being created or elects a leader seems to fail. It has an obstacle only after a
  /// record `has_waited` for it.
  std::optional<Obstacle> obstacle(std::string_view name, std::string_view key, bool has_waited) {
    const auto known = topics_.find(name);
    if (known == topics_.end()) return std::nullopt;
    Topic& topic = known->second;
    const bool has_error = topic.error != RD_KAFKA_RESP_ERR_NO_ERROR;
    if (!has_error && topic.leaderless.empty()) return std::nullopt;
    const bool may_pass =
        !has_error || is_missing(topic.error) || topic.error == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
    if (may_pass && !has_waited && !topic.is_failing) return std::nullopt;
    topic.is_failing = true;
    if (has_error) return obstacle_of(known->first, topic.error);
    if (key.empty()) return std::nullopt;
    const std::int32_t partition =
        rd_kafka_msg_partitioner_murmur2(nullptr, key.data(), key.size(), topic.partitions, nullptr, nullptr);
    if (!topic.leaderless.contains(partition)) return std::nullopt;
    return Obstacle{.error = "topic " + known->first + ": partition " + std::to_string(partition) +
                             " has no leader"};
  }

 private:
  struct Topic {
    Owned<rd_kafka_topic_t, rd_kafka_topic_destroy> handle{};  ///< keeps it in the metadata requests
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::int32_t partitions = 0;
    std::set<std::int32_t> leaderless{};
    bool is_failing = false;
  };

  void read(const rd_kafka_metadata_topic& found) {
    const auto known = topics_.find(found.topic);
    if (known == topics_.end()) return;
    Topic& topic = known->second;
    // The library itself fails the records of an invalid topic.
    if (found.err != RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION) topic.error = found.err;
    topic.partitions = found.partition_cnt;
    for (int i = 0; i < found.partition_cnt; ++i) {
      if (found.partitions[i].leader < 0) topic.leaderless.insert(found.partitions[i].id);
    }
    if (topic.error == RD_KAFKA_RESP_ERR_NO_ERROR && topic.leaderless.empty()) topic.is_failing = false;
  }

  std::map<std::string, Topic, std::less<>> topics_;
  std::chrono::steady_clock::time_point refresh_at_{};
};

}  // namespace meshmq::db
