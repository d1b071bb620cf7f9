package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import java.util.function.UnaryOperator;

/**
 * The network of a {@link Simulation}. To cut links or delay messages, use the methods of {@link
 * Cluster}.
 */
@StableApi
public final class SimulatedNetwork {
  private final SimulatedLinks links;

  SimulatedNetwork(SimulatedLinks links) {
    this.links = links;
  }

  /**
   * Passes every message through the given function, for example to serialize and deserialize it.
   * By default, messages are not changed.
   */
  public void setWire(UnaryOperator<Envelope> wire) {
    links.setWire(wire);
  }
}
