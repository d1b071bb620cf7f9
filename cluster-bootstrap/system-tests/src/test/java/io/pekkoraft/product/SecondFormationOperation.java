package io.pekkoraft.product;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** All disks are lost, and empty groups of the same names are formed. */
final class SecondFormationOperation implements Operation {

  @Override
  public String name() {
    return "second formation";
  }

  @Override
  public void perform(Run run) throws IOException {
    run.deployment.stopAllMembers();
    List<Path> backups = run.files.scheduledBackups();
    run.history.beginEra(State.EMPTY);
    run.journal.beginEra(Map.of(), JournalHistory.Origin.UNKNOWN);
    run.idle.beginEra(Map.of());
    run.states.beginEra(List.of());
    run.deployment.members().forEach(node -> run.deployment.wipe(node, false));
    run.deployment.configureFirstStart();
    run.deployment.members().forEach(run.deployment::start);
    if (backups.stream().anyMatch(file -> file.getFileName().toString().startsWith("journal"))) {
      run.deployment.form();
    } else {
      run.deployment.formIfExplicit();
    }
    if (run.mix.has(Mix.Feature.JOURNAL)) {
      run.deployment.select(node -> node.kind == Node.Kind.CLIENT).forEach(z -> restart(run, z));
    }
    run.service.await();
    if (!backups.isEmpty()) {
      run.elapse(4_000);
      List<Path> left = run.files.scheduledBackups();
      run.require(
          left.containsAll(backups),
          Invariant.BACKUPS_SURVIVE,
          () -> "the empty group has deleted backups of the lost one");
    }
  }

  /** The client rejects the new, empty journal until the operator restarts its process. */
  private static void restart(Run run, Node client) {
    AppProcess process = client.process();
    long formed = run.now();
    if (!process.servedSince(0, Group.JOURNAL).isEmpty()) {
      run.elapse(5_000);
      List<String> served = process.servedSince(formed, Group.JOURNAL);
      run.require(
          served.isEmpty(), Invariant.JOURNAL_STAYS, () -> client + " was served " + served);
    }
    run.story.tell("the operator restarts " + client);
    run.deployment.restart(client);
  }
}
