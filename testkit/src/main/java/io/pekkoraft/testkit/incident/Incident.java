package io.pekkoraft.testkit.incident;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.FlightRecord;
import io.pekkoraft.observe.FlightRecord.Decision;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.testkit.incident.RecordChecks.Violation;
import io.pekkoraft.testkit.picture.MessageDescriptions;
import io.pekkoraft.testkit.picture.Recording;
import io.pekkoraft.testkit.picture.Recording.Fate;
import io.pekkoraft.testkit.picture.Recording.Sort;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges the {@link FlightRecord}s of several members into one sequence of events, for a diagram.
 * The sequence keeps the order of each member's own events, and puts the arrival of a message after
 * its sending. Within these limits, the members' clocks decide the order.
 */
public final class Incident {
  private static final int MOST_STEPS = 20_000;

  /**
   * An event joins the current step of the diagram if it happens on the same member, and within
   * this time after the step began.
   */
  private static final long STEP_NANOS = 1_000_000;

  /** A message that has not arrived within this time counts as lost. */
  private static final long LOST_AFTER_NANOS = 1_000_000_000;

  /** The fields of a member's state. The scripts of the HTML diagram depend on these names. */
  private static final List<String> FIELDS = List.of("process", "role", "term", "leader", "commit");

  private static final int ROLE = 1;
  private static final int TERM = 2;
  private static final int LEADER = 3;
  private static final int COMMIT = 4;

  /** Identifies a message in the records of both its sender and its receiver. */
  private record MessageKey(
      NodeId from, NodeId to, String kind, long term, long index, long number, int detail) {}

  private final List<FlightRecord> records;
  private final List<NodeId> members = new ArrayList<>();
  private final List<List<Event>> lanes = new ArrayList<>();
  private final List<@Nullable Object[]> states = new ArrayList<>();
  private final Recording recording;
  private final RecordChecks checks = new RecordChecks();
  private final CommonClock clock;
  private final long firstNanos;
  private final Map<String, Long> begins = new HashMap<>();
  private long lastNanos;

  private int stepLane = Recording.WORLD;
  private long stepNanos;

  private Incident(List<FlightRecord> records) {
    this.records = records;
    for (FlightRecord record : records) {
      int lane = members.size();
      members.add(record.member());
      lanes.add(
          record.lines().stream().map(line -> new Event(lane, record.member(), line)).toList());
    }
    List<Event> all = lanes.stream().flatMap(List::stream).toList();
    TreeSet<NodeId> silent = new TreeSet<>();
    for (Event event : all) {
      Message message = event.message();
      if (message != null && !members.contains(message.peer())) {
        silent.add(message.peer());
      }
    }
    members.addAll(silent);
    pair(all);
    clock = new CommonClock(records, all);
    firstNanos =
        all.stream()
            .filter(event -> event.message() != null)
            .mapToLong(clock::nanos)
            .min()
            .orElse(0);
    recording =
        new Recording(
            members.stream().map(NodeId::value).toList(),
            FIELDS,
            MessageDescriptions.KINDS,
            MOST_STEPS);
    if (firstNanos != 0) {
      recording.beganAt(Instant.EPOCH.plusNanos(firstNanos));
    }
    for (int i = 0; i < records.size(); i++) {
      states.add(new @Nullable Object[] {"runs", null, null, null, null});
    }
  }

  /**
   * @param records the records of one group. Only the newest record of each member is used
   * @throws IllegalArgumentException if there are no records, or they belong to several groups
   */
  public static Recording draw(List<FlightRecord> records) {
    Map<NodeId, FlightRecord> newest = new HashMap<>();
    for (FlightRecord record : records) {
      if (!record.group().equals(records.get(0).group())) {
        throw new IllegalArgumentException(
            record.group() + " and " + records.get(0).group() + " are different groups");
      }
      newest.merge(
          record.member(),
          record,
          (one, other) -> one.timeOfDayMicros() > other.timeOfDayMicros() ? one : other);
    }
    if (newest.isEmpty()) {
      throw new IllegalArgumentException("there is no record");
    }
    return new Incident(
            newest.values().stream().sorted(Comparator.comparing(FlightRecord::member)).toList())
        .draw();
  }

  /** Pairs each received message with the oldest sent message that is equal and not yet paired. */
  private static void pair(List<Event> all) {
    Map<MessageKey, Deque<Event>> sent = new HashMap<>();
    for (Event event : all) {
      Message message = event.message();
      if (message != null && message.way() == Way.SENT) {
        sent.computeIfAbsent(keyOf(event, message), one -> new ArrayDeque<>()).add(event);
      }
    }
    for (Event event : all) {
      Message message = event.message();
      if (message != null && message.way() != Way.SENT) {
        Deque<Event> candidates = sent.get(keyOf(event, message));
        event.sent = candidates == null ? null : candidates.poll();
        if (event.sent != null) {
          event.sent.hasCome = true;
        }
      }
    }
  }

  private static MessageKey keyOf(Event event, Message message) {
    return new MessageKey(
        Event.from(event, message),
        Event.to(event, message),
        message.kind(),
        message.term(),
        message.index(),
        message.number(),
        message.detail());
  }

  // --- merging

