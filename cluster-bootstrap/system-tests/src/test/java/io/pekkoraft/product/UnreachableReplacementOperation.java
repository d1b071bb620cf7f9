package io.pekkoraft.product;

import io.pekkoraft.log.GroupIdentity;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Restarts a member on an empty disk while it is isolated. If the node lists only itself, it forms
 * a second group, which it must abandon once it reaches the original group. The node gets no
 * requests until then, because the manual warns that such writes are lost.
 */
final class UnreachableReplacementOperation implements Operation {
  private static final int LIMIT_MILLIS = 25_000;

  @Override
  public String name() {
    return "unreachable replacement";
  }

  /**
   * Excludes the runs in which the second group could write to the directory of the scheduled
   * backups before the original group does.
   */
  @Override
  public boolean fits(Mix mix) {
    return mix.founders != Mix.Founders.GROWN_FROM_ONE
        || mix.has(Mix.Feature.EXPLICIT_FORMING)
        || !mix.has(Mix.Feature.SCHEDULED_BACKUPS);
  }

  @Override
  public void perform(Run run) {
    SplittableRandom random = run.mix.stream(name() + run.now());
    List<Node> members = run.deployment.members();
    Node founder = members.get(0);
    boolean takesFounder = founder.listed.size() == 1 && random.nextInt(4) > 0;
    Node node = takesFounder ? founder : members.get(random.nextInt(members.size()));
    List<GroupIdentity> established = groupsOf(run, node);
    run.story.tell(node + " starts on an empty disk and is cut off, listing " + node.listed);
    run.deployment.wipe(node, false);
    node.isAway = true;
    Runnable healMembers = NetworkFaults.cut(run, node, members);
    Runnable healClients =
        NetworkFaults.cut(run, node, run.deployment.select(one -> one.kind == Node.Kind.CLIENT));
    run.deployment.startWithoutWorkloads(node);
    run.elapse(random.nextInt(500, 5_000));
    if (node.process().member(Group.LEDGER).leadership() != null) {
      run.story.tell(node + " leads a second group");
      run.story.reached(Situation.SECOND_GROUP_FORMED);
      node.store.isForeign = run.mix.has(Mix.Feature.DURABLE_STATE);
    }
    // Such a founder can still form partitions in the first moment after the cut has healed.
    boolean formsAlone = node.listed.size() == 1 && !run.mix.has(Mix.Feature.EXPLICIT_FORMING);
    node.hasSecondPartitions =
        run.mix.hasPlacement()
            && (formsAlone || run.mix.partitions().stream().anyMatch(node.process()::hosts));
    healMembers.run();
    for (int waited = 0; !groupsOf(run, node).equals(established); waited += 200) {
      if (waited > LIMIT_MILLIS) {
        run.fail(Invariant.ONE_GROUP, node + " has not returned" + Membership.describe(run));
      }
      run.elapse(200);
    }
    healClients.run();
    node.isAway = false;
    run.deployment.startWorkloads(node);
  }

  private static List<GroupIdentity> groupsOf(Run run, Node node) {
    return run.mix.groups.stream().map(group -> node.process().status(group).group()).toList();
  }
}
