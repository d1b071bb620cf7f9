package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.ApplicationGroups;
import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Membership;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.StorageNodes;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.observe.GroupNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that change the members or the leader. Each command retries while the group is not
 * ready for the change.
 */
public final class MemberChanges {
  private static final String LEARNER =
      "Let the member receive the log without voting, until it is added again without this option."
          + " The node need not have joined the group yet. This option is refused if the journal"
          + " places its partitions automatically.";

  private MemberChanges() {}

  /** Returns the groups to which this member may belong, and fails if there are none. */
  private static Map<String, Group> groupsOf(String id, Map<String, Group> groups) {
    Map<String, Group> found = ProcessGroups.mayHave(id, groups);
    if (found.isEmpty()) {
      throw Change.noMember(id, groups.keySet());
    }
    return found;
  }

  /**
   * Hides the group's name from the output if the process runs only one group and the change
   * affects only one group.
   */
  private static Map<String, Group> forOutput(Map<String, Group> groups, ProcessGroups process) {
    return groups.size() > 1 || process.areSeveral()
        ? groups
        : Map.of(Change.UNNAMED, groups.values().iterator().next());
  }

  private static Map<String, Group> toLeave(
      String id, ApplicationGroups application, Console console) {
    if (!application.silent().isEmpty()) {
      console.note(
          "no process answers at [%s], so groups that run only there are left out"
              .formatted(GroupNames.brief(application.silent())));
    }
    if (!application.idle().isEmpty()) {
      console.note(
          ("no reachable process runs [%s], so %s stays in these groups if it is a member."
                  + " Start these groups and repeat the command before you delete the node's data")
              .formatted(GroupNames.brief(application.idle()), id));
    }
    return forOutput(application.toLeave(id), application.asked());
  }

  /**
   * Rejects {@code --learner} if the journal places its partitions automatically. Automatic
   * placement makes every node a voter unless the node's own settings forbid it.
   */
  private static void requireCanLearn(String id, ApplicationGroups application) {
    if (application.hasPlacement()) {
      throw RequestFailedException.refused(
          Cause.IMPOSSIBLE.word(),
          "the journal's partitions are placed automatically, so --learner cannot keep "
              + id
              + " from voting in them. If the node is a member, run raft remove first. Then let"
              + " it join with pekko-raft.node.learner = true and an empty data directory."
              + " To change only one of the other groups, give --group NAME");
    }
  }

  /** {@code raft add}. */
  @Command(
      name = "add",
      description = {
        "Make a node a voter, or a learner.",
        "First start the node with pekko-raft.node.join = true. This command waits until the node"
            + " has caught up and votes.",
        "With --member, this covers all groups of that process, and lets a retired node store"
            + " journal partitions again."
      },
      footer = {"  raft add d", "  raft add d --learner"})
  public static final class Add extends GroupCommand {
    @Parameters(paramLabel = "ID", description = "The new member.")
    String id = "";

