package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Decision.Form;
import io.pekkoraft.cluster.formation.Decision.Join;
import io.pekkoraft.cluster.formation.Decision.KeepProbing;
import io.pekkoraft.cluster.formation.Decision.Promise;
import io.pekkoraft.cluster.formation.Decision.Refuse;
import io.pekkoraft.cluster.formation.FormationState.Step;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.AutopilotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The rules for forming a group, as a pure function of a node's stored state and the {@link
 * Statement}s in which the other nodes have reported their progress.
 *
 * <p>The coordinator, which is the listed node with the smallest id, proposes the group once all
 * listed nodes have reported the same member list. Each node durably accepts ("promises") at most
 * one proposal. The group exists when all its members have promised. So nodes with different but
 * overlapping member lists can never form two groups, despite restarts and lost, duplicated or
 * delayed messages. The promises of a majority would not suffice, because a node with a wiped disk
 * could then help to form a second group.
 *
 * <p>A founder may hear from an unknown process that the group already exists. The founder believes
 * this only if the reported group has, or once had, a member at the founder's address. Otherwise
 * the process may belong to another cluster with the same cluster name and group name.
 */
@InternalApi
public final class BootstrapDecider {
  private final Identity self;
  private final MemberList list;
  private final long drawnIncarnation;

  /**
   * @param self this node
   * @param list the configured list; contains {@code self}
   * @param drawnIncarnation a random number that becomes the group's incarnation if this node
   *     proposes
   * @throws IllegalArgumentException if the list lacks the node itself
   */
  public BootstrapDecider(Identity self, MemberList list, long drawnIncarnation) {
    if (list.address(self.node()) == null) {
      throw new IllegalArgumentException(
          "'" + self.node() + "' is not in the list of members " + list);
    }
    this.self = self;
    this.list = list;
    this.drawnIncarnation = drawnIncarnation;
  }

  /**
   * Returns the next step for a member that may form the group according to {@link StartRule}.
   *
   * @param state this node's stored state
   * @param heard the newest statement of each other node, by its id
   */
  public Decision decide(FormationState state, Map<NodeId, Statement> heard) {
    Proposal own = state.proposal();
    if (own == null) {
      return undecided(heard);
    }
    for (Statement statement : heard.values()) {
      Proposal formed = statement.state().proposal();
      if (formed != null && statement.tellsOfGroup(self)) {
        return own.equals(formed)
            ? new Form(own)
            : promisedAnother(own, formed, statement.sender().node());
      }
    }
    return promised(own, heard);
  }

  /** Decides whether this node may join the existing group that a member has reported. */
  public Decision join(MembersReply reply, StartFacts facts, AutopilotSettings autopilot) {
    if (!reply.teller().sameGroup(self)) {
      return new KeepProbing(List.of(otherGroup(reply.teller())));
    }
    boolean newcomer = StartRule.mayBeNewcomer(facts);
    boolean learner = facts.has(Fact.LEARNS);
    boolean returns = facts.has(Fact.IS_REPLACEMENT);
    Member known = reply.members().member(self.node());
    boolean mayJoin =
        (known == null || !known.hasJoined())
            ? newcomer
                || (returns
                    && (known != null || reply.awaited() || reply.proposal().invites(self.node())))
            : returns && known.incarnation() != self.incarnation();
    if (!mayJoin && known == null && reply.awaited()) {
      return new Refuse(
          exists(reply.proposal(), reply.teller().node())
              + "NEEDS_READMISSION: '%s' was about to become a member of it, and has lost its data directory."
                  .formatted(self.node()),
          true);
    }
    boolean wasLearner = known != null && !reply.awaited();
    boolean learns = (learner || wasLearner) && !reply.members().isVoter(self.node());
    boolean keepsVote = AutopilotRule.keepsVote(autopilot, reply.members(), self.node());
    return mayJoin
        ? new Join(reply.proposal(), learns ? Step.LEARNS : keepsVote ? Step.RETURNS : Step.JOINS)
        : refuse(new Proposal(reply.proposal().group(), reply.members()), reply.teller().node());
  }

  private static String exists(Proposal formed, NodeId teller) {
    return "the group '%s' of the cluster '%s' exists already, according to '%s': it was formed by %s as %s. "
        .formatted(
            formed.group().group(),
            formed.group().cluster(),
            teller,
            memberIds(formed),
            formed.group());
  }

