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
   * @param base the state that its writer had
   * @param era in which its writer started
   */
  private record Update(Revision base, int era, long beganNanos) {}

  private final Run run;
  private final List<Update> updates = new ArrayList<>();
  private final Map<String, Long> highestTried = new HashMap<>();
  private final Set<Revision> triedTombstones = new HashSet<>();

  /** Only a recovery stores a state again, and only after a deletion has failed. */
  private final Set<Revision> triedBeforeARecovery = new HashSet<>();

  /** A recovery that is never reported stays open, because its writes can arrive at any time. */
  private final Map<String, Integer> openRecoveries = new HashMap<>();

  /** The revisions of each id that were confirmed, recovered or delivered in this era. */
  private final Map<String, TreeMap<Long, Revision>> stored = new HashMap<>();

  StateHistory(Run run) {
    this.run = run;
  }

  /** Another group takes the place of the present one, and has at least these revisions. */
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

  /** An entity tries to delete this state. */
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

  /** When the update began, or -1 for a deletion. */
  long beganNanos(Revision state) {
    return state.value == EMPTY ? -1 : update(state).beganNanos;
  }

  private Update update(Revision state) {
    return updates.get(Math.toIntExact(state.value));
  }

  /**
   * The journal has confirmed, recovered or delivered this state in the present era. So it has also
   * stored the state that the update was based on. The exception is a writer from an earlier era,
   * because a state is protected by its revision alone.
   */
  void saw(Revision state) {
    Revision next = state;
    while (add(next) && next.value != EMPTY) {
      Update update = update(next);
      if (update.base.revision + 1 < next.revision
          && mayBeStoredAgain(next.id, next.revision - 1)) {
        // After a failed deletion the journal stores a state again, which must not change it.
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
