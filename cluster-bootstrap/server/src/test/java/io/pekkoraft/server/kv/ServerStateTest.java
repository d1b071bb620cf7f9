package io.pekkoraft.server.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.machine.SnapshotLaterException;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerStateTest {
  private record Now(long index) implements CommandContext {
    @Override
    public int version() {
      return 1;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public Duration time() {
      return Duration.ZERO;
    }

    @Override
    public long session() {
      return 0;
    }

    @Override
    public void startTimer(String name, Duration after) {}

    @Override
    public void cancelTimer(String name) {}

    @Override
    public void effect(byte[] content) {}
  }

  private static byte[] snapshot(ServerState state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeSnapshot(out);
    return out.toByteArray();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "4, true"})
  void a_conditional_put_keeps_the_expiry_only_from_version_4_on(int version, boolean keeps) {
    ServerState state = new ServerState();
    state.useVersion(version);
    Change expiring = new Change(Change.Kind.PUT, "m/a", new byte[1], 0, Long.MAX_VALUE / 4, false);
    state.apply(new Now(1), Layout.command(new Command.Update(List.of(), List.of(expiring))));
    long withExpiry = state.bytes();

    var unchanged = new Command.Condition("m/a", Command.Condition.Test.REVISION, 1, new byte[0]);
    Change put = new Change(Change.Kind.PUT, "m/a", new byte[1], 0, 0, false);
    state.apply(new Now(2), Layout.command(new Command.Update(List.of(unchanged), List.of(put))));
    assertThat(state.bytes() == withExpiry).as("the expiry still takes room").isEqualTo(keeps);
  }

  /** Writes one large value to the store and one to a map, and returns weak references to both. */
  private static List<WeakReference<byte[]>> fill(ServerState state) {
    byte[] value = new byte[100_000];
    state.apply(new Now(1), new KeyValueCommand.Put("k", value).toBytes());
    Change put = new Change(Change.Kind.PUT, "m/a", value, 0, 0, false);
    state.apply(new Now(2), Layout.command(new Command.Update(List.of(), List.of(put))));
    byte[] query = Layout.query(new Query(Query.Kind.ENTRY, "m/a", "", 0));
    return Stream.of(
            state.store().view().entries().get("k"),
            state.structures().answer(query, 1 << 20).items().get(0).value())
        .map(stored -> new WeakReference<>(Objects.requireNonNull(stored)))
        .toList();
  }

  /**
   * Restores a snapshot, and returns how many of the old values were not yet garbage collected when
   * the restore began to read the snapshot.
   */
  private static long keptDuringRestore(
      ServerState state, byte[] snapshot, List<WeakReference<byte[]>> old) throws IOException {
    AtomicLong kept = new AtomicLong(-1);
    state.restore(
        new ByteArrayInputStream(snapshot) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            if (kept.get() < 0) {
              System.gc();
              kept.set(old.stream().filter(value -> !value.refersTo(null)).count());
            }
            return super.read(into, offset, length);
          }
        });
    return kept.get();
  }

  @Test
  void a_restore_frees_the_memory_of_a_captured_state_that_has_not_been_written_yet()
      throws IOException {
    ServerState state = new ServerState();
    List<WeakReference<byte[]>> old = fill(state);
    byte[] received = snapshot(state);
    try (CapturedState captured = state.capture()) {
      assertThat(keptDuringRestore(state, received, old)).isZero();
      assertThatThrownBy(() -> captured.writeTo(OutputStream.nullOutputStream()))
          .isInstanceOf(SnapshotLaterException.class);
    }
    ByteArrayOutputStream next = new ByteArrayOutputStream();
    try (CapturedState captured = state.capture()) {
      captured.writeTo(next);
    }
    assertThat(next.toByteArray()).isEqualTo(received);
  }

  @Test
  @Timeout(60)
  void a_restore_aborts_a_snapshot_in_progress_before_it_reads_the_new_state() throws Exception {
    ServerState state = new ServerState();
    List<WeakReference<byte[]>> old = fill(state);
    byte[] received = snapshot(state);
    long restorer = Thread.currentThread().threadId();
    CountDownLatch writes = new CountDownLatch(1);
    AtomicBoolean restored = new AtomicBoolean();
    OutputStream slowDisk =
        new OutputStream() {
          @Override
          public void write(int one) {
            writes.countDown();
            Waiting.await("the restore has ended or is waiting for this thread")
                .until(() -> restored.get() || waitsForThisThread(restorer));
          }
        };
    CapturedState captured = state.capture();
    FutureTask<Boolean> writing =
        new FutureTask<>(() -> {
          try (captured) {
            captured.writeTo(slowDisk);
            return true;
          }
        });
    new Thread(writing).start();
    try {
      writes.await();
      assertThat(keptDuringRestore(state, received, old)).isZero();
    } finally {
      restored.set(true);
    }
    assertThatThrownBy(writing::get).hasCauseInstanceOf(SnapshotLaterException.class);
    assertThat(snapshot(state)).isEqualTo(received);
  }

  private static boolean waitsForThisThread(long other) {
    return ManagementFactory.getThreadMXBean().getThreadInfo(other).getLockOwnerId()
        == Thread.currentThread().threadId();
  }

  @Test
  void a_page_of_a_map_holds_4_mib_for_the_java_api_and_1_mib_for_http() {
    ServerState state = new ServerState();
    for (int index = 1; index <= 12; index++) {
      Change put = new Change(Change.Kind.PUT, "m/" + index, new byte[400_000], 0, 0, false);
      state.apply(new Now(index), Layout.command(new Command.Update(List.of(), List.of(put))));
    }
    byte[] all = Layout.query(new Query(Query.Kind.ENTRIES, "m/", "", 0));
    byte[] overHttp = new BoundedQuery(all, Integer.MAX_VALUE).toBytes();

    assertThat(Layout.answer(state.query(all)).items()).hasSize(10);
    assertThat(Layout.answer(state.query(overHttp)).items()).hasSize(2);
  }

  @Test
  void snapshots_with_and_without_structures_can_be_restored() throws IOException {
    byte[] put = new KeyValueCommand.Put("k", "v".getBytes(UTF_8)).toBytes();
    KeyValueStore released = new KeyValueStore();
    released.apply(1, put);
    ByteArrayOutputStream old = new ByteArrayOutputStream();
    released.writeSnapshot(old);

    ServerState state = new ServerState();
    state.apply(new Now(1), put);
    assertThat(snapshot(state)).isEqualTo(old.toByteArray());
    Change change = new Change(Change.Kind.PUT, "m/a", new byte[] {7}, 0, 0, false);
    state.apply(new Now(2), Layout.command(new Command.Update(List.of(), List.of(change))));
    byte[] both = snapshot(state);

    ServerState restored = new ServerState();
    restored.restore(new ByteArrayInputStream(both));
    assertThat(snapshot(restored)).isEqualTo(both);
    assertThat(restored.store().view().entries()).containsOnlyKeys("k");
    restored.restore(new ByteArrayInputStream(old.toByteArray()));
    assertThat(restored.structures().isNew()).isTrue();
    assertThat(snapshot(restored)).isEqualTo(old.toByteArray());
  }
}
