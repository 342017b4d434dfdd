meshmq_module(
  NAME sinks
  LAYER 6
  DEPS base topic mqtt sasl rule bridge node tls url net http db
  LIBS Boost::headers OpenSSL::SSL Threads::Threads fmt::fmt)
