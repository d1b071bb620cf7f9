package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.picture.MemberRow;
import io.pekkoraft.testkit.picture.MessageDescriptions;
import io.pekkoraft.testkit.picture.Recorder;
import io.pekkoraft.testkit.picture.Recording;
import io.pekkoraft.testkit.picture.Recording.Fate;
import io.pekkoraft.testkit.picture.Recording.Message;
import io.pekkoraft.testkit.picture.Recording.Sort;
import io.pekkoraft.testkit.picture.RunRecorder;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records a run of the protocol simulator for a {@code Picture}, which is a diagram with one
 * timeline (lane) for each member. The simulator delivers one event at a time, so each event
 * becomes one step of the picture.
 */
public final class SimulatorRecorder extends RunRecorder implements SimulationListener {
  private final Simulator simulation;

  /** The member that each lane shows, by the index of the lane. */
  private final Map<Integer, SimulatedMember> members = new HashMap<>();

  private final Map<Long, Message> flights = new HashMap<>();
  private final IdentityHashMap<Envelope, Message> held = new IdentityHashMap<>();

  /**
   * The messages sent during the present event. If the same envelope is reported twice during the
   * event, the network has duplicated it.
   */
  private final IdentityHashMap<Envelope, Message> newest = new IdentityHashMap<>();

  private final Map<Operation, Recording.Operation> operations = new HashMap<>();

  /** Records what happens in a simulation from now on. */
  public static Recorder attach(Simulator simulation, int maxSteps) {
    SimulatorRecorder recorder = new SimulatorRecorder(simulation, maxSteps);
    simulation.listen(recorder);
    return recorder;
  }

  private SimulatorRecorder(Simulator simulation, int maxSteps) {
    super(
        simulation.nodes().stream().map(node -> node.id().value()).toList(),
        Set.of("acts", "behind"),
        maxSteps);
    this.simulation = simulation;
    step(Recording.WORLD, Sort.NOTE, "recording begins", null);
    endStep();
    simulation.nodes().forEach(node -> recordState(lane(node)));
    recordCuts();
  }

  /**
   * Returns the member's lane. A duplicate process, which runs on a copy of a member's disk, gets a
   * new lane when it first appears.
   */
  private int lane(SimulatedMember node) {
    while (recording().lanes().size() <= node.index()) {
      recording().addLane(node.id().value() + ", copied");
    }
    members.put(node.index(), node);
    return node.index();
  }

  @Override
  public long nowNanos() {
    return simulation.nowNanos();
  }

  @Override
  public String replay() {
    return simulation.replay();
  }

  @Override
  protected void read(int lane, MemberRow row) {
    SimulatedMember node = members.get(lane);
    if (node == null) {
      return; // a machine on which nothing has happened yet
    }
    SimulatedProcess process = node.process();
    row.process(process != null, node.isPaused());
    NodeState state = node.known();
    if (state == null) {
      row.noMember();
    } else {
      row.member(node.kind(), state);
      row.set("applied", simulation.invariants().appliedIndex(node));
    }
    row.disk(
        node.disk().lastIndex(),
        node.disk().hardState(),
        process == null ? "" : process.storage().diskTrouble());
  }

  @Override
  protected boolean isCut(int from, int to) {
    return simulation.network().link(from, to).cut;
  }

  @Override
  public void joined(SimulatedMember node) {
    recording().addLane(node.id().value());
    members.put(node.index(), node);
  }

  // --- events

  @Override
  public void arrived(long flight, SimulatedMember node, Envelope envelope) {
    Message message = flights.remove(flight);
    if (message == null) {
      message = message(envelope).asUnsent();
    }
    newest.clear();
    beginEvent(lane(node), Sort.MESSAGE, "", message);
  }

  @Override
  public void handles(SimulatedMember node, NodeCommand command) {
    newest.clear();
    beginEvent(lane(node), Sort.OWN, words(command), null);
  }

  private static String words(NodeCommand command) {
    if (command instanceof NodeCommand.Timeout timeout) {
      return "timer " + timeout;
    }
    if (command instanceof NodeCommand.Recovered recovered) {
      return "has read its log: " + recovered.log().batches().size() + " batches";
    }
    if (command instanceof NodeCommand.Persisted persisted) {
      return "its log reports that batch " + persisted.ticket() + " is durable";
    }
    if (command instanceof NodeCommand.StorageFailed failed) {
      return "its log has failed: " + failed.cause().getMessage();
    }
    if (command instanceof NodeCommand.Proposals) {
      return "draws what clients propose";
    }
    return command instanceof NodeCommand.TransferLeadership transfer
        ? "is asked to hand over to " + (transfer.to() == null ? "anyone" : transfer.to())
        : command.getClass().getSimpleName();
  }

  @Override
  public void settled(SimulatedMember node) {
    int lane = lane(node);
    if (inEvent()) {
      recordState(lane);
    } else if (hasChanged(lane)) {
      tell(lane, Sort.OWN, "its state machine and helpers go on");
      recordState(lane);
    }
    newest.clear();
    endStep();
  }

