meshmq_module(
  NAME http
  LAYER 5
  DEPS base os tls url
  LIBS Boost::headers CURL::libcurl OpenSSL::SSL Threads::Threads fmt::fmt
  TEST_HELPERS ../tls/testing/test_authority.cpp)
