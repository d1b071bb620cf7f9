package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A backlog of slow reads must not starve commands. */
class SlowQueryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int READS = 200;

  private static final class Slow implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      MachineBoot.current().takeTime(5_000_000);
      return query;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void a_command_does_not_wait_for_all_reads_that_came_before_it() {
    FullStackCluster cluster = FullStackCluster.of(1, 1, Slow::new);
    String leader = cluster.awaitLeader();
    cluster.commit(new byte[] {1}, TIMEOUT);
    List<ReadOutcome> answers = new ArrayList<>();
    for (int i = 0; i < READS; i++) {
      var unused =
          cluster
              .group(leader)
              .read(new byte[] {2}, ReadConsistency.local(), TIMEOUT)
              .thenAccept(answers::add);
    }
    List<Integer> readsBefore = new ArrayList<>();
    Runnable command =
        () -> {
          var unused =
              cluster
                  .group(leader)
                  .propose(new byte[] {3}, TIMEOUT)
                  .thenAccept(outcome -> readsBefore.add(answers.size()));
        };
    cluster.world().schedule(12_000_000, command);
    cluster.await("all reads", TIMEOUT, () -> answers.size() == READS);
    assertThat(answers).allMatch(answer -> answer instanceof ReadOutcome.Answered);
    assertThat(readsBefore).hasSize(1).allMatch(reads -> reads < 10);
  }
}
