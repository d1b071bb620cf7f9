package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps back the messages of one kind, from when the hold is created until {@link #end} is called.
 * The messages are kept in the order in which they were sent, and the test can release them in any
 * order.
 */
@StableApi
public final class Hold<M extends PeerMessage> {
  private final Simulator simulation;
  private final Class<M> kind;
  private final String where;
  private final Predicate<Envelope> matches;

  Hold(Simulator simulation, Class<M> kind, String where, Predicate<Envelope> filter) {
    this.simulation = simulation;
    this.kind = kind;
    this.where = where;
    Predicate<Envelope> wanted =
        envelope -> kind.isInstance(envelope.message()) && filter.test(envelope);
    this.matches = kind == ForwardProposal.class ? simulation.commands().hold(wanted) : wanted;
    simulation.network().hold(matches);
    simulation.story().step("hold " + kind.getSimpleName() + where);
  }

  boolean matches(Envelope envelope) {
    return matches.test(envelope);
  }

  /** Returns a copy of the list of held messages, in the order in which they were sent. */
  public List<HeldMessage<M>> messages() {
    List<HeldMessage<M>> messages = new ArrayList<>();
    for (Envelope envelope : simulation.network().held()) {
      if (matches.test(envelope)) {
        messages.add(new HeldMessage<>(simulation, envelope, kind.cast(envelope.message())));
      }
    }
    return messages;
  }

  /**
   * Delivers the oldest held message before this method returns.
   *
   * @throws IllegalStateException if this hold has no message. The exception then lists the
   *     messages that other holds keep back
   */
  public void release() {
    List<HeldMessage<M>> messages = messages();
    if (messages.isEmpty()) {
      throw new IllegalStateException(
          "no " + kind.getSimpleName() + where + " is held; " + all(simulation.network().held()));
    }
    messages.get(0).release();
  }

  /** Delivers all held messages now, in order. Later messages are still kept back. */
  public void releaseAll() {
    messages().forEach(HeldMessage::release);
  }

  /** Drops all held messages. */
  public void discardAll() {
    messages().forEach(HeldMessage::discard);
  }

  /**
   * Stops keeping back new messages. Messages that are already held stay held until they are
   * released.
   */
  public void end() {
    if (simulation.network().holdNoMore(matches)) {
      simulation.story().step("stop holding " + kind.getSimpleName() + where);
    }
  }

  static String all(List<Envelope> held) {
    if (held.isEmpty()) {
      return "nothing at all is held";
    }
    StringBuilder text = new StringBuilder("held are:");
    for (Envelope envelope : held) {
      text.append("\n  ").append(envelope.header().from()).append(" -> ");
      text.append(envelope.header().to()).append("  ").append(envelope.message());
    }
    return text.toString();
  }
}
