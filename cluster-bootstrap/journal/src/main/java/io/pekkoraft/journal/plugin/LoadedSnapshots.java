package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.protocol.SnapshotCriteria;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how a recovering entity has loaded its snapshot. The snapshot store records this, and
 * the journal plug-in reads it. {@link PagedReplay} needs the selection criteria to decide whether
 * it may skip deleted events. The epoch shows whether the journal was restored between the load and
 * the replay. Thread-safe.
 */
final class LoadedSnapshots implements Extension {
  /**
   * The maximum number of remembered loads. A replay normally removes its entry. A limit is needed
   * because no replay follows if the entity stops or uses another journal.
   */
  private static final int MAX_LOADS = 10_000;

  private static final ExtensionId<LoadedSnapshots> ID =
      new ExtensionId<>() {
        @Override
        public LoadedSnapshots createExtension(ActorSystem<?> system) {
          return new LoadedSnapshots();
        }
      };

  private record Load(String id, long sequenceNr) {}

  /**
   * The recoveries that have loaded the same snapshot. They are counted, because two instances of
   * an entity can recover at the same time.
   */
  private record Recoveries(SnapshotCriteria criteria, long epoch, long count) {}

  private final Map<Load, Recoveries> loads = new LinkedHashMap<>();

  private LoadedSnapshots() {}

  static LoadedSnapshots of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * @param sequenceNr the sequence number of the loaded snapshot, or 0 if there was none
   * @param epoch the epoch in which the snapshot was found, or 0 if there was no snapshot
   */
  synchronized void add(String id, long sequenceNr, SnapshotCriteria criteria, long epoch) {
    Load load = new Load(id, sequenceNr);
    Recoveries others = loads.remove(load);
    loads.put(load, new Recoveries(criteria, epoch, others == null ? 1 : others.count() + 1));
    if (loads.size() > MAX_LOADS) {
      loads.remove(loads.keySet().iterator().next());
    }
  }

  /** Returns whether this snapshot was last loaded in an epoch other than the present one. */
  synchronized boolean isOutdated(String id, long sequenceNr, long presentEpoch) {
    Recoveries waiting = loads.get(new Load(id, sequenceNr));
    return waiting != null && waiting.epoch() != 0 && waiting.epoch() != presentEpoch;
  }

  /**
   * Forgets one load of the snapshot. Returns its selection criteria, or null if the recovery did
   * not use this journal's snapshot store.
   */
  synchronized @Nullable SnapshotCriteria take(String id, long sequenceNr) {
    Load load = new Load(id, sequenceNr);
    Recoveries waiting = loads.remove(load);
    if (waiting == null) {
      return null;
    }
    if (waiting.count() > 1) {
      loads.put(load, new Recoveries(waiting.criteria(), waiting.epoch(), waiting.count() - 1));
    }
    return waiting.criteria();
  }
}
