package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.annotation.InternalApi;

/**
 * The complete input of {@link StartRule}: facts from a member's settings, its data directory and
 * the memory of its process.
 *
 * @param step the last stored step of the member's formation
 */
@InternalApi
public record StartFacts(Step step, Set<Fact> facts) {

  /** The facts of a member that has an empty disk and several founders in its settings. */
  public static final StartFacts NONE = new StartFacts(Step.NEW, Set.of());

  /** A condition that can hold for a member. The comment on each one names its source. */
  public enum Fact {
    /**
     * Settings: {@code join = true} or {@code joining()} forbids forming the group automatically.
     */
    JOINS,
    /** Settings: the member remains a learner in a group that it joins. */
    LEARNS,
    /** Settings: the list of founders contains only this node. */
    LISTS_ONLY_ITSELF,
    /** Backup directory: it holds a backup from an earlier epoch of this group. */
    BESIDE_BACKUPS,
    /** Directory: it is new or restored, so it cannot tell whether the group has existed. */
    MAY_HAVE_LOST,
    /** Directory: this member has initialized its log. */
    HAS_RUN,
    /** Directory: this member replaces one that lost data. */
    IS_REPLACEMENT,
    /**
     * Directory: an earlier member's files are set aside, or a marker file says that the group has
     * gained other voters.
     */
    HAD_MEMBER,
    /** Directory: the stored promise to form the group names a different data directory. */
    FOREIGN_PROMISE,
    /** Memory: an operator or the application has permitted this incarnation to form the group. */
    IS_PERMITTED,
    /**
     * Memory: another founder is forming the group, so the group is new. A directory that may be a
     * temporary one needs a majority of the founders.
     */
    IS_VOUCHED_FOR,
    /** Memory: all reachable processes were asked about the group, and have had time to answer. */
    HAS_ASKED,
    /** Memory: another process has said that the group exists. */
    WAS_TOLD
  }

  public StartFacts {
    facts = Collections.unmodifiableSet(new TreeSet<>(facts));
  }

  public boolean has(Fact fact) {
    return facts.contains(fact);
  }

  /** Returns these facts, with the given fact added if {@code holds} is true. */
  public StartFacts with(Fact fact, boolean holds) {
    if (!holds || has(fact)) {
      return this;
    }
    Set<Fact> more = EnumSet.of(fact);
    more.addAll(facts);
    return new StartFacts(step, more);
  }

  /** Returns a copy with the facts that follow from the stored formation state. */
  StartFacts with(FormationState stored, Identity self) {
    Proposal own = stored.proposal();
    return new StartFacts(stored.step(), facts)
        .with(
            Fact.FOREIGN_PROMISE,
            own != null
                && !stored.step().isLater()
                && !own.admits(self.node(), self.incarnation()));
  }
}
