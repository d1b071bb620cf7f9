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

    run.story.tell("the disk of " + restored + " is copied");
    Disk.Copy copy = disk.copy();
    boolean isImage = run.chance(0.7) && letsPeersRecognizeImage(run, restored);
    run.story.tell(absent + " is switched off");
    deployment.kill(absent);
    absent.isAway = true;
    run.service.await();

    run.story.tell(
        holder
            + " is switched off, and "
            + restored
            + (isImage ? " starts on the image" : " starts on the copied files"));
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

  /**
   * Waits until the peers could recognize an image that was made just now. Returns false if a group
   * is idle, because nobody can then know of the writes that it gets later.
   */
  private static boolean letsPeersRecognizeImage(Run run, Node node) {
    AppProcess process = node.process();
    List<Group> groups = run.mix.groupsAndPartitions().stream().filter(process::hosts).toList();
    List<Long> before = groups.stream().map(group -> process.status(group).lastIndex()).toList();
    run.elapse(2_000);
    for (int i = 0; i < groups.size(); i++) {
      if (process.status(groups.get(i)).lastIndex() == before.get(i)) {
        return false;
      }
    }
    run.elapse(RENEWAL_MILLIS);
    return !run.mix.has(Mix.Feature.SLEEP);
  }
}
