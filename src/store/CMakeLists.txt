find_package(RocksDB REQUIRED)

meshmq_module(
  NAME store
  LAYER 4
  SOURCES commit_thread.cpp confirmed.cpp database.cpp disk_reserve.cpp repair.cpp rocks.cpp
  TESTS database_test.cpp disk_reserve_test.cpp repair_test.cpp commit_thread_test.cpp
  DEPS base node
  LIBS RocksDB::rocksdb-shared Threads::Threads fmt::fmt)
