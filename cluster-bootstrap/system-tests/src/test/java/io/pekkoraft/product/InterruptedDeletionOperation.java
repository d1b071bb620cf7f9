package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Forms and deletes an extra group, and cuts one node's power during the deletion. Then either the
 * other groups are recovered from that node's disk, or the node restarts and forms a group whose
 * name differs from the deleted one only in case. Such names collide on case-insensitive disks.
 */
final class InterruptedDeletionOperation implements Operation {
  private static final String NAME = "scratch";
  static final String SIMILAR = "Scratch";
  private static final int MOST_DISK_CALLS = 30;
  private static final int ATTEMPTS = 100;

  @Override
  public String name() {
    return "interrupted deletion";
  }

  @Override
  public double weight() {
    return 5;
  }

  @Override
  public void perform(Run run) throws IOException {
    if (run.deployment.hasMoved()) {
      new GroupRestartOperation().perform(run);
      return;
    }
    run.deployment.configureFormation().forEach(run.deployment::restart);
    run.service.await();
    List<Node> members = run.deployment.members();
    Node victim = run.any(run.deployment.full());
    members.forEach(node -> start(node, NAME));
    run.deployment.formIfExplicit();
    writeFirstCommand(run, victim, NAME);
    victim.process().ask(() -> member(victim, NAME).snapshot(GroupControl.TIMEOUT));
    members.forEach(
        node -> node.process().ask(() -> member(node, NAME).stop(GroupControl.TIMEOUT)));
    members.stream()
        .filter(node -> node != victim)
        .forEach(node -> GroupControl.delete(run, node, NAME));

    String mark = losePowerDuringDeletion(run, victim);
    run.story.tell(
        victim + " loses power during its deletion, and has: " + mark.replace('\n', ';'));
    // If there is a spare storage node, the victim's disk may lack some journal partitions, so a
    // recovery from that disk alone is not tried.
    if (run.chance(0.5) && !run.mix.hasSpareStorageNode()) {
      recover(run, victim, mark);
    } else {
      startSimilarName(run, victim, mark);
    }
  }

  private static RaftMember member(Node node, String group) {
    return PekkoRaft.get(node.process().system).group(group).orElseThrow();
  }

  private static void start(Node node, String group) {
    node.machine.run(() -> PekkoRaft.get(node.process().system).start(group, new Counter()));
  }

  /**
   * Writes a command, and checks that it is the group's first. Retries are safe, because a {@link
   * Counter} counts a repeated command only once.
   */
  private static void writeFirstCommand(Run run, Node node, String group) {
    byte[] command = {(byte) group.charAt(0)};
    Outcome outcome = null;
    for (int i = 0; i < ATTEMPTS; i++) {
      outcome =
          node.process().ask(() -> member(node, group).propose(command, Duration.ofSeconds(1)));
      if (outcome instanceof Outcome.Committed committed) {
        run.require(
            ByteBuffer.wrap(committed.result()).getLong() == 1,
            Invariant.DELETED_STAYS_DELETED,
            () -> group + " has commands of another group");
        return;
      }
      run.elapse(200);
    }
    run.fail(Invariant.SERVICE_RETURNS, group + " confirms no write at " + node + ": " + outcome);
  }

  /** Returns the content of the deletion marker on disk, or an empty string if there is none. */
  private static String losePowerDuringDeletion(Run run, Node victim) throws IOException {
    run.service.disturb();
    AppProcess process = victim.process();
    CompletableFuture<?> deletion = process.begin(() -> GroupControl.beginDelete(process, NAME));
    run.require(
        isRefused(victim, SIMILAR),
        Invariant.DELETED_STAYS_DELETED,
        () -> victim + " has started " + SIMILAR + " while it deletes " + NAME);
    victim.machine.disk().losePowerAfter(run.random.nextInt(1, MOST_DISK_CALLS));
    run.await(30_000, () -> deletion.isDone() || !victim.machine.isRunning());
    victim.machine.losePower();
    victim.machine.disk().heal();
    String file = "DELETED-" + NAME + ".txt";
    try (Storage files = victim.machine.disk().durable("/data")) {
      return files.list().contains(file) ? DurableText.read(files, file) : "";
    }
  }

  private static boolean isRefused(Node node, String group) {
    try {
      start(node, group);
      return false;
    } catch (IllegalStateException beingDeleted) {
      return true;
    }
  }

  private static void recover(Run run, Node victim, String mark) throws IOException {
    Era lost = run.history.era();
    RecoveryOperation.recover(
        run,
        List.of(victim),
        plan ->
            run.require(
                mark.isEmpty() == plan.toString().contains("'" + NAME + "'"),
                Invariant.DELETED_STAYS_DELETED,
                () ->
                    "the plan and the disk disagree on whether " + NAME + " is deleted: " + plan));
    run.require(
        run.history.era() != lost,
        Invariant.SERVICE_RETURNS,
        () -> "recover is refused, though only one member is left");
    if (mark.contains("log =")) {
      run.story.reached(Situation.RECOVERED_BESIDE_UNFINISHED_DELETION);
    }
  }

  private static void startSimilarName(Run run, Node victim, String mark) throws IOException {
    victim.machine.hang("pekko-raft.state-machine-dispatcher"::equals); // delays the cleanup
    run.deployment.start(victim);
    start(victim, SIMILAR);
    if (mark.contains("files =")) {
      run.story.reached(Situation.STARTED_BESIDE_UNFINISHED_DELETION);
      try (Storage files = victim.machine.disk().durable("/data/group-" + NAME)) {
        List<String> left = files.list();
        run.require(
            left.isEmpty(),
            Invariant.DELETED_STAYS_DELETED,
            () ->
                victim
                    + " has started "
                    + SIMILAR
                    + ", and has yet to remove "
                    + left
                    + " of "
                    + NAME);
      }
    }
    victim.machine.hangNoMore();
    run.deployment.members().stream()
        .filter(node -> node != victim)
        .forEach(node -> start(node, SIMILAR));
    run.deployment.formIfExplicit();
    writeFirstCommand(run, victim, SIMILAR);
  }
}
