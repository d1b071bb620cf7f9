package io.pekkoraft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of operation 13, and of version 9 of the protocol state. */
class AgendaFormatTest {
  private static final String SNAPSHOT =
      ("5052534553534e53 00000009 0000000000000001" // magic, version, log time
              + "00000000 00000000 00000000 00000000 00000001" // sessions, timers, effects, version
              + "0000000000000000 0000000000000000 0000000000000000 00 00" // epoch, keys, flags
              + "0000000000000001 0000000000002000 0000000000002000" // time of day
              + "00000001 000161 0000000000000011 00000000" // timers by log time
              + "00000001 000162 0000000000002020 00000000" // timers by the time of day
              + "00000002 000161 00000001 0a 000162 00000001 0b" // their commands
              + "00000000 00000000 0000000000000008") // classes without room, token
          .replace(" ", "");

  private final List<String> fired = new ArrayList<>();

  private final Witness machine =
      new Witness() {
        @Override
        public byte[] apply(CommandContext context, LogEntry command) {
          AgendaContext agenda = (AgendaContext) context;
          assertThat(agenda.nextToken()).isEqualTo(8);
          agenda.change(
              "Command",
              List.of(
                  new AgendaChange.StartTimer("a", Duration.ofNanos(0x10), new byte[] {0xa}),
                  new AgendaChange.StartTimerAt(
                      "b", Instant.ofEpochSecond(0, 0x2020), new byte[] {0xb})));
          return new byte[0];
        }

        @Override
        public void timer(CommandContext context, String name) {
          fired.add(name + HexFormat.of().formatHex(((AgendaContext) context).dueCommand()));
        }
      };

  private void apply(ProtocolState state, SessionRequest request, long logTimeNanos) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), logTimeNanos);
    var unused =
        state.apply(LogEntry.following(0, 1, 1, LogEntry.Kind.SESSION, payload), Set.of(), machine);
  }

  @Test
  void the_agenda_is_written_as_documented() throws IOException {
    SessionRequest clocks = new SessionRequest.TimeOfDay(0x2000, 0x3000);
    ProtocolState state = new ProtocolState();
    apply(state, clocks, 1);
    apply(state, new SessionRequest.Timed(new byte[1]), 1);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.write(out);

    assertThat(clocks.toBytes()).asHexString().isEqualTo("0D00200000000000000030000000000000");
    assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(SNAPSHOT);
  }

  @Test
  void a_snapshot_remembers_which_commands_have_filled_a_table() throws IOException {
    SoftLimit.Size full = new SoftLimit.Size(1, 1);
    SoftLimit written = new SoftLimit(full);
    written.applied("A", new SoftLimit.Size(0, 0), full);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    written.write(new DataOutputStream(out));
    SoftLimit read = new SoftLimit(full);
    read.read(new DataInputStream(new ByteArrayInputStream(out.toByteArray())));

    assertThat(out.toByteArray()).asHexString().isEqualTo("00000001000141");
    assertThat(read.refuses("A", full)).isTrue();
    assertThat(read.refuses("B", full)).isFalse();
  }

  @Test
  void only_a_restore_sets_back_a_time_that_is_far_ahead() {
    AgreedTime time = new AgreedTime();
    time.bound(1, 1_000, 1_000);

    time.bound(2, 10, 10);
    assertThat(time.nanosAt(0)).isEqualTo(1_000);
    time.bound(GroupIdentity.TERMS, 10, 10);
    assertThat(time.nanosAt(0)).isEqualTo(10);
  }

  @Test
  void the_timers_of_a_snapshot_fire_at_their_times() throws IOException {
    ProtocolState state =
        SessionSnapshot.read(new ByteArrayInputStream(HexFormat.of().parseHex(SNAPSHOT))).own();

    apply(state, new SessionRequest.Tick(), 0x1f);
    assertThat(fired).containsExactly("a0a");
    apply(state, new SessionRequest.Tick(), 0x20);
    assertThat(fired).containsExactly("a0a", "b0b");
  }
}
