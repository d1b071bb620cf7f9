package io.pekkoraft.admin.members;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MemberChange;
import io.pekkoraft.cluster.membership.MemberChange.RefusedException;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lists and changes the members of one group, with requests and responses in JSON form. */
public final class Members {
  private static final String ID = "id";
  private static final String VOTES = "votes";
  private static final String ADDRESS = "address";
  private static final String INCARNATION = "incarnation";
  private static final String MEMBERS = "members";
  private static final String EXPECTED = "expected";
  private static final int HEX = 16;

  /**
   * The fields that a member may have in a request. They include the purely informational fields
   * that {@code GET /members} returns, which are ignored in a request.
   */
  private static final Set<String> KNOWN =
      Set.of(
          ID,
          VOTES,
          ADDRESS,
          INCARNATION,
          MemberLocations.WITNESS,
          "http",
          "leads",
          "leaves",
          "reachedBy",
          "answers",
          "lacks",
          "snapshotBytes");

  private final Group group;
  private final MemberLocations where;
  private final Duration timeout;

  /** The operations of {@link RaftGroup} that this class needs, on a local or remote member. */
  public interface Group {
    CompletionStage<RaftStatus> status();

    CompletionStage<Explanation> why();

    CompletionStage<MembershipOutcome> changeMembers(
        Configuration expected, Configuration wanted, Duration timeout);

    CompletionStage<TransferOutcome> transferLeadership(@Nullable NodeId to, Duration timeout);

    /** Adapts a member in this process. */
    static Group of(RaftGroup group) {
      return new Group() {
        @Override
        public CompletionStage<RaftStatus> status() {
          return group.status();
        }

        @Override
        public CompletionStage<Explanation> why() {
          return group.why();
        }

        @Override
        public CompletionStage<MembershipOutcome> changeMembers(
            Configuration expected, Configuration wanted, Duration timeout) {
          return group.changeMembers(expected, wanted, timeout);
        }

        @Override
        public CompletionStage<TransferOutcome> transferLeadership(
            @Nullable NodeId to, Duration timeout) {
          return group.transferLeadership(to, timeout);
        }
      };
    }
  }

  /**
   * @param timeout the timeout of each request
   */
  public Members(Group group, MemberLocations where, Duration timeout) {
    this.group = group;
    this.where = where;
    this.timeout = timeout;
  }

  // --- membership changes

  /**
   * Changes the members. A request with {@code id} makes that member a voter. With {@code votes:
   * false}, it makes the member a learner, even if the member has not joined yet. A request with
   * {@code members} replaces the whole list, provided that the current list equals {@code
   * expected}.
   */
  public CompletionStage<MembersResponse> change(Map<String, ?> asked) {
    return change(present -> {
      if (asked.containsKey(EXPECTED) && !isExpected(present, asked.get(EXPECTED))) {
        throw new RefusedException(
            Cause.OTHER_MEMBERS,
            "the current members differ from the expected ones, and are: " + present.describe());
      }
      return wanted(present, asked);
    });
  }

  public CompletionStage<MembersResponse> remove(String id) {
    return change(present -> {
      NodeId member = NodeId.of(id);
      if (present.member(member) == null) {
        throw new RefusedException(Cause.NOT_FOUND, "'" + id + "' is no member of the group");
      }
      return present.without(member);
    });
  }

  /** Succeeds once the group has committed a configuration without this member. */
  public CompletionStage<MembersResponse> confirmWithout(String id) {
    return change(present -> present.without(NodeId.of(id)));
  }

  private CompletionStage<MembersResponse> change(UnaryOperator<Configuration> wanted) {
    return group.status().thenCompose(status -> change(status, wanted));
  }

  private CompletionStage<MembersResponse> change(
      RaftStatus status, UnaryOperator<Configuration> change) {
    return MemberChange.attempt(
        status,
        change,
        (present, wanted) -> group.changeMembers(present, wanted, timeout),
        changed ->
            MembersResponse.done(
                changed.index(), Map.of(MEMBERS, list(changed.members(), null, List.of()))));
  }

  private static Configuration wanted(Configuration present, Map<String, ?> asked) {
    if (!asked.containsKey(MEMBERS)) {
      Member member = member(present, asked);
      return isVoter(asked)
          ? present.withVoter(member)
          : present.withLearner(member.onlyLearning(true));
    }
    if (!asked.keySet().equals(Set.of(MEMBERS, EXPECTED))) {
      throw new IllegalArgumentException(
          "to replace all members, send {\"expected\":[...],\"members\":[...]}. \"expected\" is"
              + " the current list from GET /members, and \"members\" is the new list");
    }
    return configuration(present, asked.get(MEMBERS));
  }

