meshmq_module(
  NAME net
  LAYER 5
  SOURCES
    connection/connection_io.cpp
    connection/connection_stage.cpp
    connection/connection_table.cpp
    connection/listener_ledger.cpp
    connection/output_queue.cpp
    io/clock.cpp
    io/control_mailbox.cpp
    io/socket_address.cpp
    listeners/acceptor.cpp
    listeners/listen_socket.cpp
    listeners/listener.cpp
    loop/link_table.cpp
    loop/worker_loop.cpp
    loop/worker_thread.cpp
    routes/route_table.cpp
    stages/proxy_stage.cpp
    stages/stage_pair.cpp
    stages/ws_stage.cpp
    tls/dist_tls.cpp
    tls/dist_tls_file.cpp
    tls/tls_listener.cpp
    tls/tls_stage.cpp
  TESTS
    connection/connection_stage_test.cpp
    connection/connection_test.cpp
    connection/output_queue_test.cpp
    io/mailbox_test.cpp
    listeners/listener_test.cpp
    loop/worker_thread_test.cpp
    routes/route_table_test.cpp
    stages/ws_stage_test.cpp
    testing/raw_client.cpp
    testing/test_node.cpp
    testing/tls_client.cpp
    ../tls/testing/test_authority.cpp
    tls/dist_tls_test.cpp
    tls/tls_listener_test.cpp
  DEPS erldist front node tls
  LIBS Threads::Threads OpenSSL::SSL)
