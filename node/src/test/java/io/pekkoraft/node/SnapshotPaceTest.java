package io.pekkoraft.node;

import static io.pekkoraft.node.SnapshotPace.STEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A captured state is written beside commands. */
class SnapshotPaceTest extends LoneMember {
  private static final Map<String, String> SLOW =
      Map.of(
          "pekko-raft.snapshot-bytes-per-second-under-load", "1 MiB",
          "pekko-raft.retained-log-bytes", "1 MiB",
          "pekko-raft.snapshot-dispatcher.thread-pool-executor.fixed-pool-size", "1");

  /** Has a command applied before each step of its snapshot, or is read. */
  private static final class Busy extends Sum {
    final CompletableFuture<RaftGroup> group = new CompletableFuture<>();
    final CompletableFuture<Thread> writer = new CompletableFuture<>();
    final CompletableFuture<String> ended = new CompletableFuture<>();
    private final int steps;
    private final boolean isRead;

    Busy(int steps, boolean isRead) {
      this.steps = steps;
      this.isRead = isRead;
    }

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public CapturedState capture() {
      return out -> {
        writer.complete(Thread.currentThread());
        try {
          write(out);
          ended.complete("whole");
        } catch (IOException failed) {
          ended.complete(String.valueOf(failed.getMessage()));
          throw failed;
        }
      };
    }

    private void write(OutputStream out) throws IOException {
      for (int step = 0; step < steps; step++) {
        var unused =
            isRead
                ? group.join().read(new byte[1], ReadConsistency.local(), TIMEOUT)
                : group.join().propose(new byte[1], TIMEOUT);
        out.write(new byte[STEP]);
      }
    }
  }

  private RaftGroup start(Busy machine) {
    return start(start(SLOW), machine);
  }

  private RaftGroup start(ActorSystem<Void> system, Busy machine) {
    RaftGroup group = led(node(system, machine, "snapshots"));
    machine.group.complete(group);
    propose(group, new byte[1]);
    return group;
  }

  private static boolean rests(Thread writer) {
    return writer.getState() == Thread.State.TIMED_WAITING
        && Arrays.stream(writer.getStackTrace())
            .anyMatch(frame -> frame.getClassName().startsWith(SnapshotPace.class.getName() + "$"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void it_gives_way_to_requests_and_does_not_hold_up_a_stop(boolean isRead) {
    Busy machine = new Busy(1000, isRead);
    RaftGroup group = start(machine);
    if (isRead) {
      LockSupport.parkNanos(SnapshotBudget.LOAD_NANOS); // the command counts no more
    }
    var unused = group.snapshot(Duration.ofHours(1));
    while (!machine.ended.isDone() && !rests(machine.writer.join())) {
      LockSupport.parkNanos(1_000_000);
    }
    stop();
    assertThat(machine.ended).isCompletedWithValue("the member stops");
  }

  @Test
  void it_hurries_while_another_member_needs_its_thread_to_stop() {
    ActorSystem<Void> system = start(SLOW);
    RaftGroup other = led(node(system, "other", new Sum(), "snapshots of the other"));
    Busy threeTimesTooSlow = new Busy(45 * (1 << 20) / STEP, false);
    var unused = start(system, threeTimesTooSlow).snapshot(Duration.ofHours(1));
    assertThat(threeTimesTooSlow.writer.join()).isNotNull();
    assertThat(other.stop(Duration.ofSeconds(15)).toCompletableFuture().join()).isNotNull();
  }

  @Test
  void too_few_bytes_are_refused_before_a_member_starts() {
    String key = "pekko-raft.snapshot-bytes-per-second-under-load";
    assertThatThrownBy(() -> node(start(Map.of(key, "1 KiB")), new Sum(), "snapshots"))
        .hasMessageContaining(key);
  }

  @Test
  void one_that_is_asked_for_hurries_before_its_timeout() {
    Busy twiceTooSlow = new Busy(24 * (1 << 20) / STEP, false);
    assertThat(start(twiceTooSlow).snapshot(Duration.ofSeconds(12)).toCompletableFuture().join())
        .isPositive();
  }

  @Test
  void all_bytes_arrive_however_they_are_written_also_by_a_clock_that_stands_still()
      throws IOException {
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
