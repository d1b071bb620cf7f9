package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group, which determine whose votes and acknowledgements count (section 6 of the
 * Raft paper). A configuration is immutable. To change the members, derive the wanted configuration
 * from the present one:
 *
 * <pre>{@code
 * group.status().thenCompose(status -> {
 *   Configuration present = status.configuration();
 *   return group.changeMembers(present, present.without(NodeId.of("c")), Duration.ofSeconds(30));
 * });
 * }</pre>
 *
 * <p>While a group changes from one set of voters to another, its configuration is <em>joint</em>:
 * each decision then needs both a majority of the old voters and a majority of the new ones. For
 * that reason, use {@link #isMajority} and {@link #reachedByMajority} instead of counting voters.
 *
 * @param voters at least one member, sorted by id. In a joint configuration, these are the new
 *     voters
 * @param outgoing the old voters of a joint configuration, and otherwise empty
 * @param learners the members that receive the log but do not count towards a majority
 */
@StableApi
public record Configuration(List<Member> voters, List<Member> outgoing, List<Member> learners) {

  /**
   * Sorts and validates the members.
   *
   * @throws IllegalArgumentException if there is no voter, if an id is listed twice or as both a
   *     voter and a learner, or if an old voter appears in another list with a different
   *     incarnation or witness flag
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

  /** Creates a configuration that is not joint and has no learners. */
  public Configuration(List<Member> voters) {
    this(voters, List.of(), List.of());
  }

  /** Creates a configuration that is not joint. */
  public Configuration(List<Member> voters, List<Member> learners) {
    this(voters, List.of(), learners);
  }

  /** Clears the {@code onlyLearns} flag, which a voter must not have. */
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
            "member '" + one.id() + "' cannot be listed with two incarnations");
      }
      if (other != null && other.witness() != one.witness()) {
        throw new IllegalArgumentException(
            "member '" + one.id() + "' cannot be both a witness and a full member");
      }
    }
  }

  // --- membership

  /** Returns all members that receive the log, sorted by id. */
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

  /** Returns the ids of all members except {@code self}. */
  public List<NodeId> others(NodeId self) {
    return members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
  }

  /** Returns the member with this id, or null if there is none. */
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

  /**
   * Returns whether there is a member with this id and this incarnation. The incarnation identifies
   * the member's data directory.
   */
  public boolean has(NodeId id, long incarnation) {
    Member member = member(id);
    return member != null && member.incarnation() == incarnation;
  }

  /** Returns a copy in which each member has the address that the function returns. */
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

  /**
   * Returns whether both configurations have the same members in the same roles, ignoring
   * addresses.
   */
  public boolean isSameAs(Configuration other) {
    return withAddresses(member -> "").equals(other.withAddresses(member -> ""));
  }

  /** Returns a copy in which the given member is a voter, whatever it was before. */
  public Configuration withVoter(Member member) {
    return new Configuration(with(voters, member), outgoing, without(learners, member.id()));
  }

  /**
   * Returns a copy in which the given member is a learner, whatever it was before. Pass {@code
   * member.onlyLearning(true)} to make it a permanent learner. Otherwise the leader may promote the
   * member automatically, and the member may rejoin as a voter after losing its disk.
   *
   * @throws IllegalArgumentException if no voter would remain
   */
  public Configuration withLearner(Member member) {
    return new Configuration(without(voters, member.id()), outgoing, with(learners, member));
  }

  /**
   * Returns a copy without the given member.
   *
   * @throws IllegalArgumentException if no voter would remain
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

  // --- voting

  /**
   * Returns whether the member may vote and stand for election. In a joint configuration, that
   * includes the old voters.
   */
  public boolean isVoter(NodeId id) {
    return find(voters, id) != null || find(outgoing, id) != null;
  }

  /** Returns whether the member is a voter. In a joint configuration, only the new voters count. */
  public boolean isStayingVoter(NodeId id) {
    return find(voters, id) != null;
  }

  /**
   * Returns whether the member is a witness, which votes but stores no commands or state and never
   * becomes the leader.
   */
  public boolean isWitness(NodeId id) {
    Member member = member(id);
    return member != null && member.witness();
  }

  /** Returns whether the member is a learner that the group never promotes automatically. */
  public boolean onlyLearns(NodeId id) {
    Member member = member(id);
    return member != null && member.onlyLearns();
  }

  /**
   * Returns an explanation if the voters include too many witnesses, and otherwise an empty string.
   * There must be fewer witnesses than other voters. Then every majority includes a voter that
   * stores the committed commands, and another member can take over when the leader is lost.
   */
  public String tooManyWitnesses() {
    long witnesses = votingWitnesses();
    return !hasTooManyWitnesses()
        ? ""
        : "of the voters %s, %d %s: there must be fewer witnesses than full voters, which keep the"
                .formatted(
                    voters.stream().map(member -> member.id().value()).toList(),
                    witnesses,
                    witnesses == 1 ? "is a witness" : "are witnesses")
            + " commands and can lead";
  }

  /** Returns whether at least half of the voters are witnesses. */
  @InternalApi
  public boolean hasTooManyWitnesses() {
    long witnesses = votingWitnesses();
    return witnesses > 0 && witnesses >= voters.size() - witnesses;
  }

  private long votingWitnesses() {
    return voters.stream().filter(Member::witness).count();
  }

  /**
   * Returns whether the witnesses alone are a majority. In that case, a command may be committed
   * although no member has stored it.
   */
  public boolean canDecideWithoutCommands() {
    return isMajority(this::isWitness);
  }

  /**
   * Returns whether there are at least this many voters. In a joint configuration, only the new
   * voters count. To decide a vote, use {@link #isMajority} instead.
   */
  public boolean hasVoters(int atLeast) {
    return voters.size() >= atLeast;
  }

  /**
   * Returns the number of voters. In a joint configuration, only the new voters count. To decide a
   * vote, use {@link #isMajority} instead.
   */
  public int voterCount() {
    return voters.size();
  }

  /**
   * Returns the size of a majority of the voters. In a joint configuration, it refers to the new
   * voters.
   */
  public int quorum() {
    return quorum(voters);
  }

  private static int quorum(List<Member> voters) {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns whether the voters that match the predicate are a majority. In a joint configuration,
   * they must be a majority of both the old and the new voters.
   */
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

  /**
   * Returns the greatest value that a majority of the voters has reached. In a joint configuration,
   * a majority of both the old and the new voters must have reached it.
   */
  public long reachedByMajority(ToLongFunction<NodeId> value) {
    long reached = reachedByMajority(voters, value);
    return outgoing.isEmpty() ? reached : Math.min(reached, reachedByMajority(outgoing, value));
  }

  private static long reachedByMajority(List<Member> voters, ToLongFunction<NodeId> value) {
    int size = voters.size();
    long[] values = new long[size];
    for (int i = 0; i < size; i++) {
      values[i] = value.applyAsLong(voters.get(i).id());
    }
    Arrays.sort(values);
    return values[size - quorum(voters)];
  }

  // --- membership changes

  /** Returns true while decisions need a majority of both the old and the new voters (Raft 6). */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /**
   * Returns a copy that also has, as learners, those members of {@code wanted} that this
   * configuration lacks.
   */
  public Configuration admitting(Configuration wanted) {
    List<Member> more = new ArrayList<>(learners);
    for (Member member : wanted.members()) {
      if (member(member.id()) == null) {
        more.add(member);
      }
    }
    return new Configuration(voters, outgoing, more);
  }

  /** Returns the ids of the members that have another incarnation in {@code wanted}. */
  public List<NodeId> replacedBy(Configuration wanted) {
    return members().stream()
        .filter(member -> wanted.member(member.id()) != null)
        .filter(member -> !wanted.has(member.id(), member.incarnation()))
        .map(Member::id)
        .toList();
  }

  /**
   * Returns a copy without the replaced members. A member is {@linkplain #replacedBy replaced} if
   * {@code wanted} lists its id with another incarnation. A replaced voter is removed. A replaced
   * learner is exchanged for its new incarnation at once, which is safe because learners do not
   * vote. The learner keeps its {@code onlyLearns} flag. If the remaining voters would not be a
   * majority, this configuration is returned unchanged.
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
   * Returns the joint configuration between this one and {@code wanted}, neither of which may be
   * joint. If both have the same voters, the result is {@code wanted}.
   */
  public Configuration jointWith(Configuration wanted) {
    boolean sameVoters = new Configuration(voters).isSameAs(new Configuration(wanted.voters));
    return new Configuration(wanted.voters, sameVoters ? List.of() : voters, wanted.learners);
  }

  /** Returns the configuration that follows a joint one, in which only the new voters vote. */
  public Configuration settled() {
    return new Configuration(voters, List.of(), learners);
  }

  /**
   * Returns the names of the members as human-readable text, and marks witnesses, learners and
   * voters that are leaving.
   */
  public String describe() {
    return members().stream()
        .map(member ->
            member.id() + (member.witness() ? " (witness)" : "") + roleSuffix(member.id()))
        .collect(Collectors.joining(", "));
  }

  private String roleSuffix(NodeId id) {
    if (!isVoter(id)) {
      return " (learns)";
    }
    return isStayingVoter(id) ? "" : " (leaves)";
  }

  /**
   * Returns the components as text, and omits {@code outgoing} and {@code learners} if they are
   * empty.
   */
  @Override
  public String toString() {
    return "Configuration[voters="
        + voters
        + (outgoing.isEmpty() ? "" : ", outgoing=" + outgoing)
        + (learners.isEmpty() ? "" : ", learners=" + learners)
        + "]";
  }
}
