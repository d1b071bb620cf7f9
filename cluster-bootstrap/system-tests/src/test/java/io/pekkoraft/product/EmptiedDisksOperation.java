package io.pekkoraft.product;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Restarts random members on empty disks, under load. They must not form a new group. If several
 * disks were lost, the operator then recovers or restores the groups.
 */
final class EmptiedDisksOperation implements Operation {

  @Override
  public String name() {
    return "emptied disks";
  }

  @Override
  public double weight() {
    return 4;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.EXPLICIT_FORMING);
  }

  @Override
  public void perform(Run run) throws IOException {
    List<Node> members = run.deployment.members();
    boolean isTotal = run.chance(0.3);
    Node certain = run.any(members);
    List<Node> emptied =
        members.stream().filter(node -> isTotal || node == certain || run.chance(0.6)).toList();
    List<Node> survivors =
        run.deployment.full().stream().filter(node -> !emptied.contains(node)).toList();
    if (emptied.size() == 1) {
      empty(run, emptied);
    } else if (survivors.isEmpty() || run.mix.hasPlacement() || run.chance(0.5)) {
      RestoreOperation.restoreAfter(run, () -> empty(run, emptied));
    } else {
      empty(run, emptied);
      RecoveryOperation.recover(run, withEmptyDisks(run, survivors, emptied), plan -> {});
    }
  }

  /**
   * The operator may not know which disks are empty, and may pass empty and surviving disks to the
   * recovery tool in any order.
   */
  private static List<Node> withEmptyDisks(Run run, List<Node> survivors, List<Node> emptied) {
    List<Node> named = new ArrayList<>(survivors);
    for (Node node : emptied) {
      if (node.kind == Node.Kind.FULL && run.chance(0.7)) {
        named.add(run.random.nextInt(named.size() + 1), node);
        run.story.reached(Situation.RECOVERED_BESIDE_EMPTY_DISKS);
      }
    }
    return named;
  }

  private static void empty(Run run, List<Node> emptied) {
    Map<Group, Long> epochs = new EnumMap<>(Group.class);
    forEachEpoch(run, epochs::put);
    run.story.tell(emptied + " start on empty disks");
    emptied.forEach(node -> run.deployment.wipe(node, false));
    emptied.forEach(run.deployment::start);
    for (int checks = run.random.nextInt(15, 30); checks > 0; checks--) {
      run.elapse(200);
      forEachEpoch(
          run,
          (group, epoch) ->
              run.require(
                  epoch.equals(epochs.get(group)),
                  Invariant.ONLY_OPERATORS_FORM,
                  () -> group.id + " was formed again" + Membership.describe(run)));
    }
  }

  /** Calls the action with the epoch of each member that belongs to a formed group. */
  private static void forEachEpoch(Run run, BiConsumer<Group, Long> action) {
    for (Node node : run.deployment.members()) {
      for (Group group : run.mix.groupsAndPartitions()) {
        long epoch = node.process().hosts(group) ? node.process().member(group).epoch() : 0;
        if (epoch != 0) {
          action.accept(group, epoch);
        }
      }
    }
  }
}
