package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.StoryListener;
import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.OrderDelivery;
import io.pekkoraft.testkit.search.Story;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.annotation.InternalApi;

/** The methods of {@link Cluster} that hold, delay, drop, duplicate and inject messages. */
@StableApi
abstract class MessagesInHand {
  private static final int MOST_ORDERS = 10_000;

  final Simulator simulation;
  private final Choices choices;
  private final List<Envelope> left = new ArrayList<>();

  MessagesInHand(Simulator simulation) {
    this.simulation = simulation;
    this.choices =
        new Choices(
            simulation.story(),
            simulation.oversights(),
            () -> simulation.nodes().stream().map(node -> node.id().value()).toList());
    simulation.network().recordWith(left::add);
    simulation.listen(new StoryListener(simulation.story()));
  }

  @InternalApi
  public final Choices choices() {
    return choices;
  }

  /** Records a step of the test, so that a failure report can list it. */
  final void step(String text) {
    simulation.use();
    simulation.story().step(text);
  }

  /** Returns all messages sent since the start, including lost ones, oldest first. */
  @InternalApi
  public final List<Envelope> left() {
    return left;
  }

  final SimulatedMember member(String name) {
    return simulation.named(name);
  }

  /** Keeps back all messages of this kind from now on. */
  public <M extends PeerMessage> Hold<M> hold(Class<M> kind) {
    return hold(kind, "", envelope -> true);
  }

  /** Keeps back the messages of this kind from one member to another from now on. */
  public <M extends PeerMessage> Hold<M> hold(Class<M> kind, String from, String to) {
    return hold(kind, " from " + from + " to " + to, between(from, to));
  }

  /** Keeps back the messages of this kind that the given member sends from now on. */
  public <M extends PeerMessage> Hold<M> holdFrom(Class<M> kind, String from) {
    NodeId sender = member(from).id();
    return hold(kind, " from " + from, envelope -> envelope.header().from().equals(sender));
  }

  /** Keeps back the messages of this kind that are sent to the given member from now on. */
  public <M extends PeerMessage> Hold<M> holdTo(Class<M> kind, String to) {
    NodeId receiver = member(to).id();
    return hold(kind, " to " + to, envelope -> envelope.header().to().equals(receiver));
  }

  private <M extends PeerMessage> Hold<M> hold(
      Class<M> kind, String where, Predicate<Envelope> filter) {
    return new Hold<>(simulation, kind, where, filter);
  }

  /**
   * Prepares to run the test once for each order in which the held messages can be delivered; see
   * {@link Orders}.
   *
   * @param holds the holds whose messages take part. If none is given, all held messages take part
   */
  public Orders inEveryOrder(Hold<?>... holds) {
    List<Hold<?>> given = List.of(holds);
    return new Orders(
        new OrderDelivery(
            choices,
            () -> heldBy(given),
            () -> {
              simulation.elapse(OrderDelivery.GAP);
              simulation.commands().awaitHeld();
            },
            () -> endSearch(given),
            MOST_ORDERS));
  }

  private void endSearch(List<Hold<?>> holds) {
    if (holds.isEmpty()) {
      holdNoMore();
    }
    holds.forEach(Hold::end);
    simulation.commands().searchEnded();
  }

  private List<OrderDelivery.Message> heldBy(List<Hold<?>> holds) {
    return simulation.network().held().stream()
        .filter(
            envelope -> holds.isEmpty() || holds.stream().anyMatch(hold -> hold.matches(envelope)))
        .map(envelope -> new HeldMessage<>(simulation, envelope, envelope.message()).inOrder())
        .toList();
  }

  private Predicate<Envelope> between(String from, String to) {
    NodeId sender = member(from).id();
    NodeId receiver = member(to).id();
    return envelope ->
        envelope.header().from().equals(sender) && envelope.header().to().equals(receiver);
  }

