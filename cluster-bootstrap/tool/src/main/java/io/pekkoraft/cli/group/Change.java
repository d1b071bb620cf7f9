package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Membership;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.observe.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members or the leader of one or more groups, and retries until the change succeeds,
 * is refused or times out.
 *
 * <p>The requests name the desired state, so they are safe to repeat without an idempotency key.
 * Such a key would even do harm, because the leader needs a working state machine to look it up.
 * The operator may want to replace the leader precisely because its state machine has failed.
 */
final class Change {
  /**
   * The placeholder for the group's name when a command changes only one group. The output then
   * shows no group name.
   */
  static final String UNNAMED = "";

  private final Console console;
  private final Map<String, Group> groups;
  private final Deadline deadline;

  Change(Console console, Group group, Deadline deadline) {
    this(console, Map.of(UNNAMED, group), deadline);
  }

  /**
   * @param groups the groups to change, by name; there must be at least one
   */
  Change(Console console, Map<String, Group> groups, Deadline deadline) {
    this.console = console;
    this.groups = groups;
    this.deadline = deadline;
  }

  int add(String id, boolean learner) {
    return until(
        id,
        (group, node, mayBeDone) ->
            node.admin()
                .add(id, !learner)
                .member(id)
                .filter(member -> !member.address().isEmpty())
                .isPresent(),
        hasJoined -> {
          boolean joined = !hasJoined.containsValue(false);
          return report(
              hasJoined.keySet(),
              Map.of("added", id, "votes", !learner, "joined", joined),
              id + (!learner ? " votes" : joined ? " learns" : " will learn"));
        });
  }

  /** Makes the member a voter without printing a result, and runs {@code next} on success. */
  int promoteThen(String id, IntSupplier next) {
    return until(
        id, (group, node, mayBeDone) -> node.admin().add(id, true), done -> next.getAsInt());
  }

  /** Removes the member from the groups that contain it. Fails if no group does. */
  int remove(String id) {
    return until(
        "",
        (group, node, mayBeDone) -> {
          try {
            node.admin().remove(id);
            return true;
          } catch (RequestFailedException failed) {
            if (!failed.is(Cause.NOT_FOUND) || (!mayBeDone && isUnnamed())) {
              throw failed;
            }
            return mayBeDone;
          }
        },
        wasMember -> {
          wasMember.values().removeIf(was -> !was);
          return wasMember.isEmpty()
              ? giveUp("not done", noMember(id, groups.keySet()))
              : report(wasMember.keySet(), Map.of("removed", id), id + " is no member any more");
        });
  }

  static RequestFailedException noMember(String id, Collection<String> groups) {
    return RequestFailedException.refused(
        "NotFound",
        groups.contains(UNNAMED)
            ? id + " is no member; see raft members"
            : id + " is no member of any of the groups [" + GroupNames.brief(groups) + "]");
  }

  int transfer(String to) {
    Map<Group, Set<String>> formerByGroup = new ConcurrentHashMap<>();
    return until(
        "",
        (group, node, mayBeDone) -> {
          Set<String> formerLeaders = formerByGroup.computeIfAbsent(group, any -> new HashSet<>());
          // If the user named no new leader and an earlier attempt got no answer, any change of
          // leader counts as the success of that attempt.
          boolean isWanted =
              to.isEmpty() ? mayBeDone && !formerLeaders.contains(node.id()) : to.equals(node.id());
          boolean leadsAlready = isWanted && node.says(NodeStatus::leads);
          if (!mayBeDone) {
            formerLeaders.add(node.status().orElseThrow().leader());
          }
          return leadsAlready ? node.id() : node.admin().transfer(to);
        },
        this::reportLeaders);
  }

  private int reportLeaders(Map<String, String> leaders) {
    String first = leaders.values().iterator().next();
    Set<String> all = new TreeSet<>(leaders.values());
    return report(
        leaders.keySet(),
        isUnnamed() ? Map.of("leader", first) : Map.of("leader", first, "leaders", leaders),
        String.join(", ", all) + (all.size() == 1 ? " leads" : " lead"));
  }

  private interface Attempt<T> {
    /**
     * @param mayBeDone whether an earlier attempt may have had its effect
     */
    T at(Group group, Node node, boolean mayBeDone);
  }

  /**
   * Retries the attempt in all groups. Each round makes one attempt in every unfinished group, so a
   * group without a leader does not keep the others waiting until the deadline.
   *
   * @param newcomer the id of a member that is being added, whose replication progress is shown;
   *     empty if there is none
   * @param whenDone gets the result of each group, and returns the exit code
   */
  private <T> int until(
      String newcomer, Attempt<T> attempt, ToIntFunction<Map<String, T>> whenDone) {
    Map<String, InGroup<T>> all = new LinkedHashMap<>();
    groups.forEach((name, group) -> all.put(name, new InGroup<>(group, newcomer, attempt)));
    Map<String, InGroup<T>> left = new LinkedHashMap<>(all);
    do {
      // The first batch of groups gets an attempt even if the deadline has passed.
      List<String> first = left.keySet().stream().limit(ProcessGroups.AT_ONCE).toList();
      ProcessGroups.inEach(
              left,
              (name, group) ->
                  (first.contains(name) || !deadline.hasPassed()) && group.attemptOnce())
          .forEach((name, hasEnded) -> {
            if (hasEnded) {
              left.remove(name);
            }
          });
      if (left.isEmpty()) {
        Map<String, T> results = results(all);
        return results.size() == all.size()
            ? whenDone.applyAsInt(results)
            : giveUp("not done", failureOf(all));
      }
      Map.Entry<String, InGroup<T>> next = left.entrySet().iterator().next();
      InGroup<T> waiting = next.getValue();
      console.progress(
          "waiting: "
              + named(List.of(next.getKey()), waiting.failure().detail())
              + waiting.progressOfNewcomer());
    } while (deadline.pause());
    RequestFailedException failure = failureOf(all);
    return giveUp(
        "not done in time",
        failure.withDetail(
            failure.detail() + ". To wait longer, repeat it, or give --wait SECONDS"));
  }

