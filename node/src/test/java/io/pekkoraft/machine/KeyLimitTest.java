package io.pekkoraft.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many idempotency keys a group keeps, before and after a log entry sets the limit. */
@Tag("slow")
class KeyLimitTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long MIB = 1 << 20;
  private static final byte[] COMMAND = {1};

  private ProtocolState state = new ProtocolState();
  private byte[] result = new byte[8];
  private long index;
  private long now = SECOND;

  private final MachineAdapter machine =
      new Witness() {
        @Override
        public byte[] apply(CommandContext context, LogEntry command) {
          return result;
        }
      };

  private Outcome ask(SessionRequest request, boolean isSkipped) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), now);
    LogEntry entry = LogEntry.following(0, ++index, 1, LogEntry.Kind.SESSION, payload);
    return state.apply(entry, isSkipped ? Set.of(SkippedEntry.WHOLE) : Set.of(), machine);
  }

  private Outcome ask(SessionRequest request) {
    return ask(request, false);
  }

  private Outcome keyed(String key) {
    return ask(new SessionRequest.Keyed(key, 600 * SECOND, COMMAND));
  }

  private static String uuid(long number) {
    return new UUID(0, number).toString();
  }

  /** Adds keys of 36 bytes until the table refuses one, and returns how many it admitted. */
  private int fill() {
    int admitted = 0;
    while (keyed(uuid(index)) instanceof Outcome.Committed) {
      admitted++;
    }
    return admitted;
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.write(out);
    return out.toByteArray();
  }

  private void restore(byte[] snapshot) throws IOException {
    state = SessionSnapshot.read(new ByteArrayInputStream(snapshot)).own();
  }

  private static long usedHeap() {
    for (int i = 0;
        i < 4;
        i++) { // the serial collector compacts fully only on every fourth collection
      System.gc();
    }
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  @Test
  void the_size_of_a_key_is_counted_as_in_earlier_releases_until_the_log_sets_a_limit() {
    keyed("a\0é€😀");
    assertThat(state.sessions().bytes()).isEqualTo(384 + 6 + 8);
    ask(new SessionRequest.LimitKeys(MIB));
    assertThat(state.sessions().bytes()).isEqualTo(72 + 14 + 8);
  }

  @Test
  void the_default_limit_admits_900_keys_a_second_and_bounds_their_real_heap_usage() {
    long before = usedHeap();
    int atFirst = fill();
    assertThat(atFirst).as("as many keys as in release 0.3.0").isEqualTo(156_797);

    ask(new SessionRequest.LimitKeys(KeyRoom.FIRST_LIMIT_BYTES));

    assertThat((atFirst + fill()) / 600).isEqualTo(964);
    assertThat(usedHeap() - before).isLessThan(state.sessions().bytes());
  }

  @Test
  void a_full_table_still_serves_retries_and_sessions_and_admits_keys_after_others_expire() {
    long session = ((Outcome.Committed) ask(new SessionRequest.Open(900 * SECOND))).index();
    ask(new SessionRequest.LimitKeys(256 * MIB));
    result = new byte[(int) MIB];
    assertThat(fill()).isEqualTo(256);

    ask(new SessionRequest.LimitKeys(MIB));

    assertThat(keyed("new")).isEqualTo(Refusals.KEYS_ARE_FULL);
    assertThat(((Outcome.Committed) keyed(uuid(2))).index()).isEqualTo(3);
    assertThat(ask(new SessionRequest.Open(SECOND))).isInstanceOf(Outcome.Committed.class);
    assertThat(ask(new SessionRequest.Command(session, 1, 1, COMMAND)))
        .isInstanceOf(Outcome.Committed.class);
    now += 600 * SECOND;
    assertThat(fill()).isEqualTo(1);
  }

  @Test
  void a_snapshot_keeps_the_limit() throws IOException {
    now = SessionEntry.UNKNOWN;
    ask(new SessionRequest.LimitKeys(MIB));
    assertThat(state.isNew()).isFalse();
    restore(snapshot());
    assertThat(state.sessions().keyRoom(null)).isEqualTo(new KeyRoom(0, MIB, true));
  }

  @Test
  void a_key_is_written_in_the_format_of_earlier_releases_if_no_limit_is_set() throws IOException {
    keyed("é");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream expected = new DataOutputStream(bytes);
    expected.writeLong(SnapshotFiles.PROTOCOL_STATE_MAGIC);
    expected.writeInt(1);
    expected.writeLong(SECOND);
    expected.writeInt(1);
    expected.writeLong(index);
    expected.writeUTF("é");
    expected.writeLong(ChainHash.xxh64(COMMAND, 0, 1, 0));
    expected.writeLong(0);
    expected.writeLong(601 * SECOND);
    expected.writeLong(1);
    expected.writeInt(1);
    expected.writeLong(1);
    expected.writeLong(index);
    expected.writeInt(result.length);
    expected.write(result);
    assertThat(snapshot()).isEqualTo(bytes.toByteArray());
  }

  @Test
  void a_captured_state_is_not_changed_by_later_entries() throws IOException {
    ask(new SessionRequest.LimitKeys(MIB));
    ask(new SessionRequest.Open(SECOND));
    fill();
    byte[] then = snapshot();
    SnapshotFileAccess.Content captured = state.capture();
    now += 600 * SECOND;
    keyed("later");

    ByteArrayOutputStream written = new ByteArrayOutputStream();
    captured.writeTo(written);

    assertThat(written.toByteArray()).isEqualTo(then);
  }

  @Test
  void empty_keys_and_keys_with_unpaired_surrogates_are_rejected() {
    assertThatThrownBy(() -> SessionRequest.Keyed.of("a\uD83D", Duration.ofSeconds(1), COMMAND))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("surrogate");
    assertThat(keyed("")).isInstanceOf(Outcome.Rejected.class);
  }

  private record Known(long endNanos, String answer) {}

  private static String text(Outcome outcome) {
    return outcome instanceof Outcome.Committed done
        ? done.index() + ":" + new String(done.result(), UTF_8)
        : outcome.toString();
  }

  /**
   * The table of keys grows and shrinks twice during the test, and many of its keys are prefixes of
   * other keys.
   */
  @Test
  void each_key_returns_its_first_answer_until_it_expires() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    List<String> letters = List.of("a", "\0", "é", "😀");
    Map<String, Known> model = new HashMap<>();
    for (int step = 0; step < 60_000; step++) {
      now += step / 15_000 % 2 == 0 ? 1 : 50;
      StringBuilder key = new StringBuilder();
      random.ints(random.nextInt(1, 12), 0, 4).forEach(at -> key.append(letters.get(at)));
      long timeToLive = random.nextInt(1, 30_000);
      boolean isSkipped = random.nextInt(20) == 0;
      result = "r".repeat(random.nextInt(3)).getBytes(UTF_8);

      String answer =
          text(ask(new SessionRequest.Keyed(key.toString(), timeToLive, COMMAND), isSkipped));

      Known known = model.get(key.toString());
      if (known == null || known.endNanos() <= now) {
        Outcome first =
            isSkipped ? Applier.skippedOutcome(index) : new Outcome.Committed(index, result);
        known = new Known(now + timeToLive, text(first));
        model.put(key.toString(), known);
      }
      assertThat(answer).isEqualTo(known.answer());
      if (step % 7_000 == 0) {
        restore(snapshot());
      }
    }
    now += 30_000;
    ask(new SessionRequest.Tick());
    assertThat(state.sessions().bytes()).isZero();
  }
}
