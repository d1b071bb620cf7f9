package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * All changes that entities have tried to make to their durable states, and the revisions that are
 * known to be in the journal. The value of a state is the number of its update in this history.
 */
final class StateHistory {

  /** The value of a state that was deleted or never written. */
  static final long EMPTY = -1;

  record Revision(String id, long revision, long value) {
    @Override
    public String toString() {
      return "revision %d of %s (%s)"
          .formatted(revision, id, value == EMPTY ? "empty" : "#" + value);
    }
  }

  /**
   * @param base the writer's state before the update
   * @param era the era in which the writer started
   */
  private record Update(Revision base, int era, long beganNanos) {}

  private final Run run;
  private final List<Update> updates = new ArrayList<>();
  private final Map<String, Long> highestTried = new HashMap<>();
  private final Set<Revision> triedTombstones = new HashSet<>();

  /**
   * The attempted deletions after which the entity has recovered. If a deletion has failed, the
   * next recovery may write the state again.
   */
  private final Set<Revision> triedBeforeARecovery = new HashSet<>();

  /**
   * The number of pending recoveries of each id. A recovery whose end is never reported stays
   * pending, because its writes may still arrive.
   */
  private final Map<String, Integer> openRecoveries = new HashMap<>();

  /** The revisions of each id that were confirmed, recovered or delivered in this era. */
  private final Map<String, TreeMap<Long, Revision>> stored = new HashMap<>();

  StateHistory(Run run) {
    this.run = run;
  }

  /**
   * Records that the journal was replaced by one that must contain at least the given revisions.
   */
  void beginEra(List<Revision> kept) {
    stored.clear();
    kept.forEach(this::add);
  }

  List<Revision> newest() {
    return stored.keySet().stream().map(this::newest).toList();
  }

  Revision newest(String id) {
    TreeMap<Long, Revision> known = stored.get(id);
    return known == null ? new Revision(id, 0, EMPTY) : known.lastEntry().getValue();
  }

  Revision newUpdate(Revision base, int eraOfWriter) {
    updates.add(new Update(base, eraOfWriter, run.now()));
    noteChange(base);
    return new Revision(base.id, base.revision + 1, updates.size() - 1);
  }

  /** Records an attempt to delete this state. */
  void noteDeletion(Revision base) {
    triedTombstones.add(new Revision(base.id, base.revision + 1, EMPTY));
    noteChange(base);
  }

  void noteStartOfRecovery(String id) {
    openRecoveries.merge(id, 1, Integer::sum);
  }

  void noteEndOfRecovery(String id) {
    openRecoveries.merge(id, -1, Integer::sum);
    triedTombstones.stream().filter(one -> one.id.equals(id)).forEach(triedBeforeARecovery::add);
  }

  private void noteChange(Revision base) {
    highestTried.merge(base.id, base.revision + 1, Math::max);
  }

  boolean mayBeReplaced(Revision state) {
    return highestTried.getOrDefault(state.id, 0L) > state.revision
        || mayBeStoredAgain(state.id, state.revision);
  }

  private boolean mayBeStoredAgain(String id, long revision) {
    Set<Revision> tried =
        openRecoveries.getOrDefault(id, 0) > 0 ? triedTombstones : triedBeforeARecovery;
    return tried.contains(new Revision(id, revision, EMPTY))
        || tried.contains(new Revision(id, revision + 1, EMPTY));
  }

  /** Returns the start time of the update, or -1 for a deletion. */
  long beganNanos(Revision state) {
    return state.value == EMPTY ? -1 : update(state).beganNanos;
  }

  private Update update(Revision state) {
    return updates.get(Math.toIntExact(state.value));
  }

  /**
   * Records a state that the journal has confirmed, recovered or delivered in the current era. The
   * state on which the update was based must then have been stored too, so it is recorded as well.
   * The exception is a writer that started in an earlier era. The journal checks only the revision
   * number, so it cannot detect such a writer.
   */
  void saw(Revision state) {
    Revision next = state;
    while (add(next) && next.value != EMPTY) {
      Update update = update(next);
      if (update.base.revision + 1 < next.revision
          && mayBeStoredAgain(next.id, next.revision - 1)) {
        // After a failed deletion, the journal may store the same value under a new revision.
        next = new Revision(next.id, next.revision - 1, next.value);
        continue;
      }
      run.require(
          update.base.id.equals(next.id) && update.base.revision + 1 == next.revision,
          Invariant.TRUE_ANSWERS,
          () -> "the journal has " + state + ", but that value was written after " + update.base);
      if (update.era != run.journal.era()) {
        return;
      }
      next = update.base;
    }
  }

  /** Returns whether the revision is new. */
  private boolean add(Revision state) {
    Revision known =
        stored.computeIfAbsent(state.id, id -> new TreeMap<>()).putIfAbsent(state.revision, state);
    run.require(
        known == null || known.equals(state),
        Invariant.ONE_VALUE_PER_REVISION,
        () -> "the journal has stored both " + known + " and " + state);
    return known == null;
  }
}
