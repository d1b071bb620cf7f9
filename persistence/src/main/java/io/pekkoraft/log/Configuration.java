package io.pekkoraft.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group, and whose votes and acknowledgements count (Raft 6). Other code does not
 * count voters: it asks {@link #isMajority} and {@link #reachedByMajority}.
 *
 * <p>On its way from some voters to others a group is <em>joint</em>: then it takes a majority of
 * the old ones and one of the new ones to decide anything.
 *
 * @param voters at least one, sorted by id; of a joint configuration, the new ones
 * @param outgoing the old voters of a joint configuration; otherwise empty
 * @param learners have the log, and are not counted
 */
@ApiMayChange
public record Configuration(List<Member> voters, List<Member> outgoing, List<Member> learners) {

  /**
   * @throws IllegalArgumentException if there is no voter, an id is there twice, as of a voter that
   *     is a learner too, or a member has two incarnations, or is a witness and none
   */
  public Configuration {
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a group needs at least one voter");
    }
    voters = sorted(voting(voters));
    outgoing = sorted(voting(outgoing));
    learners = sorted(learners);
    requireOnce(voters);
    requireOnce(outgoing);
    requireOnce(learners);
    for (Member learner : learners) {
      if (find(voters, learner.id()) != null) {
        throw new IllegalArgumentException("voter '" + learner.id() + "' is a learner too");
      }
    }
    requireOneIncarnation(outgoing, voters);
    requireOneIncarnation(outgoing, learners);
  }

  /** A group that is not about to change, and has no learners. */
  public Configuration(List<Member> voters) {
    this(voters, List.of(), List.of());
  }

  /** The same, with learners. */
  public Configuration(List<Member> voters, List<Member> learners) {
    this(voters, List.of(), learners);
  }

  /** A voter is not also a learner. */
  private static List<Member> voting(List<Member> members) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).onlyLearns()) {
        return members.stream().map(member -> member.onlyLearning(false)).toList();
      }
    }
    return members;
  }

  private static List<Member> sorted(List<Member> members) {
    return members.isEmpty()
        ? List.of()
        : members.stream().sorted(Comparator.comparing(Member::id)).toList();
  }

  private static void requireOnce(List<Member> sorted) {
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).id().equals(sorted.get(i - 1).id())) {
        throw new IllegalArgumentException("member '" + sorted.get(i).id() + "' is listed twice");
      }
    }
  }

  private static void requireOneIncarnation(List<Member> some, List<Member> others) {
    for (Member one : some) {
      Member other = find(others, one.id());
      if (other != null && other.incarnation() != one.incarnation()) {
        throw new IllegalArgumentException(
            "member '" + one.id() + "' cannot be there in two incarnations");
      }
      if (other != null && other.witness() != one.witness()) {
        throw new IllegalArgumentException(
            "member '" + one.id() + "' cannot be a witness and none at once");
      }
    }
  }

  // --- who takes part

  /** All that have the log, sorted by id. */
  public List<Member> members() {
    if (outgoing.isEmpty() && learners.isEmpty()) {
      return voters;
    }
    List<Member> all = new ArrayList<>(voters);
    all.addAll(learners);
    for (Member old : outgoing) {
      if (find(all, old.id()) == null) {
        all.add(old);
      }
    }
    return sorted(all);
  }

  /** All members but this one: those that it sends its log to, and asks for votes. */
  public List<NodeId> others(NodeId self) {
    return members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
  }

  /** The member of this id, or null. */
  public @Nullable Member member(NodeId id) {
    Member voter = find(voters, id);
    Member found = voter == null ? find(learners, id) : voter;
    return found == null ? find(outgoing, id) : found;
  }

  private static @Nullable Member find(List<Member> members, NodeId id) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).id().equals(id)) {
        return members.get(i);
      }
    }
    return null;
  }

  /** Whether the member of this id and incarnation is one: another data directory is another. */
  public boolean has(NodeId id, long incarnation) {
    Member member = member(id);
    return member != null && member.incarnation() == incarnation;
  }

  /** The same members, each where this function says. */
  public Configuration withAddresses(Function<Member, String> address) {
    return new Configuration(
        withAddresses(voters, address),
        withAddresses(outgoing, address),
        withAddresses(learners, address));
  }

  private static List<Member> withAddresses(
      List<Member> members, Function<Member, String> address) {
    return members.stream().map(member -> member.at(address.apply(member))).toList();
  }

  /** Whether the same members have the same parts; wherever they are. */
  public boolean isSameAs(Configuration other) {
    return withAddresses(member -> "").equals(other.withAddresses(member -> ""));
  }

  /** The same, but this one votes, whatever it did before. */
  public Configuration withVoter(Member member) {
    return new Configuration(with(voters, member), outgoing, without(learners, member.id()));
  }

  /**
   * The same, but this one learns, whatever it did before.
   *
   * @throws IllegalArgumentException if nobody else votes
   */
  public Configuration withLearner(Member member) {
    return new Configuration(without(voters, member.id()), outgoing, with(learners, member));
  }

  /**
   * The same without this one.
   *
   * @throws IllegalArgumentException if nobody else votes
   */
  public Configuration without(NodeId id) {
    return new Configuration(without(voters, id), outgoing, without(learners, id));
  }

  private static List<Member> with(List<Member> members, Member member) {
    List<Member> more = new ArrayList<>(without(members, member.id()));
    more.add(member);
    return more;
  }

  private static List<Member> without(List<Member> members, NodeId id) {
    return members.stream().filter(member -> !member.id().equals(id)).toList();
  }

  // --- whose votes count

  /** Whether this one may vote, and stand for election: also of the old voters, while joint. */
  public boolean isVoter(NodeId id) {
    return find(voters, id) != null || find(outgoing, id) != null;
  }

  /** Whether this one votes once the group is no longer joint. */
  public boolean isStayingVoter(NodeId id) {
    return find(voters, id) != null;
  }

  /** Whether this one has no commands and no state: it votes, and never leads. */
  public boolean isWitness(NodeId id) {
    Member member = member(id);
    return member != null && member.witness();
  }

  /** Whether this one learns, and the group never makes it a voter by itself. */
  public boolean onlyLearns(NodeId id) {
    Member member = member(id);
    return member != null && member.onlyLearns();
  }

  /**
   * Why no group should have these voters; empty if one may. Witnesses have to be fewer than the
   * others: so each majority has a full copy of what it has committed, and there is another member
   * to lead when one is lost.
   */
  public String tooManyWitnesses() {
    long witnesses = votingWitnesses();
    return !hasTooManyWitnesses()
        ? ""
        : "of the voters %s, %d %s: there must be fewer of them than of the others, which keep the"
                .formatted(
                    voters.stream().map(member -> member.id().value()).toList(),
                    witnesses,
                    witnesses == 1 ? "is a witness" : "are witnesses")
            + " commands and can lead";
  }

  /** Whether {@link #tooManyWitnesses} has an objection. */
  @InternalApi
  public boolean hasTooManyWitnesses() {
    long witnesses = votingWitnesses();
    return witnesses > 0 && witnesses >= voters.size() - witnesses;
  }

  private long votingWitnesses() {
    return voters.stream().filter(Member::witness).count();
  }

  /** Whether witnesses alone are a majority: then nobody might have what is committed. */
  public boolean canDecideWithoutCommands() {
    return isMajority(this::isWitness);
  }

  /**
   * Whether so many vote, or more, once the group is no longer joint: for wishes, not for votes.
   */
  public boolean hasVoters(int atLeast) {
    return voters.size() >= atLeast;
  }

  /** How many vote once the group is no longer joint. Only {@link #isMajority} decides a vote. */
  public int voterCount() {
    return voters.size();
  }

  /** How many voters are a majority; of a joint configuration, of the new ones. */
  public int quorum() {
    return quorum(voters);
  }

  private static int quorum(List<Member> voters) {
    return voters.size() / 2 + 1;
  }

  /** Whether those voters are a majority of whom this is true; while joint, of old and new ones. */
  public boolean isMajority(Predicate<NodeId> counts) {
    return isMajority(voters, counts) && (outgoing.isEmpty() || isMajority(outgoing, counts));
  }

  private static boolean isMajority(List<Member> voters, Predicate<NodeId> counts) {
    int count = 0;
    for (int i = 0; i < voters.size(); i++) {
      if (counts.test(voters.get(i).id())) {
        count++;
      }
    }
    return count >= quorum(voters);
  }

  /** The greatest value that a majority has reached; while joint, one of old and one of new. */
  public long reachedByMajority(ToLongFunction<NodeId> value) {
    long reached = reachedByMajority(voters, value);
    return outgoing.isEmpty() ? reached : Math.min(reached, reachedByMajority(outgoing, value));
  }

  /** Sorted, it stands a quorum's size from the top. */
  private static long reachedByMajority(List<Member> voters, ToLongFunction<NodeId> value) {
    int size = voters.size();
    long[] values = new long[size];
    for (int i = 0; i < size; i++) {
      values[i] = value.applyAsLong(voters.get(i).id());
    }
    Arrays.sort(values);
    return values[size - quorum(voters)];
  }

  // --- on the way to another one

  /** True while a majority of old and one of new voters are needed (Raft 6). */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /** These members, and as learners all others that the wanted configuration has. */
  public Configuration admitting(Configuration wanted) {
    List<Member> more = new ArrayList<>(learners);
    for (Member member : wanted.members()) {
      if (member(member.id()) == null) {
        more.add(member);
      }
    }
    return new Configuration(voters, outgoing, more);
  }

  /** The members that the wanted configuration has in another incarnation. */
  public List<NodeId> replacedBy(Configuration wanted) {
    return members().stream()
        .filter(member -> wanted.member(member.id()) != null)
        .filter(member -> !wanted.has(member.id(), member.incarnation()))
        .map(Member::id)
        .toList();
  }

  /**
   * These members without the voters that are {@link #replacedBy} the wanted ones, and with the
   * wanted ones in the place of learners, which are not counted: so an observer finds what such a
   * learner was. All of them if no majority of voters would stay.
   */
  public Configuration makingRoomFor(Configuration wanted) {
    List<NodeId> replaced = replacedBy(wanted);
    Configuration staying = this;
    if (isMajority(id -> !replaced.contains(id))) {
      for (NodeId member : replaced) {
        Member next = wanted.member(member);
        staying =
            isVoter(member) || next == null
                ? staying.without(member)
                : staying.withLearner(next.onlyLearning(onlyLearns(member)));
      }
    }
    return staying;
  }

  /**
   * Between this one and the wanted one, of which neither is joint; the wanted one if they have the
   * same voters.
   */
  public Configuration jointWith(Configuration wanted) {
    boolean sameVoters = new Configuration(voters).isSameAs(new Configuration(wanted.voters));
    return new Configuration(wanted.voters, sameVoters ? List.of() : voters, wanted.learners);
  }

  /** What follows a joint one: the new voters alone. */
  public Configuration settled() {
    return new Configuration(voters, List.of(), learners);
  }

  /** The members by name, for people, with those that do not vote, or soon will not. */
  public String describe() {
    return members().stream()
        .map(member -> member.id() + (member.witness() ? " (witness)" : "") + part(member.id()))
        .collect(Collectors.joining(", "));
  }

  private String part(NodeId id) {
    if (!isVoter(id)) {
      return " (learns)";
    }
    return isStayingVoter(id) ? "" : " (leaves)";
  }

  /** As it was before there were others, for a group that has voters alone. */
  @Override
  public String toString() {
    return "Configuration[voters="
        + voters
        + (outgoing.isEmpty() ? "" : ", outgoing=" + outgoing)
        + (learners.isEmpty() ? "" : ", learners=" + learners)
        + "]";
  }
}
