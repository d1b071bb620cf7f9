package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchFailure;
import io.pekkoraft.structures.WatchFailure.Reason;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how watches and requests end when their member is removed, or when a restore gives the
 * group a new epoch.
 */
@ExtendWith(QuietLog.class)
@SuppressWarnings("NullAway.Init") // each test starts its own cluster
@Tag("slow")
class GoneMemberTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String LISTED =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  private final Map<String, RaftStructures> structures = new HashMap<>();
  private final List<WatchFailure> failures = new ArrayList<>();
  private ApplicationCluster cluster;
  private DistantGroup distant;

  private void start(String config) {
    cluster =
        ApplicationTestKit.of(this::main)
            .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
            .config(config)
            .processes(4)
            .config("a", LISTED)
            .config("b", LISTED)
            .config("c", LISTED)
            .config("d", "pekko-raft.node { id = \"\", data-dir = \"\" }")
            .start();
    await("d", () -> map("d").put("key", "first"));
  }

  private void main(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    if (id.isEmpty()) {
      distant = DistantGroup.at(system, "shared", "pekko://application@a:2551");
      structures.put("d", RaftStructures.of(system, distant, LIMIT));
    } else {
      Structures here = new Structures();
      RaftMember member = PekkoRaft.get(system).start("shared", here);
      structures.put(id, RaftStructures.of(system, member, here, LIMIT));
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftMap<String> map(String process) {
    return Objects.requireNonNull(structures.get(process)).map("config", Codec.text());
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow();
  }

  private <T> T await(String process, Supplier<CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(process, system -> request.get());
    return cluster.await("an answer", LIMIT.multipliedBy(3), answer);
  }

  private String leader() {
    cluster.await(
        "a leader", LIMIT, () -> MEMBERS.stream().anyMatch(id -> member(id).leadership() != null));
    return MEMBERS.stream().filter(id -> member(id).leadership() != null).findFirst().get();
  }

  private String follower() {
    String leader = leader();
    return MEMBERS.stream().filter(id -> !id.equals(leader)).findFirst().get();
  }

  private void remove(String leader, String gone) {
    Configuration all = await(leader, () -> member(leader).status()).configuration();
    await(leader, () -> member(leader).changeMembers(all, all.without(NodeId.of(gone)), LIMIT));
  }

  private void watch(String process) {
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            return CompletableFuture.completedFuture(revision);
          }

          @Override
          public void forgotten() {}

          @Override
          public void failed(WatchFailure failure) {
            failures.add(failure);
          }
        };
    cluster.on(process, system -> map(process).watch("", 0, 0, watcher));
    cluster.elapse(Duration.ofSeconds(1));
  }

  private void assertWatchIsGone() {
    cluster.await("a failure", Duration.ofSeconds(90), () -> !failures.isEmpty());
    assertThat(failures.get(0).reason()).as(failures.toString()).isEqualTo(Reason.MEMBER_GONE);
  }

  @Test
  void a_watch_on_the_leader_fails_when_the_leader_removes_itself() {
    start("");
    String leader = leader();
    watch(leader);
    remove(leader, leader);
    assertWatchIsGone();
  }

  @Test
  void a_watch_fails_when_its_member_is_removed_from_a_sleeping_group() {
    start("pekko-raft.sleep.after = 2 s");
    String leader = leader();
    String gone = follower();
    watch(gone);
    cluster.elapse(Duration.ofSeconds(10));
    remove(leader, gone);
    assertWatchIsGone();
  }

  @Test
  void a_watch_fails_if_its_member_was_removed_while_down() {
    start("");
    String leader = leader();
    String gone = follower();
    cluster.crash(gone);
    remove(leader, gone);
    cluster.start(gone);
    watch(gone);
    assertWatchIsGone();
  }

  @Test
  void a_watch_fails_if_its_member_was_removed_before_a_restart() {
    start("");
    String gone = follower();
    remove(leader(), gone);
    cluster.elapse(Duration.ofSeconds(3));
    cluster.crash(gone);
    cluster.start(gone);
    watch(gone);
    assertWatchIsGone();
  }

  @Test
  void a_watch_fails_when_its_group_is_restored_on_another_node(@TempDir Path files) {
    start("");
    Backup backup = new Backup(cluster, "a", member("a"), files);
    watch("b");
    cluster.crash("a");
    backup.restoreAt("a");
    cluster.start("a");
    assertWatchIsGone();
  }

  @Test
  void a_request_through_a_removed_member_is_refused_at_once_and_reports_the_removal() {
    start("");
    String gone = follower();
    remove(leader(), gone);
    cluster.elapse(Duration.ofSeconds(3));
    PatientClient handle =
        cluster.on(gone, system -> new PatientClient(member(gone), ClientScheduler.of(system), 9));

    Duration before = cluster.now();
    Outcome outcome = await(gone, () -> handle.proposeAdmitted(new byte[1], LIMIT));
    assertThat(cluster.now().minus(before)).isLessThan(Duration.ofMillis(100));

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.NoLeader.class,
            refusal -> assertThat(refusal.reason()).contains("was removed from the group"));
  }

  @Test
  void a_clients_structures_keep_working_after_a_restore_unless_bound_to_the_old_epoch(
      @TempDir Path files) {
    start("");
    Backup backup = new Backup(cluster, "a", member("a"), files);
    RaftClient view = distant.inEpoch(distant.epoch());
    RaftStructures bound = cluster.on("d", system -> RaftStructures.of(system, view, LIMIT));
    Supplier<CompletionStage<? extends TypedOutcome<?>>> inView =
        () -> bound.map("config", Codec.text()).put("key", "view");
    String before = await("d", () -> inView.get().thenApply(Object::toString));
    assertThat(before).startsWith("Answered");
    cluster.crash("a");
    backup.restoreAt("a");
    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(5));

    assertThat((Object) await("d", () -> map("d").put("key", "second")))
        .isInstanceOf(TypedOutcome.Answered.class);
    assertThat(await("d", () -> inView.get().thenApply(Object::toString))).contains("epoch");
  }
}
