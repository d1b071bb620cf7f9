package io.pekkoraft.host;

import io.pekkoraft.log.GroupIdentity;
import java.io.IOException;

/**
 * Lets a process act before a member applies a command of the application, and so before the member
 * can confirm it or show it to a reader. Commands that the library writes by itself bypass the
 * gate. Thread-safe.
 */
public interface WriteGate {
  WriteGate OPEN =
      new WriteGate() {
        @Override
        public boolean isOpen() {
          return true;
        }

        @Override
        public void pass(GroupIdentity group, long term) {}
      };

  /** Whether {@link #pass} has nothing to do. An open gate stays open. Never blocks. */
  boolean isOpen();

  /**
   * Called before a command is applied, which includes a replay of the log. May block.
   *
   * @param term the term of the command's entry
   * @throws IOException if the command must not be applied now
   */
  void pass(GroupIdentity group, long term) throws IOException;
}
