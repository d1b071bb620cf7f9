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
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the context and the callbacks that a state machine gets: time, timers, sessions, effects
 * and versions.
 */
class CommandContextTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TERM = 7;

  /**
   * Records its calls. The commands {@code start NAME SECONDS} and {@code cancel NAME} control
   * timers, and {@code effect ...} creates effects.
   */
  private static final class Machine extends Witness {
    final List<String> calls = new ArrayList<>();
    final List<CommandContext> contexts = new ArrayList<>();
    int newestVersion = 2;

    @Override
    public int version() {
      return newestVersion;
    }

    @Override
    public void useVersion(int version) {
      calls.add("version " + version);
    }

    private void call(CommandContext context, String what) {
      contexts.add(context);
      calls.add(
          "%d at %d s: %s%s"
              .formatted(
                  context.index(),
                  context.time().toSeconds(),
                  what,
                  context.session() == 0 ? "" : " of session " + context.session()));
    }

    @Override
    public byte[] apply(CommandContext context, LogEntry command) {
      assertThat(context.term()).isEqualTo(TERM);
      String text = new String(command.payload(), UTF_8);
      call(context, text);
      String[] words = text.split(" ", -1);
      if (words[0].equals("start")) {
        context.startTimer(words[1], Duration.ofSeconds(Long.parseLong(words[2])));
      } else if (words[0].equals("cancel")) {
        context.cancelTimer(words[1]);
      } else if (words[0].equals("effect")) {
        for (int i = 1; i < words.length; i++) {
          context.effect(words[i].getBytes(UTF_8));
        }
      }
      return new byte[0];
    }

    @Override
    public void timer(CommandContext context, String name) {
      call(context, "timer " + name);
      if (name.equals("again")) {
        context.startTimer(name, Duration.ZERO);
      }
      if (name.equals("poison")) {
        throw new IllegalStateException("poison");
      }
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      call(context, "end of " + session);
    }
  }

  private final Machine machine = new Machine();
  private ProtocolState state = new ProtocolState();
  private long index;

  private Outcome ask(long second, SessionRequest request) {
    return ask(second, request, false);
  }

  private Outcome ask(long second, SessionRequest request, boolean isSkipped) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), second * SECOND);
    LogEntry entry = LogEntry.following(0, ++index, TERM, LogEntry.Kind.SESSION, payload);
    return state.apply(entry, isSkipped ? Set.of(SkippedEntry.WHOLE) : Set.of(), machine);
  }

  private void command(long second, String command) {
    ask(second, new SessionRequest.Timed(command.getBytes(UTF_8)));
  }

  private void plain(String command) {
    state.applyCommand(
        LogEntry.following(0, ++index, TERM, LogEntry.Kind.COMMAND, command.getBytes(UTF_8)),
        machine);
  }

  private void tick(long second) {
    ask(second, new SessionRequest.Tick());
  }

  private void assertCalls(String... calls) {
    assertThat(machine.calls).containsExactly(calls);
    machine.calls.clear();
  }

  @Test
  void the_context_has_the_index_time_and_session_of_the_command() {
    ask(2, new SessionRequest.Open(90 * SECOND));
    command(3, "x");
    ask(4, new SessionRequest.Command(1, 1, 1, "y".getBytes(UTF_8)));
    plain("z");
    ask(4, new SessionRequest.Keyed("k", SECOND, "w".getBytes(UTF_8)));
    assertCalls("2 at 3 s: x", "3 at 4 s: y of session 1", "4 at 4 s: z", "5 at 4 s: w");
  }

  @Test
  void due_timers_fire_once_in_time_order_before_the_command_is_applied() {
    command(10, "start c 3");
    command(10, "start a 1");
    command(10, "start b 1");
    command(10, "start d 9");
    machine.calls.clear();
    assertThat(state.dueNanos()).isEqualTo(11 * SECOND);
    command(15, "x");
    assertCalls("5 at 15 s: timer a", "5 at 15 s: timer b", "5 at 15 s: timer c", "5 at 15 s: x");
    command(18, "y");
    assertCalls("6 at 18 s: y");
    tick(19);
    assertCalls("7 at 19 s: timer d");
    assertThat(state.dueNanos()).isEqualTo(SessionTable.NEVER);
  }

  @Test
  void a_timer_is_replaced_or_cancelled_by_name() {
    command(10, "start a 1");
    command(10, "start b 1");
    command(10, "start a 5");
    command(10, "cancel b");
    command(10, "cancel c");
    machine.calls.clear();
    tick(14);
    assertCalls();
    tick(15);
    assertCalls("7 at 15 s: timer a");
  }

  @Test
  void a_timer_restarted_with_zero_delay_fires_at_the_next_timestamp() {
    command(10, "start again 0");
    machine.calls.clear();
    tick(11);
    assertCalls("2 at 11 s: timer again");
    command(12, "x");
    assertCalls("3 at 12 s: timer again", "3 at 12 s: x");
  }

  @Test
  void a_timer_started_without_a_timestamp_does_not_fire_early() {
    tick(10); // no other entry has a timestamp for the next hour
    plain("start a 60");
    command(SessionEntry.UNKNOWN, "start b 50");
    machine.calls.clear();
    assertThat(state.dueNanos()).isZero(); // a timestamp is needed immediately
    state = roundTrip(state);
    tick(3610);
    assertCalls();
    assertThat(state.dueNanos()).isEqualTo(3615 * SECOND); // after a tenth of timer b's 50 s
    tick(3670);
    assertCalls("5 at 3670 s: timer b", "5 at 3670 s: timer a");
  }

  @Test
  void session_ends_and_timers_are_reported_in_time_order_and_key_expiry_is_silent() {
    ask(10, new SessionRequest.Open(5 * SECOND));
    ask(10, new SessionRequest.Open(9 * SECOND));
    ask(10, new SessionRequest.Open(5 * SECOND));
    ask(10, new SessionRequest.Keyed("k", 5 * SECOND, "start a 4".getBytes(UTF_8)));
    command(10, "start b 5");
    command(10, "start c 6");
    machine.calls.clear();
    ask(11, new SessionRequest.Close(2));
    assertCalls("7 at 11 s: end of 2");
    tick(20);
    assertCalls(
        "8 at 20 s: timer a",
        "8 at 20 s: end of 1",
        "8 at 20 s: end of 3",
        "8 at 20 s: timer b",
        "8 at 20 s: timer c");
  }

  @Test
  void timers_and_sessions_that_expire_at_a_skipped_entry_cause_no_callbacks() {
    command(10, "start poison 5");
    ask(10, new SessionRequest.Open(5 * SECOND));
    machine.calls.clear();
    ProtocolState before = roundTrip(state);
    assertThatThrownBy(() -> tick(15)).hasMessage("poison");
    state = before;
    machine.calls.clear();
    assertThat(ask(15, new SessionRequest.Timed("x".getBytes(UTF_8)), true))
        .isInstanceOf(Outcome.Rejected.class);
    tick(16);
    assertCalls();
    assertThat(state.dueNanos()).isEqualTo(SessionTable.NEVER);
  }

  @Test
  void the_name_length_and_the_number_of_timers_are_limited() {
    assertThatThrownBy(() -> command(1, "start " + "ä".repeat(128) + " 1"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 255 bytes, not 256");
    command(1, "start " + "ä".repeat(127) + " 1");
    for (int i = 1; i < TimerTable.MAX_TIMERS; i++) {
      command(1, "start " + i + " 1");
    }
    command(1, "start 1 2");
    assertThatThrownBy(() -> command(1, "start more 1")).hasMessageContaining("100000 timers");
  }

  @Test
  void a_context_is_invalid_after_its_entry_is_applied() {
    command(1, "x");
    assertThatThrownBy(
            () -> machine.contexts.get(machine.contexts.size() - 1).startTimer("a", Duration.ZERO))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("entry 1");
    plain("y");
    assertThatThrownBy(() -> machine.contexts.get(machine.contexts.size() - 1).cancelTimer("a"))
        .hasMessageContaining("entry 2");
  }

  @Test
  void effects_stay_pending_until_the_log_records_their_completion() {
    command(1, "effect a b");
    plain("effect c");
    ask(1, new SessionRequest.EffectDone(1, 0));
    ask(1, new SessionRequest.EffectDone(1, 0)); // a duplicate
    assertThat(state.effectIndex()).isEqualTo(2);
    state = roundTrip(state);
    assertThat(
            state.effects().waiting().stream()
                .map(one -> one.effect.id() + new String(one.effect.content(), UTF_8)))
        .containsExactly("1-1b", "2-0c");
    ask(1, new SessionRequest.EffectDone(2, 0));
    ask(1, new SessionRequest.EffectDone(1, 1));
    assertThat(state.effectIndex()).isZero();
    for (int i = 0; i < EffectTable.MAX_EFFECTS; i++) {
      plain("effect x");
    }
    assertThatThrownBy(() -> plain("effect y")).hasMessageContaining("10000 effects");
  }

  @Test
  void a_version_takes_effect_at_its_entry_and_survives_snapshots() {
    command(10, "start a 5");
    machine.calls.clear();
    assertThat(state.version()).isEqualTo(1);
    ask(15, new SessionRequest.RaiseVersion(2));
    assertCalls("2 at 15 s: timer a", "version 2"); // due timers fire before the switch
    assertThat(machine.contexts.get(machine.contexts.size() - 1).version()).isEqualTo(2);
    state = roundTrip(state);
    ask(16, new SessionRequest.RaiseVersion(2)); // a duplicate from another leader
    assertCalls();
    assertThat(roundTrip(roundTrip(state)).version()).isEqualTo(2);
  }

  @Test
  void an_unsupported_version_fails_without_calling_the_state_machine() {
    machine.newestVersion = 1;
    assertThatThrownBy(() -> ask(1, new SessionRequest.RaiseVersion(2)))
        .isInstanceOf(UnknownVersionException.class)
        .hasMessage(
            "version 2 of the state machine is in force, but this member supports only up to 1");
    assertCalls();
  }

  private static ProtocolState roundTrip(ProtocolState state) {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      SessionSnapshot.write(state, out, to -> to.write(1));
      SessionSnapshot.Parts parts =
          SessionSnapshot.read(new ByteArrayInputStream(out.toByteArray()));
      assertThat(parts.state().readAllBytes()).containsExactly(1);
      return parts.own();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void a_snapshot_preserves_timers_and_their_order() {
    command(10, "start b 5");
    command(10, "start a 5");
    plain("start d 5");
    plain("start c 5");
    machine.calls.clear();
    state = roundTrip(roundTrip(state));
    tick(20);
    tick(25);
    assertCalls(
        "5 at 20 s: timer b", "5 at 20 s: timer a", "6 at 25 s: timer d", "6 at 25 s: timer c");
  }
}
