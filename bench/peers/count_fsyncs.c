/* Preloaded into a broker: counts its fsyncs in the first eight bytes of the file $FSYNC_COUNTER. */

#define _GNU_SOURCE
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_ullong* counter;

__attribute__((constructor)) static void map_counter(void) {
  const int file = open(getenv("FSYNC_COUNTER"), O_RDWR);
  counter = mmap(NULL, sizeof(*counter), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (counter == MAP_FAILED) abort();
  close(file);
}

int fsync(int file) {
  ++*counter;
  return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  ++*counter;
  return (int)syscall(SYS_fdatasync, file);
}
