package io.pekkoraft.cluster;

import io.pekkoraft.client.KnownEpochs;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.cluster.MembershipReport.GroupResult;
import io.pekkoraft.cluster.MembershipReport.Status;
import io.pekkoraft.cluster.member.ProcessContext;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the extension that a {@link SystemService} can use.
 *
 * @param awaited the groups that must start before the process is ready; null in a process without
 *     a member
 */
@InternalApi
public record ServiceContext(
    ProcessContext here, LocalGroups groups, @Nullable AwaitedGroups awaited) {

  /**
   * Like {@link DistantGroup#find}, but the caller chooses which epochs the client accepts, and
   * where it sends reads that need not be linearizable.
   */
  public RemoteClient findMembers(String group, WeakReads weakReads, KnownEpochs epochs) {
    ActorSystem<?> system = here.system();
    return DistantGroup.connect(
        system, group, DistantGroup.configured(system, group), weakReads, epochs);
  }

  /** Returns the report of a rejected membership change, given the reason for each group. */
  public static MembershipReport notDone(Map<String, String> reasons) {
    Map<String, GroupResult> results = new TreeMap<>();
    reasons.forEach(
        (group, reason) -> results.put(group, new GroupResult(Status.NOT_DONE, reason)));
    return new MembershipReport(results);
  }
}
