package io.pekkoraft.testkit.scenario;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** Holds back, delays, drops and injects the messages of a {@link Stage}. */
@InternalApi
public final class StageMessages {
  private static final long LIE = 1_000;

  /** Delays the matching messages, or drops them if {@code late} is null. */
  private record Rule(Predicate<Envelope> matches, @Nullable Duration late) {}

  private final Simulator simulation;
  private final Cluster cluster;
  private final List<Predicate<Envelope>> holds = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();
  private final List<Predicate<Envelope>> duplicated = new ArrayList<>();
  private final List<Predicate<Envelope>> reordered = new ArrayList<>();
  private final Set<NodeId> liars = new HashSet<>();

  StageMessages(Simulator simulation, Cluster cluster) {
    this.simulation = simulation;
    this.cluster = cluster;
    simulation.network().setWire(this::onTheWire);
    simulation.network().hold(this::isKept);
  }

  void lies(NodeId member) {
    liars.add(member);
  }

  private Envelope onTheWire(Envelope envelope) {
    return liars.contains(envelope.header().from()) ? lie(envelope) : envelope;
  }

  private static Envelope lie(Envelope envelope) {
    if (envelope.message() instanceof PreVoteRequest request) {
      return new Envelope(
          envelope.header(),
          new PreVoteRequest(request.term(), request.round(), beyond(request.last(), request)));
    }
    if (envelope.message() instanceof VoteRequest request) {
      return new Envelope(
          envelope.header(),
          new VoteRequest(request.term(), beyond(request.last(), request), request.transferId()));
    }
    return envelope;
  }

  private static LogPosition beyond(LogPosition last, PeerMessage asking) {
    return new LogPosition(asking.term() - 1, last.index() + LIE);
  }

  @SuppressWarnings("ReferenceEquality") // equal messages must be told apart
  private static Predicate<Envelope> is(Envelope envelope) {
    return other -> other == envelope;
  }

  private boolean isKept(Envelope envelope) {
    if (holds.stream().anyMatch(hold -> hold.test(envelope))) {
      return true;
    }
    for (Rule rule : rules) {
      if (rule.matches().test(envelope)) {
        Duration late = rule.late();
        simulation.schedule(
            late == null ? 0 : late.toNanos(),
            () -> {
              if (late == null) {
                simulation.network().held().removeIf(is(envelope));
              } else {
                simulation.network().release(is(envelope), 1);
              }
            });
        return true;
      }
    }
    return false;
  }

  // --- rules for future messages

  public void hold(Predicate<Envelope> messages) {
    holds.add(messages);
  }

  /** Stops holding new messages. Messages that are already held stay held. */
  public void holdNoMore() {
    holds.clear();
  }

  public void delay(Predicate<Envelope> messages, Duration by) {
    rules.add(new Rule(messages, by));
  }

  public void lose(Predicate<Envelope> messages) {
    rules.add(new Rule(messages, null));
  }

  /** Stops delaying and dropping new messages. */
  public void clearRules() {
    rules.clear();
  }

  void duplicate(Predicate<Envelope> messages) {
    simulation.network().rules().copy(whileIn(duplicated, messages), 1);
  }

  void duplicateNoMore() {
    duplicated.clear();
  }

  void reorder(Predicate<Envelope> messages, Duration longest) {
    simulation.network().rules().disorder(whileIn(reordered, messages), longest.toNanos());
  }

  void reorderNoMore() {
    reordered.clear();
  }

  /**
   * Adds the predicate {@code messages} to the list {@code active}. Returns a predicate that
   * matches the same messages, but only until that list is cleared.
   */
  private static Predicate<Envelope> whileIn(
      List<Predicate<Envelope>> active, Predicate<Envelope> messages) {
    active.add(messages);
    return envelope -> active.contains(messages) && messages.test(envelope);
  }

  // --- held messages

  /**
   * Describes the held messages for a failure message, in a clause such as "no message is held".
   */
  String describeHeld() {
    List<String> kinds =
        simulation.network().held().stream()
            .map(each ->
                "%s from %s to %s"
                    .formatted(
                        each.message().getClass().getSimpleName(),
                        each.header().from(),
                        each.header().to()))
            .distinct()
            .toList();
    return kinds.isEmpty() ? "no message is held" : "the held ones are " + String.join(", ", kinds);
  }

  public List<Envelope> held(Predicate<Envelope> messages) {
    return simulation.network().held().stream().filter(messages).toList();
  }

  public void dropHeld(Predicate<Envelope> messages) {
    simulation.network().held().removeIf(messages);
  }

  /**
   * Delivers up to {@code limit} held messages now, starting with the oldest or the newest.
   *
   * @return the number of delivered messages
   */
  public int release(Predicate<Envelope> messages, boolean newest, int limit) {
    List<Envelope> held = held(messages);
    int released = 0;
    for (int i = 0; i < held.size() && released < limit; i++) {
      Envelope next = held.get(newest ? held.size() - 1 - i : i);
      released += simulation.network().release(is(next), 1);
      simulation.elapse(Duration.ZERO);
    }
    return released;
  }

  // --- sent and injected messages

  /** Returns the matching messages sent since the start, including lost ones, oldest first. */
  public List<Envelope> sent(Predicate<Envelope> messages) {
    return cluster.left().stream().filter(messages).toList();
  }

  /**
   * Delivers a fabricated message now.
   *
   * @param from the sender, which need not be a member
   * @param group the group to name in the header, or null for this group
   */
  public void inject(String from, String to, PeerMessage message, @Nullable GroupIdentity group) {
    SimulatedMember receiver = simulation.node(NodeId.of(to));
    boolean known = simulation.member(NodeId.of(from)) != null;
    SimulatedMember sender = known ? simulation.node(NodeId.of(from)) : null;
    cluster.deliver(
        new Envelope(
            new Header(
                group == null ? simulation.group() : group,
                NodeId.of(from),
                sender == null ? 1 : sender.member().incarnation(),
                sender == null || sender.process() == null ? 1 : sender.running().bootId(),
                receiver.id(),
                receiver.member().incarnation(),
                receiver.running().bootId()),
            message));
  }
}
