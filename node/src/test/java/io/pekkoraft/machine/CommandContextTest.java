package io.pekkoraft.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a state machine is told beside its commands, and when. */
class CommandContextTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TERM = 7;

  /**
   * Writes down its calls. A command {@code start NAME SECONDS} or {@code cancel NAME} does that.
   */
  private static final class Machine extends Witness {
    final List<String> calls = new ArrayList<>();
    final List<CommandContext> contexts = new ArrayList<>();
    int knows = 2;

    @Override
    public int version() {
      return knows;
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
    return state.apply(entry, isSkipped, machine);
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

  private void happened(String... calls) {
    assertThat(machine.calls).containsExactly(calls);
    machine.calls.clear();
  }

  @Test
  void a_command_knows_its_place_and_time_and_session() {
    ask(2, new SessionRequest.Open(90 * SECOND));
    command(3, "x");
    ask(4, new SessionRequest.Command(1, 1, 1, "y".getBytes(UTF_8)));
    plain("z");
    ask(4, new SessionRequest.Keyed("k", SECOND, "w".getBytes(UTF_8)));
    happened("2 at 3 s: x", "3 at 4 s: y of session 1", "4 at 4 s: z", "5 at 4 s: w");
  }

  @Test
  void timers_are_due_once_in_the_order_of_their_time_before_the_command_that_brings_it() {
    command(10, "start c 3");
    command(10, "start a 1");
    command(10, "start b 1");
    command(10, "start d 9");
    machine.calls.clear();
    assertThat(state.dueNanos()).isEqualTo(11 * SECOND);
    command(15, "x");
    happened("5 at 15 s: timer a", "5 at 15 s: timer b", "5 at 15 s: timer c", "5 at 15 s: x");
    command(18, "y");
    happened("6 at 18 s: y");
    tick(19);
    happened("7 at 19 s: timer d");
    assertThat(state.dueNanos()).isEqualTo(SessionTable.NEVER);
  }

  @Test
  void a_timer_takes_the_place_of_one_of_its_name_or_is_cancelled() {
    command(10, "start a 1");
    command(10, "start b 1");
    command(10, "start a 5");
    command(10, "cancel b");
    command(10, "cancel c");
    machine.calls.clear();
    tick(14);
    happened();
    tick(15);
    happened("7 at 15 s: timer a");
  }

  @Test
  void one_that_restarts_itself_is_due_at_the_next_entry_that_says_the_time() {
    command(10, "start again 0");
    machine.calls.clear();
    tick(11);
    happened("2 at 11 s: timer again");
    command(12, "x");
    happened("3 at 12 s: timer again", "3 at 12 s: x");
  }

  @Test
  void it_is_not_early_if_the_command_does_not_know_how_late_it_is() {
    tick(10); // and then nobody says the time for an hour
    plain("start a 60");
    command(SessionEntry.UNKNOWN, "start b 50");
    machine.calls.clear();
    assertThat(state.dueNanos()).isZero(); // somebody is to say it now
    state = again(state);
    tick(3610);
    happened();
    assertThat(state.dueNanos()).isEqualTo(3615 * SECOND); // a tenth of what is left
    tick(3670);
    happened("5 at 3670 s: timer b", "5 at 3670 s: timer a");
  }

  @Test
  void the_end_of_a_session_is_told_in_the_order_of_time_too_but_not_that_of_a_key() {
    ask(10, new SessionRequest.Open(5 * SECOND));
    ask(10, new SessionRequest.Open(9 * SECOND));
    ask(10, new SessionRequest.Open(5 * SECOND));
    ask(10, new SessionRequest.Keyed("k", 5 * SECOND, "start a 4".getBytes(UTF_8)));
    command(10, "start b 5");
    command(10, "start c 6");
    machine.calls.clear();
    ask(11, new SessionRequest.Close(2));
    happened("7 at 11 s: end of 2");
    tick(20);
    happened(
        "8 at 20 s: timer a",
        "8 at 20 s: end of 1",
        "8 at 20 s: end of 3",
        "8 at 20 s: timer b",
        "8 at 20 s: timer c");
  }

  @Test
  void what_falls_due_at_a_skipped_entry_is_over_and_nobody_is_told() {
    command(10, "start poison 5");
    ask(10, new SessionRequest.Open(5 * SECOND));
    machine.calls.clear();
    ProtocolState before = again(state);
    assertThatThrownBy(() -> tick(15)).hasMessage("poison");
    state = before;
    machine.calls.clear();
    assertThat(ask(15, new SessionRequest.Timed("x".getBytes(UTF_8)), true))
        .isInstanceOf(Outcome.Rejected.class);
    tick(16);
    happened();
    assertThat(state.dueNanos()).isEqualTo(SessionTable.NEVER);
  }

  @Test
  void names_and_numbers_of_timers_are_bounded() {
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
  void it_asks_for_nothing_once_the_entry_is_applied() {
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
  void effects_wait_in_the_state_until_the_log_says_that_they_are_done() {
    command(1, "effect a b");
    plain("effect c");
    ask(1, new SessionRequest.EffectDone(1, 0));
    ask(1, new SessionRequest.EffectDone(1, 0)); // told twice
    assertThat(state.effectIndex()).isEqualTo(2);
    state = again(state);
    assertThat(
            state.effects().waiting().stream()
                .map(one -> one.id() + new String(one.content(), UTF_8)))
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
  void a_version_is_in_force_from_its_entry_on_and_in_snapshots() {
    command(10, "start a 5");
    machine.calls.clear();
    assertThat(state.version()).isEqualTo(1);
    ask(15, new SessionRequest.RaiseVersion(2));
    happened("2 at 15 s: timer a", "version 2"); // what was due before it happens before it
    assertThat(machine.contexts.get(machine.contexts.size() - 1).version()).isEqualTo(2);
    state = again(state);
    ask(16, new SessionRequest.RaiseVersion(2)); // two leaders have asked for it
    happened();
    assertThat(again(again(state)).version()).isEqualTo(2);
  }

  @Test
  void a_state_machine_that_does_not_know_it_is_given_nothing_more() {
    machine.knows = 1;
    assertThatThrownBy(() -> ask(1, new SessionRequest.RaiseVersion(2)))
        .isInstanceOf(UnknownVersionException.class)
        .hasMessage(
            "version 2 of the state machine is in force, but this member supports only up to 1");
    happened();
  }

  private static ProtocolState again(ProtocolState state) {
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
  void a_snapshot_holds_timers_with_their_order() {
    command(10, "start b 5");
    command(10, "start a 5");
    plain("start d 5");
    plain("start c 5");
    machine.calls.clear();
    state = again(again(state));
    tick(20);
    tick(25);
    happened(
        "5 at 20 s: timer b", "5 at 20 s: timer a", "6 at 25 s: timer d", "6 at 25 s: timer c");
  }
}
