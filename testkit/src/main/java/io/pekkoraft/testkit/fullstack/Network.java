package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.testkit.engine.Wires;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.process.MissedMessages;
import io.pekkoraft.testkit.fullstack.process.Parcel;
import io.pekkoraft.testkit.fullstack.process.VirtualTime;
import io.pekkoraft.testkit.fullstack.recording.WorldTrace;
import io.pekkoraft.testkit.search.OrderDelivery;
import io.pekkoraft.transport.OutgoingMessage;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network between machines, which takes the place of Artery. Messages are serialized,
 * and any of them may be lost. Messages from one machine to another keep their order unless the
 * test enables reordering. By default, every message arrives after 0.1 to 0.5 ms.
 */
@StableApi
public final class Network {
  /** The smallest {@code maximum-frame-size} that Artery accepts. */
  private static final int SMALLEST_FRAME = 32 * 1024;

  private static final long LEAST_NANOS = 100_000;
  private static final long MOST_NANOS = 500_000;

  private static final String UNKNOWN = "a message to a machine that there is no record of: ";

  private final VirtualWorld world;
  private final VirtualTime time;
  private final SplittableRandom random;
  private final Set<String> cuts = new HashSet<>();
  private final Set<Machine> refusing = new HashSet<>();
  private final Map<String, Long> lastArrival = new HashMap<>();
  private final List<Flight> held = new ArrayList<>();
  private final List<Consumer<Flight>> listeners = new ArrayList<>();
  private final List<BiConsumer<Flight, Object>> arrivals = new ArrayList<>();
  private final List<Delay> delays = new ArrayList<>();
  private final MissedMessages missed = new MissedMessages();
  private Predicate<Flight> holding = flight -> false;
  private BiFunction<Flight, Object, Object> rewriting = (flight, message) -> message;
  private long leastNanos = LEAST_NANOS;
  private long mostNanos = MOST_NANOS;
  private double loss;
  private double duplication;
  private double reordering;
  private long sent;
  private long lost;
  private long doubled;
  private long lostByChance;
  private long overtaken;

  /** An additional delay for the matching messages. */
  private record Delay(Predicate<Flight> which, long nanos) {}

  Network(VirtualWorld world, VirtualTime time, SplittableRandom random) {
    this.world = world;
    this.time = time;
    this.random = random;
  }

  // --- fault injection

  /** Sets the range of the time that a message takes. */
  public void delay(Duration least, Duration most) {
    leastNanos = least.toNanos();
    mostNanos = most.toNanos();
  }

  /** Delays the matching messages by the additional time {@code more}, until {@link #healAll}. */
  public void delay(Predicate<Flight> which, Duration more) {
    delays.add(new Delay(which, more.toNanos()));
  }

  /** Sets the probability that a message is lost. */
  public void lose(double probability) {
    loss = probability;
  }

  /** Sets the probability that a message arrives twice. */
  public void duplicate(double probability) {
    duplication = probability;
  }

  /** Sets the probability that a message may be overtaken by later ones on the same link. */
  public void reorder(double probability) {
    reordering = probability;
  }

  /**
   * Drops all further messages from one machine to another. Messages that are already in transit
   * still arrive.
   */
  public void cut(String from, String to) {
    cuts.add(link(world.machine(from), world.machine(to)));
    world.fault("network", "cut " + from + " -> " + to);
  }

  /**
   * Makes the existing connections from one machine to another drop all data, without telling
   * either end. New connections work.
   */
  public void silence(String from, String to) {
    world.fault("network", "silence " + from + " -> " + to);
    MachineBoot boot = world.machine(from).boot();
    if (boot != null) {
      boot.wires().silence(world.machine(to).host());
    }
  }

  /** Breaks the existing connections between two machines. Both ends notice it. */
  public void breakConnections(String one, String other) {
    world.fault("network", "break " + one + " - " + other);
    MachineBoot boot = world.machine(one).boot();
    if (boot != null) {
      boot.wires().breakOff(world.machine(other).host());
    }
  }

  @InternalApi
  public boolean isCut(Machine from, Machine to) {
    return cuts.contains(link(from, to));
  }

  /** Sets whether new connections to a machine get resets, as behind some firewalls. */
  @InternalApi
  public void refuse(Machine at, boolean refuses) {
    boolean unused = refuses ? refusing.add(at) : refusing.remove(at);
  }

