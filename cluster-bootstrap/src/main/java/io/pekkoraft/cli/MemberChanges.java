package io.pekkoraft.cli;

import static io.pekkoraft.cli.AskedGroup.memberIn;
import static io.pekkoraft.cli.AskedGroup.shown;
import static io.pekkoraft.cli.AskedGroup.text;

import com.typesafe.config.Config;
import io.pekkoraft.server.members.Reply;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Changes the members of a group, or who leads. Asks again while the group is not able to do it
 * yet, and says what it waits for.
 */
final class MemberChanges {
  private static final long PAUSE_MILLIS = 300;
  private static final String FORBIDDEN = "Forbidden";
  private static final String UNKNOWN_MEMBER = "UnknownMember";

  /** Outcomes that another moment, or another node, may mend. */
  private static final Set<String> PASSING =
      Set.of(
          "ChangeUnderWay",
          "NotCaughtUp",
          "NewLeader",
          "NoLeader",
          "NotLeader",
          "NoGroup",
          "OtherMembers",
          UNKNOWN_MEMBER,
          "Overloaded",
          "Aborted",
          "Indeterminate",
          "TimedOut",
          "Stopping");

  private final Console console;
  private final AskedGroup group;
  private final long endNanos;
  private String told = "";

  /**
   * @param endNanos by {@code System.nanoTime()}: then it gives up
   */
  MemberChanges(Console console, AskedGroup group, long endNanos) {
    this.console = console;
    this.group = group;
    this.endNanos = endNanos;
  }

  int add(String id, boolean learner) throws InterruptedException {
    return until(
        node -> node.add(id, !learner),
        done -> id + (learner ? hasJoined(done, id) ? " learns" : " will learn" : " votes"),
        id,
        false);
  }

  private static boolean hasJoined(Config answer, String id) {
    return memberIn(answer, id).filter(member -> !text(member, "address").isEmpty()).isPresent();
  }

  int replace(String old, String next, boolean learner) throws InterruptedException {
    if (old.equals(next)) {
      throw new IllegalArgumentException("replace takes two members, not one twice");
    }
    Optional<Config> present = group.members();
    if (present.isPresent() && memberIn(present.get(), old).isEmpty()) {
      console.say("not done: " + old + " is no member; see raft members");
      return RaftTool.REFUSED;
    }
    int added = add(next, learner);
    return added == 0 ? remove(old) : added;
  }

  int remove(String id) throws InterruptedException {
    return until(node -> node.remove(id), done -> id + " is no member any more", "", true);
  }

  int transfer(String id) throws InterruptedException {
    return until(node -> node.transfer(id), done -> text(done, "leader.id") + " leads", "", false);
  }

  /**
   * Asks one node after the other until it is done, or refused for good, or the time is over.
   *
   * @param said of what was answered then
   * @param newcomer whose progress is shown; empty for nobody's
   * @param removes true if who is not there any more may have been removed by an earlier request
   */
  private int until(
      Function<GroupNode, Optional<Reply>> request,
      Function<Config, String> said,
      String newcomer,
      boolean removes)
      throws InterruptedException {
    String why = "";
    boolean begun = false;
    boolean unanswered = false;
    boolean forbidden;
    do {
      forbidden = false;
      for (GroupNode node : group.leaderFirst()) {
        Optional<Reply> answer = request.apply(node);
        if (answer.isEmpty()) {
          unanswered = true;
          continue;
        }
        Reply reply = answer.get();
        forbidden = reply.outcome().equals(FORBIDDEN);
        if (forbidden) { // a leader on another machine; any member here passes it on
          why = reply.detail();
          continue;
        }
        if (reply.isDone() || (begun && removes && reply.outcome().equals("NotFound"))) {
          console.say(said.apply(shown(reply)));
          return 0;
        }
        why =
            reply.outcome().equals(UNKNOWN_MEMBER)
                ? newcomer
                    + " has not asked to join: start it with --join, an application with"
                    + " pekko-raft.node.join = true; if it was a member before, on an empty data"
                    + " directory"
                : reply.detail();
        if (!PASSING.contains(reply.outcome())) {
          return giveUp("not done", why, begun || unanswered);
        }
        begun |= reply.done().equals(Reply.MAY_BE_DONE);
        break;
      }
      if (forbidden) {
        return giveUp("not done", why, begun || unanswered);
      }
      why = why.isEmpty() ? group.noAnswer() : why;
      progress("waiting: " + why + progressOf(newcomer));
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } while (System.nanoTime() - endNanos < 0);
    return giveUp(
        "not done in time",
        why + ". To wait longer, repeat it, or give --wait SECONDS",
        begun || unanswered);
  }

  /**
   * @param mayTakeEffect true if the outcome of one of the attempts is not known
   */
  private int giveUp(String verdict, String why, boolean mayTakeEffect) {
    console.say((mayTakeEffect ? "outcome unknown (see raft members)" : verdict) + ": " + why);
    return RaftTool.REFUSED;
  }

  private void progress(String line) {
    if (!line.equals(told)) {
      told = line;
      console.progress(line);
    }
  }

  private String progressOf(String id) {
    return group
        .members()
        .flatMap(answer -> memberIn(answer, id))
        .filter(member -> member.hasPath("lacks"))
        .map(member -> " (" + id + ": " + AskedGroup.lacks(member) + ")")
        .orElse("");
  }
}
