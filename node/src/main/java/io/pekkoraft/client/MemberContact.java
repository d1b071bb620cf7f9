package io.pekkoraft.client;

import io.pekkoraft.transport.Transport;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Tells a process that is cut off from a group from one that only waits for an election. A leader
 * needs a majority, and two majorities share a member. So while this process reaches a majority of
 * the members, no leader can act without a member that is in contact with it. Thread-safe.
 */
public final class MemberContact {
  private final Transport transport;
  private final String self;
  private final MemberLookup members;
  private final Runnable unwatch;

  /** Without a direct connection, as behind a closed port, the members' silence says nothing. */
  private volatile boolean hasHadConnection;

  /** Keeps direct connections to all members, until {@link #close}. */
  public MemberContact(ActorSystem<?> system, MemberLookup members) {
    this.members = members;
    transport = Transport.of(system);
    self = system.address().toString();
    unwatch = transport.watch(members::addresses, closed -> {}, () -> hasHadConnection = true);
  }

  /**
   * Returns true if this process {@linkplain Transport#reaches reaches} at most half of the
   * members, itself included. A cut shows after an election timeout, or as soon as a connection is
   * closed.
   */
  public boolean isCutOff() {
    Set<String> all = members.addresses();
    long reached = all.stream().filter(one -> one.equals(self) || transport.reaches(one)).count();
    return hasHadConnection && 2 * reached <= all.size();
  }

  public void close() {
    unwatch.run();
  }
}