  boolean isRefusing(Machine at) {
    return refusing.contains(at);
  }

  /** Undoes {@link #cut}. */
  public void heal(String from, String to) {
    cuts.remove(link(world.machine(from), world.machine(to)));
    world.fault("network", "heal " + from + " -> " + to);
  }

  /**
   * Ends all cuts, and all delays set with {@link #delay(Predicate, Duration)}. Messages that
   * {@link #hold(Predicate)} has kept back stay held.
   */
  public void healAll() {
    cuts.clear();
    refusing.clear();
    delays.clear();
    world.fault("network", "heal all");
  }

  /** Restores the default behaviour. Held messages stay held. */
  void calm() {
    resetLinks();
    healAll();
  }

  /** Restores the default delay, and ends random losses, duplicates and reordering. */
  void resetLinks() {
    lose(0);
    duplicate(0);
    reorder(0);
    leastNanos = LEAST_NANOS;
    mostNanos = MOST_NANOS;
  }

  /**
   * Keeps back the matching messages from now on. They wait in {@link #held()} until they are
   * released or dropped. Each call ends all earlier holds, also those of {@link
   * ApplicationCluster#hold}.
   */
  public void hold(Predicate<Flight> which) {
    holdNothing();
    holdAlso("the selected messages", which);
  }

  void holdAlso(String description, Predicate<Flight> which) {
    world.story().step("hold " + description);
    holding = holding.or(which);
  }

  /** Stops keeping back new messages. Messages that are already held stay held. */
  public void holdNothing() {
    holding = flight -> false;
    missed.stop();
  }

  @InternalApi
  public MissedMessages missed() {
    return missed;
  }

  /** Ends the hold after a search, and names the messages that the search could not reorder. */
  void endSearch() {
    holding = flight -> false;
    missed.searchEnded(world.oversights()::unordered);
  }

  /** Returns the held messages, in the order of sending. */
  public List<Flight> held() {
    return List.copyOf(held);
  }

  /** Sends a held message now, even if its connection has closed in the meantime. */
  public void release(Flight flight) {
    if (!held.remove(flight)) {
      throw new IllegalArgumentException("not held: " + flight);
    }
    step("release", flight);
    fly(flight, false);
  }

  /**
   * Returns the held messages in the form that {@link OrderDelivery} needs to choose their order. A
   * message that {@code OrderDelivery} delivers arrives without delay, even if the link is cut.
   */
  List<OrderDelivery.Message> inOrder() {
    if (held.stream().anyMatch(flight -> flight.is(ForwardProposal.class))) {
      world.oversights().unordered("the commands that share a ForwardProposal or need none");
    }
    return held.stream()
        .map(flight ->
            new OrderDelivery.Message(
                flight,
                flight.name(),
                () -> "",
                flight.route(),
                () -> deliverHeld(flight),
                () -> deliverCopy(flight.copy()),
                () -> drop(flight)))
        .toList();
  }

  private void deliverHeld(Flight flight) {
    step("release", flight);
    held.remove(flight);
    world.listener().underWay(flight);
    time.after(0, () -> arrive(flight));
  }

  private void deliverCopy(Flight copy) {
    step("deliver a copy of", copy);
    world.listener().doubled(copy);
    time.after(0, () -> arrive(copy));
  }

  private void drop(Flight flight) {
    step("lose", flight);
    held.remove(flight);
    world.listener().lost(flight);
  }

  private void step(String verb, Flight flight) {
    world
        .story()
        .step(
            verb
                + " "
                + flight.name()
                + (flight.peerMessage() == null ? ": " + flight.content() : ""));
  }

  /** Sends all held messages, in their original order. */
  public void releaseAll() {
    List<Flight> all = held();
    all.forEach(this::release);
  }

  /** Drops all held messages. */
  public void dropHeld() {
    held().forEach(this::drop);
  }

  /** Registers a listener that sees every message when it is sent, before any fault affects it. */
  public void onSend(Consumer<Flight> listener) {
    listeners.add(listener);
  }

  /**
   * Replaces each message on its arrival, for example with the message that an older release would
   * send.
   */
  @InternalApi
  public void rewrite(BiFunction<Flight, Object, Object> replacement) {
    rewriting = replacement;
  }

