package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the plug-in contracts of Pekko Persistence, on one simulated member. */
@Tag("pekko-internals")
@Tag("slow")
class PluginsTest {
  private static final Object UNSERIALIZABLE = new Object();

  /** Stores a number as a string, and throws for a negative number. */
  public static final class NumberAdapter implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return event instanceof Integer ? "number" : "";
    }

    @Override
    public Object toJournal(Object event) {
      if (event instanceof Integer number && number < 0) {
        throw new IllegalArgumentException("negative");
      }
      return event.toString();
    }

    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.single(manifest.isEmpty() ? event : manifest + " " + event);
    }
  }

  private final SimulatedEntities entities =
      SimulatedEntities.start(
          KIT.processes(1)
              .config(
                  """
                  pekko-raft.max-command-bytes = 32 KiB
                  pekko-raft.journal.events {
                    event-adapters.numbers = "%s"
                    event-adapter-bindings { "java.lang.Integer" = numbers, "java.lang.String" = numbers }
                  }
                  """
                      .formatted(NumberAdapter.class.getName())));
  private final ApplicationCluster cluster = entities.cluster();

  @AfterEach
  void stop() {
    entities.close();
  }

  private ClassicEntity recover(String... expected) {
    ClassicEntity entity = cluster.on("a", ClassicEntity::new);
    expect(entity, expected);
    return entity;
  }

  private void expect(ClassicEntity entity, String... notes) {
    entity.expect(cluster, notes);
  }

  @Test
  void a_classic_actor_continues_after_each_kind_of_rejection() {
    entities.cluster().expectError(NotSerializableException.class);
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write("one", UNSERIALIZABLE, 3, new byte[40_000]));
    expect(entity, "stored 1", "rejected 2", "stored 3", "rejected 4");
    entity.run(actor -> actor.write(-5, "six"));
    expect(entity, "rejected 5", "rejected 6");
    entity.run(actor -> actor.write("seven"));
    expect(entity, "stored 7");

    recover("1: one", "3: number 3", "7: seven", "recovered");
  }

  @Test
  void the_slower_of_two_writers_in_one_process_gets_a_failure_and_not_a_rejection() {
    ClassicEntity first = recover("recovered");
    ClassicEntity second = recover("recovered");
    second.run(actor -> actor.write("early"));
    expect(second, "stored 1");
    first.run(actor -> actor.write("late"));
    expect(first, "failed 1: JournalRequestException");
  }

  @Test
  void a_writer_fails_if_another_has_reused_the_sequence_number_of_its_rejected_event() {
    entities.cluster().expectError(NotSerializableException.class);
    ClassicEntity first = recover("recovered");
    first.run(actor -> actor.write("one", UNSERIALIZABLE));
    expect(first, "stored 1", "rejected 2");
    ClassicEntity second = recover("1: one", "recovered");
    second.run(actor -> actor.write("two"));
    expect(second, "stored 2");

    first.run(actor -> actor.write("three"));
    expect(first, "failed 3: JournalRequestException");
  }

  @Test
  void a_request_may_be_larger_than_a_command_if_each_atomic_write_fits() {
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write(new byte[20_000], new byte[20_001], new byte[2]));
    expect(entity, "stored 1", "stored 2", "stored 3");
    recover("1: 20000 B", "2: 20001 B", "3: 2 B", "recovered");
  }

  @Test
  void an_actor_continues_from_a_snapshot_at_the_sequence_number_of_a_rejected_event() {
    entities.cluster().expectError(NotSerializableException.class);
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write("one", UNSERIALIZABLE));
    expect(entity, "stored 1", "rejected 2");
    entity.run(actor -> actor.saveSnapshot("one"));
    expect(entity, "saved");

    ClassicEntity next = recover("snapshot one", "recovered");
    next.run(actor -> actor.write("three"));
    expect(next, "stored 3");
  }

  @Test
  void a_failed_save_does_not_delete_the_snapshot_with_the_same_sequence_number() {
    entities.cluster().expectError(NotSerializableException.class);
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write("one"));
    expect(entity, "stored 1");
    entity.run(actor -> actor.saveSnapshot("one"));
    expect(entity, "saved");
    entity.run(actor -> actor.saveSnapshot(UNSERIALIZABLE));
    expect(entity, "not saved");

    cluster.elapse(Duration.ofSeconds(1));
    recover("snapshot one", "recovered");
  }

  @Test
  void a_history_of_several_pages_is_replayed_whole_and_in_order() {
    Diary diary = entities.diary("a", "1");
    for (int first = 0; first < 2100; first += 50) {
      entities.await(
          diary.append(
              IntStream.range(first, first + 50).mapToObj(n -> n + " ").toArray(String[]::new)));
    }
    assertThat(entities.await(entities.diary("a", "1").read()))
        .isEqualTo(IntStream.range(0, 2100).mapToObj(n -> n + " ").collect(Collectors.joining()));
  }

  @Test
  void a_snapshot_that_is_larger_than_a_command_replaces_the_deleted_events() {
    RetentionCriteria retention =
        RetentionCriteria.snapshotEvery(5, 1).withDeleteEventsOnSnapshot();
    Diary diary = cluster.on("a", system -> new Diary(system, "1", retention));
    String event = "0123456789".repeat(2000);
    Collections.nCopies(11, event).forEach(one -> entities.await(diary.append(one)));
    assertThat(entities.await(diary.deletedTo())).isEqualTo(5);
    entities.await(cluster.on("a", system -> RaftJournal.get(system).purge(LIMIT)));

    assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo(event.repeat(11));
  }

  @Test
  void a_durable_state_entity_can_write_immediately_after_deleting_its_state() {
    Note note = entities.note("a", "1");
    entities.await(note.append("old"));
    note.delete();
    assertThat(entities.await(note.append("new"))).isEqualTo("new");

    note.delete();
    CompletableFuture<String> deleted = note.read();
    assertThat(entities.await(deleted)).isEmpty();
    Note next = entities.note("a", "1");
    assertThat(entities.await(next.read())).isEmpty();
    assertThat(entities.await(next.append("newer"))).isEqualTo("newer");
  }

  @Test
  void an_update_after_a_failed_deletion_does_not_overwrite_the_state_of_another_writer() {
    Note outdated = entities.note("a", "1");
    entities.await(outdated.append("one"));
    entities.await(entities.note("a", "1").append(" two"));

    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));
    CompletableFuture<String> late = outdated.append("late");
    cluster.await("the end of the update", LIMIT, () -> outdated.isStopped() || late.isDone());
    assertThat(entities.await(entities.note("a", "1").read())).isEqualTo("one two");
  }

  @Test
  void an_entity_whose_deletion_failed_cannot_write_even_after_another_instance_tries_an_update() {
    Note outdated = entities.note("a", "1");
    entities.await(outdated.append("one"));
    Note current = entities.note("a", "1");
    entities.await(current.append(" two"));

    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));
    CompletableFuture<String> next = current.append(" three");
    cluster.await("the end of the update", LIMIT, () -> current.isStopped() || next.isDone());
    CompletableFuture<String> late = outdated.append("late");
    cluster.await("the end of the late update", LIMIT, () -> outdated.isStopped() || late.isDone());
    assertThat(entities.await(entities.note("a", "1").append(" four"))).isEqualTo("one two four");
  }

  @Test
  void an_entity_whose_deletion_failed_cannot_write_even_after_another_instance_recovers() {
    Note outdated = entities.note("a", "1");
    entities.await(outdated.append("one"));
    Note current = entities.note("a", "1");
    entities.await(current.append(" two"));
    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));
    var unused = current.append(" three");
    cluster.await("the refusal", LIMIT, current::isStopped);
    Note recovered = entities.note("a", "1");
    entities.await(recovered.read());

    var unusedToo = outdated.append("late");
    cluster.await("the refusal of the late update", LIMIT, outdated::isStopped);
    assertThat(entities.await(recovered.append(" four"))).isEqualTo("one two four");
  }

  @Test
  void a_sharded_entity_is_stopped_if_the_journal_refuses_its_deletion() {
    List<String> stopped = StandInEntities.start(cluster, "a", "Note", "Diary");
    Note outdated = entities.note("a", "1");
    entities.await(outdated.append("one"));
    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(stopped).isEmpty();

    entities.await(entities.note("a", "1").append("two"));
    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(stopped).containsExactly("Note");
  }

  @Test
  void a_recovered_entity_can_delete_its_state_after_a_failed_deletion() {
    Note outdated = entities.note("a", "1");
    entities.await(outdated.append("one"));
    entities.await(entities.note("a", "1").append(" two"));
    outdated.delete();
    cluster.elapse(Duration.ofSeconds(1));

    for (int attempt = 0; attempt < 5; attempt++) {
      Note recovered = entities.note("a", "1");
      entities.await(recovered.read());
      recovered.delete();
      cluster.elapse(Duration.ofSeconds(1));
    }
    assertThat(entities.await(entities.note("a", "1").read())).isEmpty();
  }

  @Test
  void a_state_can_be_read_after_a_failed_deletion_while_the_journal_takes_no_writes() {
    ask(store -> store.upsertObject("s", 1, "one", ""));
    ChangeLock lock = new ChangeLock(0, MigrationLock.Mode.EXPORT, "");
    entities.await(
        cluster.on("a", system -> JournalGroup.of(system).clients().all().get(0).migrate(lock)));
    assertThatThrownBy(() -> ask(store -> store.deleteObject("s", 2)))
        .hasMessageContaining("export");

    assertThat(this.<GetObjectResult<Object>>ask(store -> store.getObject("s")))
        .isEqualTo(new GetObjectResult<>(Optional.of("one"), 1));
  }

  @Test
  void a_state_of_null_is_read_as_empty_and_keeps_its_revision() {
    ask(store -> store.upsertObject("s", 1, "one", ""));
    ask(store -> store.upsertObject("s", 2, null, ""));

    assertThat(this.<GetObjectResult<Object>>ask(store -> store.getObject("s")))
        .isEqualTo(new GetObjectResult<>(Optional.empty(), 2));
  }

  @Test
  @SuppressWarnings("deprecation") // deleteObject without a revision is deprecated
  void the_java_interface_of_durable_state_checks_revisions() {
    entities.cluster().expectError(NotSerializableException.class);
    assertThat(this.<GetObjectResult<Object>>ask(store -> store.getObject("s")))
        .isEqualTo(new GetObjectResult<>(Optional.empty(), 0));
    ask(store -> store.upsertObject("s", 1, "one", "tag"));
    assertThatThrownBy(() -> ask(store -> store.upsertObject("s", 1, "again", "")))
        .hasMessageContaining("revision");
    assertThatThrownBy(() -> ask(store -> store.upsertObject("s", 2, UNSERIALIZABLE, "")))
        .hasMessageContaining("serializ");
    assertThatThrownBy(() -> ask(store -> store.deleteObject("s", 7)))
        .hasCauseInstanceOf(DeleteRevisionException.class);
    assertThatThrownBy(() -> ask(store -> store.deleteObject("s", 0)))
        .hasCauseInstanceOf(DeleteRevisionException.class);
    assertThat(this.<GetObjectResult<Object>>ask(store -> store.getObject("s")))
        .isEqualTo(new GetObjectResult<>(Optional.of("one"), 1));

    ask(store -> store.deleteObject("s"));
    assertThat(this.<GetObjectResult<Object>>ask(store -> store.getObject("s")))
        .isEqualTo(new GetObjectResult<>(Optional.empty(), 2));
  }

  @SuppressWarnings("unchecked") // a class literal has no type argument
  private <T> T ask(Function<DurableStateUpdateStore<Object>, CompletionStage<T>> request) {
    DurableStateUpdateStore<Object> store =
        DurableStateStoreRegistry.get(cluster.system("a"))
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
    return entities.await(cluster.on("a", system -> request.apply(store)));
  }
}
