package io.pekkoraft.client;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.transport.Transport;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Tells a process that is cut off from a group from one that only waits for an election. A leader
 * needs a majority, and two majorities share a member. So while this process reaches a majority of
 * the voters, no leader can act without a member that is in contact with it. Thread-safe.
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
    unwatch = transport.watch(() -> watched(members), closed -> {}, () -> hasHadConnection = true);
  }

  /** Adds the witnesses, which vote, but are not among the addresses that clients learn. */
  private static Set<String> watched(MemberLookup members) {
    Set<String> all = new TreeSet<>(members.addresses());
    Configuration known = members.configuration();
    if (known != null) {
      known.members().forEach(member -> all.add(member.address()));
    }
    all.remove("");
    return all;
  }

  /**
   * Returns true if this process {@linkplain Transport#reaches reaches} no majority of the voters,
   * itself included. A cut shows after an election timeout, or as soon as a connection is closed.
   */
  public boolean isCutOff() {
    return hasHadConnection && !reachesMajority();
  }

  /** Without a configuration, all known addresses count as voters. */
  private boolean reachesMajority() {
    Configuration known = members.configuration();
    if (known != null) {
      return known.isMajority(id -> reaches(Objects.requireNonNull(known.member(id)).address()));
    }
    Set<String> all = members.addresses();
    return 2 * all.stream().filter(this::reaches).count() > all.size();
  }

  private boolean reaches(String process) {
    return process.equals(self) || transport.reaches(process);
  }

  public void close() {
    unwatch.run();
  }
}
