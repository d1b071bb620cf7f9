package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The members a, b and c configure limits of 2, 3 and 4 MiB for the table of idempotency keys. The
 * leader's limit takes effect when the leader writes it to the log. The reply to the command
 * "large" takes 1 MiB.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullKeyTableTest {
  private static final Duration KEPT = Duration.ofSeconds(40);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final long MIB = 1 << 20;

  private static Tallies start() {
    Tallies tallies =
        new Tallies(kit ->
            kit.config("a", "pekko-raft.idempotency-table-bytes = 2 MiB")
                .config("b", "pekko-raft.idempotency-table-bytes = 3 MiB")
                .config("c", "pekko-raft.idempotency-table-bytes = 4 MiB"));
    handOver(tallies, "a");
    return tallies;
  }

  private static void handOver(Tallies tallies, String to) {
    tallies.cluster.elapse(SECOND);
    String leader = tallies.leader();
    var outcome =
        tallies.in(
            leader, () -> tallies.member(leader).transferLeadership(NodeId.of(to), PATIENCE));
    tallies.cluster.elapse(SECOND);
    assertThat(tallies.leader()).as("after %s", outcome).isEqualTo(to);
  }

  private static Outcome once(Tallies tallies, String at, String key, String command) {
    Outcome outcome =
        tallies.in(at, () -> tallies.member(at).proposeOnce(key, KEPT, bytes(command), SECOND));
    tallies.cluster.elapse(SECOND);
    return outcome;
  }

  private static Explanation.Queue keys(Tallies tallies, String at) {
    return tallies.in(at, () -> tallies.member(at).why()).queues().stream()
        .filter(queue -> queue.name().equals("idempotency_keys"))
        .findAny()
        .orElseThrow();
  }

  @Test
  void a_full_table_refuses_only_new_keys_and_the_refusal_names_the_setting() {
    try (Tallies tallies = start()) {
      assertThat(count(once(tallies, "b", "first", "add"))).isEqualTo(1);
      assertThat(keys(tallies, "b").limit())
          .as(
              "the default limit, because the configured one is not put into the log before it is"
                  + " needed")
          .isEqualTo(64 * MIB);
      once(tallies, "b", "x", "large");
      once(tallies, "b", "y", "large");
      RaftClient client = tallies.client();

      Outcome refused = tallies.in("d", () -> client.proposeOnce("z", KEPT, bytes("add"), SECOND));

      assertThat(refused).isInstanceOf(Outcome.Overloaded.class);
      assertThat(new RaftRequestException("it", refused))
          .hasMessageContaining("keys is full")
          .hasMessageContaining("pekko-raft.idempotency-table-bytes");
      assertThat(keys(tallies, "c"))
          .isEqualTo(new Explanation.Queue("idempotency_keys", 2 * MIB, 2 * MIB));
      assertThat(count(once(tallies, "c", "first", "add"))).isEqualTo(1);
      assertThat(count(tallies.in("d", () -> client.propose(bytes("add"), PATIENCE)))).isEqualTo(4);
      tallies.cluster.elapse(KEPT);
      assertThat(count(once(tallies, "c", "z", "add"))).isEqualTo(5);
    }
  }

  @Test
  void all_members_use_the_leaders_limit_even_after_restarting_from_a_snapshot() {
    try (Tallies tallies = start()) {
      once(tallies, "a", "x", "large");
      once(tallies, "a", "y", "large");
      tallies.in("c", () -> tallies.member("c").snapshot(PATIENCE));
      tallies.cluster.elapse(SECOND); // waits until the log refers to the snapshot
      tallies.cluster.crash("c");
      tallies.cluster.start("c");
      tallies.cluster.elapse(Duration.ofSeconds(5));
      assertThat(keys(tallies, "c").limit()).isEqualTo(2 * MIB);
      assertThat(once(tallies, "c", "z", "add")).isInstanceOf(Outcome.Overloaded.class);

      handOver(tallies, "b");

      assertThat(count(once(tallies, "a", "z", "add"))).isEqualTo(3);
      assertThat(count(once(tallies, "c", "z", "add"))).isEqualTo(3);
      assertThat(keys(tallies, "c").limit()).isEqualTo(3 * MIB);
    }
  }

  @Test
  void a_group_with_a_witness_writes_the_limit_to_its_log() {
    String members = Tallies.LISTED.replace("host = c,", "host = c, witness = true,");
    try (Tallies tallies =
        new Tallies(kit ->
            kit.config("pekko-raft.idempotency-table-bytes = 2 MiB")
                .config("a", members)
                .config("b", members)
                .config("c", members))) {
      once(tallies, "a", "x", "large");
      tallies.cluster.elapse(Duration.ofSeconds(3));

      assertThat(keys(tallies, "a").limit()).isEqualTo(2 * MIB);
    }
  }
}
