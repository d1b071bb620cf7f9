package io.pekkoraft.cli;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;

/** How tools end that begin groups anew, whose processes do not run. */
final class StoppedGroups {
  static final int DONE = 0;
  static final int REFUSED = 1;
  private static final int WRONG_USE = 2;

  /** Said when a group has been prepared to take the place of another. */
  static final String OLD_HOLDERS =
      "Clients may still rely on locks and leases that the new group does not know. Start it no"
          + " sooner than their longest time to live after the old group has stopped.";

  private StoppedGroups() {}

  /** Returns the exit code. */
  interface Work {
    int run() throws IOException;
  }

  /**
   * Does it, and says why if it is not done. Returns the exit code.
   *
   * @param command what was typed
   */
  static int run(String command, Console console, Work work) {
    try {
      return work.run();
    } catch (IllegalArgumentException wrong) {
      console.say(command + ": " + wrong.getMessage());
      return WRONG_USE;
    } catch (OperatorException refused) {
      console.say("nothing was changed: " + refused.getMessage());
      return refused.exitCode() == OperatorException.CONFIGURATION ? WRONG_USE : REFUSED;
    } catch (IOException failed) {
      // The message of a subclass may be a bare path.
      boolean isSentence = failed.getClass() == IOException.class;
      console.say("not done: " + (isSentence ? failed.getMessage() : failed));
      return REFUSED;
    }
  }
}