  /** Registers a listener that sees each arriving {@link Flight} and its deserialized message. */
  void onArrival(BiConsumer<Flight, Object> listener) {
    arrivals.add(listener);
  }

  /** Returns the number of messages that were sent. */
  public long sent() {
    return sent;
  }

  /**
   * Returns the number of lost messages. It includes random losses, messages on cut links, and
   * messages to processes that were down.
   */
  public long lost() {
    return lost;
  }

  /** Returns the number of messages that were lost at random; see {@link #lose}. */
  public long lostByChance() {
    return lostByChance;
  }

  /** Returns the number of messages that were chosen for reordering; see {@link #reorder}. */
  public long overtaken() {
    return overtaken;
  }

  /** Returns the number of messages that were duplicated. */
  public long doubled() {
    return doubled;
  }

  // --- messages

  @InternalApi
  public void send(
      MachineBoot from, ActorPath recipient, Object message, @Nullable ActorRef sender) {
    Machine to = world.machineAt(recipient.address());
    if (to == null) {
      world.note(from.machine().name(), UNKNOWN + recipient);
      return;
    }
    Parcel parcel;
    try {
      parcel = from.serializer().wrap(recipient, message, sender);
    } catch (RuntimeException notSerializable) {
      failUnlessExpected("a message cannot be serialized: " + message, notSerializable);
      return;
    } catch (Exception undeclared) {
      from.errors().error(unserializable(message), undeclared);
      if (world.oversights().isOn()) {
        return; // Artery drops such a message, and the sender goes on
      }
      throw undeclared;
    }
    if (message.getClass().getPackage() == Transport.class.getPackage()) {
      sendLookup(from, to, parcel);
    } else {
      world.requests().sends(from.machine().name(), to.name(), parcel.recipient(), message, sender);
      send(from, new Flight(++sent, from.machine(), to, message, parcel, null));
    }
  }

  private static String unserializable(Object message) {
    return "a " + Flight.contentOf(message).getClass().getName() + " cannot be serialized";
  }

  private void failUnlessExpected(String what, Exception cause) {
    if (!world.oversights().isExpected(cause)) {
      world.problem(what, cause);
    }
  }

  /**
   * Treats a message to the singleton in the sender's own process as if the singleton ran
   * elsewhere: it needs a serializer, and a hold keeps it back.
   *
   * @return whether the message is held
   */
  @InternalApi
  public boolean holdsAtHome(MachineBoot at, ActorPath recipient, Object message, ActorRef sender) {
    if (!world.oversights().isOn()) {
      return false;
    }
    Parcel parcel;
    try {
      parcel = at.serializer().wrap(recipient, message, sender);
      var unused = at.serializer().read(parcel);
    } catch (Exception notSerializable) {
      at.errors().error(unserializable(message), notSerializable);
      return false;
    }
    Flight flight = new Flight(sent + 1, at.machine(), at.machine(), message, parcel, null);
    boolean isHeld = holding.test(flight);
    if (isHeld) {
      sent++;
      send(at, flight);
    }
    return isHeld;
  }

  /**
   * Sends a message that the TCP transport uses to look up a peer's address. The message is dropped
   * if the link is cut. Other faults do not affect it, it is never held, and listeners do not see
   * it.
   */
  private void sendLookup(MachineBoot from, Machine to, Parcel parcel) {
    if (!isCut(from.machine(), to)) {
      time.after(Wires.DELAY_NANOS, () -> deliverLookup(to.boot(), parcel));
    }
  }

  private static void deliverLookup(@Nullable MachineBoot there, Parcel parcel) {
    if (there != null) {
      there.run(() -> there.serializer().deliver(parcel, there.serializer().read(parcel)));
    }
  }

  /** Sends a message on a connection of the TCP transport. */
  @InternalApi
  public void send(MachineBoot from, Machine to, OutgoingMessage letter, Wires.Wire by) {
    Parcel parcel = from.serializer().wrap(to.address() + "/system/" + letter.actor(), letter);
    send(from, new Flight(++sent, from.machine(), to, letter.message(), parcel, by));
  }

