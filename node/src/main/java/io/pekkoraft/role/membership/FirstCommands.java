package io.pekkoraft.role.membership;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.request.HeldRequests;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back the first commands of a new group until the leader has activated the newest state
 * machine version that all members support. Every log begins with version 1, which may have bugs
 * that later versions fix. A group that already has commands never waits for a newer version.
 * Otherwise it would stall whenever a rolling upgrade takes a member down.
 *
 * <p>This class only delays commands, and leaves the choice of the version to {@link
 * VersionUpgrade}. An instance lasts for one term.
 */
public final class FirstCommands {
  /**
   * How many election timeouts a leader waits for members to report their versions. The wait must
   * be well below the request timeouts, because a member may be down and never report.
   */
  private static final int PATIENCE_TIMEOUTS = 4;

  private final NodeContext node;
  private final Applying applying;
  private final VersionUpgrade version;
  private final PeerLiveness liveness;
  private final HeldRequests held;
  private boolean arePending;

  public FirstCommands(
      NodeContext node, Applying applying, VersionUpgrade version, PeerLiveness liveness) {
    this.node = node;
    this.applying = applying;
    this.version = version;
    this.liveness = liveness;
    this.held = new HeldRequests(node.settings());
    boolean mayRise =
        node.version() > 1 || node.unreadableCommands() == UnreadableCommands.PASSED_OVER;
    this.arePending = mayRise && isUnused(node.state().log());
  }

  /**
   * Returns whether the log has never held a command. A compacted log is assumed to have contained
   * commands.
   */
  private static boolean isUnused(RaftLog log) {
    if (log.base().index() > 0) {
      return false;
    }
    for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
      LogEntry entry = log.entry(index);
      if (entry.kind().mayHoldCommand() && !preparesGroup(entry)) {
        return false;
      }
    }
    return true;
  }

  private static boolean preparesGroup(LogEntry entry) {
    if (entry.kind() != LogEntry.Kind.SESSION || entry.isUnloaded()) {
      return false;
    }
    try {
      SessionRequest request = SessionEntry.ofPayload(entry.payload()).request();
      return request instanceof SessionRequest.RaiseVersion
          || request instanceof SessionRequest.StopAtUnreadable
          || request instanceof SessionRequest.TimeOfDay
          || request instanceof SessionRequest.NameEpoch;
    } catch (MalformedBytesException ofNewerRelease) {
      return false;
    }
  }

  /**
   * Returns whether the group's first commands are still to come. The result is false once a
   * command has been let through, or if there is nothing to activate.
   */
  public boolean arePending() {
    return arePending;
  }

  /** Returns whether a command would have to wait now. */
  public boolean mustWait() {
    long patienceNanos = PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos();
    return arePending
        && applying.stopped() == null
        && version.mayRise(liveness.ranNanos() < patienceNanos);
  }

  /**
   * Holds the requests that have to wait.
   *
   * @return the requests that the leader may append now, starting with any that were held
   */
  public List<ClientRequest> pass(List<ClientRequest> requests) {
    if (!arePending) {
      return requests;
    }
    if (mustWait()) {
      held.hold(requests.stream().filter(FirstCommands::isClientCommand).toList());
      return requests.stream().filter(request -> !isClientCommand(request)).toList();
    }
    List<ClientRequest> passing = new ArrayList<>(release());
    passing.addAll(requests);
    arePending = passing.stream().noneMatch(FirstCommands::isClientCommand);
    return passing;
  }

  private static boolean isClientCommand(ClientRequest request) {
    return request.kind().mayHoldCommand() && !(request instanceof InternalRequest);
  }

  /** Removes and returns the held commands, in order. */
  public List<ClientRequest> release() {
    return held.aborted("");
  }

  /** Drops the commands that have timed out. */
  public void forgetDone() {
    held.forgetDone();
  }

  public boolean has(ClientRequest request) {
    return !held.awaited(request).isEmpty();
  }
}
