package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.formation.FormationMessage;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The coordination group runs on a, b and c. All three crash, and a new group is restored from a
 * backup. The members b and c also restart on their old data, so they are a majority of the old
 * group. Process d has no member.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ReplacedGroupTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> OLD = List.of("b", "c");

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(ReplacedGroupTest::main)
          .config("include classpath(\"pekko-raft-application.conf\")")
          .processes(4)
          .config("a", listed("a", "b", "c"))
          .config("b", listed("a", "b", "c"))
          .config("c", listed("a", "b", "c"))
          .config("d", listed("a", "b", "c") + "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .start();

  private Backup backup;

  private static void main(ActorSystem<?> system) {
    PekkoRaft.get(system).session();
  }

  private static String listed(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  @BeforeEach
  void loseAllMembers(@TempDir Path files) {
    assertThat(getsLease("before")).isTrue();
    backup = new Backup(cluster, "a", member("a"), files);
    List.of("a", "b", "c").forEach(cluster::crash);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("coordination").orElseThrow();
  }

  private boolean getsLease(String name) {
    CompletionStage<Boolean> answer =
        cluster.on(
            "d",
            system ->
                LeaseProvider.get(system)
                    .getLease(name, "pekko-raft.lease", "d")
                    .acquire()
                    .exceptionally(noLeader -> false));
    return cluster.await("an answer", LIMIT, answer);
  }

  @Test
  void a_process_without_a_member_accepts_no_lease_from_the_old_group() {
    backup.restoreAt("a");
    cluster.start("a");
    assertThat(getsLease("early")).as("while the old group's leases may last").isFalse();
    cluster.elapse(LIMIT);
    assertThat(getsLease("restored")).isTrue();

    cluster.crash("a");
    OLD.forEach(cluster::start);
    cluster.elapse(LIMIT);

    assertThat(OLD).anyMatch(old -> member(old).leadership() != null);
    assertThat(getsLease("between")).isFalse();
    cluster.start("a");
    assertThat(getsLease("after")).isTrue();
  }

  @Test
  void the_old_members_stop_although_the_restored_one_has_another_address() {
    OLD.forEach(cluster::start);
    cluster.crash("d");
    backup.restoreAt("d", "a");
    cluster.configure(
        "d", listed("a", "b", "c").replace("host = a", "host = d") + "pekko-raft.node.id = a");
    cluster.await(
        "an old leader",
        LIMIT,
        () -> OLD.stream().anyMatch(old -> member(old).leadership() != null));

    cluster.start("d");
    cluster.elapse(Duration.ofSeconds(3));

    for (String old : OLD) {
      CompletionStage<RaftStatus> status = cluster.on(old, system -> member(old).status());
      assertThat(cluster.await("its status", LIMIT, status).reason())
          .contains("was recovered without this member");
    }
  }

  @Test
  void a_group_that_was_never_recovered_sends_no_formation_messages_to_other_nodes() {
    List.of("a", "b", "c").forEach(cluster::start);
    RaftGroupSetup alone = RaftGroupSetup.of("own", new Structures()).formedOn(List.of("a"));
    RaftMember own = cluster.on("a", system -> PekkoRaft.get(system).start(alone));
    cluster.elapse(Duration.ofSeconds(5));

    cluster.hold(FormationMessage.class);
    cluster.elapse(Duration.ofSeconds(2));

    assertThat(own.leadership()).isNotNull();
    assertThat(cluster.network().held()).isEmpty();
  }
}
