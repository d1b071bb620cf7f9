package io.pekkoraft.coordination;

import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.coordination.TableCommand.Remove;
import io.pekkoraft.coordination.TableProposal.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes to the {@link CoordinationTable} that a leader has proposed in its term and that have
 * not been applied yet. There is at most one for each name in the table.
 */
final class Decisions {
  /** This command changes nothing, because no name ever has the fencing token that it expects. */
  private static final Remove BARRIER = new Remove("!", 1L << 61);

  /** A proposal that is in flight, or whose outcome is unknown. */
  private static final class Pending {
    final TableProposal proposal;
    final @Nullable SessionId withheld;
    boolean underWay;
    boolean unsure;

    Pending(TableProposal proposal, @Nullable SessionId withheld) {
      this.proposal = proposal;
      this.withheld = withheld;
    }
  }

  private final NavigableMap<String, Pending> pending = new TreeMap<>();
  private long proposed;

  /**
   * Forgets all proposals when a new term begins. This is safe because a proposal of an earlier
   * term is never applied after a proposal of the new term.
   */
  void clear() {
    pending.clear();
  }

  /**
   * Adds a no-op proposal as a barrier. After a restart of the coordinator actor, proposals of its
   * previous instance may still be in flight. They are all settled once the barrier is applied.
   */
  void awaitAllBefore(long term) {
    pending.put(BARRIER.name(), new Pending(new TableProposal(++proposed, term, BARRIER), null));
  }

  boolean awaitsAllBefore() {
    return pending.containsKey(BARRIER.name());
  }

  /**
   * @param withheld the session from which the command takes the name away, or null if the name is
   *     free or its holder has released it
   */
  TableProposal propose(long term, TableCommand command, @Nullable SessionId withheld) {
    Pending decision = new Pending(new TableProposal(++proposed, term, command), withheld);
    decision.underWay = true;
    pending.put(command.name(), decision);
    return decision.proposal;
  }

  /** Returns the proposals to submit now: the barrier, and retries after an unknown outcome. */
  List<TableProposal> again() {
    List<TableProposal> proposals = new ArrayList<>();
    for (Pending decision : pending.values()) {
      if (!decision.underWay) {
        decision.underWay = true;
        proposals.add(decision.proposal);
      }
    }
    return proposals;
  }

  /**
   * Records an outcome. Returns false if the proposal is not pending, for example because it
   * belongs to an earlier term.
   */
  boolean settled(TableProposal proposal, Fate fate) {
    String name = proposal.command().name();
    Pending decision = pending.get(name);
    if (decision == null || !decision.proposal.equals(proposal)) {
      return false;
    }
    decision.underWay = false;
    decision.unsure |= fate == Fate.UNKNOWN;
    boolean barrierFailed = awaitsAllBefore() && fate != Fate.APPLIED;
    if (!barrierFailed && (fate == Fate.APPLIED || !decision.unsure)) {
      pending.remove(name);
    }
    // A proposal that is still pending here may be in the log, and is retried. It cannot take
    // effect twice, because it applies only while the name has the expected token. Once the retry
    // is applied, the first attempt can no longer be applied.
    return true;
  }

  boolean isDeciding(String name) {
    return pending.containsKey(name);
  }

  /**
   * Returns true while a proposal to revoke one of this session's grants is pending. The session
   * must get no {@link Pong} then, because that could renew the revoked lease. A voluntary release
   * needs no such wait.
   */
  boolean isWithheld(SessionId session) {
    for (Pending decision : pending.values()) {
      if (session.equals(decision.withheld)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the pending assignments. */
  List<Assign> assigns() {
    List<Assign> assigns = new ArrayList<>();
    for (Pending decision : pending.values()) {
      if (decision.proposal.command() instanceof Assign assign) {
        assigns.add(assign);
      }
    }
    return assigns;
  }
}
