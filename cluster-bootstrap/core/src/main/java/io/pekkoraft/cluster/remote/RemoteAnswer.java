package io.pekkoraft.cluster.remote;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import java.util.ArrayList;
import java.util.List;

/** What a process answers to a {@link RemoteQuestion}. */
public sealed interface RemoteAnswer {

  /**
   * The groups that have a member there: also the answer to who asks about any other one.
   *
   * @param names of the application's groups, sorted
   * @param coordination the group behind singletons and leases; empty if it has none there
   */
  record Groups(List<String> names, String coordination) implements RemoteAnswer {

    /** All of them. */
    public List<String> all() {
      List<String> all = new ArrayList<>(names);
      if (!coordination.isEmpty()) {
        all.add(coordination);
      }
      return all;
    }
  }

  /** How the member is. */
  record Status(RaftStatus status) implements RemoteAnswer {}

  /** Why it is so. */
  record Why(Explanation explanation) implements RemoteAnswer {}

  /** What became of the change. */
  record Changed(MembershipOutcome outcome) implements RemoteAnswer {}

  /** What became of the transfer. */
  record Transferred(TransferOutcome outcome) implements RemoteAnswer {}
}