  private static Configuration configuration(Configuration present, @Nullable Object list) {
    if (!(list instanceof List<?> entries)) {
      throw new IllegalArgumentException("\"members\" and \"expected\" must be lists");
    }
    List<Member> voters = new ArrayList<>();
    List<Member> learners = new ArrayList<>();
    for (Object entry : entries) {
      Map<?, ?> asked = entry instanceof Map<?, ?> map ? map : Map.of(ID, entry);
      Member member = member(present, asked);
      boolean wasLearner = present.member(member.id()) != null && !present.isVoter(member.id());
      if (isVoter(asked)) {
        voters.add(member);
      } else {
        learners.add(wasLearner ? member : member.onlyLearning(true));
      }
    }
    return new Configuration(voters, learners);
  }

  private static boolean isExpected(Configuration present, @Nullable Object list) {
    try {
      return present.isSameAs(configuration(present, list));
    } catch (RefusedException another) {
      return false;
    }
  }

  private static boolean isVoter(Map<?, ?> asked) {
    Object votes = asked.get(VOTES);
    if (votes != null && !(votes instanceof Boolean)) {
      throw new IllegalArgumentException("\"votes\" must be true or false");
    }
    return !Boolean.FALSE.equals(votes);
  }

  /**
   * Resolves a member in a request. An existing member needs only its id, and a new voter also
   * needs its address and incarnation.
   */
  private static Member member(Configuration present, Map<?, ?> asked) {
    if (!KNOWN.containsAll(asked.keySet()) || !(asked.get(ID) instanceof String id)) {
      throw new IllegalArgumentException(
          "a member must look like {\"id\":\"d\"}. Add \"votes\":false for a learner. For a new"
              + " member, add the \"address\" and \"incarnation\" from that node's GET /status");
    }
    Member known = present.member(NodeId.of(id));
    if (asked.get(INCARNATION) instanceof String incarnation
        && asked.get(ADDRESS) instanceof String address) {
      long number = Long.parseUnsignedLong(incarnation, HEX);
      return known != null && known.incarnation() == number
          ? known
          : new Member(
              NodeId.of(id),
              number,
              address,
              Boolean.TRUE.equals(asked.get(MemberLocations.WITNESS)));
    }
    if (!isVoter(asked)) {
      return known == null ? Member.toLearn(NodeId.of(id)) : known;
    }
    return MemberChange.joined(
        present,
        NodeId.of(id),
        "is not a member, and its address is unknown. Start it with PEKKO_RAFT_JOIN=true, so that"
            + " it joins by itself, or send the \"address\" and \"incarnation\" from its GET"
            + " /status");
  }

  // --- leadership

  /**
   * Transfers the leadership to the member {@code to}, or to the most up-to-date voter if {@code
   * to} is empty.
   */
  public CompletionStage<MembersResponse> transfer(String to) {
    NodeId target;
    try {
      target = to.isEmpty() ? null : NodeId.of(to);
    } catch (IllegalArgumentException wrong) {
      return now(MembersResponse.notDone(Cause.MALFORMED, String.valueOf(wrong.getMessage())));
    }
    return group
        .transferLeadership(target, timeout)
        .thenApply(outcome ->
            outcome instanceof TransferOutcome.Transferred done
                ? MembersResponse.done(null, Map.of("leader", where.describe(done.leader())))
                : MembersResponse.of(outcome));
  }

  // --- listing

  /**
   * Lists the members and their roles. A leader also reports each member's replication progress.
   */
  public CompletionStage<MembersResponse> show() {
    // status() returns the members' addresses as the log stores them, which may be outdated. Only
    // why() returns the current addresses.
    return group
        .status()
        .thenCombine(
            group.why(),
            (status, why) ->
                MemberChange.isFormed(status)
                    ? MembersResponse.done(null, members(status, why.status().configuration()))
                    : MemberChange.notFormed(status));
  }

  private Map<String, @Nullable Object> members(RaftStatus status, Configuration located) {
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    NodeId leader = status.leader();
    answer.put("node", status.node().value());
    answer.put("leader", leader == null ? null : where.describe(leader));
    answer.put("term", status.term());
    answer.put("commitIndex", status.commitIndex());
    answer.put("changing", located.isJoint());
    answer.put(MEMBERS, list(located, leader, status.progress()));
    answer.put("reason", status.reason());
    answer.put("autopilot", status.autopilot());
    return answer;
  }

  private List<Object> list(
      Configuration members, @Nullable NodeId leader, List<MemberProgress> progress) {
    List<Object> list = new ArrayList<>();
    for (Member known : members.members()) {
      Map<String, @Nullable Object> member = where.describe(known);
      boolean leaves = members.isVoter(known.id()) && !members.isStayingVoter(known.id());
      member.put(VOTES, members.isVoter(known.id()));
      if (leaves) {
        member.put("leaves", true);
      }
      if (leader != null) {
        member.put("leads", known.id().equals(leader));
      }
      for (MemberProgress far : progress) {
        if (far.member().equals(known.id())) {
          member.put("answers", far.answers());
          member.put("lacks", far.lacks());
          member.put("snapshotBytes", far.snapshotBytes());
        }
      }
      list.add(member);
    }
    return list;
  }

  private static CompletionStage<MembersResponse> now(MembersResponse reply) {
    return CompletableFuture.completedFuture(reply);
  }
}