  private void send(MachineBoot from, Flight flight) {
    Parcel parcel = flight.parcel();
    int bytes = parcel.bytes().length;
    if (bytes > SMALLEST_FRAME && bytes > mostBytes(from, flight)) {
      world.problem("a message is larger than a frame: " + bytes + " bytes, " + flight.message());
      return;
    }
    mix(from, flight);
    listeners.forEach(listener -> listener.accept(flight));
    if (holding.test(flight)) {
      held.add(flight);
      flight.markHeld();
      missed.wasHeld(flight.message());
      world.listener().held(flight);
      world.trace().add(time.nowNanos(), "held", flight);
    } else {
      Wires.Wire wire = flight.wire();
      fly(flight, wire != null && wire.isSilent());
    }
  }

  private static long mostBytes(MachineBoot from, Flight flight) {
    return flight.wire() != null
        ? Transport.MAX_BYTES
        : from.serializer().frameBytes(ActorPath.fromString(flight.parcel().recipient()));
  }

  private void mix(MachineBoot from, Flight flight) {
    WorldTrace trace = world.trace();
    trace.mix(time.nowNanos());
    trace.mix(flight.from().name() + ">" + flight.to().name() + flight.message().getClass());
    // Only Raft envelopes add their bytes to the hash of the run, because other messages may
    // contain names that Pekko generates independently of the seed. So do the journal's commands,
    // which hold the random ids of Pekko's writers, and the real time of snapshots.
    if (flight.message() instanceof Envelope envelope) {
      if (from.serializer().isJournal(envelope.header().group().group())) {
        trace.mix(envelope.message().getClass().getName());
      } else {
        trace.mix(flight.parcel().bytes());
      }
    }
  }

  private static String link(Machine from, Machine to) {
    return from.name() + ">" + to.name();
  }

  private void fly(Flight flight, boolean silent) {
    String link = link(flight.from(), flight.to());
    boolean cut = silent || cuts.contains(link);
    if (cut || random.nextDouble() < loss) {
      lost++;
      lostByChance += cut ? 0 : 1;
      world.trace().add(time.nowNanos(), "lost", flight);
      world.listener().lost(flight);
      return;
    }
    world.listener().underWay(flight);
    arriveLater(flight, link);
    if (random.nextDouble() < duplication) {
      doubled++;
      Flight copy = flight.copy();
      world.listener().doubled(copy);
      arriveLater(copy, link);
    }
  }

  private void arriveLater(Flight flight, String link) {
    long arrival = time.nowNanos() + random.nextLong(leastNanos, mostNanos + 1) + more(flight);
    if (random.nextDouble() >= reordering) {
      arrival = Math.max(arrival, lastArrival.getOrDefault(link, 0L) + 1);
      lastArrival.put(link, arrival);
    } else {
      overtaken++;
    }
    time.at(arrival, () -> arrive(flight));
  }

  private long more(Flight flight) {
    long nanos = 0;
    for (Delay delay : delays) {
      nanos += delay.which().test(flight) ? delay.nanos() : 0;
    }
    return nanos;
  }

  private void arrive(Flight flight) {
    MachineBoot boot = flight.to().boot();
    if (boot == null || boot.isOver()) {
      lost++;
      world.trace().add(time.nowNanos(), "nobody there", flight);
      world.listener().nobodyThere(flight);
      return;
    }
    if (boot.isPaused()) {
      world.listener().waits(flight);
    }
    world.trace().add(time.nowNanos(), "arrives", flight);
    boot.run(() -> deliver(boot, flight));
  }

  private void deliver(MachineBoot boot, Flight flight) {
    try {
      world.listener().delivered(flight);
      Wires.Wire wire = flight.wire();
      if (wire != null) {
        boolean unused = wire.carried(); // deliver even if the connection has closed
      }
      Object message = rewriting.apply(flight, boot.serializer().read(flight.parcel()));
      arrivals.forEach(listener -> listener.accept(flight, message));
      if (flight.wasHeld()) {
        missed.wasHeld(message);
      }
      boot.serializer().deliver(flight.parcel(), message);
    } catch (Exception notReadable) {
      failUnlessExpected(
          """
          a received message cannot be deserialized: %s
          %s
          Check that the serializer of %s can read what it writes, in every process.\
          """
              .formatted(flight, notReadable, flight.content().getClass().getName()),
          notReadable);
    }
  }
}
