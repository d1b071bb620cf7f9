package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.transport.RemotingCheck;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network, with one link for each ordered pair of machines. A message is lost, held
 * back by the test, or delivered after a delay. Delivered messages may be duplicated or reordered.
 * A message that exceeds Artery's frame size is always lost.
 */
public final class SimulatedLinks {
  private static final int RECENT = 32;

  /**
   * Artery's default {@code maximum-frame-size}. It applies unless the settings need larger frames.
   */
  private static final int USUAL_FRAME = 256 * 1024;

  /** The maximum number of machines that can join during a run. */
  private static final int NEWCOMERS = 8;

  /** A one-way link between two machines. */
  public static final class Link {
    public boolean cut;
    public double drop;
    public double duplicate;
    boolean reorder;
    boolean triples;
    public long minDelayNanos = 1_000_000;
    public long maxDelayNanos = 1_000_000;
    double tail;
    long tailNanos;
    final Bandwidth bandwidth = new Bandwidth();
    private long lastDeliveryNanos;

    /** Changes the link's conditions. Later messages may overtake those already in flight. */
    public void set(LinkConditions conditions) {
      lastDeliveryNanos = 0;
      triples = true;
      drop = conditions.drop();
      duplicate = conditions.duplicate();
      reorder = conditions.reorder();
      minDelayNanos = conditions.minDelayNanos();
      maxDelayNanos = conditions.maxDelayNanos();
      tail = conditions.tail();
      tailNanos = conditions.tailNanos();
    }

    public void calm() {
      cut = false;
      drop = 0;
      duplicate = 0;
      tail = 0;
      bandwidth.limit(0);
    }

    private long delay(RandomGenerator random) {
      if (tail > 0 && random.nextDouble() < tail) {
        return maxDelayNanos + random.nextLong(tailNanos);
      }
      return minDelayNanos == maxDelayNanos
          ? minDelayNanos
          : random.nextLong(minDelayNanos, maxDelayNanos);
    }
  }

  private final Simulator simulation;
  private final int machines;
  private final Link[][] links;
  private final CopiedMembers copies;
  private final Bandwidth[] uplinks;
  private final List<Predicate<Envelope>> holds = new ArrayList<>();
  private final MessageRules rules;
  private final List<Envelope> held = new ArrayList<>();
  private final long frameBytes;
  private final @Nullable Envelope[] recent = new Envelope[RECENT];
  private long sent;
  private UnaryOperator<Envelope> wire = UnaryOperator.identity();
  private Consumer<Envelope> recorder = envelope -> {};

  SimulatedLinks(Simulator simulation, int machines) {
    this.simulation = simulation;
    this.machines = machines;
    int nodes = machines + NEWCOMERS;
    this.links = new Link[nodes][nodes];
    this.copies = new CopiedMembers(simulation, nodes);
    this.uplinks = new Bandwidth[nodes];
    for (int i = 0; i < nodes; i++) {
      uplinks[i] = new Bandwidth();
    }
    this.rules = new MessageRules(simulation);
    this.frameBytes =
        Math.max(USUAL_FRAME, RemotingCheck.largestMessageBytes(simulation.settings()));
    for (Link[] row : links) {
      for (int i = 0; i < nodes; i++) {
        row[i] = new Link();
      }
    }
  }

  /** Returns the initial number of machines, including those without a member. */
  public int machines() {
    return machines;
  }

  /** Returns the maximum number of machines, including those that may join later. */
  public int room() {
    return links.length;
  }

  public CopiedMembers copies() {
    return copies;
  }

  public Link link(int from, int to) {
    return links[from][to];
  }

  /** Returns the bandwidth that all outgoing links of a machine share. */
  public Bandwidth uplink(int from) {
    return uplinks[from];
  }

  /** Sets a function that every message passes through, such as a serialization round trip. */
  public void setWire(UnaryOperator<Envelope> wire) {
    this.wire = wire;
  }

  /**
   * Sets the recorder. It sees every message, including those that are then lost, after the
   * function from {@link #setWire} has been applied.
   */
  public void recordWith(Consumer<Envelope> recorder) {
    this.recorder = recorder;
  }