  /**
   * Handles a node that has promised to form one group, while a different group of that name
   * already exists. This can happen to a founder that has lost its disk and has not heard of the
   * existing group yet. Such a founder has cast no vote since the loss, so it can rejoin like any
   * member that has lost its data.
   */
  private Refuse promisedAnother(Proposal own, Proposal formed, NodeId teller) {
    String promised =
        exists(formed, teller) + "This node has promised to form another one, " + own.group();
    return formed.configuration().member(self.node()) == null
        ? new Refuse(
            promised
                + ". Two groups of one name are mixed up: give one of them another group or cluster"
                + " name.")
        : new Refuse(promised + ". NEEDS_READMISSION: it has lost its data directory.", true);
  }

  private Refuse refuse(Proposal formed, NodeId teller) {
    String exists = exists(formed, teller);
    Member admitted = formed.configuration().member(self.node());
    if (admitted == null) {
      return new Refuse(
          exists
              + "'"
              + self.node()
              + "' is not a member of it, and a second group of this name cannot be formed. To have"
              + " this process join it, set pekko-raft.node.join = true (PEKKO_RAFT_JOIN) and give"
              + " it an empty data directory, but keep the present one; otherwise use another group"
              + " name.");
    }
    if (admitted.incarnation() == self.incarnation()) {
      return new Refuse(
          exists
              + "NEEDS_READMISSION: '"
              + self.node()
              + "' is a member of it, but the journal in its data directory is empty. It cannot"
              + " take part without its log, because confirmed writes could be lost.",
          true);
    }
    return new Refuse(
        exists
            + "NEEDS_READMISSION: '"
            + self.node()
            + "' is a member of it with another data directory (incarnation "
            + hex(admitted.incarnation())
            + "; this node now has "
            + hex(self.incarnation())
            + ", a new or wiped one). It cannot take part without its old data, because"
            + " confirmed writes could be lost.",
        true);
  }

  /**
   * Decides for a node that has promised a proposal. The node waits until all other members have
   * promised the same proposal.
   */
  private Decision promised(Proposal own, Map<NodeId, Statement> heard) {
    List<String> waitingFor = new ArrayList<>();
    for (Member member : own.configuration().members()) {
      if (!member.id().equals(self.node())) {
        @Nullable String missing = missingPromise(own, member, heard.get(member.id()));
        if (missing != null) {
          waitingFor.add(missing);
        }
      }
    }
    return waitingFor.isEmpty() ? new Form(own) : new KeepProbing(waitingFor);
  }

  private @Nullable String missingPromise(
      Proposal own, Member member, @Nullable Statement statement) {
    if (statement == null) {
      return list.address(member.id()) == null
          ? "'"
              + member.id()
              + "' is a member of the promised "
              + own.group()
              + " but not listed any more: list it again"
          : silent(member.id());
    }
    if (!statement.sender().sameGroup(self)) {
      return otherGroup(statement.sender());
    }
    if (statement.sender().incarnation() != member.incarnation()) {
      return otherDirectory(member.id(), statement.sender().incarnation(), own);
    }
    if (own.equals(statement.state().proposal())) {
      return null;
    }
    return statement.step() == Step.NEW
        ? "'"
            + member.id()
            + "' has not agreed to form "
            + own.group()
            + " yet"
            + difference(statement)
        : "'" + member.id() + "' has promised another group, " + groupOf(statement);
  }

  private Decision undecided(Map<NodeId, Statement> heard) {
    List<String> waitingFor = new ArrayList<>();
    List<Member> members = new ArrayList<>();
    for (Entry entry : list.entries()) {
      @Nullable Statement statement = heard.get(entry.id());
      boolean own = entry.id().equals(self.node());
      @Nullable String obstacle = own ? null : obstacle(entry.id(), statement);
      if (obstacle != null) {
        waitingFor.add(obstacle);
      }
      long incarnation = statement == null ? self.incarnation() : statement.sender().incarnation();
      members.add(new Member(entry.id(), incarnation, entry.address(), entry.witness()));
    }
    Configuration listed = new Configuration(members);
    if (listed.hasTooManyWitnesses()) {
      return new Refuse(
          "pekko-raft.node.members cannot form a group: " + listed.tooManyWitnesses());
    }
    for (Statement statement : heard.values()) {
      if (list.address(statement.sender().node()) == null) {
        waitingFor.add(unlisted(statement));
      }
    }
    if (self.node().equals(list.coordinator())) {
      return waitingFor.isEmpty() ? new Promise(propose(members)) : new KeepProbing(waitingFor);
    }
    @Nullable Statement coordinator = heard.get(list.coordinator());
    @Nullable Proposal proposal = coordinator == null ? null : acceptable(coordinator);
    if (proposal != null) {
      return new Promise(proposal);
    }
    if (waitingFor.isEmpty()) {
      waitingFor.add("'" + list.coordinator() + "' has not proposed to form the group yet");
    }
    return new KeepProbing(waitingFor);
  }

