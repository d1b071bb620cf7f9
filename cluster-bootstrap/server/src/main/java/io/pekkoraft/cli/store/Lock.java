package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Download;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.RequestFailedException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A lock of the group, for an owner that exists only in this process.
 *
 * <p>The time to live counts from when a request was sent. It is divided into tenths: the lock is
 * renewed after two, the work has to stop after seven, and must have stopped after nine. The last
 * tenth allows for clocks that run at different speeds.
 */
final class Lock {
  /** A node lets a request wait for no more than a few seconds. */
  private static final Duration WAIT_PER_REQUEST = Duration.ofSeconds(3);

  /** The place outlasts a request, and also a change to another node after a timeout. */
  private static final Duration PLACE_IN_QUEUE = Duration.ofSeconds(15);

  /** After this long an outage is reported, and a new request is made. */
  private static final Duration OUTAGE = Duration.ofSeconds(10);

  private static final Duration RELEASE_WITHIN = Duration.ofSeconds(5);

  private final Store store;
  private final String target;
  private final Duration timeToLive;
  private final int permits;
  private boolean mayBeQueued;
  private volatile long token;
  private volatile Deadline renewedAt = Deadline.in(Duration.ZERO);
  private volatile String loss = "";

  Lock(Store store, String name, Duration timeToLive, int permits) {
    String owner = "raft-" + ProcessHandle.current().pid() + "-" + UUID.randomUUID();
    this.store = store;
    this.target = "/locks/" + NodeClient.encoded(name) + "?owner=" + owner;
    this.timeToLive = timeToLive;
    this.permits = permits;
  }

  /** Returns a duration as the HTTP routes take it, with nine digits at most. */
  static String parameter(Duration duration) {
    return duration.toDays() < 10
        ? duration.toMillis() + "ms"
        : duration.toDays() < 10_000 ? duration.toSeconds() + "s" : duration.toMinutes() + "m";
  }

  /**
   * Waits for the lock, and returns its fencing token.
   *
   * @param waiting is told who has the lock meanwhile, or why no node can serve
   * @throws RequestFailedException if it is not granted by the deadline, or is refused for good
   */
  long acquire(Deadline deadline, Consumer<String> waiting) {
    while (true) {
      try {
        askKeepingPlace(deadline);
        // An unknown part of the time to live has passed in the queue.
        token = renew(Deadline.in(tenths(7)));
        return token;
      } catch (RequestFailedException failed) {
        // An older node rejects the retry of a request that has left the queue meanwhile.
        boolean notGranted = failed.is("Held") || (failed.is("Rejected") && failed.mayBeDone());
        if (!(notGranted || failed.isTemporary()) || deadline.hasPassed()) {
          throw failed;
        }
        waiting.accept(failed.detail());
      }
    }
  }

  private void askKeepingPlace(Deadline deadline) {
    try {
      Duration place = Collections.min(List.of(deadline.left(), PLACE_IN_QUEUE));
      ask(deadline, place.compareTo(WAIT_PER_REQUEST) > 0 ? "&queue=" + parameter(place) : "");
    } catch (RequestFailedException failed) {
      if (!failed.is("Malformed")) {
        throw failed;
      }
      ask(deadline, ""); // An older node does not know the parameter.
    }
  }

  private void ask(Deadline deadline, String more) {
    Duration wait = Collections.min(List.of(deadline.left(), WAIT_PER_REQUEST));
    Deadline outage = Deadline.in(Collections.min(List.of(deadline.left(), OUTAGE)));
    store.write(
        outage,
        client -> {
          mayBeQueued = true;
          return request(client, wait, more);
        },
        Lock::token);
  }

  private HttpRequest.Builder request(NodeClient client, Duration wait, String more) {
    return client
        .request(
            "%s&ttl=%s&wait=%s&permits=%s%s"
                .formatted(target, parameter(timeToLive), parameter(wait), permits, more))
        .POST(BodyPublishers.noBody());
  }

  private static long token(Download answer) {
    return answer.json().require("token").number("token");
  }

  /** Has no idempotency key: each attempt must really renew, and repeating one does no harm. */
  private long renew(Deadline deadline) {
    return store.call(
        deadline,
        client -> {
          Deadline sent = Deadline.in(Duration.ZERO);
          Duration timeout = Collections.min(List.of(tenths(2), NodeClient.TIMEOUT));
          long granted = token(client.send(request(client, Duration.ZERO, "").timeout(timeout)));
          if (token == 0 || token == granted) {
            renewedAt = sent;
          }
          return granted;
        });
  }

  /** Renews the lock until it is lost, or the thread is interrupted. */
  void keepRenewing() {
    try {
      do {
        TimeUnit.NANOSECONDS.sleep(renewedAt.plus(tenths(2)).left().toNanos());
      } while (renew(stopAt()) == token);
      loss = "it had expired, or was released by somebody else";
    } catch (InterruptedException finished) {
      Thread.currentThread().interrupt();
    } catch (RequestFailedException failed) {
      loss = failed.is("Interrupted") ? "" : "it could not be renewed: " + failed.detail();
    }
  }

  /** Returns why the lock cannot be relied on; empty if it can. */
  String loss() {
    return loss.isEmpty() && stopAt().hasPassed() ? "it was not renewed in time" : loss;
  }

  /** Returns when the work has to stop, unless the lock is renewed before. */
  Deadline stopAt() {
    return renewedAt.plus(tenths(7));
  }

  /** Returns how long work that is told to stop now may still run. */
  Duration timeToStop() {
    return Collections.min(List.of(tenths(2), renewedAt.plus(tenths(9)).left()));
  }

  private Duration tenths(int count) {
    return timeToLive.dividedBy(10).multipliedBy(count);
  }

  /**
   * Releases whatever this owner has, or leaves the queue. Repeating that does no harm, as nobody
   * else is this owner.
   *
   * @return false if it turns out that the lock was no longer held
   */
  boolean release() {
    return release(token != 0 && loss().isEmpty());
  }

  private boolean release(boolean byToken) {
    String request = target + (byToken ? "&token=" + token : "");
    try {
      store.call(
          Deadline.in(mayBeQueued ? RELEASE_WITHIN : Duration.ZERO),
          client -> client.send(client.request(request).DELETE()).bytes());
      return true;
    } catch (RequestFailedException failed) {
      if (failed.is("NotMet")) {
        return failed.mayBeDone();
      }
      if (byToken && failed.is("Malformed")) { // An older node does not know the parameter.
        return release(false);
      }
      throw failed;
    }
  }
}
