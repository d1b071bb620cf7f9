package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a state that cannot be written to a snapshot until a command repairs the state. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class UnwritableStateTest {
  private static final byte[] BREAK = {1};
  private static final byte[] REPAIR = {2};
  private static final String ERROR = "a key is null";

  private static final class Breakable implements StateMachine {
    private boolean isBroken;

    @Override
    public byte[] apply(long index, byte[] command) {
      isBroken = command[0] == BREAK[0] || (isBroken && command[0] != REPAIR[0]);
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      if (isBroken) {
        throw new IOException(ERROR);
      }
    }

    @Override
    public void restore(InputStream in) {
      isBroken = false;
    }
  }

  private final ApplicationTestKit kit =
      ApplicationTestKit.of(
              system -> PekkoRaft.get(system).start(ThreeMembers.GROUP, new Breakable()))
          .config("pekko-raft { retained-log-bytes = 4 KiB, snapshots.kept-log-bytes = 64 KiB }");

  private static Outcome propose(ThreeMembers group, byte[] command) {
    return group.ask("a", member -> member.propose(command, ThreeMembers.TIMEOUT));
  }

  /** Large commands reach the log's disk limit, and small ones reach its heap limit. */
  @ParameterizedTest
  @CsvSource({"2000, false", "2000, true", "1, false", "1, true"})
  void a_repairing_command_is_accepted_after_others_were_refused(int bytes, boolean restarts) {
    try (ThreeMembers group = new ThreeMembers(kit)) {
      assertThat(propose(group, BREAK).isAnswered()).isTrue();
      int taken = 0;
      int reportedAt = 0;
      Outcome last = propose(group, new byte[bytes]);
      while (last.isAnswered()) {
        assertThat(++taken).as("the log has a limit").isLessThan(2_000);
        if (reportedAt == 0 && group.status("a").reason().contains(ERROR)) {
          reportedAt = taken;
        }
        last = propose(group, new byte[bytes]);
      }
      assertThat(reportedAt).isPositive().isLessThan(taken / 4);
      assertThat(last.mayBeDone()).isFalse();
      assertThat(new RaftRequestException("it", last))
          .hasMessageContainingAll(ERROR, "retained-log-bytes");
      if (bytes > 1) {
        String leader = Objects.requireNonNull(group.status("a").leader()).value();
        assertThat(group.ask(leader, RaftMember::why).queues())
            .filteredOn(queue -> queue.name().equals("log"))
            .allMatch((Explanation.Queue log) -> log.holds() < 2 * log.limit());
      }

      if (restarts) {
        group.restartAll();
      }
      group.cluster.elapse(Duration.ofSeconds(2));
      assertThat(propose(group, REPAIR)).isInstanceOf(Outcome.Committed.class);
      group.cluster.elapse(Duration.ofSeconds(7));
      assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
      for (int i = 0; i < 200; i++) {
        assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.Committed.class);
      }
    }
  }

  @Test
  void the_error_is_cleared_after_the_repair_although_the_group_sleeps_when_idle() {
    try (ThreeMembers group = new ThreeMembers(kit.config("pekko-raft.sleep.after = 1 ms"))) {
      propose(group, BREAK);
      group.cluster.elapse(Duration.ofMillis(300));
      group.ask("a", member -> member.snapshot(ThreeMembers.TIMEOUT).exceptionally(refused -> 0L));
      assertThat(group.status("a").reason()).contains(ERROR);
      propose(group, REPAIR);
      group.cluster.elapse(Duration.ofSeconds(15));
      assertThat(group.status("a").reason()).isEmpty();
    }
  }

  /**
   * With b down, the repairing command cannot be committed without c. Member c must therefore catch
   * up before the repair, from the last good snapshot and the log after it.
   */
  @ParameterizedTest
  @CsvSource({"2000", "1"})
  void a_lagging_member_catches_up_although_no_new_snapshot_can_be_written(int bytes) {
    try (ThreeMembers group = new ThreeMembers(kit)) {
      group.cluster.crash("c");
      group.cluster.elapse(Duration.ofSeconds(5));
      for (int i = 0; i < 100; i++) {
        propose(group, new byte[2000]);
      }
      assertThat(propose(group, BREAK).isAnswered()).isTrue();
      for (int i = 0; propose(group, new byte[bytes]).isAnswered(); i++) {
        assertThat(i).as("the log has a limit").isLessThan(2_000);
      }
      group.cluster.start("c");
      group.ask("c", member -> member.whenReady(ThreeMembers.TIMEOUT));
      group.cluster.crash("b");
      group.cluster.elapse(Duration.ofSeconds(5));
      assertThat(propose(group, REPAIR)).isInstanceOf(Outcome.Committed.class);
      group.cluster.elapse(Duration.ofSeconds(7));
      assertThat(group.status("c").reason()).isEmpty();
    }
  }
}
