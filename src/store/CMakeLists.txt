find_package(RocksDB REQUIRED)

meshmq_module(
  NAME store
  LAYER 5
  DEPS base node os
  LIBS RocksDB::rocksdb-shared Threads::Threads fmt::fmt)
