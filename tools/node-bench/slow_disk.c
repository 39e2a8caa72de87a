// Replaces the system's functions that sync a file. Each sync then takes SYNC_US microseconds and needs no
// disk, so several nodes on one machine behave as if each had a disk of its own. `cargo xtask bench-nodes
// --sync-ms` loads this into the measured programs. It has no effect on etcd, which does not use these functions.
#include <stdlib.h>
#include <time.h>

static int wait_for_disk(void) {
  const char *text = getenv("SYNC_US");
  long micros = text ? atol(text) : 0;
  struct timespec time = {micros / 1000000, micros % 1000000 * 1000};
  return nanosleep(&time, NULL);
}

int fdatasync(int file) {
  (void)file;
  return wait_for_disk();
}

int fsync(int file) {
  (void)file;
  return wait_for_disk();
}
