find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME topic
  LAYER 1
  SOURCES delayed_topic.cpp filter.cpp placeholders.cpp rewrite.cpp shared_filter.cpp wildcard_trie.cpp
  TESTS delayed_topic_test.cpp filter_test.cpp rewrite_test.cpp shared_filter_test.cpp topic_table_test.cpp
  DEPS base
  LIBS ${RE2_LIBRARY})
