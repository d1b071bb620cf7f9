package io.pekkoraft.replicated;

import java.util.function.Consumer;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.annotation.InternalApi;

/**
 * Makes the replicated states of a test's actor system check their serializer at each command.
 *
 * <p>The state is compared with its copy, and not replaced by it, so that a lost field is named
 * even if no command of the test depends on it.
 */
@InternalApi
public final class StrictStates extends Setup {
  final Consumer<String> onFinding;

  public StrictStates(Consumer<String> onFinding) {
    this.onFinding = onFinding;
  }
}
