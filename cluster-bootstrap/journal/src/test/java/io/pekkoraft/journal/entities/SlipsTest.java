package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an operator's mistakes in a restore or a recovery: a step is left out, done twice, done on
 * the wrong node, or interrupted. Each partition has the event "1", which is in the backup, and the
 * later event "2". {@link RolloutSlipsTest} covers mistakes in upgrades and moves, {@code
 * RebuildSlipsTest} those in the rebuild of a read model, and {@code CartsSlipsIT} those that need
 * real processes.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SlipsTest {
  private static final Duration LONGER_THAN_CHECK = Duration.ofSeconds(12);
  private static final String JOIN = "pekko-raft.node.join = true\n";

  private final SimulatedEntities entities =
      SimulatedEntities.start(KIT.config("pekko-raft.journal.partitions = 2"));
  private final ApplicationCluster cluster = entities.cluster();
  private OfflineTools tools;

  @TempDir Path backups;

  @BeforeEach
  void writeAroundBackup(@TempDir Path work) {
    tools = new OfflineTools(cluster, work);
    append("a", "1");
    tools.set("a", backups);
    append("a", "2");
    cluster.elapse(Duration.ofSeconds(1)); // lets all members store the event
    cluster.names().forEach(id -> cluster.configure(id, JOIN));
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_node_that_is_restored_or_recovered_while_the_others_work_refuses_to_start(boolean recovers)
      throws IOException {
    SteadyDiaries load =
        cluster.on("a", system -> new SteadyDiaries(system, "a", Duration.ofMillis(200)));
    cluster.crash("c");
    if (recovers) {
      tools.recoverAll("c");
    } else {
      tools.restore("c", backups);
    }

    assertIsRefused("c");

    startEmpty("c");
    assertThat(append("c", "3")).containsOnly("123");
    assertThat(load.problems()).isEmpty();
    assertThat(load.confirmed()).isPositive();
  }

  /** How far the restored or recovered node has got. */
  enum Step {
    STOPPED,
    ASKS,
    LEADS,
    HAS_WRITTEN
  }

  /**
   * The members b and c seem lost, but they have the event "3", which a lacks. While a leads, the
   * library writes to its groups by itself.
   */
  @ParameterizedTest
  @CsvSource({
    "STOPPED, false, false",
    "STOPPED, true, false",
    "ASKS, false, true",
    "ASKS, true, false",
    "LEADS, false, false",
    "LEADS, false, true",
    "LEADS, true, false",
    "LEADS, true, true",
    "HAS_WRITTEN, false, false",
    "HAS_WRITTEN, false, true",
    "HAS_WRITTEN, true, true"
  })
  void old_members_that_return_win_until_the_first_write_even_if_one_of_them_is_restarting(
      Step step, boolean recovers, boolean restarts) throws IOException {
    rebuildWhileOthersAreAway(recovers);
    if (step == Step.ASKS) {
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(2));
    } else if (step != Step.STOPPED) {
      start("a");
      cluster.elapse(Duration.ofSeconds(5));
    }
    if (step == Step.HAS_WRITTEN) {
      append("a", "4");
    }
    if (restarts) {
      cluster.losePower("a");
    }

    cluster.start("b");
    if (!cluster.isRunning("a")) {
      cluster.start("a");
    }
    cluster.elapse(LONGER_THAN_CHECK);
    cluster.start("c");

    if (step == Step.HAS_WRITTEN) {
      assertThat(append("a", "5")).containsOnly(recovers ? "1245" : "145");
      assertThat(health("b").reason()).contains("was recovered without", "only copy");
    } else {
      assertThat(health("a").reason()).contains("is still running on", "only copy");
      assertThat(append("b", "5")).containsOnly("1235");
    }
  }

  @Test
  void a_disk_error_at_the_first_write_passes_and_the_write_outlasts_a_power_loss()
      throws IOException {
    rebuildWhileOthersAreAway(true);
    start("a");
    cluster.expectError(IOException.class);
    cluster.machine("a").disk().failDirectorySyncAfter(0);
    append("a", "4");
    cluster.losePower("a");

    List.of("b", "c", "a").forEach(cluster::start);

    assertThat(append("a", "5")).containsOnly("1245");
  }

  @Test
  void of_two_restored_nodes_that_meet_before_any_write_only_one_gives_way() throws IOException {
    cluster.names().forEach(cluster::crash);
    tools.restore("a", backups);
    cluster.elapse(Duration.ofSeconds(2));
    tools.restore("b", backups);
    cluster.cut("a", "b");
    List.of("a", "b").forEach(this::start);

    cluster.heal();
    cluster.elapse(LONGER_THAN_CHECK);

    assertThat(health("b").reason()).contains("is still running on");
    assertThat(append("a", "3")).containsOnly("13");
  }

  /** Release 0.5.0 kept an empty mark until another node had joined. */
  @Test
  void a_node_that_has_written_under_an_older_release_does_not_give_way() throws IOException {
    rebuildWhileOthersAreAway(true);
    start("a");
    append("a", "4");
    cluster.crash("a");
    Path data = tools.export("a");
    Files.write(data.resolve(RestoreMark.NAME), new byte[0]);
    tools.install("a", data);

    List.of("b", "c", "a").forEach(cluster::start);
    cluster.elapse(LONGER_THAN_CHECK);

    assertThat(append("a", "5")).containsOnly("1245");
  }

  @Test
  void a_restored_node_waits_for_nodes_that_accept_connections_and_answer_late()
      throws IOException {
    restore("c");
    List.of("a", "b").forEach(id -> cluster.machine(id).pause());
    cluster.start("c");
    cluster.elapse(Duration.ofSeconds(30));
    assertThat(health("c").reason()).contains("first asks");

    List.of("a", "b").forEach(id -> cluster.machine(id).resume());
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(health("c").reason()).contains("is still running on");
    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  void a_restored_node_refuses_to_start_even_if_it_lists_only_itself() throws IOException {
    restore("c");
    cluster.elapse(LONGER_THAN_CHECK);
    cluster.configure("c", "pekko-raft.node.members = [{ id = c, host = c, port = 2551 }]");

    assertIsRefused("c");

    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  void a_restored_node_refuses_to_start_even_if_the_others_have_no_leader() throws IOException {
    restore("c");
    cluster.cut("a", "b");
    cluster.elapse(Duration.ofSeconds(5));

    assertIsRefused("c");

    cluster.heal();
    assertThat(append("a", "3")).containsOnly("123");
  }

  /** The restored node stops waiting for silent nodes after 7 s, so b answers just in time. */
  @ParameterizedTest
  @ValueSource(ints = {0, 5200, 6200})
  void a_restored_node_waits_for_a_node_that_reads_its_log(int millisUntilItStarts)
      throws IOException {
    restore("c");
    cluster.crash("b");
    cluster.elapse(Duration.ofSeconds(5)); // a notices that it has no majority
    cluster.start("c");
    cluster.elapse(Duration.ofMillis(millisUntilItStarts));
    startUntilItReadsItsLog("b");
    cluster.elapse(LONGER_THAN_CHECK);
    assertThat(health("b").reason()).contains("is reading its log");

    cluster.machine("b").hangNoMore();
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(health("c").reason()).contains("is still running on");
    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  @SuppressWarnings("NullAway") // answerFor(null) makes a node send no inventory
  void the_status_of_a_node_that_reads_its_log_is_enough_to_make_a_restored_node_wait()
      throws IOException {
    restore("c");
    cluster.crash("b");
    startUntilItReadsItsLog("b");
    RemoteAdmin.of(cluster.system("b")).answerFor((RemoteAdmin.Source) null);
    cluster.elapse(Duration.ofSeconds(5)); // a notices that it has no majority
    cluster.start("c");
    cluster.elapse(LONGER_THAN_CHECK);
    assertThat(health("b").reason()).contains("is reading its log");

    cluster.machine("b").hangNoMore();
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(health("c").reason()).contains("is still running on");
    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  void a_node_that_refused_to_start_refuses_again_while_the_others_are_down() throws IOException {
    restore("c");
    assertIsRefused("c");
    cluster.names().forEach(cluster::losePower);

    assertThatThrownBy(() -> cluster.start("c")).hasStackTraceContaining("at an earlier start");
  }

  @Test
  void deleting_the_file_that_records_a_refused_start_has_no_effect_while_the_others_still_work()
      throws IOException {
    restore("c");
    assertIsRefused("c");
    cluster.crash("c");
    Path data = tools.export("c");
    Files.delete(data.resolve(RestoreMark.REFUSED));
    tools.install("c", data);

    assertIsRefused("c");

    assertThat(append("a", "3")).containsOnly("123");
  }

  /**
   * At its first start, a rebuilt machine may be unable to reach the others, because it has a wrong
   * certificate or wrong addresses in its member list.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_restored_node_that_reaches_the_others_only_at_its_second_start_then_refuses_to_run(
      boolean recovers) throws IOException {
    cluster.crash("c");
    if (recovers) {
      tools.recoverAll("c");
    } else {
      tools.restore("c", backups);
    }
    cluster.isolate("c");
    start("c");
    cluster.crash("c");
    cluster.elapse(LONGER_THAN_CHECK);
    cluster.heal();

    assertIsRefused("c");

    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  void the_file_that_marks_a_node_as_restored_is_removed_once_another_node_has_joined()
      throws IOException {
    cluster.names().forEach(cluster::crash);
    tools.restore("a", backups);
    start("a");
    startEmpty("b");
    cluster.elapse(Duration.ofSeconds(2));
    cluster.crash("a");

    assertThat(tools.export("a").resolve(RestoreMark.NAME)).doesNotExist();
  }

  @Test
  void a_restored_node_still_refuses_to_start_after_its_first_start_was_interrupted()
      throws IOException {
    restore("c");
    cluster.isolate("c");
    cluster.start("c");
    cluster.elapse(Duration.ofSeconds(5));
    RaftMember waiting =
        cluster.on(
            "c", system -> PekkoRaft.get(system).start(RaftGroupSetup.of("own", new Structures())));
    entities.await(cluster.on("c", system -> waiting.stop(LIMIT)));
    cluster.terminate("c");
    cluster.await("c has ended", LIMIT, () -> !cluster.isRunning("c"));
    cluster.heal();

    assertIsRefused("c");
  }

  @Test
  void a_restore_fails_while_the_others_keep_their_data_and_works_after_the_advised_steps()
      throws IOException {
    cluster.names().forEach(cluster::crash);
    tools.restore("a", backups);
    List.of("b", "c").forEach(cluster::start);
    assertIsRefused("a");
    assertThat(append("b", "3")).containsOnly("123");

    cluster.names().forEach(cluster::crash);
    Path data = tools.export("a");
    Files.delete(data.resolve(RestoreMark.REFUSED));
    tools.install("a", data);
    cluster.start("a");
    startEmpty("b");

    assertThat(append("b", "4")).containsOnly("14");
  }

  @Test
  void a_second_node_that_is_restored_from_the_same_backup_refuses_to_start() throws IOException {
    cluster.names().forEach(cluster::crash);
    tools.restore("a", backups);
    start("a");
    append("a", "3");
    tools.restore("b", backups);

    assertIsRefused("b");

    assertThat(append("a", "4")).containsOnly("134");
  }

  @Test
  void a_repeated_recovery_is_refused_and_a_survivor_left_running_is_told_to_rejoin()
      throws IOException {
    List.of("a", "b").forEach(cluster::crash);
    tools.recoverAll("a");
    assertThatThrownBy(() -> tools.recoverAll("a")).hasMessageContaining("no majority is lost");
    cluster.elapse(Duration.ofSeconds(5));

    start("a");

    assertThat(append("a", "3")).containsOnly("123");
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(health("c").reason()).contains("let it join with an empty one");
  }

  @Test
  void running_init_after_a_restore_keeps_the_restored_data() throws IOException {
    cluster.names().forEach(cluster::crash);
    tools.restore("a", backups);
    List.of("b", "c").forEach(id -> cluster.machine(id).disk().wipe());
    cluster.names().forEach(cluster::start);

    entities.await(
        cluster.on(
            "b",
            system ->
                PekkoRaft.get(system).form(LONGER_THAN_CHECK).exceptionally(refused -> List.of())));

    entities.awaitReady("b");
    assertThat(append("b", "3")).containsOnly("13");
  }

  @Test
  void a_member_starts_although_an_older_release_has_left_the_file_that_marks_it_as_restored()
      throws IOException {
    cluster.crash("c");
    Path data = tools.export("c");
    Files.createFile(data.resolve(RestoreMark.NAME));
    tools.install("c", data);

    start("c");

    assertThat(health("c").ready()).isTrue();
  }

  @Test
  void emptying_two_disks_at_once_requires_a_recovery_which_keeps_the_data() throws IOException {
    List.of("b", "c").forEach(cluster::crash);
    List.of("b", "c").forEach(id -> cluster.machine(id).disk().wipe());
    List.of("b", "c").forEach(cluster::start);
    cluster.elapse(LONGER_THAN_CHECK);
    assertThat(health("b").reason()).contains("raft recover");

    cluster.crash("a");
    tools.recoverAll("a");
    start("a");

    assertThat(append("a", "3")).containsOnly("123");
  }

  @Test
  void starting_a_node_on_its_directory_from_before_a_restore_loses_no_later_write()
      throws IOException {
    cluster.crash("a");
    Path kept = tools.export("a");
    tools.restoreBeside("a", backups, "journal-1-of-2");
    start("a");
    cluster.elapse(LONGER_THAN_CHECK);
    append("a", "3");
    cluster.crash("a");

    tools.install("a", kept);
    cluster.start("a");
    cluster.elapse(LONGER_THAN_CHECK);

    assertThat(append("b", "4")).containsExactly("1234", "134");
  }

  private void restore(String id) throws IOException {
    cluster.crash(id);
    tools.restore(id, backups);
  }

  private void rebuildWhileOthersAreAway(boolean recovers) throws IOException {
    cluster.crash("a");
    append("b", "3");
    cluster.elapse(Duration.ofSeconds(1));
    List.of("b", "c").forEach(cluster::crash);
    if (recovers) {
      tools.recoverAll("a");
    } else {
      tools.restore("a", backups);
    }
  }

  private void assertIsRefused(String id) {
    cluster.start(id);
    Duration end = cluster.now().plus(LONGER_THAN_CHECK);
    while (!health(id).reason().contains("is still running on")
        && cluster.now().compareTo(end) < 0) {
      cluster.elapse(Duration.ofMillis(500));
    }
    cluster.elapse(Duration.ofSeconds(2)); // lets a wrongly started member reach the others
    assertThat(health(id).ready()).isFalse();
    assertThat(health(id).reason()).contains("is still running on", "empty data directory");
  }

  private void start(String id) {
    cluster.start(id);
    entities.awaitReady(id);
  }

  /** Starts a node, and lets its disk hang as soon as a member has begun to read its log. */
  private void startUntilItReadsItsLog(String id) {
    Machine machine = cluster.machine(id);
    machine.hang(dispatcher ->
        dispatcher.startsWith("pekko-raft.persistence.")
            && machine.members().stream().anyMatch(it -> it.boot() == machine.boot()));
    cluster.start(id);
  }

  private void startEmpty(String id) {
    if (cluster.isRunning(id)) {
      cluster.crash(id);
    }
    cluster.machine(id).disk().wipe();
    start(id);
  }

  private RaftHealth health(String id) {
    return entities.await(cluster.on(id, system -> PekkoRaft.get(system).health()));
  }

  /** Appends an event to one entity of each partition, and returns their states. */
  private List<String> append(String at, String event) {
    return IntStream.range(0, 2)
        .mapToObj(partition -> entities.diary(at, SteadyDiaries.idIn(partition, 2, "shared")))
        .map(diary -> entities.await(diary.append(event)))
        .toList();
  }
}
