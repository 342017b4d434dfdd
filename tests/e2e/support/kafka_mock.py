"""librdkafka's mock cluster. It prints its address, and reads lines `TOPIC LEADER`, where -1 is no leader."""

import ctypes
import sys

kafka = ctypes.CDLL("librdkafka.so.1")
kafka.rd_kafka_new.restype = kafka.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
kafka.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
handle = ctypes.c_void_p(kafka.rd_kafka_new(0, None, None, 0))
cluster = ctypes.c_void_p(kafka.rd_kafka_mock_cluster_new(handle, 1))
print(kafka.rd_kafka_mock_cluster_bootstraps(cluster).decode(), flush=True)
for line in sys.stdin.buffer:
    topic, leader = line.split()
    kafka.rd_kafka_mock_topic_create(cluster, topic, 1, 1)
    print(kafka.rd_kafka_mock_partition_set_leader(cluster, topic, 0, int(leader)), flush=True)
