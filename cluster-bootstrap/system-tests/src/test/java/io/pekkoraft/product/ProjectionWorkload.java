package io.pekkoraft.product;

import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.product.JournalHistory.Written;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;

/**
 * Each process runs a {@code RaftProjection} of the events of {@link EntityWorkload}, with a
 * handler that is sometimes slow or fails. There are two projection ids. The processes that run the
 * same id compete for its stored offset.
 */
final class ProjectionWorkload implements Workload {
  private static final String KIND = "a stored offset of the projection";
  private static final List<String> NODES_OF_FIRST_ID = List.of("a", "z");

  private final Run run;
  private final JournalHistory history;
  private final Map<String, ReadModel> models = new HashMap<>();

  ProjectionWorkload(Run run) {
    this.run = run;
    this.history = run.journal;
  }

  /**
   * The events that one projection has handled. This record is kept when a new {@link Era} begins,
   * because the projection's offset is restored together with the events.
   */
  private final class ReadModel {
    final Set<Written> handled = new HashSet<>(Set.of(Written.NONE));
    final Map<Long, Written> byOffset = new HashMap<>();

    /** The latest era in which each offset was handled. */
    final Map<Long, Integer> eras = new HashMap<>();

    /** The highest offset that was read back from the journal, by era. */
    final Map<Integer, Long> storedOffsets = new HashMap<>();

    long storedOffset() {
      return storedOffsets.getOrDefault(history.era(), 0L);
    }
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.JOURNAL, KIND);
    process.every(500, new Runner(process)::act);
  }

  private static long number(Offset offset) {
    return ((Sequence) offset).value();
  }

  /** Runs the projection in one process, and reads its stored offset. */
  private final class Runner {
    private final AppProcess process;
    private final ReadModel model;
    private final RaftProjection<Offset, EventEnvelope<Long>> projection;
    private ActorRef<ProjectionBehavior.Command> actor;

    Runner(AppProcess process) {
      this.process = process;
      String key = NODES_OF_FIRST_ID.contains(process.node.toString()) ? "first" : "second";
      model = models.computeIfAbsent(key, absent -> new ReadModel());
      projection =
          RaftProjection.atLeastOnce(
                  ProjectionId.of("accounts", key),
                  EventSourcedProvider.<Long>eventsByTag(
                      process.system, RaftReadJournal.IDENTIFIER, EntityInstance.TAG),
                  () -> new CheckingHandler(process, model))
              .withSaveOffset(20, Duration.ofMillis(500))
              .withRestartBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.2);
      actor = spawn();
    }

    private ActorRef<ProjectionBehavior.Command> spawn() {
      return process.system.systemActorOf(
          projection.behavior(), "projection" + history.nextMoment(), Props.empty());
    }

    void act() {
      if (run.chance(0.1)) {
        actor.tell(ProjectionBehavior.stopMessage());
        actor = spawn();
      }
      int era = history.era();
      process.request(
          "a read of the stored offset",
          EntityWorkload.requestTimeout(run.mix).multipliedBy(2), // It makes two requests.
          projection.storedOffset(process.system).exceptionally(failure -> Optional.empty()),
          stored -> stored.ifPresent(offset -> sawStored(era, number(offset))));
    }

    private void sawStored(int era, long offset) {
      // The projection rewinds if one partition has kept its offset but another partition has lost
      // the event at that offset.
      if (!run.mix.has(Mix.Feature.PARTITIONS) || model.eras.getOrDefault(offset, era) == era) {
        model.storedOffsets.merge(era, offset, Math::max);
      }
      Written event = model.byOffset.get(offset);
      run.require(
          event != null,
          Invariant.PROJECTION_SKIPS_NOTHING,
          () -> process.node + " reads the offset " + offset + ", whose event was not handled");
      if (event != null) {
        process.served(KIND, event.writtenNanos);
      }
    }
  }

  /** The projection creates a new handler at each start, before it loads its offset. */
  private final class CheckingHandler extends Handler<EventEnvelope<Long>> {
    private final AppProcess process;
    private final ReadModel model;
    private final int era = history.era();
    private final long storedAtStart;
    private final Map<String, Written> received = new HashMap<>();

    CheckingHandler(AppProcess process, ReadModel model) {
      this.process = process;
      this.model = model;
      storedAtStart = model.storedOffset();
    }

    @Override
    public CompletionStage<Done> process(EventEnvelope<Long> envelope) {
      Written event = history.event(envelope.event());
      long offset = number(envelope.offset());
      check(envelope.persistenceId(), event, offset);
      if (run.chance(0.01)) {
        run.throwNow();
      }
      CompletableFuture<Done> done = new CompletableFuture<>();
      Runnable finish =
          () -> {
            model.handled.add(event);
            model.byOffset.put(offset, event);
            model.eras.merge(offset, era, Math::max);
            done.complete(Done.getInstance());
          };
      if (run.chance(0.01)) {
        process.after(300, finish);
      } else {
        finish.run();
      }
      return done;
    }

    private void check(String id, Written event, long offset) {
      String what = "the projection at " + process.node + " gets " + event + " of " + id;
      Written last = received.put(id, event);
      run.require(
          last == null || (event != last && event.includes(last)),
          Invariant.EVENTS_IN_ORDER,
          () -> what + " after " + last);
      run.require(
          model.handled.contains(event.previous)
              || history.mayBeBehindOffsets(event.previous)
              || history.mayBeDeleted(id, event.sequenceNr - 1),
          Invariant.PROJECTION_SKIPS_NOTHING,
          () -> what + ", but has not handled " + event.previous);
      run.require(
          offset > storedAtStart || era != history.era(),
          Invariant.PROJECTION_RESUMES,
          () -> what + " at the offset " + offset + ", although " + storedAtStart + " was stored");
    }
  }
}
