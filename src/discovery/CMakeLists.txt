find_library(CARES_LIBRARY cares REQUIRED)

meshmq_module(
  NAME discovery
  LAYER 6
  SOURCES dns.cpp dns_reply.cpp etcd.cpp etcd_v2.cpp etcd_v3.cpp k8s.cpp k8s_objects.cpp mcast.cpp mcast_datagram.cpp
          provider.cpp static_seeds.cpp
  TESTS dns_reply_test.cpp k8s_objects_test.cpp mcast_datagram_test.cpp static_seeds_test.cpp
  DEPS base cluster http sasl
  LIBS meshmq_boost_json Boost::headers Threads::Threads fmt::fmt ${CARES_LIBRARY})
