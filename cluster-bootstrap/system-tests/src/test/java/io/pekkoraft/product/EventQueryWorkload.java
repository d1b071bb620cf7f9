package io.pekkoraft.product;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.product.JournalHistory.Stored;
import io.pekkoraft.product.JournalHistory.Written;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Each node builds a read model from the events of {@link EntityWorkload}, by tag or by slices. It
 * runs live or current queries in sequence, each from the offset of the last handled event. A read
 * model survives restarts, but is rebuilt in each new {@link Era}, as the manual requires.
 */
final class EventQueryWorkload implements Workload {

  private static final int HALF_OF_THE_SLICES = 512;

  private final Run run;
  private final JournalHistory history;
  private final boolean isByTag;
  private final String name;
  private final Map<Node, ReadModel> models = new HashMap<>();
  private final Map<Node, List<FormerOffset>> formerOffsets = new HashMap<>();

  private EventQueryWorkload(Run run, boolean isByTag) {
    this.run = run;
    this.history = run.journal;
    this.isByTag = isByTag;
    this.name = isByTag ? "the query by tag" : "the query by slices";
  }

  static Workload byTag(Run run) {
    return new EventQueryWorkload(run, true);
  }

  static Workload bySlices(Run run) {
    return new EventQueryWorkload(run, false);
  }

  private record Delivery(Offset offset, String id, long sequenceNr, long number) {}

  private static final class ReadModel {
    final int era;
    final Map<String, Written> handled = new HashMap<>();
    Offset offset = Offset.noOffset();
    @Nullable Stored ofOffset;

