meshmq_module(
  NAME broker
  LAYER 2
  SOURCES
    channel/access.cpp
    channel/authenticating.cpp
    channel/channel_ack.cpp
    channel/channel_close.cpp
    channel/channel_connect.cpp
    channel/channel_publish.cpp
    channel/channel_subscribe.cpp
    channel/exclusive_subscribing.cpp
    channel/pacing.cpp
    channel/packet_sender.cpp
    channel/presence.cpp
    channel/publish_rules.cpp
    channel/receiving.cpp
    channel/session_life.cpp
    channel/timekeeping.cpp
    channel/timer_wheel.cpp
    contract/flapping.cpp
    contract/frame.cpp
    contract/slow_subscribers.cpp
    delivery/delivery.cpp
    delivery/dispatcher.cpp
    delivery/publish_frames.cpp
    delivery/shared_dispatch.cpp
    delivery/shared_groups.cpp
    delivery/subscription_table.cpp
    observe/observation.cpp
    observe/topic_metrics.cpp
    observe/tracing.cpp
    rules/acl_rule.cpp
    rules/client_acl.cpp
    session/awaiting_rel.cpp
    session/inflight.cpp
    session/outgoing_aliases.cpp
    session/session.cpp
    session/session_registry.cpp
    session/topic_view.cpp
    transfer/session_arriving.cpp
    transfer/session_image.cpp
    transfer/session_transfer.cpp
    broker.cpp
    clients.cpp
    explaining.cpp
  TESTS
    channel/access_test.cpp
    channel/auth_test.cpp
    channel/connect_test.cpp
    channel/exclusive_test.cpp
    channel/extensions_test.cpp
    channel/hostile_test.cpp
    channel/mountpoint_test.cpp
    channel/negotiation_test.cpp
    channel/presence_test.cpp
    channel/publish_test.cpp
    channel/subscribe_test.cpp
    channel/traffic_test.cpp
    channel/will_test.cpp
    contract/zone_history_test.cpp
    delivery/deliver_test.cpp
    delivery/overload_test.cpp
    delivery/shared_groups_test.cpp
    delivery/shared_test.cpp
    observe/observation_test.cpp
    rules/client_acl_test.cpp
    session/message_queue_test.cpp
    session/outgoing_aliases_test.cpp
    session/parts_test.cpp
    session/session_test.cpp
    testing/broker_harness.cpp
    transfer/session_rest_test.cpp
    transfer/session_transfer_test.cpp
    explain_publish_test.cpp
    explaining_test.cpp
    random_test.cpp
    ../mqtt/testing/bad_packet_cases.cpp
    ../mqtt/testing/packet_generator.cpp
    ../mqtt/testing/packet_text.cpp
  DEPS base topic mqtt front)

# Not part of the default build: `ninja broker_benchmark`.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  add_executable(broker_benchmark EXCLUDE_FROM_ALL broker_benchmark.cpp)
  target_link_libraries(broker_benchmark PRIVATE meshmq_broker benchmark::benchmark)
endif()
