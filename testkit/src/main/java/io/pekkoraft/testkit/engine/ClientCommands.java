package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.search.Oversights;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Follows the commands of a test's clients, so that the kit knows what a pass leaves out. A command
 * that no {@link ForwardProposal} of its own has carried was not reordered, and a command that only
 * one member has applied was not checked for determinism.
 */
public final class ClientCommands {
  /** A follower learns of a new leader, and a client tries again, within this many heartbeats. */
  private static final int HEARTBEATS_TO_FORWARD = 3;

  private static final int ELECTIONS_TO_CATCH_UP = 8;

  private static final class Sent {
    final SimulatedMember through;
    final byte[] numbered;
    boolean isAwaited;
    boolean isAnswered;

    Sent(SimulatedMember through, byte[] numbered) {
      this.through = through;
      this.numbered = numbered;
    }
  }

  private final Simulator simulation;
  private final Oversights oversights;
  private final List<Predicate<Envelope>> holds = new ArrayList<>();
  private final Set<Sent> unanswered = new LinkedHashSet<>();

  /** The commands that were sent during a hold, and that no search has seen yet. */
  private final List<Sent> unseen = new ArrayList<>();

  private long lastIndex;

  ClientCommands(Simulator simulation, Oversights oversights) {
    this.simulation = simulation;
    this.oversights = oversights;
  }

  /** Notes a new command, and returns the receiver of its outcome. */
  public Consumer<Outcome> sent(SimulatedMember through, long number, byte[] command) {
    if (!oversights.isOn()) {
      return outcome -> {};
    }
    Sent sent = new Sent(through, CommandNumbers.numbered(number, command));
    unanswered.add(sent);
    if (isHolding()) {
      sent.isAwaited = !through.isLeader();
      unseen.add(sent);
    }
    return outcome -> {
      sent.isAnswered = true;
      unanswered.remove(sent);
      if (outcome instanceof Outcome.Committed committed) {
        lastIndex = Math.max(lastIndex, committed.index());
      }
    };
  }

  // --- racing

  /**
   * Returns the filter for a hold of {@link ForwardProposal}. It lets the messages pass that only
   * open, renew or close a session.
   */
  public Predicate<Envelope> hold(Predicate<Envelope> wanted) {
    Predicate<Envelope> filter =
        oversights.isOn() ? wanted.and(held -> !isOfSessionOnly(held)) : wanted;
    holds.add(filter);
    return filter;
  }

  private boolean isHolding() {
    holds.removeIf(filter -> !simulation.network().isHolding(filter));
    return !holds.isEmpty();
  }

  private static List<Forwarded> requestsOf(Envelope envelope) {
    return envelope.message() instanceof ForwardProposal forward ? forward.requests() : List.of();
  }

  private static byte[] commandOf(Forwarded request) {
    return Workload.numberedCommand(request.kind(), request.command().array());
  }

  private static boolean isOfSessionOnly(Envelope envelope) {
    return requestsOf(envelope).stream()
        .allMatch(one -> one.kind() == LogEntry.Kind.SESSION && commandOf(one).length == 0);
  }

  /** Returns whether the kit holds the requests of this message one by one. */
  boolean isSplit(Envelope envelope) {
    return oversights.isOn() && requestsOf(envelope).size() > 1 && isHolding();
  }

  /** Returns the messages that the follower would have sent if it had got its requests singly. */
  static List<Envelope> split(Envelope envelope) {
    ForwardProposal forward = (ForwardProposal) envelope.message();
    return forward.requests().stream()
        .map(one ->
            new Envelope(envelope.header(), new ForwardProposal(forward.term(), List.of(one))))
        .toList();
  }

  /** Describes the commands in a message, or returns an empty string if it has none. */
  public String describe(Envelope envelope) {
    return requestsOf(envelope).stream()
        .map(one -> simulation.workload().describe(one.kind(), one.command().array()))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining(", "));
  }

  /** Lets time pass until the commands that are on their way to a hold have reached it. */
  public void awaitHeld() {
    if (unseen.stream().anyMatch(sent -> sent.isAwaited)) {
      simulation.await(
          () ->
              unseen.stream()
                  .noneMatch(sent -> sent.isAwaited && !sent.isAnswered && !isHeld(sent)),
          simulation.settings().heartbeatInterval().multipliedBy(HEARTBEATS_TO_FORWARD));
      unseen.forEach(sent -> sent.isAwaited = false);
    }
  }

  private boolean isHeld(Sent sent) {
    return simulation.network().held().stream().anyMatch(held -> carries(held, sent));
  }

  private static boolean carries(Envelope envelope, Sent sent) {
    return requestsOf(envelope).stream()
        .anyMatch(one -> Arrays.equals(commandOf(one), sent.numbered));
  }

  /** Notes that a message takes part in a search. */
  public void searched(Envelope envelope) {
    if (requestsOf(envelope).size() == 1) {
      unseen.removeIf(sent -> carries(envelope, sent));
    }
  }

  /** Names the commands that the search has not reordered. */
  public void searchEnded() {
    for (Sent sent : unseen) {
      byte[] command = Arrays.copyOfRange(sent.numbered, Long.BYTES, sent.numbered.length);
      oversights.unordered(
          simulation.workload().describeCommand(command) + " through " + sent.through.id());
    }
    unseen.clear();
  }

  // --- the end of a test

  /** Lets the last commands end and the members catch up, as far as the remaining faults allow. */
  public void finish() {
    if (!simulation.workload().runsApplication()) {
      return;
    }
    List<Sent> last = List.copyOf(unanswered);
    Duration limit = simulation.settings().electionTimeout().multipliedBy(ELECTIONS_TO_CATCH_UP);
    try {
      simulation.await(() -> last.stream().allMatch(sent -> sent.isAnswered), limit);
      long index = lastIndex;
      if (!simulation.await(() -> isCompared(index), limit)) {
        oversights.note(Oversights.LAST_COMMAND);
      }
      simulation.elapse(simulation.settings().heartbeatInterval().multipliedBy(2));
    } catch (InvariantViolation violation) {
      if (!oversights.isExpected(violation)) {
        throw violation;
      }
    }
  }

  private boolean isCompared(long index) {
    return simulation.nodes().stream()
            .filter(node -> simulation.invariants().appliedIndex(node) >= index)
            .count()
        >= Math.min(2, simulation.nodes().size());
  }
}
