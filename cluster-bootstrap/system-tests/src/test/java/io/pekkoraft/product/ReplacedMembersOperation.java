package io.pekkoraft.product;

import java.io.IOException;
import java.util.List;

/**
 * Recovers the groups from one member, and later stops that member. The other members, which the
 * recovery has replaced, then restart on their old data. They are still a majority of the old
 * groups. A remote client runs throughout, and must not return to the old groups.
 */
final class ReplacedMembersOperation implements Operation {
  @Override
  public String name() {
    return "return of the replaced members";
  }

  @Override
  public double weight() {
    return 3;
  }

  /**
   * The one survivor must have all partitions, which rules out a spare storage node. Downing is
   * ruled out because it would restart the client.
   */
  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.REMOTE_CLIENT)
        && !mix.hasSpareStorageNode()
        && !mix.workloads.contains(DowningWorkload.KIND);
  }

  @Override
  public void perform(Run run) throws IOException {
    Node first = run.any(run.deployment.full());
    Node client = run.deployment.select(node -> node.kind == Node.Kind.CLIENT).get(0);
    if (!client.listed.contains(first)) {
      run.elapse(2_500); // The client must learn of the survivor, and polls the members every 2 s.
    }
    if (!RecoveryOperation.recoverOffline(run, List.of(first), plan -> {})) {
      return;
    }
    List<Node> replaced = run.deployment.members().stream().filter(one -> one != first).toList();
    replaced.forEach(node -> node.isAway = true);
    first.era = run.history.era();
    run.deployment.start(first);
    run.service.awaitAt(client);
    run.idle.awaitServiceAt(client);

    run.deployment.kill(first);
    run.story.tell(first + " is killed, and " + replaced + " come back with their old data");
    run.elapse(1_000);
    long alone = run.now();
    replaced.forEach(run.deployment::startWithoutWorkloads);
    run.elapse(run.random.nextInt(3_000, 12_000));
    if (replaced.stream()
        .anyMatch(one -> one.process().member(Group.LEDGER).leadership() != null)) {
      run.story.reached(Situation.REPLACED_MEMBERS_LED);
    }
    List<String> served = client.process().servedSince(alone);
    run.require(served.isEmpty(), Invariant.NEVER_BACK, () -> client + " was served " + served);

    replaced.forEach(run.deployment::kill);
    run.deployment.start(first);
    replaced.forEach(node -> run.deployment.rejoin(node, first));
  }
}