  /** The change in one group. It is used by one thread at a time. */
  private static final class InGroup<T> {
    private final Group group;
    private final String newcomer;
    private final Attempt<T> attempt;
    private Survey survey = new Survey(List.of());
    private @Nullable RequestFailedException failure;
    private @Nullable T result;

    InGroup(Group group, String newcomer, Attempt<T> attempt) {
      this.group = group;
      this.newcomer = newcomer;
      this.attempt = attempt;
    }

    /** Makes one attempt, and returns whether the change is done or permanently refused. */
    boolean attemptOnce() {
      survey = group.survey();
      if (survey.answering().isEmpty()) {
        failure = survey.noAnswer().after(failure);
      }
      for (Node node : survey.leaderFirst()) {
        try {
          result = attempt.at(group, node, failure != null && failure.mayBeDone());
          return true;
        } catch (RequestFailedException failed) {
          failure = explained(failed, node).after(failure);
          // Try the next member if this one did not answer, or refuses this client. Without
          // configured credentials, only a member on this machine accepts the request, and it
          // forwards the request to the leader.
          boolean refusesClient = failed.is("Unauthorized") || failed.is("Forbidden");
          if (!refusesClient && !failed.is(RequestFailedException.NO_ANSWER)) {
            break;
          }
        }
      }
      return !failure().isTemporary();
    }

    RequestFailedException failure() {
      return Objects.requireNonNullElse(
          failure, RequestFailedException.refused("TimedOut", "not asked yet"));
    }

    private RequestFailedException explained(RequestFailedException failed, Node node) {
      if (failed.is(Cause.UNKNOWN_MEMBER)) {
        return failed.withDetail(
            newcomer
                + " has not asked to join: start it with --join, or set pekko-raft.node.join ="
                + " true in an application. If it was a member before, give it an empty"
                + " data directory");
      }
      return failed.at(node);
    }

    String progressOfNewcomer() {
      return newcomer.isEmpty()
          ? ""
          : survey
              .members()
              .flatMap(members -> members.member(newcomer))
              .map(Membership.Entry::progress)
              .map(progress -> " (" + newcomer + ": " + progress.inWords() + ")")
              .orElse("");
    }
  }

  // --- reporting

  private boolean isUnnamed() {
    return groups.containsKey(UNNAMED);
  }

  private String named(Collection<String> names, String text) {
    return isUnnamed() ? text : GroupNames.brief(names) + ": " + text;
  }

  private static <T> Map<String, T> results(Map<String, InGroup<T>> all) {
    Map<String, T> results = new LinkedHashMap<>();
    all.forEach((name, group) -> {
      if (group.result != null) {
        results.put(name, group.result);
      }
    });
    return results;
  }

  /**
   * Prints the result. The list of groups comes first, because scripts expect the result in the
   * last line.
   */
  private int report(Collection<String> changed, Map<String, Object> json, String line) {
    if (isUnnamed()) {
      console.result(json, line);
    } else {
      Map<String, Object> withGroups = new LinkedHashMap<>(json);
      withGroups.put("groups", List.copyOf(changed));
      console.result(withGroups, List.of("groups: " + GroupNames.brief(changed), line));
    }
    return Subcommand.DONE;
  }

  /**
   * Combines the groups' failures into one, which also names the groups in which the change
   * succeeded.
   */
  private <T> RequestFailedException failureOf(Map<String, InGroup<T>> all) {
    Set<String> done = results(all).keySet();
    List<RequestFailedException> failures = new ArrayList<>();
    Map<String, List<String>> namesByDetail = new LinkedHashMap<>();
    all.forEach((name, group) -> {
      if (!done.contains(name)) {
        failures.add(group.failure());
        namesByDetail.computeIfAbsent(group.failure().detail(), any -> new ArrayList<>()).add(name);
      }
    });
    String details =
        namesByDetail.entrySet().stream()
            .limit(GroupNames.FEW)
            .map(same -> named(same.getValue(), same.getKey()))
            .collect(
                Collectors.joining(
                    "; ", "", namesByDetail.size() > GroupNames.FEW ? "; and further groups" : ""));
    RequestFailedException worst =
        failures.stream()
            .filter(RequestFailedException::mayBeDone)
            .findFirst()
            .orElse(failures.get(0));
    return done.isEmpty()
        ? worst.withDetail(details)
        : new RequestFailedException(
            worst.outcome(),
            worst.mayBeDone() ? worst.done() : MembersResponse.PARTLY_DONE,
            details + ". It is done in [" + GroupNames.brief(done) + "]");
  }

  private int giveUp(String verdict, RequestFailedException failure) {
    return console.fail(
        failure.mayBeDone() ? "outcome unknown (see raft members)" : verdict, failure);
  }
}
