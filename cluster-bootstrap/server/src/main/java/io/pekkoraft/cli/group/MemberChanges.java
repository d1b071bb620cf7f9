package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.StorageNodes;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.observe.GroupNames;
import java.util.Map;
import java.util.Optional;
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

  /** Returns the groups that may have this member, and fails if there are none. */
  private static Map<String, Group> groupsOf(String id, Map<String, Group> groups) {
    Map<String, Group> found = ProcessGroups.mayHave(id, groups);
    if (found.isEmpty()) {
      throw Change.noMember(id, groups.keySet());
    }
    return found;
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
        "Start the node so that it joins. This command waits until it has caught up and votes.",
        "With --member, this covers all groups of that process, and undoes a retirement."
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

    @Override
    int runWithSeveral(Console console, ProcessGroups process) {
      Deadline deadline = Deadline.in(wait);
      Optional<String> only = process.only();
      if (only.isEmpty() || learner) {
        return add(console, process, process.meantForAll(), deadline);
      }
      // A node may start the coordination group only at its first singleton, and scripts for an
      // application with one group do not wait for that.
      return new Change(console, Map.of(only.get(), process.one(only.get())), deadline)
          .promoteThen(id, () -> add(console, process, Set.of(), deadline));
    }

    /**
     * @param awaited the groups that count even if the node has not joined them yet
     */
    private int add(
        Console console, ProcessGroups process, Set<String> awaited, Deadline deadline) {
      Map<String, Group> groups = process.unplaced();
      Set<String> others = notJoined(process, awaited);
      if (!others.isEmpty() && others.size() < groups.size()) {
        groups.keySet().removeAll(others);
        console.note(
            "left out, because %s has not joined them: %s".formatted(id, GroupNames.brief(others)));
      }
      if (!learner) {
        process.storageNodes().ifPresent(storage -> storage.reinstate(id, deadline));
      }
      return new Change(console, groups, deadline).add(id, learner);
    }

    private Set<String> notJoined(ProcessGroups process, Set<String> awaited) {
      Map<String, Group> groups = process.unplaced();
      groups.keySet().removeAll(awaited);
      process.only().ifPresent(groups::remove);
      groups.keySet().removeAll(ProcessGroups.mayHave(id, groups).keySet());
      return groups.keySet();
    }
  }

  /** {@code raft remove}. */
  @Command(
      name = "remove",
      description = {
        "Remove a member from the group.",
        "With --member, it is removed from all groups of that process. Its placed partitions first"
            + " move to other nodes."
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
      Deadline deadline = Deadline.in(wait);
      groups.storageNodes().ifPresent(storage -> storage.vacate(id, deadline, console::progress));
      return new Change(console, groups.toLeave(id), deadline).remove(id);
    }
  }

  /** {@code raft replace}. */
  @Command(
      name = "replace",
      description = {
        "Wait until a new member votes, then remove an old one.",
        "With --member, this covers all groups of that process that have the old member, and moves"
            + " its placed partitions."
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
      return replace(console, Map.of(Change.UNNAMED, group), Optional.empty());
    }

    @Override
    int runWithSeveral(Console console, ProcessGroups groups) {
      return replace(console, groups.toLeave(old), groups.storageNodes());
    }

    /** The old member stays in all groups until the new one is in all of them. */
    private int replace(
        Console console, Map<String, Group> groups, Optional<StorageNodes> storage) {
      if (old.equals(next)) {
        throw new IllegalArgumentException("replace takes two members, not one twice");
      }
      Map<String, Group> concerned = groupsOf(old, groups);
      Deadline deadline = Deadline.in(wait);
      Change change = new Change(console, concerned, deadline);
      if (change.add(next, learner) != DONE) {
        return NOT_DONE;
      }
      if (storage.isPresent()) {
        if (!learner) {
          storage.get().reinstate(next, deadline);
          storage.get().awaitSuccessor(old, next, deadline);
        }
        storage.get().vacate(old, deadline, console::progress);
      }
      return change.remove(old);
    }
  }

  /** {@code raft transfer}. */
  @Command(
      name = "transfer",
      description = {
        "Hand the leadership to another member.",
        "With --member, this covers all groups of that process that have the new leader."
      },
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

    @Override
    int runWithSeveral(Console console, ProcessGroups process) {
      Map<String, Group> groups = id.isEmpty() ? process.all() : groupsOf(id, process.all());
      return new Change(console, groups, Deadline.in(wait)).transfer(id);
    }
  }
}
