package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records every event that an entity has tried to persist, and which events are known to be stored.
 * An event's payload is its number in this history. Each event links to the event that its writer
 * had last persisted or replayed.
 */
final class JournalHistory {

  /**
   * One attempt to persist an event. Compared by identity.
   *
   * <p>A moment is a logical time from {@link #nextMoment}. It is used instead of the virtual time,
   * which would not be unique.
   */
  static final class Written {
    static final Written NONE =
        new Written(0, null, null, 0, 0, new Past(-1, Map.of(), null, false));

    final long number;
    final long sequenceNr;
    final @Nullable Written previous;
    final long writtenNanos;
    final Past past;
    private final @Nullable Recovered writer;
    private final long moment;

    private Written(
        long number,
        @Nullable Written previous,
        @Nullable Recovered writer,
        long moment,
        long nanos,
        Past past) {
      this.past = past;
      this.number = number;
      this.sequenceNr = previous == null ? 0 : previous.sequenceNr + 1;
      this.previous = previous;
      this.writer = writer;
      this.moment = moment;
      this.writtenNanos = nanos;
    }

    /** Returns whether the other event is this event or one of its predecessors. */
    boolean includes(Written other) {
      Written event = this;
      while (event != null && event.sequenceNr > other.sequenceNr) {
        event = event.previous;
      }
      return event == other;
    }

    @Override
    public String toString() {
      return writer == null
          ? "no event"
          : "event %d (#%d, written at %s)".formatted(sequenceNr, number, writer.process.node);
    }
  }

  /** An event, with the id that it belongs to. */
  record Stored(String id, Written event) {}

  /**
   * The state of the history at the moment when an event was written.
   *
   * @param stored the newest event of each id
   * @param ownWrite the process's latest confirmed write, which queries must deliver before this
   *     event
   * @param isOrdered whether queries must deliver the process's later writes after this event
   */
  record Past(int era, Map<String, Written> stored, @Nullable Stored ownWrite, boolean isOrdered) {}

  /** The source of the data with which an {@link Era} begins. */
  enum Origin {
    /** No data, or data of unknown age. The journal is not required to detect lost offsets. */
    UNKNOWN(false, false),
    /**
     * A scheduled backup set (one backup of each group). It may have been written before version 2
     * of the journal's state machine was in force.
     */
    SCHEDULED_SET(false, true),
    RECENT_SET(true, true),
    /** Logs or backups that capture the partitions at different times. */
    RECENT_PARTS(true, false);

    private final boolean isRecent;
    private final boolean isOfOneMoment;

    Origin(boolean isRecent, boolean isOfOneMoment) {
      this.isRecent = isRecent;
      this.isOfOneMoment = isOfOneMoment;
    }
  }

  /** A finished recovery of an entity, with the moments at which it began and ended. */
  record Recovered(AppProcess process, Written state, long began, long ended) {}

  private final Run run;
  private final List<Written> events = new ArrayList<>(List.of(Written.NONE));

  /** The newest event of each id that was confirmed, replayed or delivered in this era. */
  private final Map<String, Written> stored = new HashMap<>();

  private final Map<String, List<Recovered>> recoveries = new HashMap<>();
  private final Map<String, Long> deletable = new HashMap<>();
  private final Set<Written> behindOffsets = new HashSet<>();
  private final Map<String, Long> deleted = new HashMap<>();
  private final Map<AppProcess, Stored> ownWrites = new HashMap<>();
  private Map<String, Written> onAllDisks = Map.of();
  private Origin origin = Origin.UNKNOWN;
  private boolean isSecondVersion;

  /**
   * The journal must reject an offset whose event is lost if the offset is from this era or a later
   * one.
   */
  private int firstEraWithGaps;

  private long moment;
  private int era;

  JournalHistory(Run run) {
    this.run = run;
  }

  long nextMoment() {
    return ++moment;
  }

  /**
   * Returns how often the journal or one of its partitions has been recovered, restored or formed
   * again.
   */
  int era() {
    return era;
  }

  /** Records that the journal was replaced by one that must contain at least the given events. */
  void beginEra(Map<String, Written> kept, Origin from) {
    era++;
    origin = from;
    if (!from.isRecent || !isSecondVersion || EntityWorkload.setsClocksWrong(run)) {
      firstEraWithGaps = era;
    }
    isSecondVersion = false;
    stored.clear();
    stored.putAll(kept);
    onAllDisks = Map.of();
    recoveries.clear();
    deleted.clear();
    ownWrites.clear();
  }

  /** Whether version 2 of the state machine is known to be in force in all partitions. */
  boolean isSecondVersion() {
    return isSecondVersion;
  }

  /**
   * Called between rounds, when all workloads make progress and all members are ready.
   *
   * @param before the events that were stored when the faults ended
   */
  void atRest(Map<String, Written> before, boolean hasSecondVersion) {
    onAllDisks = before;
    isSecondVersion = hasSecondVersion;
    if (origin.isOfOneMoment) {
      stored.forEach(this::requireCauses);
    }
  }

  /**
   * Returns the events that every replica had stored by the end of the last round. A recovery of
   * the journal has to keep them.
   */
  Map<String, Written> onAllDisks() {
    return onAllDisks;
  }

