package io.pekkoraft.product;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.product.JournalHistory.Origin;
import io.pekkoraft.product.JournalHistory.Written;
import io.pekkoraft.product.StateHistory.Revision;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The operator recovers, restores or empties one partition of the journal with {@code --group}. All
 * other groups must keep their data, and the partition's old replicas must switch to the repaired
 * group.
 */
final class RepairOperation implements Operation {

  @Override
  public String name() {
    return "repair of a partition";
  }

  @Override
  public double weight() {
    return 2;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.JOURNAL);
  }

  @Override
  public void perform(Run run) throws IOException {
    Group partition = run.any(run.mix.partitions());
    Node first = run.any(run.deployment.full());
    run.story.tell(partition.id + " is to be repaired at " + first);
    long replaced = holder(run, partition, first).process().member(partition).epoch();
    switch (run.random.nextInt(3)) {
      case 0 -> recover(run, partition, first);
      case 1 -> restore(run, partition, first);
      default -> empty(run, partition, first);
    }
    startAll(run, partition, first, replaced);
  }

  /** Returns the given node if it hosts the partition, and otherwise a random node that does. */
  private static Node holder(Run run, Group partition, Node node) {
    return node.process().hosts(partition)
        ? node
        : run.any(
            run.deployment.full().stream().filter(one -> one.process().hosts(partition)).toList());
  }

  private static void recover(Run run, Group partition, Node first) throws IOException {
    Node holder = holder(run, partition, first);
    run.service.disturb();
    Runnable heal = NetworkFaults.isolate(run, holder);
    run.elapse(run.random.nextInt(1_500));
    run.deployment.stopAllMembers();
    heal.run();
    Path own = run.files.export(first);
    List<Path> copies = holder == first ? List.of(own) : List.of(own, run.files.export(holder));
    run.story.tell("recover it from " + holder);
    try (LostMajority lost =
        LostMajority.of(copies, Set.of(partition.id), false, RecoveryOperation.NOWHERE)) {
      lost.recoverInPlace(run.random::nextLong, run.timeOfDay());
    }
    run.files.install(own, first);
    run.story.reached(Situation.PARTITION_RECOVERED);
    if (run.mix.has(Mix.Feature.PARTITIONS)) {
      run.journal.setPartitionsBack();
    }
    beginEra(run, partition, run.journal.onAllDisks(), List.of(), Origin.RECENT_PARTS);
  }

  private static void restore(Run run, Group partition, Node first) throws IOException {
    Map<String, Written> events = run.journal.stored();
    List<Revision> states = run.states.newest();
    Path set = ManualBackupSet.fetch(run).orElse(null);
    if (set == null) {
      empty(run, partition, first);
      return;
    }
    run.elapse(run.random.nextInt(1_500));
    run.deployment.stopAllMembers();
    Path own = run.files.export(first);
    run.story.tell("restore it");
    BackedUpGroups.of(List.of(set), Set.of(partition.id), run.story::tell)
        .restore(first.id, "", own, true, run.random::nextLong, run.timeOfDay());
    run.files.install(own, first);
    run.story.reached(Situation.PARTITION_RESTORED);
    beginEra(run, partition, events, states, Origin.RECENT_PARTS);
  }

  private static void empty(Run run, Group partition, Node first) throws IOException {
    run.deployment.stopAllMembers();
    Path own = run.files.export(first);
    RecoveryOperation.giveUp(run, List.of(partition), own);
    run.files.install(own, first);
    beginEra(run, partition, Map.of(), List.of(), Origin.UNKNOWN);
  }

  /**
   * Records what must survive the repair. The repaired partition must keep the given events and
   * states, and the other partitions must keep everything.
   */
  private static void beginEra(
      Run run, Group partition, Map<String, Written> events, List<Revision> states, Origin origin) {
    Map<String, Written> keptEvents = run.journal.inPartitions(events, partition::equals);
    keptEvents.putAll(run.journal.inPartitions(run.journal.stored(), other -> other != partition));
    run.journal.beginEra(keptEvents, origin);
    List<Revision> keptStates = new ArrayList<>(run.states.newest());
    keptStates.removeIf(state -> run.mix.partitionOf(state.id()) == partition);
    states.stream()
        .filter(state -> run.mix.partitionOf(state.id()) == partition)
        .forEach(keptStates::add);
    run.states.beginEra(keptStates);
  }

  /**
   * Starts all members, but holds back all requests until the old replicas have learned of the
   * repair. Until then, they could still confirm writes.
   */
  private static void startAll(Run run, Group partition, Node first, long replaced) {
    List<Node> members = run.deployment.members();
    List<Node> others = members.stream().filter(node -> node != first).toList();
    List<Runnable> heals =
        run.deployment.select(node -> node.kind == Node.Kind.CLIENT).stream()
            .map(client -> NetworkFaults.cut(run, client, others))
            .toList();
    members.forEach(run.deployment::startWithoutWorkloads);
    for (int waits = 0; !haveLeft(members, partition, replaced); waits++) {
      if (waits == 125) {
        run.fail(
            Invariant.MEMBERS_RETURN,
            "an old copy of "
                + partition.id
                + " stays"
                + Membership.describe(run)
                + PlacementWorkload.describe(run));
      }
      run.elapse(200);
    }
    run.story.tell("the old copies have left the replaced group");
    heals.forEach(Runnable::run);
    members.forEach(run.deployment::startWorkloads);
  }

  private static boolean haveLeft(List<Node> members, Group partition, long replaced) {
    return members.stream()
        .map(Node::process)
        .filter(process -> process.hosts(partition))
        .map(process -> process.member(partition).epoch())
        .allMatch(epoch -> epoch != 0 && epoch != replaced);
  }
}
