package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests groups that run on a subset of the processes. The processes a, b and c have only each other
 * in {@code node.members}. The processes d and e join later, and f is a client.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class GroupsOnSomeProcessesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String FOUNDERS = listing("a", "b", "c");
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d", "e");
  private static final ReplicatedValue<Long, Long> SUM =
      Replicated.of("sum", 0L, Long.class, Long::sum);

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(PekkoRaft::get)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .config("a", FOUNDERS)
          .config("b", FOUNDERS)
          .config("c", FOUNDERS)
          .config("f", FOUNDERS + "pekko-raft.node.data-dir = \"\"")
          .processes(6)
          .config("d", listing("a", "d") + "pekko-raft.node.join = true")
          .config("e", listing("b", "e") + "pekko-raft.node.join = true")
          .start();

  private static String listing(String... ids) {
    return Stream.of(ids)
        .map(id -> "{ id = %s, host = %s, port = 2551 }".formatted(id, id))
        .collect(Collectors.joining(",", "pekko-raft.node.members = [", "]\n"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private <T> T on(String at, Function<PekkoRaft, T> code) {
    return cluster.on(at, system -> code.apply(PekkoRaft.get(system)));
  }

  private <T> T ask(String at, Function<PekkoRaft, CompletionStage<T>> request) {
    return cluster.await("an answer", LIMIT, on(at, request));
  }

  private void startCoordination() {
    MEMBERS.forEach(at -> on(at, PekkoRaft::session));
    MEMBERS.forEach(
        at -> ask(at, raft -> raft.group("coordination").orElseThrow().whenReady(LIMIT)));
  }

  private void form(String... ids) {
    Stream.of(ids).forEach(at -> on(at, raft -> raft.start(SUM, setup -> setup.formedOn(ids))));
    Stream.of(ids).forEach(at -> ask(at, raft -> member(raft).whenReady(LIMIT)));
  }

  private static RaftMember member(PekkoRaft raft) {
    return raft.group("sum").orElseThrow();
  }

  private long addAsClient() {
    return ask("f", raft -> raft.connect(SUM).ask(1L));
  }

  private String membersAt(String at) {
    cluster.elapse(Duration.ofSeconds(3));
    return ask(at, raft -> member(raft).status()).configuration().describe();
  }

  @Test
  void a_client_finds_a_group_on_processes_that_it_does_not_list() {
    startCoordination();
    form("e", "d");

    assertThat(addAsClient()).isEqualTo(1);
    assertThat(membersAt("d")).isEqualTo("d, e");
    assertThat(MEMBERS).allMatch(at -> ask(at, PekkoRaft::health).ready());
  }

  @Test
  void founders_that_share_no_other_group_find_each_other_even_after_a_restart() {
    form("a", "d");
    assertThat(addAsClient()).isEqualTo(1);

    List.of("a", "d").forEach(cluster::crash);
    List.of("a", "d").forEach(cluster::start);
    assertThat(on("a", PekkoRaft::groupNames)).containsExactly("sum");
    assertThat(ask("a", PekkoRaft::health).ready()).isFalse();
    form("a", "d");
    assertThat(addAsClient()).isEqualTo(2);
  }

  @Test
  void a_group_moves_to_another_process_and_is_listed_only_there() {
    startCoordination();
    form("a");
    assertThat(addAsClient()).isEqualTo(1);
    on("e", raft -> raft.start(SUM, RaftGroupSetup::joining));
    assertThat(membersAt("a")).isEqualTo("a, e");

    Configuration both = ask("e", raft -> member(raft).status()).configuration();
    ask("e", raft -> member(raft).changeMembers(both, both.without(NodeId.of("a")), LIMIT));
    ask("a", raft -> member(raft).stop(LIMIT));
    ask("a", raft -> raft.delete("sum", LIMIT));
    cluster.crash("c");

    assertThat(addAsClient()).isEqualTo(2);
    assertThat(on("a", PekkoRaft::groupNames)).isEmpty();
    Map<String, List<String>> listed =
        ask("a", raft -> raft.groupNamesByProcess(Duration.ofSeconds(2)));
    assertThat(listed).hasToString("{a=[], b=[], d=[], e=[sum]}");
  }

  @Test
  void adding_a_member_to_all_groups_skips_groups_with_explicit_founders() {
    startCoordination();
    form("a", "b");
    on("d", raft -> raft.start(SUM, RaftGroupSetup::joiningAsLearner));
    assertThat(ask("a", raft -> raft.addLearner("e")).isDone()).isTrue();
    assertThat(ask("a", raft -> raft.promoteMember("e")).isDone()).isTrue();
    assertThat(membersAt("a")).isEqualTo("a, b, d (learns)");

    assertThat(ask("a", raft -> raft.promoteMember("d")).isDone()).isTrue();
    assertThat(ask("a", raft -> raft.removeMember("b")).isDone()).isTrue();
    assertThat(membersAt("a")).isEqualTo("a, d");
  }

  @Test
  void a_founder_with_an_empty_disk_returns_to_its_group() {
    form("a", "b", "c");
    assertThat(addAsClient()).isEqualTo(1);
    cluster.crash("a");
    cluster.machine("a").disk().wipe();
    cluster.start("a");

    long sum = ask("a", raft -> raft.start(SUM, setup -> setup.formedOn("a", "b", "c")).ask(1L));
    assertThat(sum).isEqualTo(2);
  }

  @Test
  void no_group_is_formed_if_all_processes_are_set_to_join() {
    List.of("a", "b", "c").forEach(at -> on(at, raft -> raft.start(SUM, RaftGroupSetup::joining)));
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(ask("a", PekkoRaft::health).reason())
        .contains("join the group 'sum', and has not found it");
  }

  @Test
  void an_invalid_list_of_founders_is_refused() {
    RaftGroupSetup setup = RaftGroupSetup.of("sum", new Structures());

    assertThatThrownBy(() -> setup.formedOn()).hasMessageContaining("at least one");
    assertThatThrownBy(() -> setup.formedOn("a", "a")).hasMessageContaining("only once");
    assertThatThrownBy(() -> on("c", raft -> raft.start(setup.formedOn("a", "b"))))
        .hasMessageContaining("RaftGroupSetup.joining()");
    assertThat(on("c", PekkoRaft::groupNames)).isEmpty();
  }
}
