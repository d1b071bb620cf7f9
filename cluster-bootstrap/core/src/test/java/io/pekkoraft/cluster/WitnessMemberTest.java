package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates processes with the full members {@code a} and {@code b} and the witness {@code c}. */
@Tag("slow")
class WitnessMemberTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final String A_AND_B =
      "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }, { id = b, host = b, port ="
          + " 2551 }";
  private static final String ALL =
      A_AND_B + ", { id = c, host = c, port = 2551, witness = true }]\n";

  private static ApplicationTestKit kit() {
    return ApplicationTestKit.of(system -> PekkoRaft.get(system).start("counter", new Counter()))
        .config("include classpath(\"pekko-raft-application.conf\")")
        .processes(3);
  }

  private static <T> T ask(
      ApplicationCluster cluster, String name, Function<RaftMember, CompletionStage<T>> question) {
    CompletionStage<T> answer =
        cluster.on(
            name, system -> question.apply(PekkoRaft.get(system).group("counter").orElseThrow()));
    return cluster.await("an answer of " + name, SOON, answer);
  }

  private static RaftStatus status(ApplicationCluster cluster, String name) {
    return ask(cluster, name, RaftMember::status);
  }

  /** Retries the command until it is committed, and returns the count. */
  private static long count(ApplicationCluster cluster, String name, String command) {
    for (int i = 0; i < 200; i++) {
      Outcome outcome = ask(cluster, name, member -> member.propose(command.getBytes(UTF_8), SOON));
      if (outcome instanceof Outcome.Committed committed) {
        return ByteBuffer.wrap(committed.result()).getLong();
      }
      cluster.elapse(Duration.ofMillis(100));
    }
    throw new AssertionError("'" + command + "' was not committed through " + name);
  }

  private static String leader(ApplicationCluster cluster) {
    cluster.await(
        "a leader",
        SOON,
        () ->
            cluster.names().stream()
                .anyMatch(name -> cluster.isRunning(name) && leads(cluster, name)));
    return cluster.names().stream()
        .filter(name -> cluster.isRunning(name) && leads(cluster, name))
        .findFirst()
        .orElseThrow();
  }

  private static boolean leads(ApplicationCluster cluster, String name) {
    return cluster.on(
        name,
        system -> PekkoRaft.get(system).group("counter").map(RaftMember::leadership).isPresent());
  }

  private static String other(String fullMember) {
    return fullMember.equals("a") ? "b" : "a";
  }

  @Test
  void the_group_goes_on_without_its_leader_and_later_without_its_full_follower() {
    try (ApplicationCluster cluster =
        kit().config("a", ALL).config("b", ALL).config("c", ALL).start()) {
      String first = leader(cluster);
      assertThat(count(cluster, first, "one")).isEqualTo(1);
      cluster.crash(first);
      assertThat(count(cluster, other(first), "two")).isEqualTo(2);

      cluster.start(first);
      assertThat(count(cluster, first, "three")).isEqualTo(3);
      String second = leader(cluster);
      cluster.crash(other(second));
      assertThat(count(cluster, second, "four")).isEqualTo(4);
      assertThat(status(cluster, "c").configuration().isWitness(NodeId.of("c"))).isTrue();
    }
  }

  @Test
  void a_node_that_is_configured_as_a_witness_joins_as_one_and_refuses_requests() {
    String witness =
        A_AND_B
            + ", { id = c, host = c, port = 2551 }]\n"
            + "pekko-raft.node { join = true, witness = true }\n";
    try (ApplicationCluster cluster =
        kit()
            .config("a", A_AND_B + "]\n")
            .config("b", A_AND_B + "]\n")
            .config("c", witness)
            .start()) {
      for (int i = 0; i < 200 && !votes(cluster); i++) {
        cluster.elapse(Duration.ofMillis(100));
      }
      assertThat(status(cluster, "a").configuration().describe()).isEqualTo("a, b, c (witness)");
      Outcome refusal = ask(cluster, "c", member -> member.propose(new byte[1], SOON));
      assertThat(refusal)
          .isInstanceOfSatisfying(
              Outcome.MemberFailed.class,
              refused -> assertThat(refused.reason()).contains("is a witness", "which leads"));

      String leader = leader(cluster);
      cluster.crash("c");
      cluster.start("c");
      cluster.elapse(Duration.ofSeconds(3));
      cluster.crash(leader);
      assertThat(count(cluster, other(leader), "one")).isEqualTo(1);
    }
  }

  private static boolean votes(ApplicationCluster cluster) {
    return status(cluster, "a").configuration().isVoter(NodeId.of("c"));
  }

  @Test
  void a_witness_stores_only_a_few_bytes_for_each_large_command() throws IOException {
    try (ApplicationCluster cluster =
        kit().config("a", ALL).config("b", ALL).config("c", ALL).start()) {
      String leader = leader(cluster);
      for (int i = 0; i < 50; i++) {
        count(cluster, leader, i + "x".repeat(100_000));
      }
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(written(cluster, leader)).isGreaterThan(5_000_000);
      assertThat(written(cluster, "c")).isBetween(50 * 9L, 30_000L);
    }
  }

  /**
   * Counts the non-zero bytes in a node's write-ahead log, whose segments are pre-filled with
   * zeros.
   */
  private static long written(ApplicationCluster cluster, String name) throws IOException {
    long bytes = 0;
    Storage journal = cluster.machine(name).disk().durable("/data/journal");
    for (String file : journal.list()) {
      try (StorageFile segment = journal.openForReading(file)) {
        byte[] content = new byte[(int) segment.size()];
        int read = segment.read(0, content, 0, content.length);
        for (int i = 0; i < read; i++) {
          bytes += content[i] == 0 ? 0 : 1;
        }
      }
    }
    return bytes;
  }
}
