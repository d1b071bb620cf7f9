package io.pekkoraft.admin.health;

import io.pekkoraft.admin.health.HealthVerdict.Level;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Derives a {@link HealthVerdict} from the members' answers. The verdict's headline names the worst
 * problem that was found.
 */
final class VerdictRule {
  /**
   * The name of the entry in {@link Explanation#queues} in which the server reports how much memory
   * its stored data uses.
   */
  private static final String STORE = "store";

  private final HealthSurvey survey;
  private final Configuration members;

  VerdictRule(HealthSurvey survey) {
    this.survey = survey;
    this.members = survey.basis().status().configuration();
  }

  HealthVerdict verdict() {
    HealthVerdict verdict = verdictOfOneGroup();
    RaftStatus basis = survey.basis().status();
    List<NodeId> strangers = ids(id -> says(id, why -> isInOtherGroup(why, basis)));
    return strangers.isEmpty()
        ? verdict
        : new HealthVerdict(
            verdict.writable() ? Level.DEGRADED : Level.FAILING,
            "Two groups have this name",
            "%s %s to another group than %s. Both groups may have confirmed writes, so keep all"
                    .formatted(names(strangers), verb(strangers, "belongs", "belong"), basis.node())
                + " data directories until you have chosen one.");
  }

  private static boolean isInOtherGroup(Explanation why, RaftStatus basis) {
    GroupIdentity group = why.status().group();
    return takesPart(why) && group.incarnation() != 0 && !group.equals(basis.group());
  }

  private HealthVerdict verdictOfOneGroup() {
    Optional<RaftStatus> leader = survey.leader();
    long term = leader.map(RaftStatus::term).orElse(0L);
    Optional<RaftStatus> followsUnseenLeader =
        survey.answers().stream()
            .map(HealthSurvey.Answer::status)
            .filter(status -> status.term() > term && status.role() == RaftStatus.Role.FOLLOWER)
            .filter(status -> status.leader() != null && !says(status.leader(), any -> true))
            .findFirst();
    return followsUnseenLeader
        .map(VerdictRule::withUnseenLeader)
        .or(() -> leader.map(this::withLeader))
        .orElseGet(this::withoutLeader);
  }

  /**
   * Returns the verdict for a leader that is unreachable from here, or died less than an election
   * timeout ago.
   */
  private static HealthVerdict withUnseenLeader(RaftStatus follower) {
    return new HealthVerdict(
        Level.DEGRADED,
        "The leader " + follower.leader() + " does not answer",
        follower.node() + " still follows it, so writes may succeed.");
  }

  private HealthVerdict withoutLeader() {
    return new HealthVerdict(Level.FAILING, "No leader: writes fail", whyNoLeader());
  }

  private String whyNoLeader() {
    Predicate<NodeId> up = id -> says(id, VerdictRule::takesPart);
    if (!members.isMajority(up)) {
      return tooFew(up);
    }
    Predicate<NodeId> replaced = id -> says(id, why -> isReplaced(why.status()));
    return members.isMajority(up.and(replaced.negate()))
        ? "A majority of the voters answers, but has not elected a leader yet."
        : "The group has readmitted %s with other data directories, as after a start without a"
                .formatted(names(ids(replaced)))
            + " volume. Start the members on those directories.";
  }

  /** Returns whether a member with a longer log knows this member by another data directory. */
  private boolean isReplaced(RaftStatus status) {
    Member own = status.configuration().member(status.node());
    return own != null
        && survey.answers().stream()
            .map(HealthSurvey.Answer::status)
            .filter(other -> other.lastIndex() > status.lastIndex())
            .map(other -> other.configuration().member(own.id()))
            .anyMatch(known -> known != null && known.incarnation() != own.incarnation());
  }

