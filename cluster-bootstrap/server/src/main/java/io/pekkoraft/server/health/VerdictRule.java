package io.pekkoraft.server.health;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.health.HealthVerdict.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Derives a {@link HealthVerdict} from the members' reports. The worst finding is the headline. */
final class VerdictRule {
  private final Configuration members;
  private final List<MemberReport> reports;

  VerdictRule(Configuration members, Collection<MemberReport> reports) {
    this.members = members;
    this.reports = List.copyOf(reports);
  }

  HealthVerdict verdict() {
    Optional<MemberReport> leader =
        reports.stream()
            .filter(report -> report.role() == RaftStatus.Role.LEADER)
            .max(Comparator.comparingLong(MemberReport::term));
    long term = leader.map(MemberReport::term).orElse(0L);
    Optional<MemberReport> followsUnseenLeader =
        reports.stream()
            .filter(report -> report.term() > term && report.role() == RaftStatus.Role.FOLLOWER)
            .filter(report -> report.leader() != null && !says(report.leader(), any -> true))
            .findFirst();
    return followsUnseenLeader
        .map(VerdictRule::withUnseenLeader)
        .or(() -> leader.map(this::withLeader))
        .orElseGet(this::withoutLeader);
  }

  /** The leader is out of the asker's reach, or has died less than an election timeout ago. */
  private static HealthVerdict withUnseenLeader(MemberReport follower) {
    return new HealthVerdict(
        Level.DEGRADED,
        "The leader " + follower.leader() + " does not answer",
        follower.id() + " still follows it, so writes may succeed.");
  }

  private HealthVerdict withoutLeader() {
    Predicate<NodeId> up = id -> says(id, MemberReport::takesPart);
    return new HealthVerdict(
        Level.FAILING,
        "No leader: writes fail",
        members.isMajority(up)
            ? "A majority of the voters answers, but has not elected a leader yet."
            : tooFew(up));
  }

  private HealthVerdict withLeader(MemberReport leader) {
    Predicate<NodeId> up = id -> id.equals(leader.id()) || leader.hears().contains(id);
    if (!members.isMajority(up)) {
      return new HealthVerdict(Level.FAILING, "No majority: writes fail", tooFew(up));
    }
    if (leader.stopped()) {
      return new HealthVerdict(
          Level.FAILING,
          "Stopped: writes fail",
          "The leader " + leader.id() + " cannot apply a command, nor any that follows it.");
    }
    List<NodeId> absent = ids(up.negate());
    String attendance =
        leader.id() + " leads." + (absent.isEmpty() ? "" : " " + unavailable(absent) + ".");
    List<NodeId> full = ids(id -> says(id, MemberReport::full));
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
        ids(id -> !up.test(id) || says(id, report -> !report.problem().isEmpty()));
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
    return !members.isWitness(id) && says(id, report -> !report.full());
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

  private boolean says(NodeId id, Predicate<MemberReport> what) {
    return reports.stream().anyMatch(report -> report.id().equals(id) && what.test(report));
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
