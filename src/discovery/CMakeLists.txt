find_library(CARES_LIBRARY cares REQUIRED)

meshmq_module(
  NAME discovery
  LAYER 6
  DEPS base cluster http sasl
  LIBS meshmq_boost_json Boost::headers Threads::Threads fmt::fmt ${CARES_LIBRARY})
