// The counters of a worker, in the order in which they are listed. Names are those of EMQ X 4.3.
//
//   MESHMQ_COUNTER(member, name, help)        declares a member of broker::Metrics
//   MESHMQ_COUNTER_ALIAS(member, name, help)  lists the member of another row under a second name
//
// The file that includes this one defines both macros.

MESHMQ_COUNTER(bytes_received, "bytes.received", "Bytes of MQTT packets received from clients")
MESHMQ_COUNTER(bytes_sent, "bytes.sent", "Bytes of MQTT packets sent to clients")
MESHMQ_COUNTER(client_acl_allow, "client.acl.allow", "ACL checks that allowed a publish or subscribe")
MESHMQ_COUNTER(client_acl_cache_hit, "client.acl.cache_hit",
               "Topics found in a client's cache of auth.http.acl_req results")
MESHMQ_COUNTER(client_acl_cache_miss, "client.acl.cache_miss",
               "Topics not found in a client's cache of auth.http.acl_req results")
MESHMQ_COUNTER(client_acl_deny, "client.acl.deny", "ACL checks that denied a publish or subscribe")
MESHMQ_COUNTER(client_acl_nomatch_allow, "client.acl.nomatch.allow",
               "ACL checks that no rule matched and that were allowed")
MESHMQ_COUNTER(client_acl_nomatch_deny, "client.acl.nomatch.deny",
               "ACL checks that no rule matched and that were denied")
MESHMQ_COUNTER(client_acl_superuser, "client.acl.superuser",
               "ACL checks that were allowed because the client is a superuser")
MESHMQ_COUNTER(client_auth_anonymous, "client.auth.anonymous", "Clients accepted as anonymous")
MESHMQ_COUNTER(client_auth_banned, "client.auth.banned", "Clients refused because of a ban")
MESHMQ_COUNTER(client_auth_failure, "client.auth.failure", "Clients whose authentication failed")
MESHMQ_COUNTER(client_auth_success, "client.auth.success", "Clients that authenticated successfully")
MESHMQ_COUNTER(client_authenticate, "client.authenticate", "Authentication attempts")
MESHMQ_COUNTER(client_check_acl, "client.check_acl", "ACL checks performed")
MESHMQ_COUNTER_ALIAS(packets_connack_sent, "client.connack", "CONNACK packets sent")
MESHMQ_COUNTER_ALIAS(packets_connect_received, "client.connect", "CONNECT packets received")
MESHMQ_COUNTER(client_connected, "client.connected", "Clients that connected successfully")
MESHMQ_COUNTER(client_disconnected, "client.disconnected",
               "Connected clients that disconnected, for any reason")
// See ConnectionLog.
MESHMQ_COUNTER(client_history_displaced, "client.history.displaced",
               "Records of ended connections that newer ones have overwritten")
MESHMQ_COUNTER_ALIAS(packets_subscribe_received, "client.subscribe", "SUBSCRIBE packets received")
MESHMQ_COUNTER(client_too_slow, "client.too_slow",
               "Slow subscribers disconnected after holding up publishers for slow_client_wait")
MESHMQ_COUNTER_ALIAS(packets_unsubscribe_received, "client.unsubscribe", "UNSUBSCRIBE packets received")
MESHMQ_COUNTER(delivery_dropped, "delivery.dropped",
               "Deliveries to a subscriber that were dropped, for any reason")
MESHMQ_COUNTER(delivery_dropped_expired, "delivery.dropped.expired",
               "Deliveries dropped because the message expired in the queue")
MESHMQ_COUNTER(delivery_dropped_no_local, "delivery.dropped.no_local",
               "Deliveries skipped because of the No Local option")
MESHMQ_COUNTER(delivery_dropped_qos0_msg, "delivery.dropped.qos0_msg",
               "QoS 0 deliveries dropped for slow clients, or by mqueue_store_qos0")
MESHMQ_COUNTER(delivery_dropped_queue_full, "delivery.dropped.queue_full",
               "Deliveries dropped because the session's queue was full")
MESHMQ_COUNTER(delivery_dropped_too_large, "delivery.dropped.too_large",
               "Deliveries dropped because they exceeded the client's Maximum Packet Size")
MESHMQ_COUNTER(memory_refused, "memory.refused",
               "Connections, subscriptions and publishes rejected above node.memory_mark")
MESHMQ_COUNTER(session_store_refused, "session_store.refused",
               "Publishes rejected because the session store was full")
MESHMQ_COUNTER(messages_acked, "messages.acked", "QoS 1 and 2 deliveries acknowledged by subscribers")
MESHMQ_COUNTER(messages_delayed, "messages.delayed", "Messages accepted for delayed publishing")
MESHMQ_COUNTER(messages_delivered, "messages.delivered",
               "Messages delivered to subscribers, counted once per subscriber")
MESHMQ_COUNTER(messages_dropped, "messages.dropped",
               "Published messages dropped before they reached any session")
