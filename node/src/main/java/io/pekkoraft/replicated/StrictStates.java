package io.pekkoraft.replicated;

import java.util.function.Consumer;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.annotation.InternalApi;

/**
 * A setup for the actor system of a test. With this setup, each replicated state is checked after
 * each command, to see whether the state survives serialization.
 *
 * <p>The state is compared with its deserialized copy. This reveals a lost field even if no command
 * of the test depends on that field.
 */
@InternalApi
public final class StrictStates extends Setup {
  final Consumer<String> onFinding;

  public StrictStates(Consumer<String> onFinding) {
    this.onFinding = onFinding;
  }
}