  /**
   * Adds the delay {@code by} to each message of this kind until {@link Cluster#heal}, so that
   * other messages overtake it.
   */
  public void delay(Class<? extends PeerMessage> kind, Duration by) {
    step("delay " + kind.getSimpleName() + " by " + Story.seconds(by.toNanos()));
    simulation.network().rules().delay(e -> kind.isInstance(e.message()), by.toNanos());
  }

  /** Drops all messages of this kind, until {@link Cluster#heal}. */
  public void drop(Class<? extends PeerMessage> kind) {
    step("drop " + kind.getSimpleName());
    simulation.network().rules().lose(e -> kind.isInstance(e.message()));
  }

  /** Drops the messages of this kind from one member to another, until {@link Cluster#heal}. */
  public void drop(Class<? extends PeerMessage> kind, String from, String to) {
    step("drop " + kind.getSimpleName() + " " + from + "->" + to);
    Predicate<Envelope> link = between(from, to);
    simulation.network().rules().lose(e -> kind.isInstance(e.message()) && link.test(e));
  }

  /** Delivers each message of this kind twice, until {@link Cluster#heal}. */
  public void duplicate(Class<? extends PeerMessage> kind) {
    step("duplicate " + kind.getSimpleName());
    simulation.network().rules().copy(e -> kind.isInstance(e.message()), 1);
  }

  /**
   * Makes messages overtake each other until {@link Cluster#heal}, by giving each one a random
   * delay of up to {@code longest}.
   */
  public void reorder(Duration longest) {
    step("reorder messages by up to " + Story.seconds(longest.toNanos()));
    simulation.network().rules().disorder(envelope -> true, longest.toNanos());
  }

  /** Stops keeping back new messages. Messages that are already held stay held. */
  public void holdNoMore() {
    step("stop holding messages");
    simulation.network().holdNoMore();
  }

  /**
   * Lets only the given member win a pre-vote. The pre-vote replies to all other members are kept
   * back until {@link #holdNoMore} is called.
   */
  public void onlyMayWin(String name) {
    hold(
        PreVoteReply.class,
        " to all but " + name,
        envelope -> !envelope.header().to().equals(NodeId.of(name)));
  }

  /** Drops all held messages. */
  public void discardHeld() {
    step("lose all held messages");
    simulation.network().discardHeld();
  }

  /**
   * Immediately delivers the oldest held message of this kind that {@code from} has sent to {@code
   * to}.
   */
  public void release(Class<? extends PeerMessage> kind, String from, String to) {
    step("release " + kind.getSimpleName() + " " + from + "->" + to);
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

  /** Delivers all held messages in order, and stops keeping back new ones. */
  public void releaseAll() {
    if (!simulation.network().held().isEmpty()) {
      step("release all held messages");
    }
    simulation.network().holdNoMore();
    simulation.network().release(envelope -> true, Integer.MAX_VALUE);
    simulation.elapse(Duration.ZERO);
  }

  /** Returns the held messages of this kind. */
  public List<Envelope> held(Class<? extends PeerMessage> kind) {
    return simulation.network().held().stream()
        .filter(envelope -> kind.isInstance(envelope.message()))
        .toList();
  }

  /**
   * Returns the messages of this kind that a member has sent since the start, including lost ones.
   */
  public List<PeerMessage> sent(String from, Class<? extends PeerMessage> kind) {
    return left.stream()
        .filter(envelope -> envelope.header().from().equals(NodeId.of(from)))
        .map(Envelope::message)
        .filter(kind::isInstance)
        .toList();
  }

  /** Delivers a fabricated message now, as if the current process of {@code from} had sent it. */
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

  /** Delivers a message now, for example one that was lost or has already been delivered. */
  public void deliver(Envelope envelope) {
    step("inject " + HeldMessage.name(envelope));
    simulation.scheduleAt(
        simulation.nowNanos(),
        simulation.node(envelope.header().to()),
        EventQueue.ANY_BOOT,
        envelope);
    simulation.elapse(Duration.ZERO);
  }
}
