package io.pekkoraft.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests deduplication, expiry, limits and snapshots of sessions and idempotency keys. */
class SessionTableTest {
  private static final long SECOND = 1_000_000_000L;

  private ProtocolState table = new ProtocolState();

  /** The applied commands. The result of each is the number of commands so far. */
  private final List<String> applied = new ArrayList<>();

  private long index;
  private long second;

  private Outcome ask(SessionRequest request) {
    return ask(request, false);
  }

  private Outcome ask(SessionRequest request, boolean isSkipped) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), second * SECOND);
    LogEntry entry = LogEntry.following(0, ++index, 1, LogEntry.Kind.SESSION, payload);
    return table.apply(
        entry, isSkipped ? Set.of(SkippedEntry.WHOLE) : Set.of(), machine(this::apply));
  }

  private static MachineAdapter machine(Function<LogEntry, byte[]> apply) {
    return new Witness() {
      @Override
      public byte[] apply(CommandContext context, LogEntry command) {
        return apply.apply(command);
      }
    };
  }

  private byte[] apply(LogEntry command) {
    assertThat(command.kind()).isEqualTo(LogEntry.Kind.COMMAND);
    assertThat(command.index()).isEqualTo(index);
    applied.add(new String(command.payload(), UTF_8));
    return String.valueOf(applied.size()).getBytes(UTF_8);
  }

  private long open(long seconds) {
    return committed(ask(new SessionRequest.Open(seconds * SECOND))).index();
  }

  private Outcome command(long session, long number, long unanswered, String command) {
    return ask(new SessionRequest.Command(session, number, unanswered, command.getBytes(UTF_8)));
  }

  private Outcome keyed(String key, String command) {
    return ask(new SessionRequest.Keyed(key, 10 * SECOND, command.getBytes(UTF_8)));
  }

  private static Outcome.Committed committed(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return (Outcome.Committed) outcome;
  }

  private static void isAnswer(Outcome outcome, long index, String result) {
    assertThat(committed(outcome).index()).isEqualTo(index);
    assertThat(committed(outcome).result()).asString(UTF_8).isEqualTo(result);
  }

  private static void isRefusal(Outcome outcome, String reason) {
    assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
    assertThat(((Outcome.Rejected) outcome).reason()).contains(reason);
  }

  @Test
  void a_retried_command_gets_the_first_answer() {
    long session = open(10);
    isAnswer(command(session, 1, 1, "x"), 2, "1");
    isAnswer(command(session, 2, 1, "y"), 3, "2");
    isAnswer(command(session, 1, 1, "x"), 2, "1");
    isAnswer(command(session, 2, 2, "y"), 3, "2");
    assertThat(applied).containsExactly("x", "y");
  }

  @Test
  void a_caller_that_overwrites_its_result_does_not_change_the_answer_to_a_retry() {
    long session = open(10);
    for (int attempt = 0; attempt < 3; attempt++) {
      for (Outcome outcome : List.of(command(session, 1, 1, "x"), keyed("k", "y"))) {
        assertThat(committed(outcome).result()).doesNotContain('?');
        committed(outcome).result()[0] = '?';
      }
    }
  }

  @Test
  void a_command_whose_answer_was_acknowledged_is_rejected_instead_of_applied_again() {
    long session = open(10);
    command(session, 1, 1, "x");
    command(session, 2, 2, "y");
    isRefusal(command(session, 1, 1, "x"), "has had the answer");
    ask(new SessionRequest.KeepAlive(session, 4));
    isRefusal(command(session, 3, 3, "given up, and late"), "has had the answer");
    assertThat(applied).containsExactly("x", "y");
  }

  @Test
  void a_session_ends_when_it_was_not_used_for_its_time_to_live() {
    long session = open(10);
    long other = open(11);
    second = 9;
    ask(new SessionRequest.KeepAlive(session, 1));
    assertThat(table.dueNanos()).isEqualTo(11 * SECOND);
    second = 11;
    isAnswer(command(session, 1, 1, "x"), 4, "1");
    isRefusal(command(other, 1, 1, "y"), "session 2 is over");
    assertThat(table.dueNanos()).isEqualTo(21 * SECOND);
    second = 21;
    ask(new SessionRequest.Tick());
    assertThat(table.dueNanos()).isEqualTo(SessionTable.NEVER);
    isRefusal(command(session, 2, 1, "z"), "open another");
    assertThat(applied).containsExactly("x");
  }

  @Test
  void a_session_can_be_closed_after_a_renewal_gives_it_the_same_expiry_time_as_another() {
    long longer = open(10);
    long shorter = open(5);
    second = 3;
    ask(new SessionRequest.KeepAlive(shorter, 1));
    assertThat(table.dueNanos()).isEqualTo(8 * SECOND);
    second = 5;
    ask(new SessionRequest.KeepAlive(shorter, 1));
    ask(new SessionRequest.Close(shorter));
    ask(new SessionRequest.KeepAlive(longer, 1));
    assertThat(table.dueNanos()).isEqualTo(15 * SECOND);
  }

  @Test
  void a_closed_session_rejects_requests() {
    long session = open(10);
    ask(new SessionRequest.Close(session));
    isRefusal(command(session, 1, 1, "x"), "is over");
    isRefusal(ask(new SessionRequest.Close(session)), "is over");
    assertThat(table.dueNanos()).isEqualTo(SessionTable.NEVER);
  }

  @Test
  void log_time_never_goes_back() {
    second = 5;
    long session = open(10);
    second = 1;
    command(session, 1, 1, "x");
    assertThat(table.logTimeNanos()).isEqualTo(5 * SECOND);
    assertThat(table.dueNanos()).isEqualTo(15 * SECOND);
  }

  @Test
  void a_key_returns_the_same_answer_until_it_expires() {
    isAnswer(keyed("k", "x"), 1, "1");
    second = 9;
    isAnswer(keyed("k", "x"), 1, "1");
    isRefusal(keyed("k", "y"), "used for another command, at index 1");
    isRefusal(command(1, 2, 1, "z"), "is over"); // a key's index is not a session id
    second = 10;
    isAnswer(keyed("k", "y"), 5, "2");
    assertThat(applied).containsExactly("x", "y");
  }

  @Test
  void a_skipped_command_has_no_effect_and_is_not_tried_again() {
    long session = open(10);
    SessionRequest poison = new SessionRequest.Command(session, 1, 1, "poison".getBytes(UTF_8));
    isRefusal(ask(poison, true), "entry 2 is skipped");
    isRefusal(ask(poison), "entry 2 is skipped");
    table = roundTrip(table);
    isRefusal(ask(poison), "entry 2 is skipped");
    assertThat(applied).isEmpty();
  }

  @Test
  void the_number_of_unacknowledged_answers_is_limited() {
    long session = open(10);
    for (int number = 1; number <= SessionTable.MAX_ANSWERS; number++) {
      committed(command(session, number, 1, "x"));
    }
    long next = SessionTable.MAX_ANSWERS + 1L;
    assertThat(command(session, next, 1, "x")).isInstanceOf(Outcome.Overloaded.class);
    assertThat(applied).hasSize(SessionTable.MAX_ANSWERS);
    committed(command(session, next, next, "x"));
  }

  @Test
  void the_size_of_answers_is_limited_per_session_and_in_total() {
    SessionRequest.Command[] last = new SessionRequest.Command[1];
    int sessions = 0;
    Outcome outcome = new Outcome.TimedOut(java.time.Duration.ZERO);
    while (!(outcome instanceof Outcome.Overloaded)) {
      outcome = ask(new SessionRequest.Open(SECOND));
      long session = index;
      for (int number = 1; outcome instanceof Outcome.Committed; number++) {
        last[0] = new SessionRequest.Command(session, number, 1, new byte[0]);
        byte[] payload = SessionEntry.toPayload(last[0].toBytes(), 0);
        LogEntry entry = LogEntry.following(0, ++index, 1, LogEntry.Kind.SESSION, payload);
        outcome = table.apply(entry, Set.of(), machine(command -> new byte[1 << 20]));
        assertThat(number).isLessThanOrEqualTo(5);
      }
      sessions++;
      outcome =
          table.sessions().bytes() < SessionTable.MAX_BYTES ? new Outcome.NotLeader(null) : outcome;
    }
    assertThat(sessions).isBetween(16, 17);
    assertThat(ask(new SessionRequest.Open(SECOND))).isInstanceOf(Outcome.Overloaded.class);
    assertThat(keyed("k", "x")).isInstanceOf(Outcome.Overloaded.class);
    committed(ask(new SessionRequest.Close(1)));
    committed(keyed("k", "x"));
  }

  private Outcome answeredWithOneMebibyte(SessionRequest request) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), 0);
    LogEntry entry = LogEntry.following(0, ++index, 1, LogEntry.Kind.SESSION, payload);
    return table.apply(entry, Set.of(), machine(command -> new byte[1 << 20]));
  }

  @Test
  void
      a_session_that_is_full_of_answers_admits_its_oldest_command_once_the_log_records_the_epoch() {
    long session = open(10);
    for (int number = 2; number <= 5; number++) {
      committed(
          answeredWithOneMebibyte(new SessionRequest.Command(session, number, 1, new byte[0])));
    }
    assertThat(table.needsEpoch()).isFalse();
    assertThat(command(session, 1, 1, "x")).isInstanceOf(Outcome.Overloaded.class);
    assertThat(table.needsEpoch()).isTrue();

    ask(new SessionRequest.NameEpoch(0, 7));
    table = roundTrip(table);

    assertThat(command(session, 6, 1, "y")).isInstanceOf(Outcome.Overloaded.class);
    committed(command(session, 1, 1, "x"));
    committed(command(session, 6, 6, "y"));
  }

  @Test
  void a_table_that_is_full_of_keys_still_has_a_limited_reserve_for_sessions() {
    long holder = open(10);
    for (int key = 0; table.sessions().bytes() < SessionTable.MAX_BYTES; key++) {
      committed(answeredWithOneMebibyte(new SessionRequest.Keyed("k" + key, SECOND, new byte[0])));
    }
    assertThat(command(holder, 1, 1, "proof")).isInstanceOf(Outcome.Overloaded.class);

    ask(new SessionRequest.NameEpoch(0, 7));

    assertThat(keyed("one more", "x")).isInstanceOf(Outcome.Overloaded.class);
    committed(command(holder, 1, 1, "proof"));
    committed(command(holder, 2, 1, "another"));
    List<Long> others = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      others.add(open(10));
    }
    assertThat(others)
        .map(one -> answeredWithOneMebibyte(new SessionRequest.Command(one, 1, 1, new byte[0])))
        .filteredOn(Outcome.Committed.class::isInstance)
        .hasSize((int) ((2 * SessionTable.RESERVED_BYTES) >> 20));
  }

  /** Returns results of a given size, and declares that their size may differ between members. */
  private static final class Varying extends Witness implements VaryingResults {
    @Override
    public ComparedByValue digests() {
      throw new UnsupportedOperationException();
    }

    private static final byte[] PLACEHOLDER = {7};
    private final byte[] result;

    Varying(int resultBytes) {
      result = new byte[resultBytes];
    }

    @Override
    public byte[] apply(CommandContext context, LogEntry command) {
      return result;
    }

    @Override
    public VaryingResults varyingResults() {
      return this;
    }

    @Override
    public long digestOf(byte[] any) {
      return 0;
    }

    @Override
    public byte[] placeholderFor(byte[] any) {
      return PLACEHOLDER;
    }
  }

  private byte[] result(Varying machine, SessionRequest request) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), second * SECOND);
    LogEntry entry = LogEntry.following(0, ++index, 1, LogEntry.Kind.SESSION, payload);
    return committed(table.apply(entry, Set.of(), machine)).result();
  }

  @Test
  void results_that_vary_between_members_use_bounded_memory_and_never_cause_a_rejection() {
    Varying machine = new Varying(4 << 20);
    Function<Integer, SessionRequest> key =
        number -> new SessionRequest.Keyed("k" + number, SECOND, new byte[0]);
    for (int number = 1; number <= 20; number++) {
      assertThat(result(machine, key.apply(number))).hasSize(4 << 20);
    }
    assertThat(result(machine, key.apply(16))).hasSize(4 << 20);
    assertThat(result(machine, key.apply(17))).isEqualTo(Varying.PLACEHOLDER);

    result(machine, new SessionRequest.Open(10 * SECOND));
    long session = index;
    Function<Integer, SessionRequest> command =
        number -> new SessionRequest.Command(session, number, 1, new byte[0]);
    for (int number = 1; number <= 3; number++) {
      assertThat(result(machine, command.apply(number))).hasSize(4 << 20);
    }
    assertThat(result(machine, command.apply(1))).hasSize(4 << 20);
    assertThat(result(machine, command.apply(3))).isEqualTo(Varying.PLACEHOLDER);
    assertThat(table.sessions().bytes())
        .isLessThan(SessionTable.MAX_BYTES + SessionTable.RESERVED_BYTES);

    second = 2; // the keys expire, which frees their space in the table
    result(machine, key.apply(21));
    assertThat(result(machine, key.apply(21))).hasSize(4 << 20);
  }

  // --- snapshots

  private static byte[] snapshot(ProtocolState table, byte[] state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      SessionSnapshot.write(
          table,
          out,
          to -> {
            to.write(state, 0, state.length / 2);
            to.write(state, state.length / 2, state.length - state.length / 2);
          });
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return out.toByteArray();
  }

  private static ProtocolState roundTrip(ProtocolState table) {
    byte[] state = "state".getBytes(UTF_8);
    try {
      SessionSnapshot.Parts parts =
          SessionSnapshot.read(new ByteArrayInputStream(snapshot(table, state)));
      assertThat(parts.state().readAllBytes()).isEqualTo(state);
      return parts.own();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void a_snapshot_preserves_sessions_keys_and_answers() {
    second = 3;
    long session = open(10);
    command(session, 1, 1, "x");
    command(session, 2, 1, "y");
    command(session, 3, 2, "z");
    keyed("k", "w");
    ProtocolState before = table;
    table = roundTrip(table);
    assertThat(snapshot(table, new byte[0])).isEqualTo(snapshot(before, new byte[0]));
    assertThat(table.sessions().bytes()).isEqualTo(before.sessions().bytes());
    assertThat(table.dueNanos()).isEqualTo(13 * SECOND);
    isAnswer(command(session, 2, 2, "y"), 3, "2");
    isAnswer(keyed("k", "w"), 5, "4");
    isRefusal(command(session, 1, 1, "x"), "has had the answer");
    assertThat(applied).containsExactly("x", "y", "z", "w");
  }

  @Test
  void without_sessions_a_snapshot_contains_only_the_application_state() throws IOException {
    for (byte[] state : List.of(new byte[0], new byte[7], new byte[8], new byte[1000])) {
      byte[] written = snapshot(table, state);
      assertThat(written).isEqualTo(state);
      assertThat(SessionSnapshot.read(new ByteArrayInputStream(written)).state().readAllBytes())
          .isEqualTo(state);
    }
  }

  @Test
  void an_application_state_that_begins_with_the_protocol_marker_is_read_correctly()
      throws IOException {
    byte[] state = ByteBuffer.allocate(30).putLong(SnapshotFiles.PROTOCOL_STATE_MAGIC).array();
    SessionSnapshot.Parts parts =
        SessionSnapshot.read(new ByteArrayInputStream(snapshot(table, state)));
    assertThat(parts.state().readAllBytes()).isEqualTo(state);
    assertThat(parts.own().logTimeNanos()).isZero();
  }

  @Test
  void a_snapshot_in_a_newer_format_is_rejected() {
    second = 1;
    open(10);
    byte[] written = snapshot(table, new byte[0]);
    written[11] = 10;
    assertThatThrownBy(() -> SessionSnapshot.read(new ByteArrayInputStream(written)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("format version 10");
  }
}
