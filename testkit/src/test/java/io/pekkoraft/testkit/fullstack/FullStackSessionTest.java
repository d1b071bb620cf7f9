package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.role.NodeSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Commands take effect once, despite lost replies, crashed leaders and compacted logs. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullStackSessionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** Counts commands; the answer is the count. */
  private static final class Counter implements StateMachine {
    private int count;

    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {(byte) ++count};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeInt(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readInt();
      assertThat(in.read()).isEqualTo(-1);
    }
  }

  private static Outcome answer(FullStackCluster cluster, CompletionStage<Outcome> asked) {
    CompletableFuture<Outcome> answer = asked.toCompletableFuture();
    cluster.await("an answer", TIMEOUT.plusSeconds(1), answer::isDone);
    return answer.join();
  }

  private static void assertCount(Outcome outcome, int count) {
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    assertThat(((Outcome.Committed) outcome).result()).containsExactly(count);
  }

  private static RaftStatus status(FullStackCluster cluster, String name) {
    CompletableFuture<RaftStatus> status = cluster.group(name).status().toCompletableFuture();
    cluster.await("a status", TIMEOUT, status::isDone);
    return status.join();
  }

  private static void awaitCountOnAll(FullStackCluster cluster, int count) {
    cluster.await(
        "a count of " + count,
        TIMEOUT,
        () ->
            cluster.names().stream()
                .allMatch(name -> ((Counter) cluster.stateMachine(name)).count == count));
  }

  @Test
  void a_session_on_a_deposed_leader_gets_its_reply_from_the_new_leader() {
    FullStackCluster cluster = FullStackCluster.of(3, 51, Counter::new);
    String old = cluster.awaitLeader();
    RaftSession session = cluster.group(old).session(MINUTE);
    assertCount(answer(cluster, session.propose(new byte[] {1}, TIMEOUT)), 1);

    cluster.others(old).forEach(other -> cluster.cutOneWay(other, old));
    CompletableFuture<Outcome> doubtful =
        session.propose(new byte[] {2}, TIMEOUT).toCompletableFuture();
    String next = cluster.awaitLeaderAmong(cluster.others(old));
    assertThat(doubtful).isNotDone();
    assertCount(answer(cluster, cluster.group(next).propose(new byte[] {3}, TIMEOUT)), 3);

    cluster.heal();
    assertCount(answer(cluster, doubtful), 2);
    awaitCountOnAll(cluster, 3);
  }

  @Test
  void a_command_is_done_once_though_its_leader_dies_before_it_answers() {
    FullStackCluster cluster = FullStackCluster.of(3, 52, Counter::new);
    String old = cluster.awaitLeader();
    RaftSession session = cluster.group(cluster.others(old).get(0)).session(MINUTE);
    assertCount(answer(cluster, session.propose(new byte[] {1}, TIMEOUT)), 1);
    for (int i = 2; i <= 5; i++) {
      String leader = cluster.awaitLeader();
      CompletableFuture<Outcome> doubtful =
          session.propose(new byte[] {(byte) i}, TIMEOUT).toCompletableFuture();
      cluster.elapse(Duration.ofMillis(i));
      if (!leader.equals(cluster.others(old).get(0))) {
        cluster.machine(leader).losePower();
        cluster.elapse(Duration.ofMillis(100));
        cluster.start(leader);
      }
      assertCount(answer(cluster, doubtful), i);
    }
    awaitCountOnAll(cluster, 5);
  }

  @Test
  void an_idempotency_key_survives_snapshots_and_restarts() {
    NodeSettings smallLog =
        new NodeSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(1000),
            0.1,
            64,
            16 * 1024,
            4,
            1024,
            64 * 1024,
            32 * 1024,
            4 * 1024);
    FullStackCluster cluster =
        FullStackCluster.in(VirtualWorld.of(53), 3, smallLog, ConfigFactory.empty(), Counter::new);
    cluster.names().forEach(cluster::start);
    String first = cluster.names().get(0);
    String second = cluster.names().get(1);
    cluster.awaitLeader();
    Outcome once =
        answer(cluster, cluster.group(first).proposeOnce("k", MINUTE, new byte[9], TIMEOUT));
    assertCount(once, 1);
    for (int i = 0; status(cluster, second).snapshotIndex() < 10; i++) {
      cluster.commit(new byte[900], TIMEOUT);
      assertThat(i).isLessThan(100);
    }
    int count = ((Counter) cluster.stateMachine(cluster.awaitLeader())).count;
    awaitCountOnAll(cluster, count);
    cluster.names().forEach(name -> cluster.machine(name).losePower());
    cluster.names().forEach(cluster::start);
    cluster.awaitLeader();

    Outcome again =
        answer(cluster, cluster.group(second).proposeOnce("k", MINUTE, new byte[9], TIMEOUT));
    assertCount(again, 1);
    assertThat(((Outcome.Committed) again).index()).isEqualTo(((Outcome.Committed) once).index());
    Outcome other =
        answer(cluster, cluster.group(first).proposeOnce("k", MINUTE, new byte[8], TIMEOUT));
    assertThat(other).isInstanceOf(Outcome.Rejected.class);
    awaitCountOnAll(cluster, count);
  }

  @Test
  void the_session_of_an_isolated_client_expires_and_the_log_stops_growing() {
    FullStackCluster cluster = FullStackCluster.of(3, 54, Counter::new);
    String leader = cluster.awaitLeader();
    String client = cluster.others(leader).get(0);
    RaftSession session = cluster.group(client).session(Duration.ofSeconds(10));
    assertCount(answer(cluster, session.propose(new byte[] {1}, TIMEOUT)), 1);
    cluster.elapse(MINUTE); // the idle session is kept alive
    assertCount(answer(cluster, session.propose(new byte[] {2}, TIMEOUT)), 2);

    cluster.isolate(client);
    CompletableFuture<Outcome> tried =
        session.propose(new byte[] {3}, Duration.ofMinutes(1)).toCompletableFuture();
    cluster.elapse(Duration.ofSeconds(12));
    long quiet = status(cluster, leader).commitIndex();
    cluster.elapse(Duration.ofSeconds(30));
    assertThat(status(cluster, leader).commitIndex()).isEqualTo(quiet);

    cluster.heal();
    Outcome refused = answer(cluster, session.propose(new byte[] {4}, TIMEOUT));
    assertThat(refused).isInstanceOf(Outcome.Rejected.class);
    assertThat(((Outcome.Rejected) refused).reason()).contains("open another");
    assertThat(answer(cluster, tried))
        .isInstanceOfAny(Outcome.Rejected.class, Outcome.Indeterminate.class);
    awaitCountOnAll(cluster, 2);
  }

  @Test
  void a_closed_session_completes_its_pending_commands_and_ends() {
    FullStackCluster cluster = FullStackCluster.of(3, 55, Counter::new);
    String leader = cluster.awaitLeader();
    RaftSession session = cluster.group(leader).session(MINUTE);
    List<CompletionStage<Outcome>> waiting =
        List.of(
            session.propose(new byte[] {1}, TIMEOUT),
            session.propose(new byte[] {2}, TIMEOUT),
            session.propose(new byte[] {3}, TIMEOUT));
    session.close();
    assertThat(answer(cluster, session.propose(new byte[] {4}, TIMEOUT)))
        .isInstanceOf(Outcome.Rejected.class);
    waiting.forEach(
        asked -> assertThat(answer(cluster, asked)).isInstanceOf(Outcome.Committed.class));
    awaitCountOnAll(cluster, 3);
    cluster.elapse(Duration.ofSeconds(1));
    long quiet = status(cluster, leader).commitIndex();
    cluster.elapse(Duration.ofMinutes(2));
    assertThat(status(cluster, leader).commitIndex()).isEqualTo(quiet);
  }
}