    ReadModel(int era) {
      this.era = era;
    }
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.JOURNAL, name);
    process.every(300, new Reader(process)::act);
  }

  /** The queries of one process. */
  private final class Reader {
    private final AppProcess process;
    private final RaftReadJournal journal;
    private final int firstSlice;
    private @Nullable Query query;

    Reader(AppProcess process) {
      this.process = process;
      journal = RaftReadJournal.get(process.system);
      firstSlice = firstSliceOfHalf(EntityWorkload.ownId(run.mix, process.node));
    }

    private int firstSliceOfHalf(String id) {
      return journal.sliceForPersistenceId(id) / HALF_OF_THE_SLICES * HALF_OF_THE_SLICES;
    }

    boolean selects(String id) {
      return isByTag || firstSliceOfHalf(id) == firstSlice;
    }

    void act() {
      Query running = query;
      if (running == null || running.hasEnded) {
        ReadModel model = models.get(process.node);
        List<FormerOffset> former =
            formerOffsets.computeIfAbsent(process.node, none -> new ArrayList<>());
        if (model == null || model.era != history.era()) {
          if (model != null && model.ofOffset != null) {
            former.add(new FormerOffset(run, model.era, model.offset, model.ofOffset));
          }
          former.forEach(this::continueFrom);
          model = new ReadModel(history.era());
          models.put(process.node, model);
        } else if (!former.isEmpty() && run.chance(0.2)) {
          continueFrom(run.any(former));
        }
        query = new Query(this, model, run.chance(0.4));
      } else if (run.chance(0.2)) {
        running.cancel();
      }
    }

    private void continueFrom(FormerOffset former) {
      former.tryAt(process, source(former.offset(), false));
    }

    Source<Delivery, NotUsed> source(Offset after, boolean isLive) {
      if (isByTag) {
        String tag = EntityInstance.TAG;
        return (isLive ? journal.eventsByTag(tag, after) : journal.currentEventsByTag(tag, after))
            .map(
                e -> new Delivery(e.offset(), e.persistenceId(), e.sequenceNr(), (Long) e.event()));
      }
      int lastSlice = firstSlice + HALF_OF_THE_SLICES - 1;
      String type = EntityInstance.TYPE;
      return (isLive
              ? journal.<Long>eventsBySlices(type, firstSlice, lastSlice, after)
              : journal.<Long>currentEventsBySlices(type, firstSlice, lastSlice, after))
          .map(e -> new Delivery(e.offset(), e.persistenceId(), e.sequenceNr(), e.getEvent()));
    }
  }

  /** One stream, from its start until it ends or is cancelled. */
  private final class Query {
    private final Reader reader;
    private final AppProcess process;
    private final ReadModel model;
    private final boolean isLive;
    private final Map<String, Written> storedAtStart = history.stored();
    private final Map<String, Long> deletedAtStart = history.deleted();
    private final long beganNanos = run.now();
    private final UniqueKillSwitch killSwitch;
    private boolean hasEnded;

    Query(Reader reader, ReadModel model, boolean isLive) {
      this.reader = reader;
      this.process = reader.process;
      this.model = model;
      this.isLive = isLive;
      Pair<UniqueKillSwitch, CompletionStage<Done>> stream =
          reader
              .source(model.offset, isLive)
              .viaMat(KillSwitches.single(), Keep.right())
              .toMat(Sink.foreachAsync(1, this::handleSlowly), Keep.both())
              .run(process.system);
      killSwitch = stream.first();
      // Without an executor, a stage that wraps a Scala future would use the JVM's common pool.
      process.then(
          stream.second().<Runnable>handleAsync((done, e) -> () -> ended(e), Runnable::run),
          Runnable::run);
    }

    void cancel() {
      hasEnded = true;
      killSwitch.shutdown();
    }

    private boolean isActive() {
      return !hasEnded && process.isAlive() && model.era == history.era();
    }

    private CompletionStage<Void> handleSlowly(Delivery next) {
      if (isActive()) {
        handle(next);
      }
      CompletableFuture<Void> handled = new CompletableFuture<>();
      if (run.chance(0.01)) {
        process.after(300, () -> handled.complete(null));
      } else {
        handled.complete(null);
      }
      return handled;
    }

    private void handle(Delivery next) {
      Written event = history.event(next.number);
      history.saw(next.id, event);
      Written last = model.handled.getOrDefault(next.id, Written.NONE);
      boolean isAfterDeletion =
          event.sequenceNr > last.sequenceNr && history.mayBeDeleted(next.id, event.sequenceNr - 1);
      run.require(
          (event.previous == last || isAfterDeletion)
              && event.sequenceNr == next.sequenceNr
              && reader.selects(next.id),
          Invariant.EVENTS_IN_ORDER,
          () ->
              "%s at %s delivers %s, %s, after %s"
                  .formatted(name, process.node, next, event, last));
      run.require(
          event.sequenceNr > deletedAtStart.getOrDefault(next.id, 0L),
          Invariant.DELETED_EVENTS_STAY_HIDDEN,
          () -> "%s at %s delivers %s of %s".formatted(name, process.node, event, next.id));
      Stored ownWrite = event.past.ownWrite();
      run.require(
          ownWrite == null
              || event.past.era() != model.era
              || isHandled(ownWrite.id(), ownWrite.event()),
          Invariant.WRITES_IN_ORDER,
          () ->
              "%s at %s delivers %s of %s before %s"
                  .formatted(name, process.node, event, next.id, ownWrite));
      model.handled.put(next.id, event);
      model.offset = next.offset;
      model.ofOffset = new Stored(next.id, event);
      if (isLive && event.writtenNanos > beganNanos) {
        process.served(name, event.writtenNanos);
      }
    }

    private void ended(@Nullable Throwable failure) {
      if (isActive()) {
        run.require(
            failure == null && !isLive,
            Invariant.EVENTS_IN_ORDER,
            () -> name + " at " + process.node + " has ended with " + failure);
        storedAtStart.forEach(this::requireHandled);
      }
      hasEnded = true;
    }

    private boolean isHandled(String id, Written stored) {
      return !reader.selects(id)
          || model.handled.getOrDefault(id, Written.NONE).includes(stored)
          || history.mayBeDeleted(id, stored.sequenceNr);
    }

    private void requireHandled(String id, Written stored) {
      run.require(
          isHandled(id, stored),
          Invariant.EVENTS_IN_ORDER,
          () -> "%s at %s ends before %s of %s".formatted(name, process.node, stored, id));
    }
  }
}
