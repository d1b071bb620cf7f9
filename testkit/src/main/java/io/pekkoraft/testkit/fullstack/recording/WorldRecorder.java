package io.pekkoraft.testkit.fullstack.recording;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.fullstack.process.UserRequests;
import io.pekkoraft.testkit.fullstack.recording.MachineRow.Instance;
import io.pekkoraft.testkit.picture.MemberRow;
import io.pekkoraft.testkit.picture.Recording;
import io.pekkoraft.testkit.picture.Recording.Answer;
import io.pekkoraft.testkit.picture.Recording.Fate;
import io.pekkoraft.testkit.picture.Recording.Kind;
import io.pekkoraft.testkit.picture.Recording.Message;
import io.pekkoraft.testkit.picture.Recording.Operation;
import io.pekkoraft.testkit.picture.Recording.Sort;
import io.pekkoraft.testkit.picture.RunRecorder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * Records a run of the full-stack simulator for a picture, which is a diagram with one lane
 * (timeline) for each machine. The diagram is divided into steps. All activity on a machine at one
 * instant is one step, except that each arriving message begins a new step. If an actor handles a
 * message later than it arrived, the handling is a separate step.
 *
 * <p>A machine may run members of several groups, but its lane shows only the state of the group
 * that started first. Other groups appear only in the text of the steps.
 */
public final class WorldRecorder extends RunRecorder implements WorldListener {
  private static final String OWN = "goes on: a timer, or something that has ended";
  private static final @Nullable Object[] NO_VALUES = {};

  private final VirtualWorld world;
  private final Map<String, MachineRow> lanes = new HashMap<>();
  private final List<MachineRow> inOrder = new ArrayList<>();
  private final IdentityHashMap<Flight, Message> flights = new IdentityHashMap<>();

  /** The messages that have arrived at a paused process. */
  private final IdentityHashMap<Flight, Message> waiting = new IdentityHashMap<>();

  private final Map<Class<?>, Integer> kinds = new HashMap<>();
  private final Map<String, Long> newestTokens = new HashMap<>();
  private String shownGroup = "";

  private int ranLane = Recording.WORLD;
  private long ranNanos;
  private long requests;

  public WorldRecorder(VirtualWorld world, int maxSteps) {
    super(List.of(), Set.of("applied"), maxSteps);
    this.world = world;
    // The page hides the library's traffic if it knows a kind of the application, even unused.
    recording().addKind(new Kind("", "", "application", false, List.of()));
    step(Recording.WORLD, Sort.NOTE, "recording begins", null);
    for (Machine machine : world.machines()) {
      added(machine);
      machine.members().forEach(this::member);
    }
    recordCuts();
  }

  @Override
  public long nowNanos() {
    return world.nowNanos();
  }

  @Override
  public String replay() {
    return world.replay();
  }

  @Override
  public void added(Machine machine) {
    MachineRow lane = new MachineRow(recording().addLane(machine.name()), machine);
    lanes.put(machine.name(), lane);
    inOrder.add(lane);
    recordState(lane.number);
  }

  private MachineRow lane(Machine machine) {
    MachineRow lane = lanes.get(machine.name());
    if (lane == null) {
      throw new IllegalStateException("the machine belongs to another world: " + machine);
    }
    return lane;
  }

  // --- steps

  /** Begins a step on this lane, unless the current step already belongs to the lane. */
  private void ensureStep(int lane) {
    if (!continuesStep(lane)) {
      step(lane, Sort.OWN, OWN, null);
    }
  }

  @Override
  protected void read(int lane, MemberRow row) {
    MachineRow machine = inOrder.get(lane);
    machine.read(
        row,
        singleton -> newestTokens.getOrDefault(singleton, 0L),
        world.knownOnDisk(machine.machine));
  }

  @Override
  protected boolean isCut(int from, int to) {
    return world.network().isCut(inOrder.get(from).machine, inOrder.get(to).machine);
  }

  @Override
  public void settled(Machine machine) {
    MachineRow lane = lane(machine);
    if (!machine.isRunning()) {
      ended(lane);
    }
    ranLane = lane.number;
    ranNanos = nowNanos();
    if (hasChanged(lane.number)) {
      ensureStep(lane.number);
      recordState(lane.number);
    }
  }

  /** Ends the pending requests, singleton instances and unread messages of a dead process. */
  private void ended(MachineRow lane) {
    for (Operation operation : lane.open) {
      recording().answered(nowNanos(), operation, Answer.UNKNOWN, "its process has ended");
    }
    lane.open.clear();
    lane.instances.clear();
    List<Flight> missed =
        waiting.keySet().stream().filter(flight -> flight.to() == lane.machine).toList();
    for (Flight flight : missed) {
      end(waiting.remove(flight), Fate.NOBODY_THERE);
    }
  }

