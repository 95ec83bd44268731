/*
 * Moves a process's wall clock and fills its disk. Load it with LD_PRELOAD.
 * MACHINE_STATE names a file that holds a struct machine. MACHINE_DISK names the folder that can be full.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

struct machine {
  int64_t seconds_ahead;
  int64_t disk_is_full;
};

static const struct machine unchanged;
static const volatile struct machine *machine = &unchanged;
static char disk[PATH_MAX];

/* Declares `original`, the C library's function of that name. */
#define FIND_ORIGINAL(name)          \
  static __typeof__(name) *original; \
  if (!original) original = dlsym(RTLD_NEXT, #name)

__attribute__((constructor)) static void attach(void) {
  int file = open(getenv("MACHINE_STATE"), O_RDONLY);
  machine = mmap(NULL, sizeof *machine, PROT_READ, MAP_SHARED, file, 0);
  if (machine == MAP_FAILED) abort();
  close(file);
  snprintf(disk, sizeof disk, "%s/", getenv("MACHINE_DISK"));
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  FIND_ORIGINAL(clock_gettime);
  int status = original(clock, now);
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += machine->seconds_ahead;
  return status;
}

int gettimeofday(struct timeval *now, void *zone) {
  FIND_ORIGINAL(gettimeofday);
  int status = original(now, zone);
  now->tv_sec += machine->seconds_ahead;
  return status;
}

time_t time(time_t *copy) {
  FIND_ORIGINAL(time);
  time_t now = original(NULL) + machine->seconds_ahead;
  if (copy) *copy = now;
  return now;
}

/* Overwriting fails too, as it does on a copy-on-write file system. */
static int has_no_space(int file) {
  if (!machine->disk_is_full) return 0;
  char link[32];
  char path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, disk, strlen(disk)) != 0) return 0;
  errno = ENOSPC;
  return 1;
}

ssize_t write(int file, const void *bytes, size_t count) {
  FIND_ORIGINAL(write);
  return has_no_space(file) ? -1 : original(file, bytes, count);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
  FIND_ORIGINAL(pwrite);
  return has_no_space(file) ? -1 : original(file, bytes, count, offset);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t offset) {
  FIND_ORIGINAL(pwrite64);
  return has_no_space(file) ? -1 : original(file, bytes, count, offset);
}

ssize_t pwritev(int file, const struct iovec *parts, int count, off_t offset) {
  FIND_ORIGINAL(pwritev);
  return has_no_space(file) ? -1 : original(file, parts, count, offset);
}
