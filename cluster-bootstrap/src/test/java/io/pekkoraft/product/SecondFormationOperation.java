package io.pekkoraft.product;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** All disks are lost, and the processes form an empty group of the same name. */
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
    run.journal.beginEra(Map.of());
    run.idle.beginEra(Map.of());
    run.states.beginEra(List.of());
    run.deployment.members().forEach(node -> run.deployment.wipe(node, false));
    run.deployment.configureFirstStart();
    run.deployment.members().forEach(run.deployment::start);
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
}
