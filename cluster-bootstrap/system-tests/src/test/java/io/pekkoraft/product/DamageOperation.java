package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;

/**
 * Damages the log of a running member. The member should detect the damage and rejoin without a
 * restart.
 */
final class DamageOperation implements Operation {
  private static final int FILLER_BYTES = 12_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "damage while running";
  }

  @Override
  public double weight() {
    return 1.5;
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.select(Node::hasState));
    AppProcess process = node.process();
    long before = incarnation(process);
    run.story.tell("the log of " + node + " is damaged");
    run.service.disturb();
    node.machine.disk().damageOldestSegment();
    for (int i = 0; i < 15 && incarnation(process) == before; i++) {
      makeGarbage(run, process);
    }
    if (incarnation(process) == before) {
      run.story.tell(node + " has not noticed the damage, and is restarted");
      run.deployment.restart(node);
    } else {
      run.story.tell(node + " rejoins without a restart");
      run.story.reached(Situation.RETURN_INSIDE_PROCESS);
    }
  }

  private static long incarnation(AppProcess process) {
    return process.member(Group.LEDGER).identity().incarnation();
  }

  /**
   * Triggers a log cleanup, which rereads old segments. If the run has a structures group, it
   * writes to that group, so that the log of the {@link Ledger} group is not compacted.
   */
  private static void makeGarbage(Run run, AppProcess process) {
    boolean hasStructures = run.mix.groups.contains(Group.STRUCTURES);
    if (hasStructures) {
      RaftMap<String> map = process.structures().map("filler", Codec.text());
      process.ask(() -> map.withTimeout(TIMEOUT).put("filler", "x".repeat(FILLER_BYTES)));
    } else {
      byte[] command = run.history.newCommand(LedgerCommand.Kind.PLAIN, FILLER_BYTES).toBytes();
      process.ask(() -> process.client.propose(command, TIMEOUT));
    }
    RaftMember member = process.member(hasStructures ? Group.STRUCTURES : Group.LEDGER);
    process.ask(() -> member.snapshot(TIMEOUT).exceptionally(failure -> 0L));
    run.elapse(50);
  }
}
