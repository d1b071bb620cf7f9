package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.INCLUDE;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates Kubernetes rollouts. The pods a to d share one configuration, and a rollout restarts
 * the next pod only when the previous one is ready.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test starts the pods with its own settings
class RolloutTest {
  private static final String APPLICATION = "include classpath(\"pekko-raft-application.conf\")\n";
  private static final String COORDINATION = "pekko-raft.coordination.start = at-once\n";
  private static final String PLACED = "pekko-raft.journal { partitions = 2, replicas = 3 }\n";

  private SimulatedEntities entities;
  private ApplicationCluster cluster;

  @AfterEach
  void stop() {
    entities.close();
  }

  private static String list(String ids) {
    return "pekko-raft.node { join = true, unlisted = client, members = %s }\n"
        .formatted(
            each(ids).stream()
                .map(id -> "{ id = %s, host = %s, port = 2551 }".formatted(id, id))
                .toList());
  }

  private void start(String settings) {
    start(ApplicationTestKit.of(PekkoRaft::get), settings);
  }

  private void start(ApplicationTestKit application, String settings) {
    ApplicationTestKit kit = application.config(APPLICATION).processes(4);
    for (String id : each("abcd")) {
      kit = kit.config(id, settings);
    }
    entities = SimulatedEntities.start(kit);
    cluster = entities.cluster();
  }

  private List<String> form() {
    return entities.await(cluster.on("d", system -> PekkoRaft.get(system).form(LIMIT)));
  }

  private RaftHealth health(String id) {
    return entities.await(cluster.on(id, system -> PekkoRaft.get(system).health()));
  }

  /** Waits up to 15 s for the pods to be ready, and returns the reason for each pod that is not. */
  private Map<String, String> unready(String ids) {
    Map<String, String> reasons = new TreeMap<>();
    Duration end = cluster.now().plusSeconds(15);
    do {
      cluster.elapse(Duration.ofSeconds(1));
      reasons.clear();
      for (String id : each(ids)) {
        RaftHealth health = health(id);
        if (!health.ready()) {
          reasons.put(id, health.reason());
        }
      }
    } while (!reasons.isEmpty() && cluster.now().compareTo(end) < 0);
    return reasons;
  }

  private void restart(String id, String settings) {
    cluster.terminate(id);
    cluster.configure(id, settings);
    cluster.start(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "3"})
  void the_first_pod_of_a_rollout_that_adds_the_journal_becomes_ready(String replicas) {
    start(COORDINATION + list("abc"));
    form();
    assertThat(unready("abcd")).isEmpty();

    restart("c", INCLUDE + COORDINATION + list("abc") + "pekko-raft.journal.replicas=" + replicas);

    assertThat(unready("c")).isEmpty();
  }

  @Test
  void a_pod_in_a_rollout_that_adds_a_group_is_ready_even_after_a_second_restart() {
    start(INCLUDE + list("abc"));
    form();
    assertThat(unready("abcd")).isEmpty();
    for (String id : each("dcc")) {
      restart(id, INCLUDE + COORDINATION + list("abc"));
      assertThat(unready(id)).isEmpty();
    }
  }

  @Test
  void wiped_pods_stay_unready_although_another_group_forms_automatically() {
    start(
        ApplicationTestKit.of(system -> {
          PekkoRaft raft = PekkoRaft.get(system);
          if (raft.isMember()) {
            raft.start(RaftGroupSetup.of("tenant", new Counter()).formedOn(each("abc")));
          }
        }),
        INCLUDE + list("abc"));
    form();
    entities.await(entities.diary("a", "diary").append("1"));
    each("abc").forEach(cluster::crash);
    each("abc").forEach(id -> cluster.machine(id).disk().wipe());
    each("abc").forEach(cluster::start);
    assertThat(unready("abc")).containsOnlyKeys("a", "b", "c");

    each("abc").forEach(id -> restart(id, INCLUDE + list("abc")));

    assertThat(unready("abc")).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void a_rollout_can_add_a_journal_with_placement_and_form_it_afterwards() {
    start(COORDINATION + list("abc"));
    form();
    assertThat(unready("abcd")).isEmpty();
    each("dcba").forEach(id -> restart(id, INCLUDE + COORDINATION + PLACED + list("abc")));

    assertThat(form()).containsExactly("journal-placement");

    assertThat(unready("abcd")).isEmpty();
  }

  @Test
  void waiting_pods_join_a_restored_journal(@TempDir Path backups) {
    start(INCLUDE + list("abc") + "pekko-raft.autopilot.replace-after = 5 s");
    form();
    entities.await(entities.diary("a", "diary").append("1"));
    Backup backup = entities.backUp("a", backups);
    each("abc").forEach(cluster::crash);
    each("abc").forEach(id -> cluster.machine(id).disk().wipe());
    each("abc").forEach(cluster::start);
    cluster.elapse(Duration.ofSeconds(3));

    entities.restore(backup, "b");

    assertThat(unready("abcd")).isEmpty();
    assertThat(entities.await(entities.diary("d", "diary").append("2"))).isEqualTo("12");
    assertThat(
            entities
                .await(cluster.on("b", system -> entities.member("b").status()))
                .configuration()
                .voterCount())
        .isEqualTo(3);
  }

  @Test
  void a_removed_pod_serves_its_entities_until_it_is_scaled_away() {
    start(INCLUDE + COORDINATION + list("abcd"));
    form();
    assertThat(unready("abcd")).isEmpty();
    Diary diary = entities.diary("d", "diary");
    entities.await(diary.append("1"));

    MembershipReport removal =
        entities.await(cluster.on("a", system -> PekkoRaft.get(system).removeMember("d", LIMIT)));
    assertThat(removal.isDone()).isTrue();
    cluster.elapse(Duration.ofSeconds(3));

    assertThat(health("d").alive()).isTrue();
    assertThat(entities.await(diary.append("2"))).isEqualTo("12");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 400, 800, 1200, 1600})
  void the_partitions_form_even_if_all_founders_crash_meanwhile(int afterMillis) {
    start(INCLUDE + PLACED + list("abc"));
    form();
    cluster.elapse(Duration.ofMillis(afterMillis));
    each("abc").forEach(cluster::crash);
    each("abc").forEach(cluster::start);

    assertThat(unready("abcd")).isEmpty();
  }

  /** An operator may notice a mistake between the first start and {@code raft init}. */
  @Test
  void the_member_list_can_be_corrected_before_the_groups_are_formed() {
    start(INCLUDE + PLACED + list("abcd"));
    cluster.elapse(Duration.ofSeconds(3));
    each("abc").forEach(id -> restart(id, INCLUDE + PLACED + list("abc")));

    restart("d", INCLUDE + PLACED + list("abc"));

    form();
    assertThat(unready("abcd")).isEmpty();
  }

  @Test
  void waiting_pods_join_when_a_single_founder_forms_a_journal_with_placement() {
    start(INCLUDE + PLACED + list("abc"));
    restart("a", INCLUDE + PLACED + list("a"));

    entities.await(cluster.on("a", system -> PekkoRaft.get(system).form(LIMIT)));

    assertThat(unready("abcd")).isEmpty();
  }
}
