#include "store/confirmed.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::store {

namespace {

constexpr const char* file_name = "/CONFIRMED";

std::string content_of(const std::string& path) {
  // A stream iterator would throw on a read error.
  std::ostringstream content;
  content << std::ifstream(path, std::ios::binary).rdbuf();
  return content.str();
}

/// RocksDB creates a manifest each time it opens a database, and names it in CURRENT.
struct Session {
  std::uint64_t id = 0;
  std::string manifest;
};
Session session_of(const std::string& path) {
  std::string name = content_of(path + "/CURRENT");
  const std::uint64_t id = hash_bytes(name);
  while (name.ends_with('\n')) name.pop_back();
  return {id, path + "/" + name};
}

std::string record(std::uint64_t session, std::uint64_t change, std::uint64_t manifest_bytes) {
  std::string out;
  ByteWriter w(out);
  w.u64(session);
  w.u64(change);
  w.u64(manifest_bytes);
  w.u64(hash_bytes(out));
  return out;
}

std::uint64_t size_of(int fd) {
  struct stat status {};
  return ::fstat(fd, &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

}  // namespace

std::string current_manifest(const std::string& path) {
  return content_of(path + "/CURRENT");
}

Confirmed::~Confirmed() {
  close();
}

void Confirmed::close() const {
  if (fd_ >= 0) ::close(fd_);
  if (manifest_ >= 0) ::close(manifest_);
}

std::optional<Confirmed::Found> Confirmed::read(const std::string& path) {
  const std::string content = content_of(path + file_name);
  ByteReader r(content);
  const std::uint64_t id = r.u64();
  const std::uint64_t change = r.u64();
  const std::uint64_t manifest_bytes = r.u64();
  const Session session = session_of(path);
  if (!r.ok() || content != record(id, change, manifest_bytes) || id != session.id) return std::nullopt;
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(session.manifest, error);
  return Found{change, error ? error == std::errc::no_such_file_or_directory : size < manifest_bytes};
}

void Confirmed::repair_torn_current(const std::string& path) {
  const std::string current = content_of(path + "/CURRENT");
  std::error_code error;
  if (current.ends_with('\n') || !std::filesystem::exists(path + "/CURRENT", error)) return;
  std::vector<std::string> manifests;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with("MANIFEST-")) manifests.push_back(name + '\n');
  }
  if (manifests.size() != 1 || !manifests.front().starts_with(current)) return;
  const std::string note = content_of(path + file_name);
  ByteReader r(note);
  (void)r.u64();
  const std::uint64_t change = r.u64();
  if (note == record(hash_bytes(manifests.front()), change, r.u64()))
    std::ofstream(path + "/CURRENT") << manifests.front();
}

void Confirmed::begin(const std::string& path, std::uint64_t change) {
  close();
  const Session session = session_of(path);
  session_ = session.id;
  manifest_ = ::open(session.manifest.c_str(), O_RDONLY | O_CLOEXEC);
  manifest_bytes_ = size_of(manifest_);
  // Creates a new file, because the old one may be hard-linked into a copy.
  ::unlink((path + file_name).c_str());
  fd_ = ::open((path + file_name).c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  note(change);
}

void Confirmed::note(std::uint64_t change) {
  if (fd_ < 0) return;
  const std::string bytes = record(session_, change, manifest_bytes_);
  manifest_bytes_ = size_of(manifest_);
  // If the write fails, the file keeps an earlier sequence number, which is still valid.
  [[maybe_unused]] const ssize_t written = ::pwrite(fd_, bytes.data(), bytes.size(), 0);
}

}  // namespace meshmq::store
