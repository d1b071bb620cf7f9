package io.pekkoraft.product;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Starts the groups after a recovery or restore: one member starts alone, and the others join it.
 */
final class NewGroup {

  private NewGroup() {}

  /**
   * @param stray a node that is first started with its old data directory, or null. That start must
   *     not disrupt the new group.
   */
  static void begin(Run run, Node first, @Nullable Node stray) {
    first.era = run.history.era();
    run.deployment.start(first);
    run.elapse(run.random.nextInt(1_000));
    boolean isNeeded = stray != null && stray.kind == Node.Kind.FULL && needsAllFull(run);
    Node late = isNeeded ? null : stray;
    for (Node node : run.deployment.members()) {
      if (node != first && node != late) {
        run.deployment.rejoin(node, first);
      }
    }
    if (late != null) {
      late.isAway = true;
      run.service.await();
      switchOn(run, late, first);
      run.service.await();
      run.deployment.rejoin(late, first);
    }
  }

  /** A witness can vote only in a group with at least two full members. */
  private static boolean needsAllFull(Run run) {
    return run.mix.founders == Mix.Founders.TWO_AND_A_WITNESS && run.deployment.full().size() == 2;
  }

  private static boolean hasStartedLedger(Node node) {
    try (Storage files = node.machine.disk().durable("/data/group-" + Group.LEDGER.id)) {
      return files.list().contains("STARTED");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Runs the stray node on its old data for a while. Clients are cut off from it, because it cannot
   * know that its data is obsolete until it reaches the new group.
   */
  private static void switchOn(Run run, Node stray, Node first) {
    run.story.tell(stray + " is switched on with its old data, and " + first + " restarts");
    run.story.reached(Situation.OLD_MEMBER_STARTED);
    if (!hasStartedLedger(stray)) {
      stray.era = run.history.era(); // its disk was emptied, so it joins the new group
    }
    Runnable heal =
        NetworkFaults.cut(run, stray, run.deployment.select(node -> node.kind == Node.Kind.CLIENT));
    run.deployment.startWithoutWorkloads(stray);
    run.deployment.restart(first);
    run.elapse(2_000);
    run.deployment.kill(stray);
    heal.run();
  }
}
