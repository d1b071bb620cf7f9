package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that change the members or the leader. Each retries while the group is not ready.
 */
public final class MemberChanges {
  private static final String LEARNER =
      "Let the member receive the log without voting, until it is added again without this option."
          + " It need not have joined yet.";

  private MemberChanges() {}

  abstract static class ChangeCommand extends GroupCommand {
    @Override
    protected boolean printsProgress() {
      return true;
    }
  }

  /** {@code raft add}. */
  @Command(
      name = "add",
      description = {
        "Make a node a voter, or a learner.",
        "Start the node so that it joins. This command waits until it has caught up and votes."
      },
      footer = {"  raft add d", "  raft add d --learner"})
  public static final class Add extends ChangeCommand {
    @Parameters(paramLabel = "ID", description = "The new member.")
    String id = "";

    @Option(names = "--learner", description = LEARNER)
    boolean learner;

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).add(id, learner);
    }
  }

  /** {@code raft remove}. */
  @Command(
      name = "remove",
      description = "Remove a member from the group.",
      footer = "  raft remove d")
  public static final class Remove extends ChangeCommand {
    @Parameters(paramLabel = "ID", description = "The member.")
    String id = "";

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).remove(id);
    }
  }

  /** {@code raft replace}. */
  @Command(
      name = "replace",
      description = "Wait until a new member votes, then remove an old one.",
      footer = "  raft replace a e")
  public static final class Replace extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "OLD", description = "The member to remove.")
    String old = "";

    @Parameters(index = "1", paramLabel = "NEW", description = "The member to add.")
    String next = "";

    @Option(names = "--learner", description = LEARNER)
    boolean learner;

    @Override
    int run(Console console, Group group) {
      if (old.equals(next)) {
        throw new IllegalArgumentException("replace takes two members, not one twice");
      }
      if (group.survey().members().filter(present -> present.member(old).isEmpty()).isPresent()) {
        throw RequestFailedException.refused("NotFound", old + " is no member; see raft members");
      }
      Change change = new Change(console, group, Deadline.in(wait));
      int added = change.add(next, learner);
      return added == DONE ? change.remove(old) : added;
    }
  }

  /** {@code raft transfer}. */
  @Command(
      name = "transfer",
      description = "Hand the leadership to another member.",
      footer = {"  raft transfer", "  raft transfer b"})
  public static final class Transfer extends ChangeCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "ID",
        description =
            "The new leader. It is no error if it leads already. Default: the member that is best"
                + " prepared.")
    String id = "";

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).transfer(id);
    }
  }
}