  /**
   * @param by the connection to use, or null for Artery
   */
  void send(SimulatedMember from, Envelope envelope, Wires.@Nullable Wire by) {
    SimulatedMember to = copies.reachedBy(from, envelope.header().to());
    if (to == null) {
      return; // unknown id
    }
    recent[(int) (sent++ % RECENT)] = envelope;
    Envelope onTheWire = wire.apply(envelope);
    recorder.accept(onTheWire);
    if (!holds.isEmpty() && simulation.commands().isSplit(onTheWire)) {
      ClientCommands.split(onTheWire).forEach(part -> transmit(from, to, part, by));
    } else {
      transmit(from, to, onTheWire, by);
    }
  }

  private void transmit(
      SimulatedMember from, SimulatedMember to, Envelope onTheWire, Wires.@Nullable Wire by) {
    Link link = links[from.index()][to.index()];
    boolean silent = by != null && by.isSilent();
    if (silent || !fits(onTheWire.message()) || loses(link) || rules.loses(onTheWire)) {
      if (simulation.hasListeners()) {
        simulation.tell(listener -> listener.lost(onTheWire));
      }
      return;
    }
    for (int i = 0; i < holds.size(); i++) {
      if (holds.get(i).test(onTheWire)) {
        held.add(onTheWire);
        simulation.tell(listener -> listener.held(onTheWire));
        return;
      }
    }
    long queuedNanos = uplinks[from.index()].through(onTheWire, simulation.nowNanos());
    long leavesNanos = link.bandwidth.through(onTheWire, queuedNanos);
    long later = leavesNanos - simulation.nowNanos();
    for (int copies = 1 + rules.copies(onTheWire); copies > 0; copies--) {
      leave(from, later, arrival(link) + rules.delayNanos(onTheWire), to, onTheWire, by);
    }
    if (doubles(link)) {
      leave(from, later, arrival(link) + rules.delayNanos(onTheWire), to, onTheWire, by);
      if (link.triples && doubles(link)) {
        simulation.counters().add(Counters.Kind.TRIPLED);
        leave(from, later, arrival(link) + rules.delayNanos(onTheWire), to, onTheWire, by);
      }
    }
  }

  /** Returns whether the message fits into an Artery frame. */
  public boolean fits(PeerMessage message) {
    return carriedBytes(message) <= frameBytes;
  }

  /** Returns the size of the application's data in a message. The other fields are small. */
  private static long carriedBytes(PeerMessage message) {
    if (message instanceof AppendEntries append) {
      long bytes = 0;
      List<LogEntry> entries = append.slice().entries();
      for (int i = 0; i < entries.size(); i++) {
        bytes += entries.get(i).payload().length;
      }
      return bytes;
    }
    if (message instanceof ForwardReply reply) {
      return reply.outcomes().stream().mapToLong(SimulatedLinks::resultBytes).sum();
    }
    if (message instanceof ForwardProposal forward) {
      return forward.requests().stream().mapToLong(request -> request.command().length()).sum();
    }
    return message instanceof InstallSnapshot || message instanceof SnapshotPart
        ? message.carriedBytes()
        : 0;
  }

  private static long resultBytes(Answered answered) {
    return answered.outcome() instanceof Outcome.Committed committed
        ? committed.result().length
        : 0;
  }

  /** Returns the most recently sent messages, oldest first. */
  public List<Envelope> recent() {
    List<Envelope> newest = new ArrayList<>();
    for (long i = Math.max(0, sent - RECENT); i < sent; i++) {
      Envelope envelope = recent[(int) (i % RECENT)];
      if (envelope != null) {
        newest.add(envelope);
      }
    }
    return newest;
  }

  /** Sends a message after its queueing delay. It is lost if the sender crashes before then. */
  private void leave(
      SimulatedMember from,
      long waitsNanos,
      long arrivesNanos,
      SimulatedMember to,
      Envelope envelope,
      Wires.@Nullable Wire wire) {
    if (waitsNanos == 0) {
      underWay(arrivesNanos, to, envelope, wire);
      return;
    }
    long thenNanos = arrivesNanos + waitsNanos;
    Runnable leaves =
        () -> underWay(Math.max(thenNanos, simulation.nowNanos()), to, envelope, wire);
    from.running().later(waitsNanos, leaves);
  }

  private void underWay(
      long arrivesNanos, SimulatedMember to, Envelope envelope, Wires.@Nullable Wire wire) {
    long flight = simulation.scheduleAt(arrivesNanos, to, envelope, wire).sequence();
    if (simulation.hasListeners()) {
      simulation.tell(listener -> listener.underWay(flight, envelope, arrivesNanos));
    }
  }

