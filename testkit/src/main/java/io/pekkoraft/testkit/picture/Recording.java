package io.pekkoraft.testkit.picture;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The events of a run. Each participant has a <em>lane</em>. A <em>step</em> is one event on a
 * lane, such as the arrival of a message. The recording has the steps on each lane, the messages
 * between lanes, and the state of each lane after each step.
 *
 * <p>A recording's size is bounded: only the latest steps are kept. The state changes of older
 * steps are merged into the state with which the recording begins. Only the thread of the run may
 * use a recording.
 */
@InternalApi
public final class Recording {
  /** The lane number for a step that concerns the whole run and not one lane. */
  public static final int WORLD = -1;

  /** Marks a time or step that is not set. Real values start at 0. */
  static final long NOT_YET = -1;

  /** The kind of a step, which determines how it is drawn and whether it can be hidden. */
  public enum Sort {
    /** A message arrives. */
    MESSAGE,
    /** A local event occurs, such as a timer or a reply from the participant's storage. */
    OWN,
    /** A write has become durable. */
    DISK,
    /** A client sends a request or gets a response. */
    CLIENT,
    /** An injected fault begins or ends. */
    FAULT,
    /** Any other event that is worth showing. */
    NOTE,
    /** An invariant is violated. */
    VIOLATION
  }

  /** What happened to a message. */
  public enum Fate {
    UNDER_WAY,
    DELIVERED,
    LOST,
    /** The test has held the message back, and has not released it. */
    HELD,
    /** The message arrived where no process was running. */
    NOBODY_THERE,
    /** The message was delivered, but the receiver dropped it. */
    REFUSED
  }

  /** How a client's operation ended. */
  public enum Answer {
    OPEN,
    DONE,
    NOT_DONE,
    UNKNOWN
  }

  /**
   * A kind of message.
   *
   * @param name the full name
   * @param label the text that is drawn at the message's arrow, in which {@code {field}} is
   *     replaced with the value of that field
   * @param family the name of a group of kinds. Messages of one family look alike, and are shown or
   *     hidden together
   * @param answer true if the message is a reply to another
   * @param fields the names of the values that each message of this kind has
   */
  public record Kind(
      String name, String label, String family, boolean answer, List<String> fields) {
    public Kind {
      fields = List.copyOf(fields);
    }
  }

  /** One copy of a message, from the time it is sent until it is delivered or lost. */
  public static final class Message {
    final int kind;
    final int from;
    final int to;
    final long sentNanos;
    final long sentStep;
    final @Nullable Object[] values;
    Fate fate = Fate.UNDER_WAY;
    long endNanos = NOT_YET;
    long endStep = NOT_YET;
    boolean copy;
    boolean held;
    boolean waited;
    boolean unsent;

    private Message(
        int kind, int from, int to, long sentNanos, long sentStep, @Nullable Object[] values) {
      this.kind = kind;
      this.from = from;
      this.to = to;
      this.sentNanos = sentNanos;
      this.sentStep = sentStep;
      this.values = values;
    }

    /** Marks the message as a duplicate that the network made. */
    public Message asCopy() {
      copy = true;
      return this;
    }

    /** Marks the message as one that the test injected. */
    public Message asUnsent() {
      unsent = true;
      return this;
    }

    /** Records that the receiver was paused when the message arrived. */
    public void waited() {
      waited = true;
    }

    /** Records that the test holds the message back from now on. */
    public void hold() {
      fate = Fate.HELD;
      held = true;
    }

    /** Records that the message is in transit again. */
    public void release() {
      fate = Fate.UNDER_WAY;
    }

    public boolean isEnded() {
      return fate != Fate.UNDER_WAY && fate != Fate.HELD;
    }
  }

  /** A request of a client. */
  public static final class Operation {
    final int lane;
    final String what;
    final long startNanos;
    final long startStep;
    Answer answer = Answer.OPEN;
    String outcome = "";
    long endNanos = NOT_YET;
    long endStep = NOT_YET;

    private Operation(int lane, String what, long startNanos, long startStep) {
      this.lane = lane;
      this.what = what;
      this.startNanos = startNanos;
      this.startStep = startStep;
    }
  }

