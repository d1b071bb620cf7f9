package io.pekkoraft.testkit.engine;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.context.NodePorts;
import java.util.function.BiFunction;

/**
 * Makes a simulation behave wrongly on purpose, to test that the invariant checks detect the error.
 */
public final class Tampering {
  private boolean confirmsEarly;
  private BiFunction<SimulatedMember, Envelope, Envelope> onArrival = (node, envelope) -> envelope;
  private BiFunction<SimulatedMember, NodePorts, NodePorts> ports = (node, own) -> own;

  /** Makes disks confirm writes before the data is durable. */
  public void confirmEarly() {
    confirmsEarly = true;
  }

  boolean confirmsEarly() {
    return confirmsEarly;
  }

  /**
   * Changes messages before the member handles them. The invariant checks still see the original
   * messages.
   */
  public void onArrival(BiFunction<SimulatedMember, Envelope, Envelope> change) {
    onArrival = change;
  }

  Envelope handed(SimulatedMember node, Envelope sent) {
    return onArrival.apply(node, sent);
  }

  /** Replaces the {@link NodePorts} of each new process. */
  public void withPorts(BiFunction<SimulatedMember, NodePorts, NodePorts> change) {
    ports = change;
  }

  NodePorts portsFor(SimulatedMember node, NodePorts own) {
    return ports.apply(node, own);
  }
}
