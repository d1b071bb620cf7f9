/*
 * In a process that loads this library with LD_PRELOAD, reads of a regular file fail with EIO while the file has its
 * sticky bit set. Like a bad block, the bit belongs to all hard links of the file. UnreadableStoreIT compiles it.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_unreadable(int descriptor) {
  struct stat file;
  if (fstat(descriptor, &file) != 0 || !S_ISREG(file.st_mode) || !(file.st_mode & S_ISVTX)) return 0;
  errno = EIO;
  return 1;
}

ssize_t read(int descriptor, void *target, size_t bytes) {
  return is_unreadable(descriptor) ? -1 : syscall(SYS_read, descriptor, target, bytes);
}

ssize_t pread64(int descriptor, void *target, size_t bytes, off64_t offset) {
  return is_unreadable(descriptor) ? -1 : syscall(SYS_pread64, descriptor, target, bytes, offset);
}

ssize_t pread(int descriptor, void *target, size_t bytes, off_t offset) {
  return pread64(descriptor, target, bytes, offset);
}