  private HealthVerdict withLeader(RaftStatus leader) {
    Predicate<NodeId> up = id -> id.equals(leader.node()) || hears(leader, id);
    if (!members.isMajority(up)) {
      return new HealthVerdict(Level.FAILING, "No majority: writes fail", tooFew(up));
    }
    if (leader.stopped() != null) {
      return new HealthVerdict(
          Level.FAILING,
          "Stopped: writes fail",
          "The leader " + leader.node() + " cannot apply a command, nor any that follows it.");
    }
    List<NodeId> absent = ids(up.negate());
    String attendance =
        leader.node() + " leads." + (absent.isEmpty() ? "" : " " + unavailable(absent) + ".");
    List<NodeId> full = ids(id -> says(id, VerdictRule::isFull));
    if (!full.isEmpty() && ids(id -> up.test(id) && hasRoom(id)).isEmpty()) {
      return new HealthVerdict(
          Level.FAILING,
          "Memory is full: writes fail",
          "Reads, deletions and lock releases still work. " + attendance);
    }
    if (absent.stream().anyMatch(members::isVoter)) {
      return new HealthVerdict(Level.DEGRADED, withMissingVoters(up), attendance);
    }
    if (!full.isEmpty()) {
      return new HealthVerdict(
          Level.DEGRADED,
          "Memory is full on " + names(full),
          "Writes succeed only through the other members. " + attendance);
    }
    List<NodeId> troubled =
        ids(id -> !up.test(id) || says(id, why -> !problem(why.status()).isEmpty()));
    return troubled.isEmpty()
        ? new HealthVerdict(Level.HEALTHY, "Healthy", attendance + " " + reserve(up))
        : new HealthVerdict(
            Level.DEGRADED,
            "Writes succeed, but "
                + names(troubled)
                + verb(troubled, " needs", " need")
                + " attention",
            attendance);
  }

  private boolean hasRoom(NodeId id) {
    return !members.isWitness(id) && says(id, why -> !isFull(why));
  }

  private String withMissingVoters(Predicate<NodeId> up) {
    return count(up)
        + (survivesOneLoss(up) ? ": writes survive another loss" : ": one more loss stops writes");
  }

  private String reserve(Predicate<NodeId> up) {
    int voters = ids(members::isVoter).size();
    if (voters == 1) {
      return "It is the only voter, so its loss stops writes.";
    }
    return survivesOneLoss(up)
        ? "All " + voters + " voters answer."
        : "All voters answer, but the loss of one stops writes.";
  }

  private boolean survivesOneLoss(Predicate<NodeId> up) {
    return ids(up).stream()
        .allMatch(lost -> members.isMajority(id -> up.test(id) && !id.equals(lost)));
  }

  private String tooFew(Predicate<NodeId> up) {
    int majority = members.voterCount() / 2 + 1;
    String needed =
        members.isJoint()
            ? "a majority of both the old and the new voters is"
            : majority + (majority == 1 ? " is" : " are");
    return "%s voters %s available and %s needed. %s."
        .formatted(
            count(up),
            verb(ids(up.and(members::isVoter)), "is", "are"),
            needed,
            unavailable(ids(up.negate().and(members::isVoter))));
  }

  private String count(Predicate<NodeId> up) {
    return ids(up.and(members::isVoter)).size() + " of " + ids(members::isVoter).size();
  }

  private static String unavailable(List<NodeId> ids) {
    return names(ids) + verb(ids, " is", " are") + " unavailable";
  }

  /**
   * Returns a member's problem, or an empty string. If the status names no problem, {@link
   * RaftHealth} also checks whether the member's state lags behind the leader's. Witnesses are
   * exempt from that check, since they have no state.
   */
  static String problem(RaftStatus status) {
    return !status.reason().isEmpty() || status.configuration().isWitness(status.node())
        ? status.reason()
        : RaftHealth.of(status).reason();
  }

  private static boolean takesPart(Explanation why) {
    RaftStatus.Role role = why.status().role();
    return role != RaftStatus.Role.FAILED && role != RaftStatus.Role.RECOVERING;
  }

  private static boolean isFull(Explanation why) {
    return why.queues().stream()
        .anyMatch(queue -> queue.name().equals(STORE) && queue.holds() >= queue.limit());
  }

  private static boolean hears(RaftStatus leader, NodeId id) {
    return leader.progress().stream().anyMatch(one -> one.member().equals(id) && one.answers());
  }

  private boolean says(NodeId id, Predicate<Explanation> what) {
    return survey.answer(id).map(HealthSurvey.Answer::why).filter(what).isPresent();
  }

  private List<NodeId> ids(Predicate<NodeId> which) {
    return members.members().stream().map(Member::id).filter(which).toList();
  }

  private static String verb(List<NodeId> subjects, String singular, String plural) {
    return subjects.size() == 1 ? singular : plural;
  }

  private static String names(List<NodeId> ids) {
    List<String> names = ids.stream().map(NodeId::value).toList();
    int last = names.size() - 1;
    return last == 0
        ? names.get(0)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }
}
