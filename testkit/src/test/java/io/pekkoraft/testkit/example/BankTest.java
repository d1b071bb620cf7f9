package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Determinism;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.TypedClient;
import io.pekkoraft.testkit.TypedClient.Request;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Shows how to test an application's state machine under network and disk faults. */
class BankTest {

  @RaftTest(stateMachine = ByteBank.class, seeds = 20)
  void an_isolated_leader_commits_nothing(Cluster cluster) {
    TypedClient<String, Long> bank =
        cluster.client(command -> command.getBytes(UTF_8), b -> Long.valueOf(new String(b, UTF_8)));
    String old = cluster.awaitLeader();
    bank.call(old, "deposit ann 5");

    cluster.isolate(old);
    Request<Long> doubtful = bank.propose(old, "deposit ann 100");
    String next = cluster.awaitLeaderAmong(cluster.others(old));
    assertThat(bank.call(next, "deposit ann 1")).isEqualTo(6);

    cluster.heal();
    cluster.awaitConverged();
    assertThat(doubtful.isCommitted()).isFalse();
    assertThat(cluster.stateMachine(old, ByteBank.class).balance("ann")).isEqualTo(6);
  }

  static final RaftTestKit KIT =
      RaftTestKit.of(ByteBank::new)
          .members(5)
          .drift(0.05)
          .commands(random -> ("deposit ann " + random.nextInt(100)).getBytes(UTF_8));

  @RaftTest(seeds = 5)
  void the_members_agree_after_random_faults(Cluster cluster) {
    cluster.faults(Duration.ofSeconds(30));
    cluster.checkRecovery();
  }

  @Test
  void the_bank_is_deterministic() {
    Random random = new Random(1);
    List<byte[]> commands = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      commands.add(("deposit guest" + random.nextInt(10) + " " + i).getBytes(UTF_8));
    }
    Determinism.check(ByteBank::new, commands);
  }

  @Test
  void an_uncommitted_deposit_of_a_former_leader_is_discarded() {
    Cluster cluster = RaftTestKit.of(ByteBank::new).start();
    cluster.members().forEach(cluster::crash);
    cluster.writeLog("a", 1, List.of("deposit ann 100".getBytes(UTF_8))); // term 1
    cluster.writeLog("b", 2, List.of("deposit ann 5".getBytes(UTF_8))); // term 2
    cluster.members().forEach(cluster::start);

    cluster.elapse(Duration.ofMillis(1_001)); // members refuse to vote just after their start
    cluster.fireElectionTimer("b");
    cluster.awaitConverged();
    assertThat(cluster.leader()).isEqualTo("b");
    assertThat(cluster.stateMachine("a", ByteBank.class).balance("ann")).isEqualTo(5);
  }

  @Test
  void two_members_keep_committing_when_the_third_has_a_damaged_disk() {
    Cluster cluster = RaftTestKit.of(ByteBank::new).start();
    cluster.call(cluster.awaitLeader(), "deposit ann 5".getBytes(UTF_8));
    cluster.awaitConverged();

    cluster.crash("a");
    cluster.damage("a"); // or wipe("a")
    cluster.start("a");
    cluster.awaitRole("a", RaftStatus.Role.FAILED, 1_000);
    cluster.hold(AppendEntries.class); // nothing is replicated
    cluster.isolate("b");
    cluster.elapse(Duration.ofSeconds(5));

    cluster.calm(); // nothing is held or cut any more
    cluster.call(cluster.awaitLeader(), "deposit ann 1".getBytes(UTF_8));
    cluster.awaitConverged();
    assertThat(cluster.stateMachine("b", ByteBank.class).balance("ann")).isEqualTo(6);
  }

  @Test
  void a_command_that_makes_no_sense_is_refused_and_nothing_throws() {
    assertThat(new ByteBank().apply(1, "hello".getBytes(UTF_8)))
        .asString(UTF_8)
        .isEqualTo("refused: no deposit");
  }
}