  private Proposal propose(List<Member> members) {
    return new Proposal(
        new GroupIdentity(self.cluster(), self.group(), drawnIncarnation),
        new Configuration(members));
  }

  /** Returns the coordinator's proposal if this node may promise it, and null otherwise. */
  private @Nullable Proposal acceptable(Statement coordinator) {
    @Nullable Proposal proposal = coordinator.state().proposal();
    boolean acceptable =
        proposal != null
            && coordinator.sender().sameGroup(self)
            && coordinator.list().agreesWith(list)
            && proposal.group().cluster().equals(self.cluster())
            && proposal.group().group().equals(self.group())
            && proposal.admits(self.node(), self.incarnation())
            && proposal.admits(coordinator.sender().node(), coordinator.sender().incarnation())
            && memberIds(proposal).equals(list.ids());
    return acceptable ? proposal : null;
  }

  /**
   * Returns the reason why this node cannot form a group with the given node, or null if it can.
   * Applies only while this node has not promised a proposal.
   */
  private @Nullable String obstacle(NodeId id, @Nullable Statement statement) {
    if (statement == null) {
      return silent(id);
    }
    if (!statement.sender().sameGroup(self)) {
      return otherGroup(statement.sender());
    }
    if (!statement.list().agreesWith(list)) {
      return "'"
          + id
          + "' is configured with another list of members (pekko-raft.node.members)"
          + difference(statement);
    }
    @Nullable Proposal proposal = statement.state().proposal();
    if (proposal == null) {
      return null;
    }
    if (!proposal.admits(self.node(), self.incarnation())) {
      return otherDirectory(self.node(), self.incarnation(), proposal);
    }
    // The other node has promised a proposal that includes this node. That is normal once the
    // coordinator has proposed. But if this node is the coordinator, it must have lost its own
    // proposal.
    return self.node().equals(list.coordinator())
        ? "'"
            + id
            + "' has promised "
            + groupOf(statement)
            + ", which this node proposed and has lost: put this node's journal back"
        : null;
  }

  private String silent(NodeId id) {
    return new Entry(id, Objects.requireNonNullElse(list.address(id), "?")) + " has not answered";
  }

  private String unlisted(Statement statement) {
    return "'"
        + statement.sender().node()
        + "', which is not in the list of members, lists this node"
        + difference(statement);
  }

  private String otherGroup(Identity sender) {
    return "'"
        + sender.node()
        + "' belongs to the group '"
        + sender.group()
        + "' of the cluster '"
        + sender.cluster()
        + "', this node to '"
        + self.group()
        + "' of '"
        + self.cluster()
        + "'";
  }

  private static String otherDirectory(NodeId id, long incarnation, Proposal proposal) {
    return "'"
        + id
        + "' has another data directory (incarnation "
        + hex(incarnation)
        + ") than the one in the proposal to form "
        + proposal.group()
        + ": put the old one back. If no member has formed the group, you can start over instead:"
        + " stop the group in each founder, call PekkoRaft.delete for it, and start it again. Empty"
        + " the data directories only if they hold no other group";
  }

  private String difference(Statement statement) {
    String difference = list.differenceTo(statement.list());
    return difference.isEmpty() ? "" : " (" + difference + ")";
  }

  private static String groupOf(Statement statement) {
    @Nullable Proposal proposal = statement.state().proposal();
    return proposal == null ? "none" : proposal.group().toString();
  }

  private static List<NodeId> memberIds(Proposal proposal) {
    return proposal.configuration().members().stream().map(Member::id).toList();
  }

  private static String hex(long incarnation) {
    return Long.toHexString(incarnation);
  }
}
