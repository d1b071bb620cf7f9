package io.pekkoraft.testkit.engine;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.context.NodePorts;
import java.util.function.BiFunction;

/** What is broken in a simulation on purpose, to see that the invariants notice. */
public final class Tampering {
  private boolean confirmsEarly;
  private BiFunction<SimulatedMember, Envelope, Envelope> onArrival = (node, envelope) -> envelope;
  private BiFunction<SimulatedMember, NodePorts, NodePorts> ports = (node, own) -> own;

  /** Confirms writes before they are durable. */
  public void confirmEarly() {
    confirmsEarly = true;
  }

  boolean confirmsEarly() {
    return confirmsEarly;
  }

  /** What a node is handed instead of what was sent to it; the invariants see what was sent. */
  public void onArrival(BiFunction<SimulatedMember, Envelope, Envelope> change) {
    onArrival = change;
  }

  Envelope handed(SimulatedMember node, Envelope sent) {
    return onArrival.apply(node, sent);
  }

  /** What a node stands on instead of honest ports. */
  public void withPorts(BiFunction<SimulatedMember, NodePorts, NodePorts> change) {
    ports = change;
  }

  NodePorts portsFor(SimulatedMember node, NodePorts own) {
    return ports.apply(node, own);
  }
}
