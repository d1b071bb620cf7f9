package io.pekkoraft.product;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.product.StateHistory.Revision;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Each node builds a read model from the states of {@link StateWorkload}. It runs live or current
 * queries in sequence, by tag or by slices, each from the offset of the last change. A read model
 * survives restarts. It is rebuilt in each new {@link Era}, and occasionally at random.
 */
final class StateQueryWorkload implements Workload {
  private static final String KIND = "the query of state changes";
  private static final int LAST_SLICE = 1023;

  private final Run run;
  private final StateHistory history;
  private final Map<Node, ReadModel> models = new HashMap<>();
  private final Map<AppProcess, Query> queries = new HashMap<>();

  StateQueryWorkload(Run run) {
    this.run = run;
    this.history = run.states;
  }

  private static final class ReadModel {
    final int era;
    final Map<String, Long> revisions = new HashMap<>();
    Offset offset = Offset.noOffset();

    ReadModel(int era) {
      this.era = era;
    }

    long revision(String id) {
      return revisions.getOrDefault(id, 0L);
    }
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.JOURNAL, KIND);
    process.every(300, () -> act(process));
  }

  private void act(AppProcess process) {
    Query running = queries.get(process);
    if (running == null || running.hasEnded) {
      ReadModel model = models.get(process.node);
      if (model == null || model.era != run.journal.era() || run.chance(0.1)) {
        model = new ReadModel(run.journal.era());
        models.put(process.node, model);
      }
      queries.put(process, new Query(process, model, run.chance(0.5)));
    } else if (run.chance(0.2)) {
      running.cancel();
    }
  }

  @SuppressWarnings("unchecked") // the caller chooses the type of the states
  private Source<DurableStateChange<Long>, NotUsed> changes(
      AppProcess process, Offset after, boolean isLive) {
    DurableStateStore<Long> store =
        DurableStateStoreRegistry.get(process.system)
            .getDurableStateStoreFor(DurableStateStore.class, RaftJournal.STATE_PLUGIN_ID);
    if (run.chance(0.5)) {
      var byTag = (DurableStateStoreQuery<Long>) store;
      return isLive
          ? byTag.changes(StateInstance.TAG, after)
          : byTag.currentChanges(StateInstance.TAG, after);
    }
    var bySlices = (DurableStateStoreBySliceQuery<Long>) store;
    return isLive
        ? bySlices.changesBySlices(StateInstance.TYPE, 0, LAST_SLICE, after)
        : bySlices.currentChangesBySlices(StateInstance.TYPE, 0, LAST_SLICE, after);
  }

  private static Revision revisionOf(DurableStateChange<Long> change) {
    return change instanceof UpdatedDurableState<Long> update
        ? new Revision(update.persistenceId(), update.revision(), update.value())
        : new Revision(
            change.persistenceId(),
            ((DeletedDurableState<Long>) change).revision(),
            StateHistory.EMPTY);
  }

  /** One stream, from its start until it ends or is cancelled. */
  private final class Query {
    private final AppProcess process;
    private final ReadModel model;
    private final boolean isLive;
    private final List<Revision> storedAtStart = history.newest();
    private final long beganNanos = run.now();
    private final UniqueKillSwitch killSwitch;
    private boolean hasEnded;

    Query(AppProcess process, ReadModel model, boolean isLive) {
      this.process = process;
      this.model = model;
      this.isLive = isLive;
      Pair<UniqueKillSwitch, CompletionStage<Done>> stream =
          changes(process, model.offset, isLive)
              .viaMat(KillSwitches.single(), Keep.right())
              .toMat(Sink.foreach(this::handle), Keep.both())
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
      return !hasEnded && process.isAlive() && model.era == run.journal.era();
    }

    private void handle(DurableStateChange<Long> change) {
      if (!isActive()) {
        return;
      }
      Revision state = revisionOf(change);
      history.saw(state);
      long last = model.revision(state.id());
      require(state.revision() > last, "delivers " + state + " after revision " + last);
      model.revisions.put(state.id(), state.revision());
      model.offset = change.offset();
      if (isLive && history.beganNanos(state) > beganNanos) {
        // Changes are delivered in write order only within a partition.
        requireStoredStates(
            other -> run.mix.partitionOf(other.id()) == run.mix.partitionOf(state.id()));
        process.served(KIND, history.beganNanos(state));
      }
    }

    private void ended(@Nullable Throwable failure) {
      if (isActive()) {
        require(failure == null && !isLive, "has ended with " + failure);
        requireStoredStates(any -> true);
      }
      hasEnded = true;
    }

    private void requireStoredStates(Predicate<Revision> isDue) {
      for (Revision state : storedAtStart) {
        if (isDue.test(state) && model.revision(state.id()) < state.revision()) {
          require(history.mayBeReplaced(state), "has left out " + state);
        }
      }
    }

    private void require(boolean holds, String otherwise) {
      run.require(
          holds, Invariant.LATEST_STATES, () -> KIND + " at " + process.node + " " + otherwise);
    }
  }
}
