/*
 * Emulates a slower disk and network in a process that loads it with LD_PRELOAD. Delays.java compiles it, and defines
 * FLUSH_NANOS and ONE_WAY_NANOS.
 *
 * A flush returns no sooner than FLUSH_NANOS after its call. A write to a TCP socket returns at once, and a thread of
 * this library sends its bytes ONE_WAY_NANOS later. The queue has no bound, which suits loads in a closed loop.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L

struct message {
  STAILQ_ENTRY(message) link;
  struct itimerspec arrival;
  int socket; /* A duplicate, which keeps the connection open if the program closes it meanwhile. */
  size_t size;
  char data[];
};

static STAILQ_HEAD(, message) in_flight;
static pthread_mutex_t guard = PTHREAD_MUTEX_INITIALIZER;
static int next_arrival; /* A timer, which is set whenever the queue has a new first message. */
static pid_t owner;      /* The process whose thread serves the queue. A forked child needs its own. */

static struct timespec after(long nanos) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  nanos += time.tv_nsec;
  return (struct timespec){time.tv_sec + nanos / SECOND, nanos % SECOND};
}

static int flush(long call, int file) {
  struct timespec end = after(FLUSH_NANOS);
  if (syscall(call, file) != 0) {
    return -1;
  }
  prctl(PR_SET_TIMERSLACK, 1); /* By default, Linux lets a sleep take 50 microseconds longer. */
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {
  }
  return 0;
}

int fsync(int file) {
  return flush(SYS_fsync, file);
}

int fdatasync(int file) {
  return flush(SYS_fdatasync, file);
}

/* Gives up on a broken connection, of which the program learns when it reads. */
static void transmit(const struct message *message) {
  struct pollfd room = {.fd = message->socket, .events = POLLOUT};
  size_t done = 0;
  while (done < message->size) {
    ssize_t sent = sendto(message->socket, message->data + done, message->size - done, MSG_NOSIGNAL, NULL, 0);
    if (sent >= 0) {
      done += sent;
    } else if (errno != EAGAIN || poll(&room, 1, -1) < 0) {
      return;
    }
  }
}

static void set_timer(void) {
  if (!STAILQ_EMPTY(&in_flight)) {
    timerfd_settime(next_arrival, TFD_TIMER_ABSTIME, &STAILQ_FIRST(&in_flight)->arrival, NULL);
  }
}

static void *serve_queue(void *unused) {
  pthread_setname_np(pthread_self(), "emulated-link"); /* ThreadCounters leaves this thread out. */
  uint64_t expirations;
  while (read(next_arrival, &expirations, sizeof expirations) > 0) {
    pthread_mutex_lock(&guard);
    struct message *first = STAILQ_FIRST(&in_flight);
    STAILQ_REMOVE_HEAD(&in_flight, link);
    set_timer();
    pthread_mutex_unlock(&guard);
    transmit(first);
    close(first->socket);
    free(first);
  }
  abort();
}

/* The thread blocks all signals, because PostgreSQL expects them on its only thread. */
static void start_thread(void) {
  pthread_t thread;
  pthread_attr_t attributes;
  sigset_t blocked;
  sigfillset(&blocked);
  pthread_attr_init(&attributes);
  pthread_attr_setsigmask_np(&attributes, &blocked);
  STAILQ_INIT(&in_flight);
  owner = getpid();
  next_arrival = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  if (next_arrival < 0 || pthread_create(&thread, &attributes, serve_queue, NULL) != 0) {
    abort();
  }
  pthread_attr_destroy(&attributes);
}

static ssize_t enqueue(int socket, const struct iovec *buffers, int count) {
  size_t size = 0;
  for (int i = 0; i < count; i++) {
    size += buffers[i].iov_len;
  }
  struct message *message = malloc(sizeof(struct message) + size);
  if (message == NULL || (message->socket = fcntl(socket, F_DUPFD_CLOEXEC, 0)) < 0) {
    free(message);
    return -1;
  }
  message->arrival = (struct itimerspec){.it_value = after(ONE_WAY_NANOS)};
  message->size = size;
  char *end = message->data;
  for (int i = 0; i < count; i++) {
    end = mempcpy(end, buffers[i].iov_base, buffers[i].iov_len);
  }
  pthread_mutex_lock(&guard);
  if (owner != getpid()) {
    start_thread();
  }
  STAILQ_INSERT_TAIL(&in_flight, message, link);
  if (STAILQ_FIRST(&in_flight) == message) {
    set_timer();
  }
  pthread_mutex_unlock(&guard);
  return size;
}

static bool is_delayed(int file) {
  int saved = errno;
  int protocol = 0;
  if (ONE_WAY_NANOS > 0) {
    getsockopt(file, SOL_SOCKET, SO_PROTOCOL, &protocol, &(socklen_t){sizeof protocol});
  }
  errno = saved;
  return protocol == IPPROTO_TCP;
}

ssize_t writev(int file, const struct iovec *buffers, int count) {
  return is_delayed(file) ? enqueue(file, buffers, count) : syscall(SYS_writev, file, buffers, count);
}

ssize_t write(int file, const void *data, size_t size) {
  struct iovec buffer = {(void *)data, size};
  return is_delayed(file) ? enqueue(file, &buffer, 1) : syscall(SYS_write, file, data, size);
}

ssize_t send(int socket, const void *data, size_t size, int flags) {
  struct iovec buffer = {(void *)data, size};
  return is_delayed(socket) ? enqueue(socket, &buffer, 1) : sendto(socket, data, size, flags, NULL, 0);
}
