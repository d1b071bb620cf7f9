package io.pekkoraft.role.membership;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.request.HeldRequests;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the first commands of a new group out of the log until the newest version that all members
 * know is in force. Every log begins with version 1, whose bugs the later versions may have fixed.
 *
 * <p>This only delays commands, and {@link VersionUpgrade} alone decides on versions, so no member
 * meets one that it does not know. Belongs to one leadership.
 */
public final class FirstCommands {
  /**
   * For so many election timeouts a leader waits for members that have not told their version. It
   * has to be well below the timeouts of requests, because those members may be down.
   */
  private static final int PATIENCE_TIMEOUTS = 4;

  private final NodeContext node;
  private final Applying applying;
  private final VersionUpgrade version;
  private final PeerLiveness liveness;
  private final HeldRequests held;
  private boolean areToCome;

  public FirstCommands(
      NodeContext node, Applying applying, VersionUpgrade version, PeerLiveness liveness) {
    this.node = node;
    this.applying = applying;
    this.version = version;
    this.liveness = liveness;
    this.held = new HeldRequests(node.settings());
    this.areToCome = node.version() > 1 && isUnused(node.state().log());
  }

  /** A log that has lost its beginning is taken for a used one. */
  private static boolean isUnused(RaftLog log) {
    if (log.base().index() > 0) {
      return false;
    }
    for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
      LogEntry entry = log.entry(index);
      if (entry.kind().mayHoldCommand() && !raisesVersion(entry)) {
        return false;
      }
    }
    return true;
  }

  private static boolean raisesVersion(LogEntry entry) {
    try {
      return entry.kind() == LogEntry.Kind.SESSION
          && !entry.isUnloaded()
          && SessionEntry.ofPayload(entry.payload()).request()
              instanceof SessionRequest.RaiseVersion;
    } catch (MalformedBytesException ofNewerRelease) {
      return false;
    }
  }

  /** False once a command has passed, and in a state machine that has only one version. */
  public boolean areToCome() {
    return areToCome;
  }

  /** Whether a command would have to wait now. */
  public boolean mustWait() {
    long patienceNanos = PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos();
    return areToCome
        && applying.stopped() == null
        && version.mayRise(liveness.ranNanos() < patienceNanos);
  }

  /**
   * Keeps those requests that have to wait.
   *
   * @return what the leader may append now, beginning with the commands whose wait is over
   */
  public List<ClientRequest> pass(List<ClientRequest> requests) {
    if (!areToCome) {
      return requests;
    }
    if (mustWait()) {
      held.hold(requests.stream().filter(FirstCommands::isOfClient).toList());
      return requests.stream().filter(request -> !isOfClient(request)).toList();
    }
    List<ClientRequest> passing = new ArrayList<>(release());
    passing.addAll(requests);
    areToCome = passing.stream().noneMatch(FirstCommands::isOfClient);
    return passing;
  }

  private static boolean isOfClient(ClientRequest request) {
    return request.kind().mayHoldCommand() && !(request instanceof InternalRequest);
  }

  /** Returns the waiting commands in their order, and keeps them no longer. */
  public List<ClientRequest> release() {
    return held.aborted("");
  }

  /** Forgets commands whose deadline has answered them. */
  public void forgetDone() {
    held.forgetDone();
  }

  /** Whether the request waits here. */
  public boolean has(ClientRequest request) {
    return !held.awaited(request).isEmpty();
  }
}
