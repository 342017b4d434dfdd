meshmq_module(
  NAME http
  LAYER 5
  SOURCES answer.cpp client.cpp connection.cpp files.cpp server.cpp stream.cpp url.cpp
  TESTS ../tls/testing/test_authority.cpp client_test.cpp files_test.cpp server_test.cpp url_test.cpp web_socket_test.cpp
  DEPS base tls
  LIBS Boost::headers OpenSSL::SSL Threads::Threads fmt::fmt)