    @Option(names = "--learner", description = LEARNER)
    boolean learner;

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).add(id, learner);
    }

    @Override
    int runWithAll(Console console, ProcessGroups process) {
      ApplicationGroups application = process.ofApplication();
      if (!process.areSeveral() && !application.hasPlacement()) {
        return run(console, process.one(""));
      }
      Deadline deadline = Deadline.in(wait);
      if (learner) {
        requireCanLearn(id, application);
        return add(console, application, process.meantForAll(), deadline);
      }
      // If the application has only one group besides the coordination group, the new node has to
      // join only that group, because the node might not start the coordination group until its
      // first singleton starts.
      Set<String> required = process.only().map(Set::of).orElseGet(process::meantForAll);
      Map<String, Group> first = concerned(application, required);
      return new Change(console, first, deadline)
          .promoteThen(
              id,
              () -> {
                // The node is a voter now, so its address is known and it can be asked which groups
                // it runs.
                Set<String> awaited = new HashSet<>(required);
                ProcessGroups.runBy(id, first.values().iterator().next())
                    .ifPresentOrElse(awaited::addAll, () -> awaited.addAll(process.meantForAll()));
                application.storageNodes().ifPresent(storage -> storage.reinstate(id, deadline));
                return add(console, application, awaited, deadline);
              });
    }

    private int add(
        Console console, ApplicationGroups application, Set<String> awaited, Deadline deadline) {
      Map<String, Group> groups = concerned(application, awaited);
      Set<String> others = application.toJoin().keySet();
      others.removeAll(groups.keySet());
      if (!others.isEmpty()) {
        console.note(
            "left out, because %s has not joined them: %s".formatted(id, GroupNames.brief(others)));
      }
      return new Change(console, groups, deadline).add(id, learner);
    }

    /**
     * Returns the groups to change: those in {@code awaited}, and those that the node has joined.
     * If there are none, returns all groups.
     */
    private Map<String, Group> concerned(ApplicationGroups application, Set<String> awaited) {
      Map<String, Group> groups = application.toJoin();
      Map<String, Group> others = new LinkedHashMap<>(groups);
      others.keySet().removeAll(awaited);
      others.keySet().removeAll(ProcessGroups.mayHave(id, others).keySet());
      if (others.size() < groups.size()) {
        groups.keySet().removeAll(others.keySet());
      }
      return groups;
    }
  }

  /** {@code raft remove}. */
  @Command(
      name = "remove",
      description = {
        "Remove a member from the group.",
        "With --member, the member is removed from the groups of all processes. If the journal"
            + " places its partitions automatically, the member's partitions first move to other"
            + " nodes."
      },
      footer = {"  raft remove d", "  raft remove d --member 10.0.0.1:2551"})
  public static final class Remove extends GroupCommand {
    @Parameters(paramLabel = "ID", description = "The member.")
    String id = "";

    @Override
    int run(Console console, Group group) {
      return new Change(console, group, Deadline.in(wait)).remove(id);
    }

    @Override
    int runWithAll(Console console, ProcessGroups process) {
      ApplicationGroups application = process.ofApplication();
      Deadline deadline = Deadline.in(wait);
      Optional<StorageNodes> storage = application.storageNodes();
      if (storage.isPresent()) {
        storage.get().vacate(id, deadline, console::progress);
        application =
            process
                .ofApplication(); // Ask again, because moving the partitions may have taken hours.
      }
      return new Change(console, toLeave(id, application, console), deadline).remove(id);
    }
  }

  /** {@code raft replace}. */
  @Command(
      name = "replace",
      description = {
        "Wait until a new member votes, then remove an old one.",
        "With --member, this covers every group that contains the old member, in any process."
            + " Automatically placed journal partitions move to other nodes."
      },
      footer = "  raft replace a e")
  public static final class Replace extends GroupCommand {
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
    int runWithAll(Console console, ProcessGroups process) {
      ApplicationGroups application = process.ofApplication();
      if (learner) {
        requireCanLearn(next, application);
      }
      return replace(console, toLeave(old, application, console), application.storageNodes());
    }

    /** The old member stays in all groups until the new member has been added to all of them. */
    private int replace(
        Console console, Map<String, Group> groups, Optional<StorageNodes> storage) {
      if (old.equals(next)) {
        throw new IllegalArgumentException("replace needs two different members");
      }
      Map<String, Group> concerned = groupsOf(old, groups);
      Deadline deadline = Deadline.in(wait);
      Change change = new Change(console, concerned, deadline);
      if (change.add(next, learner) != DONE) {
        return NOT_DONE;
      }
      if (storage.isPresent()) {
        storage.get().reinstate(next, deadline);
        storage.get().awaitSuccessor(old, next, deadline);
        storage.get().vacate(old, deadline, console::progress);
      }
      warnOfFewerVoters(console, concerned);
      return change.remove(old);
    }

    /**
     * Warns if an even number of voters remains, which suggests that the user named an existing
     * member as NEW by mistake. The command cannot detect that mistake by checking whether NEW
     * already votes, because a new node may have joined and become a voter by itself.
     */
    private void warnOfFewerVoters(Console console, Map<String, Group> groups) {
      ProcessGroups.inEach(groups, (name, group) -> remainingVoters(group)).values().stream()
          .filter(voters -> !voters.isEmpty() && voters.size() % 2 == 0)
          .findFirst()
          .ifPresent(voters ->
              console.note(
                  "warning: %d voters remain, %s, of which %d may fail. If you meant a node other than %s, add it with raft add"
                      .formatted(voters.size(), voters, (voters.size() - 1) / 2, next)));
    }

    private List<String> remainingVoters(Group group) {
      return group.survey().members().stream()
          .flatMap(members -> members.members().stream())
          .filter(member -> member.part() != Membership.Part.LEARNS && !member.id().equals(old))
          .map(Membership.Entry::id)
          .toList();
    }
  }

  /** {@code raft transfer}. */
  @Command(
      name = "transfer",
      description = {
        "Hand the leadership to another member.",
        "With --member, this covers all of the given process's groups in which the new leader is a"
            + " member."
      },
      footer = {"  raft transfer", "  raft transfer b"})
  public static final class Transfer extends GroupCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "ID",
        description =
            "The new leader. It is not an error if that member already leads. Default: the member"
                + " that is most up to date.")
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
