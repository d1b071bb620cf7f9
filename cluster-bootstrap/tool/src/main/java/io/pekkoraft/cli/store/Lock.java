package io.pekkoraft.cli.store;

import io.pekkoraft.admin.time.DurationText;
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
 * The client side of a lock that the group manages. The lock's owner is a unique id that only this
 * process uses.
 *
 * <p>The lock's time to live is measured from when the last successful renewal was sent. The lock
 * is renewed again after 20% of the time to live. If no renewal succeeds, the program that runs
 * under the lock is told to stop at 70%, and must have stopped at 90%. The last 10% allow for clock
 * drift.
 *
 * <p>The owner keeps its place in the lock's queue between requests, so that it needs only one
 * connection while it waits.
 */
final class Lock {
  /** How long one request waits for the lock. Nodes limit that wait to a few seconds. */
  private static final Duration WAIT_PER_REQUEST = Duration.ofSeconds(3);

  /**
   * How long the owner keeps its place in the queue. This is long enough for a request to time out
   * and be retried at another node.
   */
  private static final Duration PLACE_IN_QUEUE = Duration.ofSeconds(15);

  /** How long a request is retried before the outage is reported and a new request is made. */
  private static final Duration OUTAGE = Duration.ofSeconds(10);

  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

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

  /**
   * Waits for the lock, and returns its fencing token.
   *
   * @param waiting receives progress messages, which name the current holder or describe an outage
   * @throws RequestFailedException if the lock is not granted by the deadline, or is permanently
   *     refused
   */
  long acquire(Deadline deadline, Consumer<String> waiting) {
    while (true) {
      try {
        ask(deadline);
        // This process does not know when the lock was granted, so it renews the lock to get a
        // known expiry time.
        token = renew(Deadline.in(tenths(7)));
        return token;
      } catch (RequestFailedException failed) {
        // A retried request is rejected if its first attempt got the lock, and that grant has
        // expired since. The owner then does not hold the lock either.
        boolean notGranted = failed.is("Held") || (failed.is("Rejected") && failed.mayBeDone());
        if (!(notGranted || failed.isTemporary()) || deadline.hasPassed()) {
          throw failed;
        }
        waiting.accept(failed.detail());
      }
    }
  }

  private void ask(Deadline deadline) {
    Duration place = Collections.min(List.of(deadline.left(), PLACE_IN_QUEUE));
    String queue =
        place.compareTo(WAIT_PER_REQUEST) > 0 ? "&queue=" + DurationText.format(place) : "";
    Duration wait = Collections.min(List.of(deadline.left(), WAIT_PER_REQUEST));
    Deadline outage = Deadline.in(Collections.min(List.of(deadline.left(), OUTAGE)));
    store.write(
        outage,
        client -> {
          mayBeQueued = true;
          return request(client, wait, queue);
        },
        Lock::token);
  }

  private HttpRequest.Builder request(NodeClient client, Duration wait, String more) {
    return client
        .request(
            "%s&ttl=%s&wait=%s&permits=%s%s"
                .formatted(
                    target,
                    DurationText.format(timeToLive),
                    DurationText.format(wait),
                    permits,
                    more))
        .POST(BodyPublishers.noBody());
  }

  private static long token(Download answer) {
    return answer.json().require("token").number("token");
  }

  /**
   * Renews the lock, and returns its token. Sends no idempotency key, because a retry must extend
   * the lock instead of getting a stored reply.
   */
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

  /** Returns when the guarded program must be told to stop, unless the lock is renewed first. */
  Deadline stopAt() {
    return renewedAt.plus(tenths(7));
  }

  /** Returns how much time the guarded program has to exit if it is told to stop now. */
  Duration timeToStop() {
    return Collections.min(List.of(tenths(2), renewedAt.plus(tenths(9)).left()));
  }

  private Duration tenths(int count) {
    return timeToLive.dividedBy(10).multipliedBy(count);
  }

  /**
   * Releases the lock, or leaves the queue. Retries are safe, because the owner id is unique.
   *
   * @return false if it turns out that the lock was no longer held
   */
  boolean release() {
    boolean byToken = token != 0 && loss().isEmpty();
    String request = target + (byToken ? "&token=" + token : "");
    try {
      store.call(
          Deadline.in(mayBeQueued ? RELEASE_TIMEOUT : Duration.ZERO),
          client -> client.send(client.request(request).DELETE()).bytes());
      return true;
    } catch (RequestFailedException failed) {
      if (failed.is("NotMet")) {
        return failed.mayBeDone();
      }
      throw failed;
    }
  }
}