  private final List<String> lanes = new ArrayList<>();
  private final List<String> fields;
  private final List<Kind> kinds;
  private final int maxSteps;
  private final Deque<PictureStep> steps = new ArrayDeque<>();
  private final List<@Nullable Object[]> present = new ArrayList<>();
  private final List<@Nullable Object[]> first = new ArrayList<>();
  private final List<Message> messages = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private final List<Band> bands = new ArrayList<>();
  private final Map<String, Band> open = new LinkedHashMap<>();
  private int nextSweep;
  private long nextNumber;
  private long endNanos;
  private @Nullable Instant origin;
  private String invariant = "";
  private String violation = "";

  /**
   * Creates an empty recording.
   *
   * @param lanes the names of the lanes, in the order in which they are drawn. More can be added
   *     later
   * @param fields the names of the values in a lane's state
   * @param kinds the kinds of messages. More can be added later
   * @param maxSteps how many steps are kept. Messages and other items that ended before the oldest
   *     of these steps are discarded too
   */
  public Recording(List<String> lanes, List<String> fields, List<Kind> kinds, int maxSteps) {
    this.fields = List.copyOf(fields);
    this.kinds = new ArrayList<>(kinds);
    this.maxSteps = maxSteps;
    this.nextSweep = 2 * maxSteps;
    lanes.forEach(this::addLane);
  }

  /**
   * Adds a lane whose state is not known yet.
   *
   * @return the number of the lane
   */
  public int addLane(String name) {
    lanes.add(name);
    present.add(new @Nullable Object[fields.size()]);
    first.add(new @Nullable Object[fields.size()]);
    return lanes.size() - 1;
  }

  /**
   * Adds a kind of message.
   *
   * @return its position in the list of kinds
   */
  public int addKind(Kind kind) {
    kinds.add(kind);
    return kinds.size() - 1;
  }

  // --- steps

  /**
   * Begins a step. Everything that is recorded from now on belongs to it.
   *
   * @param lane the number of a lane, or {@link #WORLD}
   * @param what a short description
   * @param message the message that arrives in this step, or null. With a message, {@code what} may
   *     be empty
   */
  public void step(long timeNanos, int lane, Sort sort, String what, @Nullable Message message) {
    endNanos = Math.max(endNanos, timeNanos);
    steps.addLast(new PictureStep(nextNumber++, timeNanos, lane, sort, what, message));
    if (message != null) {
      end(message, Fate.DELIVERED, timeNanos);
      message.endStep = nextNumber - 1;
    }
    if (steps.size() > maxSteps) {
      forget(steps.removeFirst());
    }
  }

  private void forget(PictureStep oldest) {
    for (PictureStep.Change change : oldest.changes) {
      first.get(change.lane())[change.field()] = change.value();
    }
  }

  /** Returns the most recent step. */
  private PictureStep step() {
    PictureStep last = steps.peekLast();
    if (last == null) {
      throw new IllegalStateException("no step has begun");
    }
    return last;
  }

  /** Adds a line of text to the present step, for example to describe a member's decision. */
  public void note(String text) {
    step().notes.add(text);
  }

  /**
   * Records the state of a lane after the present step.
   *
   * @param values a {@link Long}, a {@link String} or null for each field. The values are copied
   * @return true if the state has changed
   */
  public boolean state(int lane, @Nullable Object[] values) {
    @Nullable Object[] before = present.get(lane);
    List<PictureStep.Change> changes = step().changes;
    boolean changed = false;
    for (int i = 0; i < values.length; i++) {
      if (!Objects.equals(before[i], values[i])) {
        changes.add(new PictureStep.Change(lane, i, values[i]));
        before[i] = values[i];
        changed = true;
      }
    }
    return changed;
  }

  /** Returns true if the values differ from the lane's last recorded state. */
  public boolean differs(int lane, @Nullable Object[] values) {
    return !Arrays.equals(present.get(lane), values);
  }

  /**
   * Records a violation in a step of its own. Only the first violation is recorded.
   *
   * @param lane the lane on which it was noticed, or {@link #WORLD}
   * @param violated a short name for the violation
   * @param how a longer description
   */
  public void violated(long timeNanos, int lane, String violated, String how) {
    if (invariant.isEmpty()) {
      invariant = violated;
      violation = how;
      step(timeNanos, lane, Sort.VIOLATION, violated, null);
      note(how);
    }
  }

  /** Returns the name of the violated invariant, or an empty string if there is none. */
  public String invariant() {
    return invariant;
  }

