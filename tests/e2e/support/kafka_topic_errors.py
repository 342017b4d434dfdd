"""librdkafka's mock cluster. It prints its address, and reads lines `TOPIC ERROR`, where 0 is no error."""

import ctypes
import sys

kafka = ctypes.CDLL("librdkafka.so.1")
kafka.rd_kafka_new.restype = kafka.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
kafka.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
handle = ctypes.c_void_p(kafka.rd_kafka_new(0, None, None, 0))
cluster = ctypes.c_void_p(kafka.rd_kafka_mock_cluster_new(handle, 1))
print(kafka.rd_kafka_mock_cluster_bootstraps(cluster).decode(), flush=True)
for line in sys.stdin.buffer:
    topic, error = line.split()
    kafka.rd_kafka_mock_topic_create(cluster, topic, 1, 1)
    kafka.rd_kafka_mock_topic_set_error(cluster, topic, int(error))
    print("ok", flush=True)
