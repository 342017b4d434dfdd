find_package(RocksDB REQUIRED)

meshmq_module(
  NAME store
  LAYER 4
  DEPS base node
  LIBS RocksDB::rocksdb-shared Threads::Threads fmt::fmt)