  /** Returns the events of those partitions that match the predicate. */
  Map<String, Written> inPartitions(Map<String, Written> all, Predicate<Group> test) {
    Map<String, Written> some = new HashMap<>(all);
    some.keySet().removeIf(id -> !test.test(run.mix.partitionOf(id)));
    return some;
  }

  /**
   * Checks that a restore is causally consistent: if it includes an event, it must also include all
   * events that were already stored when that event was written.
   */
  private void requireCauses(String id, Written newest) {
    Written next = newest;
    while (next.past.era == era && next.previous != null) {
      next = next.previous;
    }
    Written restored = next;
    if (restored.past.era == era - 1) {
      restored.past.stored.forEach((other, cause) ->
          run.require(
              !isRecovered(other) || stored(other).includes(cause),
              Invariant.SETS_HAVE_CAUSES,
              () ->
                  "the backup set has %s of %s, but not %s of %s"
                      .formatted(restored, id, cause, other)));
    }
  }

  /**
   * Returns whether the entity has recovered in this era, so that its surviving events are known.
   */
  boolean isRecovered(String id) {
    return recoveries.containsKey(id);
  }

  /** Whether the journal has to refuse an offset from that era if its event is lost. */
  boolean knowsLossesSince(int eraOfOffset) {
    return eraOfOffset >= firstEraWithGaps;
  }

  /**
   * Records that a recovery may have rolled the partitions back to different points. An event that
   * the lost majority of one partition had discarded can then reappear, while another partition
   * keeps a projection offset that is already past that event.
   */
  void setPartitionsBack() {
    events.stream()
        .filter(event -> stored.values().stream().noneMatch(newest -> newest.includes(event)))
        .forEach(behindOffsets::add);
  }

  /** Returns whether the event was not known to be stored when the partitions were rolled back. */
  boolean mayBeBehindOffsets(@Nullable Written event) {
    return behindOffsets.contains(event);
  }

  Map<String, Written> stored() {
    return new HashMap<>(stored);
  }

  Written stored(String id) {
    return stored.getOrDefault(id, Written.NONE);
  }

  Written event(long number) {
    return events.get(Math.toIntExact(number));
  }

  Written newEvent(Recovered writer, Written previous) {
    Past past = new Past(era, stored(), ownWrites.get(writer.process), isSecondVersion);
    Written event = new Written(events.size(), previous, writer, nextMoment(), run.now(), past);
    events.add(event);
    return event;
  }

  void allowDeletion(String id, long toSequenceNr) {
    deletable.merge(id, toSequenceNr, Math::max);
  }

  boolean mayBeDeleted(String id, long sequenceNr) {
    return sequenceNr <= deletable.getOrDefault(id, 0L);
  }

  /** Records a deletion that the journal has confirmed in the current era. */
  void deleted(String id, long toSequenceNr) {
    deleted.merge(id, toSequenceNr, Math::max);
  }

  /** The highest sequence number of each id whose deletion was confirmed in this era. */
  Map<String, Long> deleted() {
    return new HashMap<>(deleted);
  }

  /** Records a write that the journal has confirmed to the process in the current era. */
  void confirmed(AppProcess process, String id, Written event) {
    saw(id, event);
    if (event.past.isOrdered) {
      ownWrites.put(process, new Stored(id, event));
    }
  }

  /** Records an event that the journal has confirmed, replayed or delivered in the current era. */
  void saw(String id, Written event) {
    Written known = stored(id);
    run.require(
        event.includes(known) || known.includes(event),
        Invariant.NO_FORK,
        () -> id + " has " + event + " on one branch, and " + known + " on another");
    if (event.sequenceNr > known.sequenceNr) {
      stored.put(id, event);
      recoveries
          .getOrDefault(id, List.of())
          .forEach(recovery -> requireFenced(id, event, known, recovery));
    }
  }

  /**
   * Records an entity recovery that began and ended in the current era.
   *
   * @param before the newest event known to be stored when the recovery began
   */
  void recovered(String id, Recovered recovery, Written before) {
    run.require(
        recovery.state.includes(before),
        Invariant.CONFIRMED_IS_KEPT,
        () ->
            "%s has recovered at %s with %s, after %s"
                .formatted(id, recovery.process.node, recovery.state, before));
    saw(id, recovery.state);
    requireFenced(id, stored(id), recovery.state, recovery);
    recoveries.computeIfAbsent(id, none -> new ArrayList<>()).add(recovery);
  }

  /**
   * Checks that the journal has stored no write that the entity's recovery should have fenced off.
   * Looks at the events after {@code checked}, up to {@code newest}.
   */
  private void requireFenced(String id, Written newest, Written checked, Recovered recovery) {
    long after = Math.max(checked.sequenceNr, recovery.state.sequenceNr);
    for (Written next = newest; next != null && next.sequenceNr > after; next = next.previous) {
      Written event = next;
      run.require(
          !isDeposed(event, recovery),
          Invariant.RECOVERY_FENCES,
          () ->
              "%s has stored %s, although a later instance at %s has recovered with %s"
                  .formatted(id, event, recovery.process.node, recovery.state));
    }
  }

  /**
   * Returns whether the recovery must fence off the write. It must if, when the recovery began, the
   * write was already pending or its writer was already running in another process.
   */
  private static boolean isDeposed(Written event, Recovered recovery) {
    Recovered writer = event.writer;
    return event.moment < recovery.began
        || (writer != null && writer.process != recovery.process && writer.ended < recovery.began);
  }
}
