meshmq_module(
  NAME net
  LAYER 5
  DEPS erldist front node os tls
  LIBS Threads::Threads OpenSSL::SSL
  TEST_HELPERS testing/raw_client.cpp testing/test_node.cpp testing/tls_client.cpp
    ../tls/testing/test_authority.cpp)
