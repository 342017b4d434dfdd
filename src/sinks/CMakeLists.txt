meshmq_module(
  NAME sinks
  LAYER 6
  DEPS base topic mqtt sasl rule node tls url http db
  LIBS Boost::headers Threads::Threads fmt::fmt)