  private Recording draw() {
    List<Deque<Event>> left = new ArrayList<>();
    lanes.forEach(lane -> left.add(new ArrayDeque<>(lane)));
    for (Event next = next(left); next != null; next = next(left)) {
      next.isPlaced = true;
      lastNanos = Math.max(lastNanos, clock.nanos(next) - firstNanos);
      if (next.line instanceof Decision decision) {
        decided(next, decision);
      } else if (next.line instanceof Message message) {
        if (message.way() == Way.SENT) {
          sent(next, message);
        } else {
          heard(next, message);
        }
        check(next);
      }
    }
    return recording;
  }

  /**
   * Removes and returns the earliest event that is ready. The arrival of a message is ready only
   * after its send event has been added to the sequence. If no event is ready, the records are
   * inconsistent, and the earliest event is taken anyway.
   */
  private @Nullable Event next(List<Deque<Event>> left) {
    Comparator<Event> earliest = Comparator.comparingLong(clock::nanos);
    List<Event> heads =
        left.stream().filter(lane -> !lane.isEmpty()).map(Deque::element).sorted(earliest).toList();
    if (heads.isEmpty()) {
      return null;
    }
    Event next =
        heads.stream()
            .filter(event -> event.sent == null || event.sent.isPlaced)
            .findFirst()
            .orElse(heads.get(0));
    return left.get(next.lane).remove();
  }

  // --- steps

  private boolean continuesStep(int lane) {
    return stepLane == lane && lastNanos - stepNanos < STEP_NANOS;
  }

  private void step(int lane, Sort sort, String what, Recording.@Nullable Message message) {
    recording.step(lastNanos, lane, sort, what, message);
    stepLane = lane;
    stepNanos = lastNanos;
  }

  private void decided(Event event, Decision decision) {
    @Nullable Object[] state = states.get(event.lane);
    state[ROLE] = decision.role().name();
    enterTerm(state, decision.term());
    if (decision.role() == Role.LEADER) {
      state[LEADER] = event.member.value();
    } else if (decision.role() != Role.FOLLOWER || event.member.value().equals(state[LEADER])) {
      state[LEADER] = null;
    }
    if (clock.nanos(event) < firstNanos) {
      return; // a decision before the first message only sets the initial state
    }
    if (continuesStep(event.lane)) {
      recording.note(decision.what());
    } else {
      step(event.lane, Sort.OWN, decision.what(), null);
    }
    recording.state(event.lane, state);
  }

  /** Sets the term, and clears the leader if the term is new. Returns false for a stale term. */
  private static boolean enterTerm(@Nullable Object[] state, long term) {
    if (state[TERM] instanceof Long present && present >= term) {
      return present == term;
    }
    state[TERM] = term;
    state[LEADER] = null;
    return true;
  }

  private Recording.Message message(Event event, Message message, long atNanos) {
    MessageDescriptions.Words words = MessageDescriptions.of(message);
    return recording.sent(
        atNanos,
        words.kind(),
        members.indexOf(Event.from(event, message)),
        members.indexOf(Event.to(event, message)),
        words.values());
  }

  private void sent(Event event, Message message) {
    Recording.Message drawn =
        message(event, message, continuesStep(event.lane) ? stepNanos : lastNanos);
    event.drawn = drawn;
    if (!event.hasCome && isKnownLost(event, message)) {
      recording.end(drawn, Fate.LOST, lastNanos);
    }
  }

  /**
   * Returns whether the receiver's record covers the time in which the message should have arrived.
   * If it does, a message that is missing from the record was lost.
   */
  private boolean isKnownLost(Event event, Message message) {
    int to = members.indexOf(message.peer());
    if (to >= records.size() || lanes.get(to).isEmpty()) {
      return false;
    }
    List<Event> there = lanes.get(to);
    long sentNanos = clock.nanos(event);
    return begins.computeIfAbsent(to + message.kind(), key -> begins(there, message.kind()))
            < sentNanos
        && clock.nanos(there.get(there.size() - 1)) - sentNanos > LOST_AFTER_NANOS;
  }

  /** Returns the time from which a member's record contains every message of this kind. */
  private long begins(List<Event> lane, String kind) {
    return lane.stream()
        .filter(event -> event.line instanceof Message one && one.kind().equals(kind))
        .findFirst()
        .map(clock::nanos)
        .orElse(clock.nanos(lane.get(0)));
  }

  private void heard(Event event, Message message) {
    Event sent = event.sent;
    Recording.Message drawn = sent == null ? null : sent.drawn;
    step(event.lane, Sort.MESSAGE, "", drawn == null ? message(event, message, lastNanos) : drawn);
    if (message.way() == Way.REFUSED) {
      recording.refused();
      return;
    }
    @Nullable Object[] state = states.get(event.lane);
    boolean fromLeader =
        message.kind().equals("Heartbeat") || message.kind().equals("AppendEntries");
    // If the receiver is a leader itself, its term stays unchanged here. Its record has a separate
    // decision for stepping down.
    if (fromLeader && !Role.LEADER.name().equals(state[ROLE]) && enterTerm(state, message.term())) {
      state[LEADER] = message.peer().value();
    }
    state[COMMIT] = message.commitIndex();
    recording.state(event.lane, state);
  }

  private void check(Event event) {
    Violation violation = checks.check(event);
    if (violation != null) {
      recording.violated(lastNanos, event.lane, violation.invariant(), violation.how());
      stepLane = Recording.WORLD;
    }
  }
}
