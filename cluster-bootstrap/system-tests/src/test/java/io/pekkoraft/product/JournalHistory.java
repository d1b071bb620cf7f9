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
 * All events that entities have tried to persist, and what is known to be in the journal. An event
 * is stored as its number in this history, and knows the event that its writer had before it.
 */
final class JournalHistory {

  /**
   * One attempt to persist an event. Compared by identity.
   *
   * <p>Moments are counts of {@link #nextMoment}, because virtual time has ties.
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

    /** Whether the other event is this one, or has led to it. */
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
   * @param ownWrite the latest confirmed write of its process that it has to follow in queries
   * @param isOrdered whether later writes of its process have to follow this one
   */
  record Past(int era, Map<String, Written> stored, @Nullable Stored ownWrite, boolean isOrdered) {}

  /** What an era begins from. */
  enum Origin {
    /** Data of unknown age or none at all, in which the journal may record no gap. */
    UNKNOWN(false, false),
    /** A set that may have been written before version 2 of the state machine was in force. */
    SCHEDULED_SET(false, true),
    RECENT_SET(true, true),
    /** Logs or backups of partitions that are not of one moment. */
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

  /** The journal has to refuse the lost offsets of this era and of later ones. */
  private int firstEraWithGaps;

  private long moment;
  private int era;

  JournalHistory(Run run) {
    this.run = run;
  }

  long nextMoment() {
    return ++moment;
  }

  /** Counts recoveries, restores and second formations of the journal or of a partition. */
  int era() {
    return era;
  }

  /** Another group takes the place of the present one, and has at least these events. */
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
   * All is served, and all members are ready.
   *
   * @param before what was stored when the faults had ended
   */
  void atRest(Map<String, Written> before, boolean hasSecondVersion) {
    onAllDisks = before;
    isSecondVersion = hasSecondVersion;
    if (origin.isOfOneMoment) {
      stored.forEach(this::requireCauses);
    }
  }

  /** The events that each replica has had since the last round, and that a recovery has to keep. */
  Map<String, Written> onAllDisks() {
    return onAllDisks;
  }

  /** Returns the events of those partitions that pass the test. */
  Map<String, Written> inPartitions(Map<String, Written> all, Predicate<Group> test) {
    Map<String, Written> some = new HashMap<>(all);
    some.keySet().removeIf(id -> !test.test(run.mix.partitionOf(id)));
    return some;
  }

  /** A restored event must come with all that was stored before it was written. */
  private void requireCauses(String id, Written newest) {
    Written next = newest;
    while (next.past.era == era && next.previous != null) {
      next = next.previous;
    }
    Written restored = next;
    if (restored.past.era == era - 1) {
      restored.past.stored.forEach(
          (other, cause) ->
              run.require(
                  !isRecovered(other) || stored(other).includes(cause),
                  Invariant.SETS_HAVE_CAUSES,
                  () ->
                      "the set has %s of %s, but not %s of %s"
                          .formatted(restored, id, cause, other)));
    }
  }

  /** Whether {@link #stored(String)} includes all that this era has kept of the id. */
  boolean isRecovered(String id) {
    return recoveries.containsKey(id);
  }

  /** Whether the journal has to refuse an offset from that era if its event is lost. */
  boolean knowsLossesSince(int eraOfOffset) {
    return eraOfOffset >= firstEraWithGaps;
  }

  /**
   * A recovery sets some partitions back further than others. A partition can then go on with an
   * event that its lost majority had dropped, behind an offset that another partition has kept.
   */
  void setPartitionsBack() {
    events.stream()
        .filter(event -> stored.values().stream().noneMatch(newest -> newest.includes(event)))
        .forEach(behindOffsets::add);
  }

  /** Whether nobody had seen the event stored when the partitions were set back. */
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
    boolean isOrdered = isSecondVersion && !run.oldRelease.runsAt(writer.process.node);
    Past past = new Past(era, stored(), ownWrites.get(writer.process), isOrdered);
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

  /** The journal has confirmed a deletion in the present era. */
  void deleted(String id, long toSequenceNr) {
    deleted.merge(id, toSequenceNr, Math::max);
  }

  /** The highest sequence number of each id whose deletion was confirmed in this era. */
  Map<String, Long> deleted() {
    return new HashMap<>(deleted);
  }

  /** The journal has confirmed a write to the process in the present era. */
  void confirmed(AppProcess process, String id, Written event) {
    saw(id, event);
    if (event.past.isOrdered) {
      ownWrites.put(process, new Stored(id, event));
    }
  }

  /** The journal has confirmed, replayed or delivered this event in the present era. */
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
   * A recovery has begun and ended in the present era.
   *
   * @param before what was known to be stored when it began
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

  /** Checks the stored events after {@code checked}, up to {@code newest}, against a recovery. */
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

  /** Whether the event was under way, or its writer ran elsewhere, when the recovery began. */
  private static boolean isDeposed(Written event, Recovered recovery) {
    Recovered writer = event.writer;
    return event.moment < recovery.began
        || (writer != null && writer.process != recovery.process && writer.ended < recovery.began);
  }
}
