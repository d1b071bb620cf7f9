package io.pekkoraft.cli.load;

import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.cli.admin.NodeClient;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys in batches, with at-least-once delivery. A failed batch is retried at another node,
 * so a load survives leader changes and node crashes. The requests carry no idempotency keys,
 * because an idempotency key for each batch would fill the server's idempotency table, which all
 * clients share.
 *
 * <p>Requests are spread over all nodes. So when one node dies, only a few writes need a retry, and
 * the JVMs of the other nodes are already warmed up.
 */
public final class Loader {
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);

  /**
   * The writes in flight are split into this many concurrent requests, so that every node is kept
   * busy.
   */
  private static final int REQUESTS = 8;

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration NODE_BACKOFF = Duration.ofSeconds(1);
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          PAUSE.toMillis(),
          TimeUnit.MILLISECONDS,
          // Retries avoid the common pool, because a caller that waits for a load may be blocking
          // that pool's only thread.
          Executors.newCachedThreadPool(Loader::daemon));

  private final List<NodeClient> nodes;
  private final Semaphore free;
  private final int perRequest;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * For each node, the time at which it may be tried again after a failure, or 0 if it has not
   * failed.
   */
  private final AtomicLongArray triedAgainAtNanos;

  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger retries = new AtomicInteger();
  private final AtomicLong lastIndex = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicLong longestOfLostNanos = new AtomicLong();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

  /** The unacknowledged keys of one batch. */
  private static final class Writes {
    final Map<String, byte[]> pairs;
    final long since = System.nanoTime();
    final CountDownLatch open;

    /** Whether any attempt to write this batch got no response. */
    volatile boolean lost;

    Writes(Map<String, byte[]> pairs, CountDownLatch open) {
      this.pairs = pairs;
      this.open = open;
    }
  }

  /**
   * @param inFlight how many writes may be unanswered at a time
   */
  public Loader(List<NodeClient> nodes, int inFlight) {
    this.nodes = List.copyOf(nodes);
    this.free = new Semaphore(inFlight);
    this.perRequest = Math.max(1, inFlight / REQUESTS);
    this.triedAgainAtNanos = new AtomicLongArray(this.nodes.size());
  }

  /**
   * Writes all pairs, and returns when they are acknowledged.
   *
   * @throws LoadFailedException if a write is permanently refused, or not acknowledged within two
   *     minutes
   */
  public void load(Map<String, byte[]> pairs) throws InterruptedException {
    CountDownLatch open = new CountDownLatch(pairs.size());
    Iterator<Map.Entry<String, byte[]>> rest = pairs.entrySet().iterator();
    while (rest.hasNext()) {
      Map<String, byte[]> next = new LinkedHashMap<>();
      while (rest.hasNext() && next.size() < perRequest) {
        Map.Entry<String, byte[]> pair = rest.next();
        next.put(pair.getKey(), pair.getValue());
      }
      free.acquire(next.size());
      String failed = failure.get();
      if (failed != null) {
        throw new LoadFailedException(failed);
      }
      attempt(new Writes(next, open));
    }
    while (!open.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
      String failed = failure.get();
      if (failed != null) {
        throw new LoadFailedException(failed);
      }
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "load-again");
    thread.setDaemon(true);
    return thread;
  }

  public int acknowledged() {
    return acknowledged.get();
  }

  /** Returns the number of times that a write was retried. */
  public int retries() {
    return retries.get();
  }

  /** Returns the highest acknowledged log index. */
  public long lastIndex() {
    return lastIndex.get();
  }

  /**
   * Returns the highest write latency, including retries. Excludes the writes that {@link
   * #longestOfLost} covers.
   */
  public Duration longest() {
    return Duration.ofNanos(longestNanos.get());
  }

  /**
   * Returns the highest latency of the writes that were in flight at a node that died or did not
   * answer.
   */
  public Duration longestOfLost() {
    return Duration.ofNanos(longestOfLostNanos.get());
  }

  private void attempt(Writes writes) {
    int node = nextNode();
    CompletableFuture<HttpResponse<String>> unused =
        nodes
            .get(node)
            .putAll(writes.pairs)
            .whenComplete((response, lost) -> onAnswer(writes, node, response, lost));
  }

  /**
   * Picks nodes round-robin. A node that has failed gets only an occasional request, until a
   * request to it succeeds.
   */
  private int nextNode() {
    for (int tried = 0; tried < nodes.size(); tried++) {
      int node = inTurn();
      long again = triedAgainAtNanos.get(node);
      if (again == 0
          || (System.nanoTime() - again >= 0
              && triedAgainAtNanos.compareAndSet(node, again, later()))) {
        return node;
      }
    }
    return inTurn();
  }

  private int inTurn() {
    return Math.floorMod(turn.getAndIncrement(), nodes.size());
  }

  private static long later() {
    return (System.nanoTime() + NODE_BACKOFF.toNanos()) | 1;
  }

  private void onAnswer(
      Writes writes, int node, @Nullable HttpResponse<String> response, @Nullable Throwable lost) {
    long tookNanos = System.nanoTime() - writes.since;
    int sent = writes.pairs.size();
    if (response != null) {
      lastIndex.accumulateAndGet(
          response.headers().firstValueAsLong("Raft-Index").orElse(0), Math::max);
      writes.pairs.keySet().retainAll(notDone(writes.pairs.keySet(), response));
    }
    int left = writes.pairs.size();
    if (left < sent) {
      (writes.lost ? longestOfLostNanos : longestNanos).accumulateAndGet(tookNanos, Math::max);
      acknowledged.addAndGet(sent - left);
      free.release(sent - left);
      for (int i = left; i < sent; i++) {
        writes.open.countDown();
      }
    }
    if (left == 0) {
      triedAgainAtNanos.set(node, 0);
      return;
    }
    boolean isPermanent =
        response != null
            && response.statusCode() / 100 == 4
            && response.statusCode()
                != HttpURLConnection.HTTP_CLIENT_TIMEOUT; // a busy node gets a retry
    if (isPermanent || tookNanos > RETRY_TIMEOUT.toNanos()) {
      failure.compareAndSet(null, describe(writes, node, response, lost));
      free.release(left);
      return;
    }
    retries.addAndGet(left);
    if (response == null) {
      writes.lost = true;
    }
    triedAgainAtNanos.set(node, later());
    LATER.execute(() -> attempt(writes));
  }

  /** Returns the request's keys that the answer does not confirm as written. */
  private static Set<String> notDone(Set<String> keys, HttpResponse<String> answer) {
    if (answer.statusCode() / 100 == 2) {
      return Set.of();
    }
    JsonFields problem = JsonFields.parse(answer.body());
    if (!problem.has("notWritten") || !problem.has("unknown")) {
      return keys;
    }
    Set<String> notDone = new HashSet<>(problem.texts("notWritten"));
    notDone.addAll(problem.texts("unknown"));
    return notDone;
  }

  private String describe(
      Writes writes, int node, @Nullable HttpResponse<String> response, @Nullable Throwable lost) {
    String answer =
        response == null ? String.valueOf(lost) : response.statusCode() + " " + response.body();
    return "'%s' could not be written; %s said: %s"
        .formatted(writes.pairs.keySet().iterator().next(), nodes.get(node).address(), answer);
  }

  /** Thrown if a write was permanently refused, or its retries timed out. */
  public static final class LoadFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LoadFailedException(String message) {
      super(message);
    }
  }
}