  /**
   * Simulates the transmission of a message that is not part of the Raft protocol.
   *
   * @param deliverAt called with the arrival time. It is not called if the message is lost, and is
   *     called twice if the message is duplicated
   */
  public void carry(int from, int to, LongConsumer deliverAt) {
    Link link = links[from][to];
    if (from == to) {
      deliverAt.accept(simulation.nowNanos());
    } else if (!loses(link)) {
      deliverAt.accept(arrival(link));
      if (doubles(link)) {
        deliverAt.accept(arrival(link));
      }
    }
  }

  private boolean loses(Link link) {
    boolean lost = link.cut || (link.drop > 0 && simulation.random().nextDouble() < link.drop);
    if (lost) {
      simulation.counters().add(Counters.Kind.DROPPED);
    }
    return lost;
  }

  private boolean doubles(Link link) {
    boolean twice = link.duplicate > 0 && simulation.random().nextDouble() < link.duplicate;
    if (twice) {
      simulation.counters().add(Counters.Kind.DUPLICATED);
    }
    return twice;
  }

  private long arrival(Link link) {
    long delay = link.delay(simulation.random());
    if (delay >= 5_000_000_000L) {
      simulation.counters().add(Counters.Kind.DELAYED_5_S);
    }
    long at = simulation.nowNanos() + delay;
    if (at < link.lastDeliveryNanos) {
      if (link.reorder) {
        simulation.counters().add(Counters.Kind.REORDERED);
      } else {
        at = link.lastDeliveryNanos;
      }
    }
    link.lastDeliveryNanos = Math.max(link.lastDeliveryNanos, at);
    return at;
  }

  /** Returns the number of bytes that are queued on the path between two machines. */
  long waitingBytes(int from, int to) {
    return uplinks[from].waitingBytes(simulation.nowNanos())
        + links[from][to].bandwidth.waitingBytes(simulation.nowNanos());
  }

  // --- holding

  /** From now on, keeps back the messages that match the filter, in the order of sending. */
  public void hold(Predicate<Envelope> filter) {
    holds.add(filter);
  }

  boolean isHolding(Predicate<Envelope> filter) {
    return holds.contains(filter);
  }

  public MessageRules rules() {
    return rules;
  }

  /** Removes a filter that was passed to {@link #hold}. Returns false if it was already removed. */
  public boolean holdNoMore(Predicate<Envelope> filter) {
    return holds.remove(filter);
  }

  /** Stops holding new messages. Messages that are already held stay held. */
  public void holdNoMore() {
    holds.clear();
  }

  public List<Envelope> held() {
    return held;
  }

  /**
   * Immediately delivers the held messages that match the filter, oldest first.
   *
   * @param limit the maximum number of messages to deliver
   * @return the number of delivered messages
   */
  public int release(Predicate<Envelope> filter, int limit) {
    int released = 0;
    for (Iterator<Envelope> it = held.iterator(); it.hasNext() && released < limit; ) {
      Envelope envelope = it.next();
      if (filter.test(envelope)) {
        it.remove();
        released++;
        underWay(simulation.nowNanos(), simulation.node(envelope.header().to()), envelope, null);
      }
    }
    return released;
  }

  public void discardHeld() {
    held.forEach(envelope -> simulation.tell(listener -> listener.lost(envelope)));
    held.clear();
  }

  // --- cutting

  /** Nothing sent from {@code from} reaches {@code to} any more. */
  public void cutOneWay(int from, int to) {
    links[from][to].cut = true;
    simulation.tell(SimulationListener::linksChanged);
  }

  public void cut(int one, int other) {
    cutOneWay(one, other);
    cutOneWay(other, one);
  }

  public void healOneWay(int from, int to) {
    links[from][to].cut = false;
    simulation.tell(SimulationListener::linksChanged);
  }

  public void healAll() {
    for (Link[] row : links) {
      for (Link link : row) {
        link.cut = false;
      }
    }
    simulation.tell(SimulationListener::linksChanged);
  }

  /** Ends all cuts, losses, duplication and bandwidth limits. Messages in flight still arrive. */
  public void calm() {
    for (Bandwidth uplink : uplinks) {
      uplink.limit(0);
    }
    for (Link[] row : links) {
      for (Link link : row) {
        link.calm();
      }
    }
    simulation.tell(SimulationListener::linksChanged);
  }
}
