package io.pekkoraft.downing.actor;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.downing.Majorities.Group;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out the voters of each group that has a member in this process. This information is not
 * needed while the Cluster is healthy, so the members are queried only when {@link #groups} is
 * called. Thread-safe.
 */
final class LocalVoters {
  private final Downing.Groups process;
  private final TimeAndChance clock;
  private final long electionNanos;
  private final Map<String, RaftStatus> statuses = new TreeMap<>();
  private @Nullable List<Group> known;
  private long askedNanos;
  private long knownFromNanos;

  LocalVoters(Downing.Groups process, TimeAndChance clock, long electionNanos) {
    this.process = process;
    this.clock = clock;
    this.electionNanos = electionNanos;
    askedNanos = clock.monotonicNanos() - 4 * electionNanos;
  }

  /**
   * Returns the voters and the leader of each group, or null until the local members have had time
   * to report their status.
   */
  synchronized @Nullable List<Group> groups() {
    long now = clock.monotonicNanos();
    if (now - askedNanos >= 4 * electionNanos) {
      knownFromNanos = now + electionNanos / 2;
    }
    if (now - askedNanos >= 2 * electionNanos) {
      askedNanos = now;
      Map<String, ? extends RaftGroup> members = process.members().get();
      statuses.keySet().retainAll(members.keySet());
      known = null;
      members.values().forEach(member -> member.status().thenAccept(this::onStatus));
    }
    if (known == null) {
      Map<NodeId, String> addresses = process.addresses().get();
      known =
          statuses.values().stream()
              .filter(status -> !status.removed())
              .map(status -> groupOf(status, addresses))
              .distinct()
              .toList();
    }
    return now - knownFromNanos < 0 ? null : known;
  }

  private synchronized void onStatus(RaftStatus status) {
    statuses.put(status.group().group(), status);
    known = null;
  }

  private static Group groupOf(RaftStatus status, Map<NodeId, String> addresses) {
    return Group.of(
        status
            .configuration()
            .withAddresses(one -> addresses.getOrDefault(one.id(), one.address())),
        status.leader());
  }
}