MESHMQ_COUNTER(messages_dropped_expired, "messages.dropped.expired",
               "Published messages that expired before they were routed")
MESHMQ_COUNTER(messages_dropped_no_subscribers, "messages.dropped.no_subscribers",
               "Published messages that matched no subscription")
MESHMQ_COUNTER(messages_evicted_acknowledged, "messages.evicted.acknowledged",
               "Acknowledged QoS 1 and 2 messages evicted from a full session queue")
MESHMQ_COUNTER(messages_forward, "messages.forward",
               "Messages forwarded to other nodes, counted once per node")
MESHMQ_COUNTER(messages_forward_dropped, "messages.forward.dropped",
               "Copies of messages dropped between nodes")
MESHMQ_COUNTER(messages_forward_received, "messages.forward.received",
               "Forwarded messages received from other nodes")
MESHMQ_COUNTER(messages_publish, "messages.publish", "Messages accepted for routing")
MESHMQ_COUNTER(messages_qos0_received, "messages.qos0.received", "QoS 0 messages received from clients")
MESHMQ_COUNTER(messages_qos0_sent, "messages.qos0.sent", "QoS 0 messages sent to clients")
MESHMQ_COUNTER(messages_qos1_received, "messages.qos1.received", "QoS 1 messages received from clients")
MESHMQ_COUNTER(messages_qos1_sent, "messages.qos1.sent", "QoS 1 messages sent to clients")
MESHMQ_COUNTER(messages_qos2_received, "messages.qos2.received", "QoS 2 messages received from clients")
MESHMQ_COUNTER(messages_qos2_sent, "messages.qos2.sent", "QoS 2 messages sent to clients")
MESHMQ_COUNTER(messages_received, "messages.received", "Messages received from clients")
MESHMQ_COUNTER(messages_retained, "messages.retained",
               "Messages published with the retain flag and a payload")
MESHMQ_COUNTER(messages_sent, "messages.sent", "Messages sent to clients")
MESHMQ_COUNTER(packets_auth_received, "packets.auth.received", "AUTH packets received")
MESHMQ_COUNTER(packets_auth_sent, "packets.auth.sent", "AUTH packets sent")
MESHMQ_COUNTER(packets_connack_auth_error, "packets.connack.auth_error",
               "CONNACK packets that refused a client for failed authentication")
MESHMQ_COUNTER(packets_connack_error, "packets.connack.error",
               "CONNACK packets that refused a client, for any reason")
MESHMQ_COUNTER(packets_connack_sent, "packets.connack.sent", "CONNACK packets sent")
MESHMQ_COUNTER(packets_connect_received, "packets.connect.received", "CONNECT packets received")
MESHMQ_COUNTER(packets_disconnect_received, "packets.disconnect.received", "DISCONNECT packets received")
MESHMQ_COUNTER(packets_disconnect_sent, "packets.disconnect.sent", "DISCONNECT packets sent")
MESHMQ_COUNTER(packets_pingreq_received, "packets.pingreq.received", "PINGREQ packets received")
MESHMQ_COUNTER(packets_pingresp_sent, "packets.pingresp.sent", "PINGRESP packets sent")
MESHMQ_COUNTER(packets_puback_inuse, "packets.puback.inuse",
               "PUBACK packets that did not match the state of their packet ID")
MESHMQ_COUNTER(packets_puback_missed, "packets.puback.missed", "PUBACK packets with an unknown packet ID")
MESHMQ_COUNTER(packets_puback_received, "packets.puback.received", "PUBACK packets received")
MESHMQ_COUNTER(packets_puback_sent, "packets.puback.sent", "PUBACK packets sent")
MESHMQ_COUNTER(packets_pubcomp_inuse, "packets.pubcomp.inuse",
               "PUBCOMP packets that did not match the state of their packet ID")
MESHMQ_COUNTER(packets_pubcomp_missed, "packets.pubcomp.missed", "PUBCOMP packets with an unknown packet ID")
MESHMQ_COUNTER(packets_pubcomp_received, "packets.pubcomp.received", "PUBCOMP packets received")
MESHMQ_COUNTER(packets_pubcomp_sent, "packets.pubcomp.sent", "PUBCOMP packets sent")
MESHMQ_COUNTER(packets_publish_auth_error, "packets.publish.auth_error", "PUBLISH packets denied by the ACL")
MESHMQ_COUNTER(packets_publish_dropped, "packets.publish.dropped",
               "PUBLISH packets dropped because a limit was reached")
MESHMQ_COUNTER(packets_publish_error, "packets.publish.error", "PUBLISH packets that were rejected")
MESHMQ_COUNTER(packets_publish_inuse, "packets.publish.inuse",
               "QoS 2 PUBLISH packets whose packet ID was in use by another message")
