meshmq_module(
  NAME cluster
  LAYER 2
  SOURCES
    cluster.cpp
    contact.cpp
    discovery.cpp
    forward.cpp
    group_table.cpp
    healing.cpp
    joining.cpp
    link_error.cpp
    links.cpp
    members.cpp
    membership.cpp
    owned_tables.cpp
    replicator.cpp
    route_table.cpp
    shared_sync.cpp
    slot_set_pool.cpp
    verification.cpp
    wire.cpp
  TESTS cluster_harness.cpp cluster_test.cpp contact_test.cpp discovery_test.cpp parts_test.cpp split_test.cpp deleted_rows_test.cpp
  DEPS base topic mqtt)
