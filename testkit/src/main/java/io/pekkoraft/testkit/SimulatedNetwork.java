package io.pekkoraft.testkit;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import java.util.function.UnaryOperator;
import org.apache.pekko.annotation.ApiMayChange;

/** The network of a {@link Simulation}. {@link Cluster} has the methods that cut and delay it. */
@ApiMayChange
public final class SimulatedNetwork {
  private final SimulatedLinks links;

  SimulatedNetwork(SimulatedLinks links) {
    this.links = links;
  }

  /** Every message goes through this, as through a serializer and back; identity by default. */
  public void setWire(UnaryOperator<Envelope> wire) {
    links.setWire(wire);
  }
}
