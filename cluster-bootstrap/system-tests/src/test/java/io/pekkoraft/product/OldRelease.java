package io.pekkoraft.product;

import io.pekkoraft.journal.FirstVersion;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.testkit.fullstack.Flight;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/**
 * Imitates the journal of release 0.3.0, whose jars cannot run in the simulation. It rewrites
 * messages and uses reflection, so that the product needs no setting that only tests would use. The
 * members are upgraded in the first two rounds, and the remote client stays old.
 *
 * <p>Heartbeat replies to and from an old member are rewritten to offer only version 1 of the state
 * machine. A sole member gets no replies, so it cannot be old. A current journal client sends a
 * lower bound for the offsets that its writes get, and an old client does not. With a single
 * partition, an old client also omits the command that a current one sends at the start of each
 * epoch.
 */
final class OldRelease {
  private final Run run;

  /** The nodes whose newest process is an old one. */
  private final List<Node> old = new ArrayList<>();

  private boolean isUpgrading;
  private int rounds;

  OldRelease(Run run) {
    this.run = run;
    if (run.mix.has(Mix.Feature.OLD_JOURNAL)) {
      old.addAll(run.deployment.nodes);
      run.world.network().rewrite(this::offerFirstVersion);
    }
  }

  boolean runsAt(Node node) {
    return old.contains(node);
  }

  void started(Node node) {
    if (isUpgrading && node.kind != Node.Kind.CLIENT && old.remove(node)) {
      run.story.tell(node + " is upgraded");
    }
    if (runsAt(node)) {
      JournalGroup.of(node.process().system).clients().all().forEach(this::makeOld);
    }
  }

  /** From now on, each member that starts has the new release. */
  void upgradeAtNextStart() {
    isUpgrading = true;
  }

  /** Upgrades one member in the first round, and the others in the second. */
  void goOnWithUpgrade() {
    List<Node> left = oldMembers();
    boolean isFirst = ++rounds == 1;
    if (left.isEmpty()) {
      return;
    }
    upgradeAtNextStart();
    (isFirst ? List.of(run.any(left)) : left).forEach(run.deployment::restart);
  }

  /**
   * Upgrades each old member whose status asks for an upgrade. This happens if the last old member
   * loses its data, and the group moves to version 2 before that member returns. The member cannot
   * vote until it is upgraded.
   */
  void upgradeThoseLeftBehind() {
    for (Node node : run.deployment.present()) {
      if (isUpgrading && oldMembers().contains(node) && asksForUpgrade(node.process())) {
        run.deployment.restart(node);
      }
    }
  }

  private boolean asksForUpgrade(AppProcess process) {
    return run.mix.partitions().stream()
        .filter(process::hosts)
        .map(process::status)
        .filter(status -> !status.configuration().isVoter(status.node()))
        .anyMatch(status -> status.reason().contains("with a newer "));
  }

  private List<Node> oldMembers() {
    return old.stream().filter(node -> node.kind != Node.Kind.CLIENT).toList();
  }

  /** Queries the leaders of the partitions, which advances virtual time. */
  boolean isSecondVersionInForce() {
    if (!run.mix.has(Mix.Feature.JOURNAL)) {
      return false;
    }
    for (Group partition : run.mix.partitions()) {
      Node leader = run.deployment.leader(partition);
      if (leader == null) {
        return false;
      } else if (leader.process().status(partition).version() < 2) {
        if (isUpgrading && !oldMembers().isEmpty()) {
          run.story.reached(Situation.SERVED_BY_TWO_RELEASES);
        }
        return false;
      }
    }
    if (run.mix.has(Mix.Feature.OLD_JOURNAL)) {
      run.story.reached(Situation.JOURNAL_UPGRADED);
    }
    return true;
  }

  private Object offerFirstVersion(Flight flight, Object message) {
    boolean isOld =
        old.stream().anyMatch(node -> node.machine == flight.from() || node.machine == flight.to());
    return isOld ? FirstVersion.offeredBy(message, this::isOfJournal) : message;
  }

  private boolean isOfJournal(String group) {
    return group.equals(Group.PLACEMENT.id)
        || run.mix.partitions().stream().anyMatch(partition -> partition.id.equals(group));
  }

  /** Uses reflection, because the product has no setting for the old behaviour. */
  private void makeOld(JournalClient client) {
    try {
      Object link = field(client, "link").get(client);
      Object seen = field(link, "seen").get(link);
      field(seen, "spansPartitions").set(seen, false);
      if (!run.mix.has(Mix.Feature.PARTITIONS)) {
        Object aligned = field(link, "group").get(link);
        field(link, "group").set(link, field(aligned, "own").get(aligned));
      }
    } catch (ReflectiveOperationException renamed) {
      throw new IllegalStateException("the journal's client has other fields now", renamed);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
