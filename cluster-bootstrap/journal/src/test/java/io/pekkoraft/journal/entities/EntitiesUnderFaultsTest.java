package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests event-sourced and durable-state entities on three simulated members, under faults. */
@Tag("slow")
class EntitiesUnderFaultsTest {
  private final SimulatedEntities entities = SimulatedEntities.start(KIT);
  private final ApplicationCluster cluster = entities.cluster();

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void a_write_succeeds_exactly_once_no_matter_when_the_leader_crashes() {
    String expected = "";
    for (int round = 0; round < 8; round++) {
      String leader = entities.leader();
      String other = cluster.others(leader).get(0);
      Diary diary = entities.diary(other, "1");
      Note note = entities.note(other, "1");
      assertThat(entities.await(diary.read())).isEqualTo(expected);
      assertThat(entities.await(note.read())).isEqualTo(expected);

      CompletableFuture<String> events = diary.append("x", String.valueOf(round));
      CompletableFuture<String> state = note.append("x" + round);
      cluster.elapse(Duration.ofNanos(600_000L * round));
      cluster.crash(leader);
      expected += "x" + round;
      assertThat(entities.await(events)).isEqualTo(expected);
      assertThat(entities.await(state)).isEqualTo(expected);
      cluster.start(leader);
      entities.awaitReady(leader);
    }
    assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo(expected);
  }

  @Test
  void a_deletion_during_an_outage_takes_effect_afterwards_and_its_entity_goes_on() {
    String cutOff = cluster.others(entities.leader()).get(0);
    Note note = deleteWhileCutOff(cutOff);
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(15));

