package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Membership;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Repeats a change of the members or the leader until it is done, refused or out of time. */
final class Change {
  private final Console console;
  private final Group group;
  private final Deadline deadline;

  Change(Console console, Group group, Deadline deadline) {
    this.console = console;
    this.group = group;
    this.deadline = deadline;
  }

  int add(String id, boolean learner) {
    return until(
        id,
        (node, earlier) -> {
          boolean joined =
              node.admin()
                  .add(id, !learner)
                  .member(id)
                  .filter(member -> !member.address().isEmpty())
                  .isPresent();
          console.result(
              Map.of("added", id, "votes", !learner, "joined", joined),
              id + (!learner ? " votes" : joined ? " learns" : " will learn"));
        });
  }

  int remove(String id) {
    return until(
        "",
        (node, mayBeDone) -> {
          try {
            node.admin().remove(id);
          } catch (RequestFailedException failed) {
            if (!mayBeDone || !failed.is("NotFound")) {
              throw failed;
            }
          }
          console.result(Map.of("removed", id), id + " is no member any more");
        });
  }

  int transfer(String to) {
    Set<String> formerLeaders = new HashSet<>();
    return until(
        "",
        (node, mayBeDone) -> {
          // Without a name, any new leader shows that an unanswered attempt has succeeded.
          boolean isWanted =
              to.isEmpty() ? mayBeDone && !formerLeaders.contains(node.id()) : to.equals(node.id());
          boolean leadsAlready = isWanted && node.says(NodeStatus::leads);
          if (!mayBeDone) {
            formerLeaders.add(node.status().orElseThrow().leader());
          }
          String leader = leadsAlready ? node.id() : node.admin().transfer(to);
          console.result(Map.of("leader", leader), leader + " leads");
        });
  }

  private interface Attempt {
    /**
     * @param mayBeDone whether an earlier attempt may have had its effect
     */
    void at(Node node, boolean mayBeDone);
  }

  /**
   * @param newcomer the member whose progress is shown; empty for none
   */
  private int until(String newcomer, Attempt attempt) {
    RequestFailedException failure = null;
    do {
      Survey survey = group.survey();
      if (survey.answering().isEmpty()) {
        failure = survey.briefNoAnswer().after(failure);
      }
      for (Node node : survey.leaderFirst()) {
        try {
          attempt.at(node, failure != null && failure.mayBeDone());
          return Subcommand.DONE;
        } catch (RequestFailedException failed) {
          failure = explained(failed, node, newcomer).after(failure);
          // A leader on another machine may forbid it, while a member on this one passes it on.
          if (!failed.is("Forbidden") && !failed.is(RequestFailedException.NO_ANSWER)) {
            break;
          }
        }
      }
      if (!Objects.requireNonNull(failure).isTemporary()) {
        return giveUp("not done", failure);
      }
      console.progress("waiting: " + failure.detail() + progressOf(newcomer, survey));
    } while (deadline.pause());
    return giveUp(
        "not done in time",
        failure.withDetail(
            failure.detail() + ". To wait longer, repeat it, or give --wait SECONDS"));
  }

  private static RequestFailedException explained(
      RequestFailedException failure, Node node, String newcomer) {
    if (failure.is("UnknownMember")) {
      return failure.withDetail(
          newcomer
              + " has not asked to join: start it with --join, an application with"
              + " pekko-raft.node.join = true; if it was a member before, on an empty data"
              + " directory");
    }
    return failure.at(node);
  }

  private int giveUp(String verdict, RequestFailedException failure) {
    return console.fail(
        failure.mayBeDone() ? "outcome unknown (see raft members)" : verdict, failure);
  }

  private static String progressOf(String id, Survey survey) {
    return id.isEmpty()
        ? ""
        : survey
            .members()
            .flatMap(members -> members.member(id))
            .map(Membership.Entry::progress)
            .map(progress -> " (" + id + ": " + progress.inWords() + ")")
            .orElse("");
  }
}
