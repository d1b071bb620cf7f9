package io.pekkoraft.testkit;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;

/** The part of {@link Cluster} that holds, delays, loses, repeats and makes up messages. */
@ApiMayChange
abstract class MessagesInHand {
  private final Simulator simulation;
  private final Simulation handle;
  private final List<Envelope> left = new ArrayList<>();

  MessagesInHand(Simulator simulation) {
    this.simulation = simulation;
    this.handle = new Simulation(simulation);
    simulation.network().setWire(this::leaves);
  }

  /** Notes what leaves a member. */
  @InternalApi
  public final Envelope leaves(Envelope envelope) {
    left.add(envelope);
    return envelope;
  }

  /** All that has left a member since the start, lost or not, oldest first. */
  @InternalApi
  public final List<Envelope> left() {
    return left;
  }

  /**
   * @throws IllegalArgumentException if there is no such member; it says which there are
   */
  public SimulatedNode node(String name) {
    return handle.handleOf(member(name));
  }

  final SimulatedMember member(String name) {
    return simulation.named(name);
  }

  final Simulation handle() {
    return handle;
  }

  /** Keeps back all messages of this kind, from now on. */
  public <M extends PeerMessage> Hold<M> hold(Class<M> kind) {
    return hold(kind, "", envelope -> true);
  }

  /** Keeps back the messages of this kind from one member to another, from now on. */
  public <M extends PeerMessage> Hold<M> hold(Class<M> kind, String from, String to) {
    return hold(kind, " from " + from + " to " + to, between(from, to));
  }

  public <M extends PeerMessage> Hold<M> holdFrom(Class<M> kind, String from) {
    NodeId sender = member(from).id();
    return hold(kind, " from " + from, envelope -> envelope.header().from().equals(sender));
  }

  public <M extends PeerMessage> Hold<M> holdTo(Class<M> kind, String to) {
    NodeId receiver = member(to).id();
    return hold(kind, " to " + to, envelope -> envelope.header().to().equals(receiver));
  }

  private <M extends PeerMessage> Hold<M> hold(
      Class<M> kind, String where, Predicate<Envelope> filter) {
    return new Hold<>(simulation, kind, where, filter);
  }

  private Predicate<Envelope> between(String from, String to) {
    NodeId sender = member(from).id();
    NodeId receiver = member(to).id();
    return envelope ->
        envelope.header().from().equals(sender) && envelope.header().to().equals(receiver);
  }

  /**
   * Messages of this kind take so much longer, and are overtaken by others, until {@link
   * Cluster#heal}.
   */
  public void delay(Class<? extends PeerMessage> kind, Duration by) {
    simulation.network().rules().delay(e -> kind.isInstance(e.message()), by.toNanos());
  }

  /** Messages of this kind are lost, until {@link Cluster#heal}. */
  public void drop(Class<? extends PeerMessage> kind) {
    simulation.network().rules().lose(e -> kind.isInstance(e.message()));
  }

  /** Messages of this kind from one member to another are lost, until {@link Cluster#heal}. */
  public void drop(Class<? extends PeerMessage> kind, String from, String to) {
    Predicate<Envelope> link = between(from, to);
    simulation.network().rules().lose(e -> kind.isInstance(e.message()) && link.test(e));
  }

  /** Messages of this kind arrive twice, until {@link Cluster#heal}. */
  public void duplicate(Class<? extends PeerMessage> kind) {
    simulation.network().rules().copy(e -> kind.isInstance(e.message()), 1);
  }

  /** Messages take any time up to this, and overtake each other, until {@link Cluster#heal}. */
  public void reorder(Duration longest) {
    simulation.network().rules().disorder(envelope -> true, longest.toNanos());
  }

  /** Keeps back nothing more; what is held stays held. */
  public void holdNoMore() {
    simulation.network().holdNoMore();
  }

  /** Nobody else can win a pre-vote until {@link #holdNoMore}. */
  public void onlyMayWin(String name) {
    hold(PreVoteReply.class, "", envelope -> !envelope.header().to().equals(NodeId.of(name)));
  }

  /** What is held is lost. */
  public void discardHeld() {
    simulation.network().discardHeld();
  }

  /** Delivers the oldest held message of this kind between these two, now. */
  public void release(Class<? extends PeerMessage> kind, String from, String to) {
    Predicate<Envelope> link = between(from, to);
    int released =
        simulation
            .network()
            .release(envelope -> kind.isInstance(envelope.message()) && link.test(envelope), 1);
    if (released == 0) {
      throw new IllegalStateException(
          "no " + kind.getSimpleName() + " is held; " + Hold.all(simulation.network().held()));
    }
    simulation.elapse(Duration.ZERO);
  }

  /** Delivers all that is held, in order, and keeps back nothing more. */
  public void releaseAll() {
    holdNoMore();
    simulation.network().release(envelope -> true, Integer.MAX_VALUE);
    simulation.elapse(Duration.ZERO);
  }

  public List<Envelope> held(Class<? extends PeerMessage> kind) {
    return simulation.network().held().stream()
        .filter(envelope -> kind.isInstance(envelope.message()))
        .toList();
  }

  /** What has left a member since the start, lost or not. */
  public List<PeerMessage> sent(String from, Class<? extends PeerMessage> kind) {
    return left.stream()
        .filter(envelope -> envelope.header().from().equals(NodeId.of(from)))
        .map(Envelope::message)
        .filter(kind::isInstance)
        .toList();
  }

  /** Delivers a message that nobody sent, with the boot id of a member's present process, now. */
  public void inject(String from, String to, PeerMessage message) {
    SimulatedMember sender = member(from);
    SimulatedMember receiver = member(to);
    Header header =
        new Header(
            simulation.group(),
            sender.id(),
            sender.member().incarnation(),
            sender.running().bootId(),
            receiver.id(),
            receiver.member().incarnation(),
            receiver.running().bootId());
    deliver(new Envelope(header, message));
  }

  /** Delivers a message once more, or one that was lost. */
  public void deliver(Envelope envelope) {
    simulation.scheduleAt(
        simulation.nowNanos(),
        simulation.node(envelope.header().to()),
        EventQueue.ANY_BOOT,
        envelope);
    simulation.elapse(Duration.ZERO);
  }
}