MESHMQ_COUNTER(packets_publish_received, "packets.publish.received", "PUBLISH packets received")
MESHMQ_COUNTER(packets_publish_sent, "packets.publish.sent", "PUBLISH packets sent")
MESHMQ_COUNTER(packets_pubrec_inuse, "packets.pubrec.inuse",
               "PUBREC packets that did not match the state of their packet ID")
MESHMQ_COUNTER(packets_pubrec_missed, "packets.pubrec.missed", "PUBREC packets with an unknown packet ID")
MESHMQ_COUNTER(packets_pubrec_received, "packets.pubrec.received", "PUBREC packets received")
MESHMQ_COUNTER(packets_pubrec_sent, "packets.pubrec.sent", "PUBREC packets sent")
MESHMQ_COUNTER(packets_pubrel_missed, "packets.pubrel.missed", "PUBREL packets with an unknown packet ID")
MESHMQ_COUNTER(packets_pubrel_received, "packets.pubrel.received", "PUBREL packets received")
MESHMQ_COUNTER(packets_pubrel_sent, "packets.pubrel.sent", "PUBREL packets sent")
MESHMQ_COUNTER(packets_received, "packets.received", "MQTT packets received from clients")
MESHMQ_COUNTER(packets_sent, "packets.sent", "MQTT packets sent to clients")
MESHMQ_COUNTER(packets_suback_sent, "packets.suback.sent", "SUBACK packets sent")
MESHMQ_COUNTER(packets_subscribe_auth_error, "packets.subscribe.auth_error",
               "Subscriptions denied by the ACL")
MESHMQ_COUNTER(packets_subscribe_error, "packets.subscribe.error", "Subscriptions that were rejected")
MESHMQ_COUNTER(packets_subscribe_received, "packets.subscribe.received", "SUBSCRIBE packets received")
MESHMQ_COUNTER(packets_unsuback_sent, "packets.unsuback.sent", "UNSUBACK packets sent")
MESHMQ_COUNTER(packets_unsubscribe_error, "packets.unsubscribe.error", "Unsubscribe requests that failed")
MESHMQ_COUNTER(packets_unsubscribe_received, "packets.unsubscribe.received", "UNSUBSCRIBE packets received")
MESHMQ_COUNTER(quota_conn_messages_routing, "quota.conn_messages_routing",
               "Times that a client was throttled or rejected by quota.conn_messages_routing")
MESHMQ_COUNTER(quota_overall_messages_routing, "quota.overall_messages_routing",
               "Times that a client was throttled or rejected by quota.overall_messages_routing")
MESHMQ_COUNTER(rate_limit_conn_bytes_in, "rate_limit.conn_bytes_in",
               "Times that a client was throttled by rate_limit.conn_bytes_in")
MESHMQ_COUNTER(rate_limit_conn_messages_in, "rate_limit.conn_messages_in",
               "Times that a client was throttled by rate_limit.conn_messages_in")
MESHMQ_COUNTER(rate_limit_inflated_bytes, "rate_limit.inflated_bytes",
               "Times that a client was paused because rules decompressed its messages at an extreme ratio")
// See node::ReplayBackpressure.
MESHMQ_COUNTER(replays_deferred, "replays.deferred",
               "Replays of buffered messages that waited for a congested link to another node")
MESHMQ_COUNTER(session_created, "session.created", "Sessions created")
MESHMQ_COUNTER(session_discarded, "session.discarded", "Sessions discarded, for example by a clean start")
// See DedupLimits.
MESHMQ_COUNTER(session_dedup_overflow, "session.dedup.overflow",
               "Records of received messages that sessions dropped early, at a size limit")
// See SharedMessages::messages_max.
MESHMQ_COUNTER(session_store_unshared, "session_store.unshared",
               "Messages read from disk while a worker's table of shared ones was full")
// See PacedJobs::patience.
MESHMQ_COUNTER(session_jobs_overdue, "session.jobs.overdue",
               "Times that long work on sessions stopped waiting for the cluster and the disk")
// See ArrivalBuffer::buffered_max.
MESHMQ_COUNTER(session_order_overflow, "session.order.overflow",
               "Times that messages held back to preserve their order reached a size limit")
MESHMQ_COUNTER(session_resumed, "session.resumed", "Sessions resumed by a reconnecting client")
MESHMQ_COUNTER(session_takeovered, "session.takeovered", "Sessions taken over by another connection or node")
MESHMQ_COUNTER(session_terminated, "session.terminated", "Sessions that ended at disconnect or expired")
MESHMQ_COUNTER(subscriptions_suspended, "subscriptions.suspended",
               "Subscriptions suspended because the ACL denied them")
MESHMQ_COUNTER(subscriptions_resumed, "subscriptions.resumed",
               "Suspended subscriptions that the ACL allowed again")
MESHMQ_COUNTER(subscriptions_exclusive_lost, "subscriptions.exclusive.lost",
               "Exclusive subscriptions revoked because another client held them first")

#undef MESHMQ_COUNTER
#undef MESHMQ_COUNTER_ALIAS
