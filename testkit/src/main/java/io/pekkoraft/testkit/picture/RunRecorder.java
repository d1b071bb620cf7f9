package io.pekkoraft.testkit.picture;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.testkit.picture.Recording.Fate;
import io.pekkoraft.testkit.picture.Recording.Message;
import io.pekkoraft.testkit.picture.Recording.Sort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of a simulated run into a {@link Recording}, in which each member has a lane.
 * This is the base class of the recorders for the engine and the full-stack simulator. It groups
 * events into steps, describes the members' decisions and their answers to clients, and keeps a
 * {@link MemberRow} for each lane. A subclass translates the events of its simulator, and reads the
 * state of its members.
 *
 * <p>By default, all activity on one lane at one instant is one step. A simulator can instead
 * delimit a step with {@link #beginEvent} and {@link #endStep}.
 */
@InternalApi
public abstract class RunRecorder implements Recorder {
  private static final int NO_LANE = Integer.MIN_VALUE;

  private final Recording recording;
  private final Cuts cuts;
  private final List<String> fields;
  private final List<MemberRow> rows = new ArrayList<>();

  private boolean inEvent;
  private int stepLane = NO_LANE;
  private long stepNanos;

  /**
   * @param withoutFields the fields of a {@link MemberRow} that this simulator does not have
   * @param maxSteps how many steps are kept
   */
  protected RunRecorder(List<String> lanes, Set<String> withoutFields, int maxSteps) {
    this.fields = MemberRow.FIELDS.stream().filter(name -> !withoutFields.contains(name)).toList();
    this.recording = new Recording(lanes, fields, MessageDescriptions.KINDS, maxSteps);
    this.cuts = new Cuts(recording);
  }

  /** Fills the row of a lane with the present state of its member. */
  protected abstract void read(int lane, MemberRow row);

  /** Returns whether the link from one lane to another is cut. */
  protected abstract boolean isCut(int from, int to);

  @Override
  public final Recording recording() {
    return recording;
  }

  // --- steps

  /** Begins a new step. */
  protected final void step(int lane, Sort sort, String text, @Nullable Message message) {
    recording.step(nowNanos(), lane, sort, text, message);
    stepLane = lane;
    stepNanos = nowNanos();
  }

  /** Begins a step that includes the activity of all lanes until {@link #endStep}. */
  protected final void beginEvent(int lane, Sort sort, String text, @Nullable Message message) {
    step(lane, sort, text, message);
    inEvent = true;
  }

  protected final void endStep() {
    inEvent = false;
    stepLane = NO_LANE;
  }

  protected final boolean inEvent() {
    return inEvent;
  }

  /** Returns whether new activity on this lane belongs to the current step. */
  protected final boolean continuesStep(int lane) {
    return inEvent || (stepLane == lane && stepNanos == nowNanos());
  }

  /**
   * Returns the lane of the step that is open at this instant, or {@code otherwise} if no step is
   * open.
   */
  protected final int stepLaneOr(int otherwise) {
    return stepLane != NO_LANE && stepNanos == nowNanos() ? stepLane : otherwise;
  }

  /**
   * Adds the text to the present step if the lane continues that step. Otherwise begins a new step
   * with the text.
   */
  protected final void tell(int lane, Sort sort, String text) {
    if (continuesStep(lane)) {
      recording.note(text);
    } else {
      step(lane, sort, text, null);
    }
  }

  // --- states

  protected final MemberRow row(int lane) {
    while (rows.size() <= lane) {
      rows.add(new MemberRow(fields));
    }
    return rows.get(lane);
  }

  private @Nullable Object[] stateOf(int lane) {
    MemberRow row = row(lane);
    read(lane, row);
    return row.values();
  }

  /** Whether the state of a lane differs from the one that was recorded last. */
  protected final boolean hasChanged(int lane) {
    return recording.differs(lane, stateOf(lane));
  }

  /** Records the state of a lane in the present step. */
  protected final void recordState(int lane) {
    recording.state(lane, stateOf(lane));
  }

  protected final void recordCuts() {
    cuts.changed(nowNanos(), this::isCut);
  }

  // --- messages

  /**
   * @param commands describes one command of the message, or returns an empty string to leave that
   *     command out
   */
  protected final Message sent(
      int from, int to, PeerMessage message, BiFunction<LogEntry.Kind, byte[], String> commands) {
    MessageDescriptions.Words words = MessageDescriptions.of(message, commands);
    return recording.sent(nowNanos(), words.kind(), from, to, words.values());
  }

  /**
   * @param message null if it was sent before the recording began
   */
  protected final void end(@Nullable Message message, Fate fate) {
    if (message != null) {
      recording.end(message, fate, nowNanos());
    }
  }

  // --- decisions and answers

  /**
   * Returns an observer that records a member's decisions.
   *
   * @param prefix the text to put before each decision. A lane shows the state of only one member
   *     of its process. The prefix is empty for that member, and names the group for any other
   *     member
   */
  protected final NodeObserver decisionsOf(int lane, String prefix) {
    boolean shown = prefix.isEmpty();
    return new NodeObserver() {
      @Override
      public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
        if (shown && to != RaftStatus.Role.LEADER) {
          row(lane).leaderKnown(null);
        }
        tell(lane, Sort.OWN, prefix + from + " -> " + to + " in term " + term + ": " + reason);
      }

      @Override
      public void leaderKnown(NodeId leader, long term) {
        if (shown) {
          row(lane).leaderKnown(leader);
        }
      }

      @Override
      public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
        String vote = preVote ? "pre-vote for " : "vote for ";
        tell(lane, Sort.OWN, prefix + vote + candidate + ": " + verdict);
      }

      @Override
      public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
        recordRefusal(lane, prefix, verdict);
      }

      @Override
      public void alarm(String what) {
        standOut(lane, prefix + "alarm: " + what);
      }

      @Override
      public void failed(String reason, Throwable cause) {
        standOut(lane, prefix + "takes no part any more: " + reason);
      }
    };
  }

  /** Records that the member refuses the message that has just arrived. */
  protected final void recordRefusal(int lane, String prefix, IdentityRule.Verdict verdict) {
    if (continuesStep(lane)) {
      recording.refused();
    }
    tell(lane, Sort.OWN, prefix + "not let in: " + verdict);
  }

  /**
   * Records the text as a separate step. After {@link #beginEvent}, it becomes a note of the open
   * step instead.
   */
  private void standOut(int lane, String text) {
    if (inEvent) {
      recording.note(text);
    } else {
      step(lane, Sort.NOTE, text, null);
    }
  }

  /**
   * @param request how the recorded text refers to the request
   */
  protected final void recordAnswer(
      int lane, Recording.Operation operation, String request, Outcome outcome) {
    String text = OutcomeWords.of(outcome);
    tell(lane, Sort.CLIENT, request + " is answered: " + text);
    recording.answered(nowNanos(), operation, OutcomeWords.answer(outcome), text);
  }

  // --- failures

  /** Records the states of all lanes and then the failure, unless the run has failed before. */
  protected final void recordFailure(int lane, String violated, String how) {
    if (recording.invariant().isEmpty()) {
      for (int each = 0; each < recording.lanes().size(); each++) {
        recordState(each);
      }
      recording.violated(nowNanos(), lane, violated, how);
      endStep();
    }
  }
}