  // --- messages

  private Message message(Envelope envelope) {
    SimulatedMember sender = simulation.member(envelope.header().from());
    int to = lane(simulation.node(envelope.header().to()));
    int from = sender == null ? to : lane(sender); // an unknown sender has no lane
    return sent(from, to, envelope.message(), simulation.workload()::describe);
  }

  @Override
  public void underWay(long flight, Envelope envelope, long arrivesNanos) {
    Message message = held.remove(envelope);
    if (message == null) {
      message = message(envelope);
      if (newest.put(envelope, message) != null) {
        message.asCopy();
      }
    } else {
      message.release();
    }
    flights.put(flight, message);
  }

  @Override
  public void lost(Envelope envelope) {
    Message message = held.remove(envelope);
    end(message == null ? message(envelope) : message, Fate.LOST);
  }

  @Override
  public void held(Envelope envelope) {
    Message message = message(envelope);
    message.hold();
    held.put(envelope, message);
  }

  @Override
  public void missed(long flight) {
    end(flights.remove(flight), Fate.NOBODY_THERE);
  }

  @Override
  public void waited(long flight, long now) {
    Message message = flights.remove(flight);
    if (message != null) {
      message.waited();
      flights.put(now, message);
    }
  }

  @Override
  public void refused(SimulatedMember node, IdentityRule.Verdict verdict) {
    recordRefusal(lane(node), "", verdict);
  }

  // --- members

  private NodeObserver decisionsOf(SimulatedMember node) {
    return decisionsOf(lane(node), "");
  }

  @Override
  public void roleChanged(
      SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    decisionsOf(node).roleChanged(from, to, term, reason);
  }

  @Override
  public void leaderKnown(SimulatedMember node, NodeId leader, long term) {
    decisionsOf(node).leaderKnown(leader, term);
  }

  @Override
  public void voteDecided(
      SimulatedMember node, NodeId candidate, boolean preVote, VoteVerdict verdict) {
    decisionsOf(node).voteDecided(candidate, preVote, verdict);
  }

  @Override
  public void alarm(SimulatedMember node, String what) {
    decisionsOf(node).alarm(what);
  }

  @Override
  public void noted(SimulatedMember node, String text) {
    tell(lane(node), Sort.FAULT, text);
  }

  @Override
  public void notedWorld(String text) {
    tell(Recording.WORLD, Sort.FAULT, text);
  }

  @Override
  public void processChanged(SimulatedMember node) {
    int lane = lane(node);
    if (!node.isRunning()) {
      row(lane).leaderKnown(null);
    }
    if (!continuesStep(lane)) {
      tell(lane, Sort.FAULT, node.isRunning() ? "its process goes on" : "its process ends");
    }
    recordState(lane);
  }

  @Override
  public void diskChanged(SimulatedMember node) {
    int lane = lane(node);
    if (hasChanged(lane)) {
      tell(lane, Sort.DISK, diskWords(node));
      recordState(lane);
    }
  }

  private static String diskWords(SimulatedMember node) {
    SimulatedProcess process = node.process();
    String trouble = process == null ? "" : process.storage().diskTrouble();
    return trouble.isEmpty() ? "its disk has written" : "its disk: " + trouble;
  }

  @Override
  public void linksChanged() {
    recordCuts();
  }

  // --- clients

  @Override
  public void proposed(Operation operation) {
    int lane = lane(operation.node());
    String text = "operation " + operation.id();
    String command = simulation.workload().describe(operation.kind(), operation.command());
    String what = command.isEmpty() ? operation.command().length + " bytes" : command;
    tell(lane, Sort.CLIENT, text + " is proposed: " + what);
    operations.put(operation, recording().asked(simulation.nowNanos(), lane, text));
  }

  @Override
  public void answered(Operation operation, Outcome outcome) {
    Recording.Operation asked = operations.remove(operation);
    if (asked != null) {
      recordAnswer(lane(operation.node()), asked, "operation " + operation.id(), outcome);
    }
  }

  /**
   * Adds a note about the commit to the current step. That step is in the lane of the member that
   * commits the entry first.
   */
  @Override
  public void committed(LogEntry entry) {
    String command =
        simulation.workload().describe(entry.kind(), MessageDescriptions.requestOf(entry));
    if (inEvent() && !command.isEmpty()) {
      recording().note("index " + entry.index() + " is committed: " + command);
    }
  }

  @Override
  public void transferEnded(SimulatedMember from, TransferOutcome outcome) {
    tell(lane(from), Sort.CLIENT, "the transfer is answered: " + outcome);
  }

  // --- failures

  @Override
  public void violated(@Nullable SimulatedMember node, String violated, String how) {
    recordFailure(node == null ? eventLane() : lane(node), violated, how);
  }

  @Override
  public void failed(String violated, String how) {
    recordFailure(eventLane(), violated, how);
  }

  private int eventLane() {
    return inEvent() ? stepLaneOr(Recording.WORLD) : Recording.WORLD;
  }
}