  // --- messages

  private Message message(Flight flight) {
    int from = lane(flight.from()).number;
    int to = lane(flight.to()).number;
    ensureStep(from);
    PeerMessage peer = flight.peerMessage();
    if (peer == null) {
      return recording().sent(nowNanos(), kind(flight.message()), from, to, NO_VALUES);
    }
    return sent(from, to, peer, (kind, payload) -> "");
  }

  /**
   * Describes a message by its class only. Its contents may be large, and may vary between runs.
   */
  private int kind(Object message) {
    Object inner = message instanceof ActorSelectionMessage selected ? selected.msg() : message;
    return kinds.computeIfAbsent(
        inner.getClass(),
        type -> {
          String name = type.getName();
          String words = name.substring(name.lastIndexOf('.') + 1).replace('$', '.');
          boolean ours = UserRequests.isOfLibrary(type) && !StatusReply.class.equals(type);
          return recording()
              .addKind(new Kind(words, words, ours ? "other" : "application", false, List.of()));
        });
  }

  @Override
  public void underWay(Flight flight) {
    Message held = flights.get(flight);
    if (held == null) {
      flights.put(flight, message(flight));
    } else {
      held.release();
    }
  }

  @Override
  public void doubled(Flight copy) {
    flights.put(copy, message(copy).asCopy());
  }

  @Override
  public void held(Flight flight) {
    Message message = message(flight);
    message.hold();
    flights.put(flight, message);
  }

  @Override
  public void lost(Flight flight) {
    Message held = flights.remove(flight);
    end(held == null ? message(flight) : held, Fate.LOST);
  }

  @Override
  public void nobodyThere(Flight flight) {
    Message waited = waiting.remove(flight);
    end(waited == null ? flights.remove(flight) : waited, Fate.NOBODY_THERE);
  }

  @Override
  public void waits(Flight flight) {
    Message message = flights.remove(flight);
    if (message != null) {
      message.waited();
      waiting.put(flight, message);
    }
  }

  @Override
  public void delivered(Flight flight) {
    Message waited = waiting.remove(flight);
    Message message = waited == null ? flights.remove(flight) : waited;
    if (message != null) { // null if it was sent before the recording began
      step(lane(flight.to()).number, Sort.MESSAGE, "", message);
    }
  }

  // --- machines, the network

  @Override
  public void fault(String who, String what) {
    MachineRow lane = lanes.get(who);
    step(lane == null ? Recording.WORLD : lane.number, Sort.FAULT, what, null);
    if (lane == null) {
      recordCuts();
    }
  }

  @Override
  public void noted(String who, String what) {
    MachineRow lane = lanes.get(who);
    tell(
        lane == null ? Recording.WORLD : lane.number,
        Sort.NOTE,
        lane == null ? who + ": " + what : what);
  }

  // --- members

  @Override
  public NodeObserver member(ObservedMember member) {
    if (shownGroup.isEmpty()) {
      shownGroup = member.group();
    }
    MachineRow lane = lane(member.boot().machine());
    boolean shown = member.group().equals(shownGroup);
    if (shown && lane.show(member)) {
      row(lane.number).leaderKnown(null);
    }
    return decisionsOf(lane.number, shown ? "" : member.group() + ": ");
  }

  // --- clients and singletons

  @Override
  public Operation asked(Machine machine, int bytes) {
    MachineRow lane = lane(machine);
    String text = "request " + ++requests;
    tell(lane.number, Sort.CLIENT, text + " is proposed, " + bytes + " bytes");
    Operation operation = recording().asked(nowNanos(), lane.number, text);
    lane.open.add(operation);
    return operation;
  }

  @Override
  public void answered(Machine machine, @Nullable Operation operation, Outcome outcome) {
    MachineRow lane = lane(machine);
    if (operation != null && lane.open.remove(operation)) {
      recordAnswer(lane.number, operation, "a request", outcome);
    }
  }

  @Override
  public void begins(Machine machine, String singleton, long token) {
    MachineRow here = lane(machine);
    here.instances.add(new Instance(singleton, token));
    newestTokens.merge(singleton, token, Math::max);
    ensureStep(here.number);
    inOrder.forEach(lane -> recordState(lane.number));
  }

  @Override
  public void stops(Machine machine, String singleton, long token) {
    MachineRow here = lane(machine);
    here.instances.remove(new Instance(singleton, token));
    ensureStep(here.number);
    recordState(here.number);
  }

  // --- failures

  @Override
  public void violated(String invariant, String what) {
    failed(invariant, what);
  }

  @Override
  public void failed(String violated, String how) {
    recordFailure(stepLaneOr(ranNanos == nowNanos() ? ranLane : Recording.WORLD), violated, how);
  }
}
