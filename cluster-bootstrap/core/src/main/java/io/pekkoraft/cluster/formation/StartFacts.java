package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.annotation.InternalApi;

/**
 * All that decides how a member starts: what its settings, its data directory and its process's
 * memory say. {@link StartRule} reads nothing else.
 *
 * @param step how far the member's stored formation has come
 */
@InternalApi
public record StartFacts(Step step, Set<Fact> facts) {

  /** A member on an empty disk, whose settings list several founders. */
  public static final StartFacts NONE = new StartFacts(Step.NEW, Set.of());

  /** One thing that can be true of a member. */
  public enum Fact {
    /** Settings: it forms no group by itself, by {@code join = true} or {@code joining()}. */
    JOINS,
    /** Settings: it does not vote in a group that it joins. */
    LEARNS,
    /** Settings: its list of founders names nobody else. */
    LISTS_ONLY_ITSELF,
    /** The backup directory holds an earlier history of what this group would store. */
    BESIDE_BACKUPS,
    /** Directory: this member has founded its log. */
    HAS_RUN,
    /** Directory: this member takes the place of one that was found to have lost data. */
    IS_REPLACEMENT,
    /** Directory: an earlier member's files are set aside, or the group is marked as grown. */
    HAD_MEMBER,
    /** Directory: the stored promise was given by another data directory. */
    FOREIGN_PROMISE,
    /** Memory: an operator or the application has permitted this very member to form the group. */
    IS_PERMITTED,
    /** Memory: it has asked all processes in reach for the group, and given them time to answer. */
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

  /** Returns these facts, and the given one if it holds. */
  public StartFacts with(Fact fact, boolean holds) {
    if (!holds || has(fact)) {
      return this;
    }
    Set<Fact> more = EnumSet.of(fact);
    more.addAll(facts);
    return new StartFacts(step, more);
  }

  /** Returns these facts with what the member's formation has stored. */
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
