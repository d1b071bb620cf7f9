package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.observe.GroupNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;

/**
 * The groups that a process has to start before it reports that it is ready. Without this wait, a
 * rolling restart would stop the next process before the members in this process are running.
 */
@InternalApi
public final class AwaitedGroups {
  private static final String OPTIONAL = "pekko-raft.node.optional-groups";
  private static final String REQUIRED = "pekko-raft.node.required-groups";

  private final List<String> required;
  private final List<String> optional;
  private final List<String> awaited;
  private final List<String> held;

  /**
   * @param held the groups that had a member in the data directory when the process started
   * @throws OperatorException if a setting is not a list of names
   */
  AwaitedGroups(List<String> held, Config config) {
    this.held = new CopyOnWriteArrayList<>(held);
    try {
      this.optional = config.getStringList(OPTIONAL);
      this.required = config.getStringList(REQUIRED);
      this.awaited =
          Stream.concat(required.stream(), held.stream().filter(name -> !isOptional(name)))
              .distinct()
              .sorted()
              .collect(Collectors.toCollection(CopyOnWriteArrayList::new));
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  /** Whether the process is ready without this group. */
  boolean isOptional(String group) {
    return optional.contains(group) && !required.contains(group);
  }

  /** Records that the data directory no longer holds this group. */
  public void forget(String group) {
    held.remove(group);
    if (!required.contains(group)) {
      awaited.remove(group);
    }
  }

  /** Returns the groups that were in the data directory when the process started, and still are. */
  public List<String> held() {
    return List.copyOf(held);
  }

  /**
   * Whether a new version of the application is adding this member's group. The process is ready
   * without such a group, because the group can form only after the rollout, and the rollout waits
   * for readiness.
   *
   * <p>A member that has lost its disk also waits for its group to be formed. Its data directory is
   * empty, however. So this method returns true only if the data directory already holds another
   * group, and that group runs on all processes.
   */
  public boolean isBeingAdded(LocalMember member, LocalGroups groups) {
    if (!member.waitsForInit() || held.contains(member.identity().group())) {
      return false;
    }
    Map<String, LocalMember> started = groups.byName();
    return held.stream().map(started::get).anyMatch(it -> it != null && it.isOnAllProcesses());
  }

  /** Returns the groups that are still to be started. */
  List<String> missing(Set<String> started) {
    return awaited.stream().filter(name -> !started.contains(name)).toList();
  }

  /** Returns the health of the process, ignoring the health of the members that it has started. */
  RaftHealth health(Set<String> started) {
    List<String> missing = missing(started);
    List<String> missingRequired = missing.stream().filter(required::contains).toList();
    if (!missingRequired.isEmpty()) {
      return notReady(
          "%s lists the groups [%s], which this process has not started yet"
              .formatted(REQUIRED, GroupNames.brief(missingRequired)));
    }
    if (!missing.isEmpty()) {
      return notReady(
          "the data directory holds the groups [%s], which this process has not started yet. If the application no longer starts a group, or starts it only on demand, list it in %s"
              .formatted(GroupNames.brief(missing), OPTIONAL));
    }
    return started.isEmpty()
        ? notReady(
            "this process is listed as a member and has not started a group yet. If it uses only"
                + " singletons or leases, set pekko-raft.coordination.start = at-once")
        : RaftHealth.GOOD;
  }

  private static RaftHealth notReady(String reason) {
    return new RaftHealth(true, false, reason);
  }
}
