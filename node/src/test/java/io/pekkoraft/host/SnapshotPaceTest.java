package io.pekkoraft.host;

import static io.pekkoraft.host.SnapshotPace.STEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the throttling of snapshots that are written while commands are applied. */
@Tag("slow")
class SnapshotPaceTest extends LoneMember {
  private static final Map<String, String> SLOW =
      Map.of(
          "pekko-raft.snapshot-bytes-per-second-under-load", "1 MiB",
          "pekko-raft.retained-log-bytes", "1 MiB",
          "pekko-raft.snapshot-dispatcher.thread-pool-executor.fixed-pool-size", "1");

  /** A state machine whose snapshot blocks the only writer thread until the test releases it. */
  private static final class Held extends Sum {
    final CompletableFuture<Thread> writer = new CompletableFuture<>();
    final CompletableFuture<Runnable> beforeEachStep = new CompletableFuture<>();
    final CompletableFuture<String> ended = new CompletableFuture<>();
    volatile int steps;

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public CapturedState capture() {
      return out -> {
        writer.complete(Thread.currentThread());
        Runnable request = beforeEachStep.join();
        try {
          for (int step = 0; step < steps; step++) {
            request.run();
            out.write(new byte[STEP]);
          }
          ended.complete("whole");
        } catch (IOException failed) {
          ended.complete(String.valueOf(failed.getMessage()));
          throw failed;
        }
      };
    }

    void release() {
      beforeEachStep.complete(() -> {});
    }
  }

  private final Held machine = new Held();

  @AfterEach
  void release() {
    machine.release();
  }

  private RaftGroup member(ActorSystem<Void> system) {
    RaftGroup group = led(node(system, machine, "snapshots"));
    propose(group, new byte[1]);
    return group;
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the expected state of the snapshot").until(condition);
  }

  /** Simulates load, and returns true if throttling is suspended despite that load. */
  private static boolean isUnthrottled(ActorSystem<?> system) {
    long now = System.nanoTime();
    Host.of(system).snapshotBudget().load(now);
    return !Host.of(system).snapshotBudget().isThrottling(now);
  }

  private static boolean isThrottled(Thread writer) {
    return writer.getState() == Thread.State.TIMED_WAITING
        && Arrays.stream(writer.getStackTrace())
            .anyMatch(frame -> frame.getClassName().startsWith(SnapshotPace.class.getName() + "$"));
  }

  @Test
  void a_snapshot_is_throttled_under_load_and_does_not_delay_a_stop() {
    RaftGroup group = member(start(SLOW));
    machine.steps = 1000;
    machine.beforeEachStep.complete(() -> {
      var unused = group.propose(new byte[1], TIMEOUT);
    });
    var unused = group.snapshot(Duration.ofHours(1));
    await(() -> machine.ended.isDone() || isThrottled(machine.writer.join()));
    stop();
    assertThat(machine.ended).isCompletedWithValue("the member is stopping");
  }

  @Test
  void reads_count_as_load() {
    ActorSystem<Void> system = start(SLOW);
    RaftGroup group = member(system);
    SnapshotBudget budget = Host.of(system).snapshotBudget();
    await(() -> !budget.isThrottling(System.nanoTime()));
    long before = System.nanoTime();
    var unused =
        group.read(new byte[1], ReadConsistency.local(), TIMEOUT).toCompletableFuture().join();
    assertThat(budget.isThrottling(before)).isTrue();
  }

  @Test
  void throttling_is_suspended_while_a_stopping_member_needs_the_writer_thread() {
    ActorSystem<Void> system = start(SLOW);
    RaftGroup other = led(node(system, "other", new Sum(), "snapshots of the other"));
    var unused = member(system).snapshot(Duration.ofHours(1));
    await(machine.writer::isDone);
    var stopped = other.stop(TIMEOUT).toCompletableFuture();
    await(() -> isUnthrottled(system));
    machine.release();
    assertThat(stopped.join()).isNotNull();
    await(() -> !isUnthrottled(system));
  }

  @Test
  void a_rate_below_the_minimum_fails_the_start_of_a_member() {
    String key = "pekko-raft.snapshot-bytes-per-second-under-load";
    assertThatThrownBy(() -> node(start(Map.of(key, "1 KiB")), new Sum(), "snapshots"))
        .hasMessageContaining(key);
  }

  @Test
  void a_snapshot_requested_with_a_short_timeout_is_not_throttled() {
    ActorSystem<Void> system = start(SLOW);
    var unused = member(system).snapshot(Duration.ofMillis(1));
    await(() -> isUnthrottled(system));
  }

  @Test
  void all_bytes_are_written_with_mixed_write_sizes_and_a_frozen_clock() throws IOException {
    byte[] state = new byte[20 * STEP];
    new SplittableRandom(1).nextBytes(state);
    SnapshotBudget budget = new SnapshotBudget(0, 32 << 20, 0);
    budget.load(0);
    CapturedState captured =
        out -> {
          out.write(state, 0, STEP - 1);
          out.write(state[STEP - 1]);
          out.write(state[STEP]);
          out.write(state, STEP + 1, state.length - STEP - 1);
        };
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    SnapshotPace pace = new SnapshotPace(budget, () -> 0);
    pace.paced(captured).writeTo(written);
    assertThat(pace.writtenBytes()).isEqualTo(state.length);
    assertThat(written.toByteArray()).isEqualTo(state);
  }
}
