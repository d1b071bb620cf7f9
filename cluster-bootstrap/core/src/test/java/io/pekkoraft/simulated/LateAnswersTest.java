package io.pekkoraft.simulated;

import io.pekkoraft.host.Host;
import io.pekkoraft.host.Pacer;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A group elects a leader although its pre-vote replies arrive late and its elections have to wait
 * behind those of other groups. Each process limits the rate of elections with a {@link Pacer}. A
 * group waits in the pacer's queue until it is its turn to start an election.
 */
@ExtendWith(QuietLog.class)
class LateAnswersTest {
  private static final int OTHER_GROUPS = 300;

  /** Simulates a group without a majority, which queues again after each election attempt. */
  private static final class Leaderless {
    private final Pacer.Turn turn;

    Leaderless(Pacer elections) {
      turn = elections.newTurn(this::queue);
    }

    void queue() {
      while (turn.take()) {
        // The turn is used up, and the next call asks for another.
      }
    }
  }

  private static void fillQueue(Pacer elections) {
    Stream.generate(() -> new Leaderless(elections))
        .limit(OTHER_GROUPS)
        .toList()
        .forEach(Leaderless::queue);
  }

  /**
   * Member a receives no messages, so it cannot win, but it keeps requesting pre-votes. The other
   * members delay their own elections to give it a chance.
   */
  @ParameterizedTest
  @CsvSource({"400, 5", "1100, 15"})
  void two_voters_elect_a_leader_despite_long_election_queues_and_a_voter_that_receives_nothing(
      int lateMillis, int limitSeconds) {
    try (ManyGroups groups =
        new ManyGroups(1, "", system -> fillQueue(Host.of(system).pacers().elections()))) {
      ApplicationCluster cluster = groups.cluster;
      cluster.names().forEach(cluster::isolate);
      cluster.await(
          "nobody leads", ManyGroups.LIMIT, () -> groups.counts().equals(List.of(0, 0, 0)));
      cluster.elapse(Duration.ofSeconds(2));

      cluster.heal();
      cluster.others("a").forEach(other -> cluster.cutOneWay(other, "a"));
      cluster.delay(PreVoteReply.class, Duration.ofMillis(lateMillis));

      cluster.await(
          "the group is led by one of its members",
          Duration.ofSeconds(limitSeconds),
          () -> groups.counts().contains(1));
    }
  }
}
