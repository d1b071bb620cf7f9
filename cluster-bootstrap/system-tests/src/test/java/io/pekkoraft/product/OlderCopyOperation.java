package io.pekkoraft.product;

import io.pekkoraft.testkit.fullstack.Disk;
import java.util.List;

/**
 * A member returns on an older copy of its disk, and at first meets only a member that has missed
 * the same writes. The two are a majority, so a leader among them would lose confirmed writes.
 */
final class OlderCopyOperation implements Operation {
  /** The time within which the other members learn a renewed start number. */
  private static final long RENEWAL_MILLIS = 8_000;

  @Override
  public String name() {
    return "older copy";
  }

  /** With more than three voters, the two members would not be a majority. */
  @Override
  public boolean fits(Mix mix) {
    return mix.fourth == Mix.Fourth.NO_FOURTH || mix.fourth == Mix.Fourth.LEARNER;
  }

  @Override
  public void perform(Run run) {
    Deployment deployment = run.deployment;
    Node holder = run.any(deployment.full());
    List<Node> others =
        deployment.members().stream()
            .filter(node -> node != holder && node.kind != Node.Kind.LEARNER)
            .toList();
    Node restored = run.any(others);
    Node absent = others.get(1 - others.indexOf(restored));
    Disk disk = restored.machine.disk();

    // An image cannot be noticed, so the absent member has to outlive it for a while.
    boolean isImage = run.chance(0.5);
    run.story.tell((isImage ? "the volume" : "each file") + " of " + restored + " is copied");
    Disk.Copy copy = disk.copy();
    if (isImage) {
      run.elapse(RENEWAL_MILLIS);
    }
    run.story.tell(absent + " is switched off");
    deployment.kill(absent);
    absent.isAway = true;
    run.service.await();

    run.story.tell(holder + " is switched off, and " + restored + " starts on the copy");
    deployment.kill(holder);
    deployment.kill(restored);
    if (isImage) {
      disk.putBack(copy);
    } else {
      disk.putBackFiles(copy);
    }
    restored.store = new StoredLedger.Store();
    absent.isAway = false;
    deployment.start(restored);
    deployment.start(absent);
    run.elapse(run.random.nextInt(2_000, 5_000));
    run.story.tell(holder + " is switched on");
    deployment.start(holder);
    run.service.await();
  }
}
