meshmq_module(
  NAME http
  LAYER 5
  DEPS base tls
  LIBS Boost::headers OpenSSL::SSL Threads::Threads fmt::fmt
  TEST_HELPERS ../tls/testing/test_authority.cpp)