    assertThat(entities.await(entities.note(entities.leader(), "1").read())).isEmpty();
    assertThat(entities.await(note.append("two"))).isEqualTo("two");
  }

  @Test
  void the_next_instance_fails_during_the_outage_and_never_sees_the_deleted_state() {
    String cutOff = cluster.others(entities.leader()).get(0);
    deleteWhileCutOff(cutOff);
    Note early = entities.note(cutOff, "1");
    cluster.await("the failed recovery", Duration.ofSeconds(12), early::isStopped);
    cluster.heal();

    Note next = entities.note(cutOff, "1");
    entities.await(next.append("two"));
    assertThat(entities.await(next.append(" three"))).isEqualTo("two three");
  }

  @Test
  void a_repeated_deletion_does_not_delete_what_a_successor_has_stored_meanwhile() {
    String cutOff = cluster.others(entities.leader()).get(0);
    Note outdated = deleteWhileCutOff(cutOff);
    entities.await(entities.note(entities.leader(), "1").append(" two"));
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(15));

    var unused = outdated.append("late");
    cluster.await("the refusal", LIMIT, outdated::isStopped);
    assertThat(entities.await(entities.note(cutOff, "1").read())).isEqualTo("one two");
  }

  /** Returns an entity that has deleted its state longer ago than the request timeout. */
  private Note deleteWhileCutOff(String process) {
    Note note = entities.note(process, "1");
    entities.await(note.append("one"));
    cluster.isolate(process);
    cluster.elapse(Duration.ofSeconds(3));
    note.delete();
    cluster.elapse(Duration.ofSeconds(15));
    return note;
  }

  @Test
  void an_entitys_recovery_fences_its_earlier_instance_even_before_the_new_instance_has_written() {
    Diary first = entities.diary("a", "1");
    entities.await(first.append("one"));
    Diary second = entities.diary("b", "1");
    assertThat(entities.await(second.read())).isEqualTo("one");

    CompletableFuture<String> late = first.append(" late");
    cluster.await("the first writer stops", LIMIT, first::isStopped);
    assertThat(late).isNotDone();
    assertThat(entities.await(second.append(" two"))).isEqualTo("one two");
  }

  @Test
  void entities_in_the_minority_confirm_nothing_and_cannot_overwrite_their_successors() {
    String cutOff = entities.leader();
    String other = cluster.others(cutOff).get(0);
    Diary diary = entities.diary(cutOff, "1");
    Note note = entities.note(cutOff, "1");
    entities.await(diary.append("one"));
    entities.await(note.append("one"));

    cluster.isolate(cutOff);
    CompletableFuture<String> lateEvent = diary.append(" late");
    CompletableFuture<String> lateState = note.append(" late");
    assertThat(entities.await(entities.diary(other, "1").append(" two"))).isEqualTo("one two");
    assertThat(entities.await(entities.note(other, "1").append(" two"))).isEqualTo("one two");
    cluster.heal();

    cluster.await("the earlier writers stop", LIMIT, () -> diary.isStopped() && note.isStopped());
    assertThat(lateEvent).isNotDone();
    assertThat(lateState).isNotDone();
    assertThat(entities.await(entities.diary(cutOff, "1").read())).isEqualTo("one two");
    assertThat(entities.await(entities.note(cutOff, "1").read())).isEqualTo("one two");
  }

  @Test
  void without_a_majority_writes_and_recoveries_fail_by_their_deadline() {
    Diary writing = entities.diary("a", "1");
    entities.await(writing.append("one"));
    cluster.crash("b");
    cluster.crash("c");

    CompletableFuture<String> unconfirmed = writing.append(" two");
    Diary recovering = entities.diary("a", "2");
    Note note = entities.note("a", "1");
    cluster.await(
        "all of them stop before Pekko's own timeout of 30 s",
        Duration.ofSeconds(29),
        () -> writing.isStopped() && recovering.isStopped() && note.isStopped());
    assertThat(unconfirmed).isNotDone();

    cluster.start("b");
    assertThat(entities.await(entities.diary("a", "2").append("new"))).isEqualTo("new");
  }

  @Test
  void data_survives_a_power_loss_of_all_members_after_log_compaction() {
    Diary diary = entities.diary("a", "1");
    entities.await(diary.append("stored"));
    entities.await(entities.note("a", "1").append("stored"));
    cluster.elapse(Duration.ofSeconds(1));
    cluster.names().forEach(entities::commit);
    entities.await(diary.append(" logged"));

    cluster.names().forEach(cluster::losePower);
    cluster.names().forEach(cluster::start);
    assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("stored logged");
    assertThat(entities.await(entities.note("c", "1").read())).isEqualTo("stored");
  }

  @Test
  void a_member_on_an_outdated_disk_sets_its_open_store_aside_and_gets_a_new_one() {
    String outdated = cluster.others(entities.leader()).get(0);
    Diary diary = entities.diary(entities.leader(), "1");
    entities.await(diary.append("one"));
    cluster.elapse(Duration.ofSeconds(1));
    entities.commit(outdated);
    cluster.elapse(Duration.ofSeconds(1)); // lets the log record the store's commit
    Disk disk = cluster.machine(outdated).disk();
    cluster.crash(outdated);
    Disk.Copy earlier = disk.copy();
    cluster.start(outdated);
    entities.await(diary.append(" two"));
    entities.awaitReady(outdated);
    entities.await(diary.append(" three"));
    cluster.elapse(Duration.ofSeconds(1));

    cluster.crash(outdated);
    disk.putBack(earlier);
    cluster.isolate(outdated);
    cluster.start(outdated);
    cluster.elapse(Duration.ofSeconds(1)); // the store opens before the stale disk is detected
    cluster.heal();
    cluster.await(
        "the member sets its files aside",
        LIMIT,
        () -> disk.directories("/data").stream().anyMatch(name -> name.startsWith("set-aside-")));
    entities.awaitReady(outdated);
    entities.commit(outdated);
    assertThat(disk.directories("/data/group-journal")).contains("store");
    assertThat(entities.await(entities.diary(outdated, "1").read())).isEqualTo("one two three");
  }

  @Test
  void a_member_that_returns_with_an_empty_disk_gets_the_history_from_the_others() {
    entities.await(entities.diary("a", "1").append("one"));
    cluster.elapse(Duration.ofSeconds(1));
    cluster.names().forEach(entities::commit);

    cluster.crash("c");
    cluster.machine("c").disk().wipe();
    cluster.start("c");
    entities.awaitReady("c");
    assertThat(entities.await(entities.diary("c", "1").append(" two"))).isEqualTo("one two");
  }
}