  /** Returns how the invariant was violated, or an empty string if none was. */
  public String violation() {
    return violation;
  }

  // --- messages

  /**
   * Records that a message is sent. The message belongs to the present step if that step is on the
   * sender's lane and has the same time. Otherwise it belongs to no step.
   *
   * @param kind the position of its kind in the list of kinds
   * @param values a {@link Long}, a {@link String} or null for each field of its kind. The array is
   *     not copied
   */
  public Message sent(long timeNanos, int kind, int from, int to, @Nullable Object[] values) {
    PictureStep last = steps.peekLast();
    boolean inStep = last != null && last.lane == from && last.timeNanos == timeNanos;
    Message message =
        new Message(kind, from, to, timeNanos, inStep ? nextNumber - 1 : NOT_YET, values);
    messages.add(message);
    endNanos = Math.max(endNanos, timeNanos);
    if (kept() > nextSweep) {
      sweep();
    }
    return message;
  }

  /** Records the final fate of a message that no step handles, such as a lost one. */
  public void end(Message message, Fate fate, long timeNanos) {
    message.fate = fate;
    message.endNanos = timeNanos;
    message.endStep = NOT_YET;
  }

  /** Records that the receiver dropped the message of the present step. */
  public void refused() {
    Message message = step().message;
    if (message != null) {
      message.fate = Fate.REFUSED;
    }
  }

  // --- clients

  /** Records a client's request to a lane, in the present step. */
  public Operation asked(long timeNanos, int lane, String what) {
    Operation operation = new Operation(lane, what, timeNanos, nextNumber - 1);
    operations.add(operation);
    return operation;
  }

  /** Records the response to a request, in the present step. */
  public void answered(long timeNanos, Operation operation, Answer answer, String outcome) {
    operation.answer = answer;
    operation.outcome = outcome;
    operation.endNanos = timeNanos;
    operation.endStep = nextNumber - 1;
  }

  // --- bands

  /**
   * Begins a band: a time span in the diagram during which a condition holds, such as a cut link.
   * Does nothing if a band with this description is already open.
   */
  public void begins(long timeNanos, String what) {
    if (!open.containsKey(what)) {
      Band band = new Band(what, timeNanos);
      open.put(what, band);
      bands.add(band);
    }
  }

  /** Ends the band with this description. */
  public void ends(long timeNanos, String what) {
    Band band = open.remove(what);
    if (band != null) {
      band.endNanos = timeNanos;
    }
  }

  // --- bounds

  /** Discards the messages, operations and bands that ended before the oldest retained step. */
  private void sweep() {
    long from = firstNanos();
    messages.removeIf(message -> message.isEnded() && message.endNanos < from);
    operations.removeIf(operation -> operation.answer != Answer.OPEN && operation.endNanos < from);
    bands.removeIf(band -> band.endNanos != NOT_YET && band.endNanos < from);
    nextSweep = kept() + 2 * maxSteps;
  }

  /** Returns the number of retained messages, operations and bands. */
  int kept() {
    return messages.size() + operations.size() + bands.size();
  }

  /** Extends the recording to this time, even if nothing has happened since the last step. */
  public void until(long timeNanos) {
    endNanos = Math.max(endNanos, timeNanos);
  }

  /** Sets the time of day at which the run's clock was zero. A simulated run has no time of day. */
  public void beganAt(Instant timeOfDay) {
    origin = timeOfDay;
  }

  // --- for the page

  @Nullable Instant origin() {
    return origin;
  }

  public List<String> lanes() {
    return lanes;
  }

  List<String> fields() {
    return fields;
  }

  List<Kind> kinds() {
    return kinds;
  }

  Deque<PictureStep> steps() {
    return steps;
  }

  List<@Nullable Object[]> first() {
    return first;
  }

  List<Message> messages() {
    sweep();
    return messages;
  }

  List<Operation> operations() {
    return operations;
  }

  List<Band> bands() {
    return bands;
  }

  /** Returns the number of steps so far, including those that are no longer kept. */
  public long count() {
    return nextNumber;
  }

  long firstNanos() {
    PictureStep oldest = steps.peekFirst();
    return oldest == null || oldest.number == 0 ? 0 : oldest.timeNanos;
  }

  long endNanos() {
    return endNanos;
  }
}
