find_library(CARES_LIBRARY cares REQUIRED)

meshmq_module(
  NAME discovery
  LAYER 6
  DEPS base cluster http sasl
  LIBS meshmq_boost_json Boost::headers Threads::Threads fmt::fmt ${CARES_LIBRARY})
# c-ares 1.28 deprecates ares_query() and ares_getsock(); Debian 12 has 1.18, without the successor of the first.
target_compile_definitions(meshmq_discovery PRIVATE CARES_NO_DEPRECATED)
