package io.pekkoraft.testkit.keyvalue;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.linearizability.History;
import io.pekkoraft.testkit.linearizability.KeyValueReply;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import io.pekkoraft.testkit.linearizability.RotatingKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients of a {@link KeyValueMachine} that record their history. Each client sends one
 * operation at a time to a random member. An operation that was certainly not done is retried, and
 * one with an unknown outcome is abandoned. All code runs on the simulation's thread.
 *
 * @param <M> the type that identifies a member
 */
public final class KeyValueClients<M> {
  private static final int MAX_ATTEMPTS = 20;
  private static final long RETRY_NANOS = 50_000_000;
  private static final int OPERATIONS_OF_A_KEY = 300;
  private static final int OPEN_OF_A_KEY = 8;

  /** The clients' access to the members and to virtual time. */
  public interface Group<M> {
    List<M> members();

    boolean isRunning(M member);

    /** Schedules a task after a delay in virtual time. */
    void schedule(long nanos, Runnable what);

    /** Sends a request to a member. */
    void ask(M member, KeyValueRequest request, Duration timeout, ReplyHandler callback);

    /** Optionally reads and checks a key in a member's local state. */
    default void look(M member, String key) {}
  }

  /** Sends a request. Tests wrap it to inject client bugs. */
  public interface Asker<M> {
    void ask(M member, KeyValueRequest request, ReplyHandler callback);
  }

  /** Receives the outcome of an attempt. */
  public interface ReplyHandler {
    /**
     * @param reply the decoded result, or null unless the outcome is committed
     */
    void onOutcome(Outcome outcome, @Nullable KeyValueReply reply);
  }

  private final Group<M> group;
  private final SplittableRandom random;
  private final History<KeyValueRequest, KeyValueReply> history = new History<>();
  private final RotatingKeys keys;
  private final List<String> recent = new ArrayList<>();
  private final int count;
  private final long gapNanos;
  private final Asker<M> asker;
  private long values;
  private boolean stopped;

  /**
   * @param asker wraps the {@link Asker} that sends the requests. It is usually the identity
   *     function
   * @param mostGapNanos an upper bound on the mean pause between two operations of a client
   */
  public KeyValueClients(
      Group<M> group,
      SplittableRandom random,
      UnaryOperator<Asker<M>> asker,
      int count,
      long mostGapNanos) {
    this.group = group;
    this.random = random;
    this.count = count;
    int keysAtOnce = 1 + count / random.nextInt(2, 5);
    this.keys = new RotatingKeys("k", keysAtOnce, OPERATIONS_OF_A_KEY, OPEN_OF_A_KEY);
    this.gapNanos = random.nextLong(mostGapNanos / 60, mostGapNanos);
    Duration timeout = Duration.ofMillis(random.nextLong(200, 4_000));
    this.asker =
        asker.apply((member, request, callback) -> group.ask(member, request, timeout, callback));
  }

  public void start() {
    for (int i = 0; i < count; i++) {
      String name = "client " + i;
      group.schedule(random.nextLong(gapNanos), () -> next(name));
    }
  }

  /** Tells the clients to start no more operations. */
  public void stop() {
    stopped = true;
  }

  public History<KeyValueRequest, KeyValueReply> history() {
    return history;
  }

  /** Picks a random member. Makes up to three attempts to find one that is running. */
  private M anyMember() {
    M member = guess();
    for (int more = 2; more > 0 && !group.isRunning(member); more--) {
      member = guess();
    }
    return member;
  }

  private M guess() {
    List<M> members = group.members();
    return members.get(random.nextInt(members.size()));
  }

  private void next(String client) {
    if (stopped) {
      return;
    }
    KeyValueRequest request = request(keys.take(random.nextInt(1 << 20)));
    if (random.nextInt(4) == 0) {
      group.look(anyMember(), request.key());
    }
    attempt(client, history.invoke(client, request), request, MAX_ATTEMPTS);
  }

  private KeyValueRequest request(String key) {
    return switch (random.nextInt(16)) {
      case 0 -> new KeyValueRequest.Delete(key);
      case 1, 2 -> new KeyValueRequest.Append(key, "+" + ++values);
      case 3, 4, 5 -> new KeyValueRequest.CompareAndSet(key, recentValueOrNull(), value());
      case 6, 7, 8, 9 -> new KeyValueRequest.Put(key, value());
      default -> new KeyValueRequest.Get(key);
    };
  }

  /** Returns a unique value, so that a read reveals which write it saw. */
  private String value() {
    return "v" + ++values;
  }

  private @Nullable String recentValueOrNull() {
    return recent.isEmpty() || random.nextInt(8) == 0
        ? null
        : recent.get(random.nextInt(recent.size()));
  }

  private void attempt(
      String client,
      History.Call<KeyValueRequest, KeyValueReply> call,
      KeyValueRequest request,
      int attemptsLeft) {
    asker.ask(
        anyMember(),
        request,
        (outcome, reply) -> {
          boolean unknown = outcome instanceof Outcome.Indeterminate;
          if (reply != null) {
            call.returned(reply);
            remember(request, reply);
            keys.ended(request.key());
          } else if (!unknown && attemptsLeft > 1 && !stopped) {
            group.schedule(
                RETRY_NANOS + random.nextLong(2 * RETRY_NANOS),
                () -> attempt(client, call, request, attemptsLeft - 1));
            return;
          } else if (!unknown) {
            call.failed();
            keys.ended(request.key());
          }
          group.schedule(random.nextLong(2 * gapNanos), () -> next(client));
        });
  }

  private void remember(KeyValueRequest request, KeyValueReply reply) {
    String value =
        reply instanceof KeyValueReply.Value read
            ? read.value()
            : request instanceof KeyValueRequest.Put put ? put.value() : null;
    if (value != null) {
      recent.add(value);
      if (recent.size() > 8) {
        recent.remove(0);
      }
    }
  }
}
