package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.GroupNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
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

  /** Returns the groups that have this member, or do not say who their members are. */
  private static Map<String, Group> mayHave(String id, Map<String, Group> groups) {
    Map<String, Group> found = new LinkedHashMap<>(groups);
    ProcessGroups.inEach(groups, (name, group) -> group.survey().members())
        .forEach(
            (name, members) -> {
              if (members.filter(present -> present.member(id).isEmpty()).isPresent()) {
                found.remove(name);
              }
            });
    return found;
  }

  /**
   * Returns the groups to take a node out of. Only the placement changes the members of placed
   * partitions, so the node must have left them all.
   */
  private static Map<String, Group> groupsToLeave(String id, ProcessGroups groups) {
    Map<String, Group> placed = groups.placed();
    Set<String> stored = mayHave(id, placed).keySet();
    if (!stored.isEmpty()) {
      throw RequestFailedException.refused(
          "Refused",
          ("%s still stores the partitions [%s], or their members do not answer, so no group was"
                  + " changed. Call RaftJournal.retire, wait until the placement is settled, and"
                  + " then repeat this")
              .formatted(id, GroupNames.brief(stored)));
    }
    Map<String, Group> others = new LinkedHashMap<>(groups.all());
    others.keySet().removeAll(placed.keySet());
    return others;
  }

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

    /** Only the application knows which of its groups the node is meant for. */
    @Override
    int runWithSeveral(Console console, ProcessGroups groups) {
      Group chosen = groups.one("");
      if (!groups.coordination().isEmpty()) {
        console.note(
            "The group %s is left as it is. To change it too, repeat this with --group %<s."
                .formatted(groups.coordination()));
      }
      return run(console, chosen);
    }
  }

  /** {@code raft remove}. */
  @Command(
      name = "remove",
      description = {
        "Remove a member from the group.",
        "With --member, it is removed from all groups of that process."
      },
      footer = {"  raft remove d", "  raft remove d --member 10.0.0.1:2551"})
  public static final class Remove extends ChangeCommand {
    @Parameters(paramLabel = "ID", description = "The member.")
    String id = "";

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).remove(id);
    }

    @Override
    int runWithSeveral(Console console, ProcessGroups groups) {
      return new Change(console, groupsToLeave(id, groups), Deadline.in(wait)).remove(id);
    }
  }

  /** {@code raft replace}. */
  @Command(
      name = "replace",
      description = {
        "Wait until a new member votes, then remove an old one.",
        "With --member, this covers all groups of that process that have the old member."
      },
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
      return replace(console, Map.of(Change.UNNAMED, group));
    }

    @Override
    int runWithSeveral(Console console, ProcessGroups groups) {
      return replace(console, groupsToLeave(old, groups));
    }

    /** The old member stays in all groups until the new one is in all of them. */
    private int replace(Console console, Map<String, Group> groups) {
      if (old.equals(next)) {
        throw new IllegalArgumentException("replace takes two members, not one twice");
      }
      Map<String, Group> concerned = mayHave(old, groups);
      if (concerned.isEmpty()) {
        throw Change.noMember(old, groups.keySet());
      }
      Change change = new Change(console, concerned, Deadline.in(wait));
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
