package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;

/**
 * Identifies one run of a process that may hold singletons and leases. After a restart, the process
 * has another session.
 *
 * @param name the address of the process, in the form {@code pekko://system@host:port}
 * @param life the boot id, which is drawn at random when the process starts and is never 0
 */
@InternalApi
public record SessionId(String name, long life) implements Comparable<SessionId> {
  public SessionId {
    if (name.isEmpty() || life == 0) {
      throw new IllegalArgumentException(
          "a session needs a name and a boot id, but got " + name + ", " + life);
    }
  }

  @Override
  public int compareTo(SessionId other) {
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : Long.compare(life, other.life);
  }
}
