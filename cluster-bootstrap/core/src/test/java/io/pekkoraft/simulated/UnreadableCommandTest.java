package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a typed state machine with a command that its codec cannot read. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class UnreadableCommandTest {
  private static final String OLDER = "pekko-raft.without-features = [stop-at-unreadable]";
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private int radix = 10;

  /** Appends digits to a text. It reads those of the radix that was set at its start. */
  private static final class Digits extends TypedStateMachine<Integer, String, String> {
    private String text = "";

    Digits(int radix) {
      super(
          new Codecs<>(
              Codec.of(
                  digit -> digit.toString().getBytes(UTF_8),
                  bytes -> Integer.valueOf(new String(bytes, UTF_8), radix)),
              Codec.text(),
              Codec.text()));
    }

    @Override
    protected String onCommand(CommandContext context, Integer digit) {
      text += Integer.toHexString(digit);
      return text;
    }

    @Override
    protected String onQuery(String query) {
      return text;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(text.getBytes(UTF_8));
    }

    @Override
    public void restore(InputStream in) throws IOException {
      text = new String(in.readAllBytes(), UTF_8);
    }
  }

  private ApplicationTestKit kit() {
    return ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Digits(radix)));
  }

  private static Outcome propose(ThreeMembers group, String digit) {
    group.ask("a", member -> member.whenReady());
    return group.ask("a", member -> member.propose(digit.getBytes(UTF_8), TIMEOUT));
  }

  private static void assertAllRead(ThreeMembers group, String text) {
    group.cluster.elapse(SETTLING);
    for (String at : group.cluster.names()) {
      var read =
          group.ask(
              at, member -> member.read(new byte[0], ReadConsistency.linearizable(), TIMEOUT));
      assertThat(((ReadOutcome.Answered) read).answer()).asString(UTF_8).isEqualTo(text);
    }
  }

  private static StoppedApplying assertAllStop(ThreeMembers group) {
    group.cluster.elapse(SETTLING);
    for (String at : group.cluster.names()) {
      assertThat(group.status(at).reason()).contains("the codec cannot read the command");
    }
    return Objects.requireNonNull(group.status("a").stopped());
  }

  @Test
  void a_new_group_stops_even_at_its_first_command_until_a_codec_can_read_it() {
    try (ThreeMembers group = new ThreeMembers(kit())) {
      group.cluster.expectError(NumberFormatException.class);
      assertThat(propose(group, "f")).isInstanceOf(Outcome.Indeterminate.class);
      assertAllStop(group);
      group.cluster.names().forEach(group.cluster::crash);
      group.cluster.names().forEach(group.cluster::start);
      assertAllStop(group);
      radix = 16;
      group.restartAll();
      assertAllRead(group, "f");
    }
  }

  @Test
  void only_commands_from_before_the_last_members_upgrade_are_passed_over() {
    try (ThreeMembers group = new ThreeMembers(kit().config("c", OLDER))) {
      group.cluster.expectError(NumberFormatException.class);
      propose(group, "1");
      assertThat(propose(group, "f")).isInstanceOf(Outcome.Committed.class);
      propose(group, "2");
      assertAllRead(group, "12");

      group.cluster.configure("c", "pekko-raft.without-features = []");
      group.restartAll();
      assertAllRead(group, "12");
      group.cluster.names().forEach(at -> group.ask(at, member -> member.snapshot(TIMEOUT)));
      group.cluster.configure("c", OLDER); // from now on, only the snapshots know the rule
      group.restartAll();

      propose(group, "e");
      StoppedApplying stopped = assertAllStop(group);
      group.ask("a", member -> member.skip(stopped.index(), stopped.chainHash(), TIMEOUT));
      assertAllRead(group, "12");
    }
  }
}
