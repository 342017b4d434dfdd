#pragma once
// For tests: a file system whose reads, writes and syncs fail on demand.

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <memory>
#include <string>
#include <utility>

namespace meshmq::store {

/// Operations are numbered from 1. A failing write stores half of its bytes. Syncs do not reach the disk.
class FaultyDisk final : public rocksdb::FileSystemWrapper {
 public:
  using Status = rocksdb::IOStatus;
  using Options = rocksdb::IOOptions;
  using Debug = rocksdb::IODebugContext;

  FaultyDisk() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}

  std::atomic<int> operations = 0;
  std::atomic<int> first_fault = 0;
  std::atomic<int> second_fault = 0;
  /// All writes fail, except those to table files, so that a recovery gets halfway.
  std::atomic<bool> full = false;

  const char* Name() const override { return "FaultyDisk"; }
  Status NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                         std::unique_ptr<rocksdb::FSWritableFile>* file, Debug* debug) override {
    Status status = target()->NewWritableFile(name, options, file, debug);
    if (status.ok()) *file = std::make_unique<Writable>(std::move(*file), *this, name.ends_with(".sst"));
    return status;
  }
  Status NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSSequentialFile>* file, Debug* debug) override {
    Status status = target()->NewSequentialFile(name, options, file, debug);
    if (status.ok()) *file = std::make_unique<Sequential>(std::move(*file), *this);
    return status;
  }
  Status NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                             std::unique_ptr<rocksdb::FSRandomAccessFile>* file, Debug* debug) override {
    Status status = target()->NewRandomAccessFile(name, options, file, debug);
    if (status.ok()) *file = std::make_unique<RandomAccess>(std::move(*file), *this);
    return status;
  }

 private:
  Status next() {
    const int number = ++operations;
    return number == first_fault || number == second_fault ? Status::IOError("injected fault") : Status::OK();
  }

  struct Writable final : rocksdb::FSWritableFileOwnerWrapper {
    Writable(std::unique_ptr<rocksdb::FSWritableFile> file, FaultyDisk& owner, bool table)
        : FSWritableFileOwnerWrapper(std::move(file)), disk(owner), is_table(table) {}
    using FSWritableFileOwnerWrapper::Append;
    Status Append(const rocksdb::Slice& data, const Options& options, Debug* debug) override {
      Status status = disk.full && !is_table ? Status::NoSpace("injected fault") : disk.next();
      if (status.ok()) return target()->Append(data, options, debug);
      target()->Append({data.data(), data.size() / 2}, options, debug).PermitUncheckedError();
      return status;
    }
    Status Sync(const Options&, Debug*) override { return disk.next(); }
    Status Fsync(const Options&, Debug*) override { return disk.next(); }
    void PrepareWrite(std::size_t, std::size_t, const Options&, Debug*) override {}

    FaultyDisk& disk;
    bool is_table;
  };

  struct Sequential final : rocksdb::FSSequentialFileOwnerWrapper {
    Sequential(std::unique_ptr<rocksdb::FSSequentialFile> file, FaultyDisk& owner)
        : FSSequentialFileOwnerWrapper(std::move(file)), disk(owner) {}
    Status Read(std::size_t size, const Options& options, rocksdb::Slice* result, char* scratch,
                Debug* debug) override {
      const Status status = disk.next();
      return status.ok() ? target()->Read(size, options, result, scratch, debug) : status;
    }

    FaultyDisk& disk;
  };

  struct RandomAccess final : rocksdb::FSRandomAccessFileOwnerWrapper {
    RandomAccess(std::unique_ptr<rocksdb::FSRandomAccessFile> file, FaultyDisk& owner)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), disk(owner) {}
    Status Read(std::uint64_t offset, std::size_t size, const Options& options, rocksdb::Slice* result,
                char* scratch, Debug* debug) const override {
      const Status status = disk.next();
      return status.ok() ? target()->Read(offset, size, options, result, scratch, debug) : status;
    }

    FaultyDisk& disk;
  };
};

}  // namespace meshmq::store
