// bin/meshmq of the portable archive. The node is linked dynamically, against libraries that may be newer than
// the system's, so it runs under the archive's own dynamic linker.
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int fail(const char* what) {
  fprintf(stderr, "meshmq: %s: %s\n", what, strerror(errno));
  return 1;
}

int main(int argc, char** argv) {
  char prefix[PATH_MAX] = {0};
  if (readlink("/proc/self/exe", prefix, sizeof prefix - 1) < 0) return fail("/proc/self/exe");
  for (int level = 0; level < 2; ++level) {
    char* const slash = strrchr(prefix, '/');
    if (slash != NULL) *slash = '\0';
  }
  // The dynamic linker has the node's name, which is the one that ps and pidof see.
  char linker[PATH_MAX + 32];
  char program[PATH_MAX + 32];
  snprintf(linker, sizeof linker, "%s/libexec/meshmq", prefix);
  snprintf(program, sizeof program, "%s/lib/meshmq/meshmq", prefix);
  char** const words = calloc((size_t)argc + 3, sizeof *words);
  if (words == NULL) return fail("calloc");
  words[0] = linker;
  words[1] = program;
  for (int i = 1; i < argc; ++i) words[i + 1] = argv[i];
  execv(linker, words);
  const int status = fail(linker);
  free(words);
  return status;
}
