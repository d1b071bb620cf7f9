package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.RaftMember;
import java.time.Duration;

/** A command makes the state machine throw, and the operator skips that command. */
final class PoisonOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public String name() {
    return "poisoned command";
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.THROWING_CODE);
  }

  @Override
  public void perform(Run run) {
    AppProcess process = run.any(run.deployment.full()).process();
    byte[] poison = run.history.newCommand(LedgerCommand.Kind.POISON, 0).toBytes();
    Outcome proposed = process.ask(() -> process.client.propose(poison, TIMEOUT));
    run.story.tell("the poison is answered with " + proposed);
    for (int attempt = 0; attempt < 10; attempt++) {
      run.elapse(300);
      StoppedApplying stopped = process.status(Group.LEDGER).stopped();
      if (stopped == null) {
        break;
      }
      RaftMember member = process.member(Group.LEDGER);
      Outcome skipped =
          process.ask(() -> member.skip(stopped.index(), stopped.chainHash(), TIMEOUT));
      run.story.tell("the skip is answered with " + skipped);
    }
    run.service.await(); // The manual forbids stopping the leader until the group has recovered.
  }
}
