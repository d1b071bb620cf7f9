package io.pekkoraft.product;

import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.product.JournalHistory.Origin;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Most members are lost, and the operator runs {@code recover} on the survivors. */
final class RecoveryOperation implements Operation {
  static final PrintStream NOWHERE = new PrintStream(OutputStream.nullOutputStream());

  @Override
  public String name() {
    return "lost majority";
  }

  @Override
  public double weight() {
    return 2;
  }

  @Override
  public void perform(Run run) throws IOException {
    Node first = run.any(run.deployment.full());
    List<Node> survivors =
        run.chance(0.5) ? List.of(first) : List.of(first, run.deployment.anyMemberBut(first));
    recover(run, survivors, plan -> {});
  }

  /**
   * @param survivors the nodes whose data is used; the first one starts the new groups
   * @param checkPlan receives the lines that {@code recover} prints
   */
  static void recover(Run run, List<Node> survivors, Consumer<List<String>> checkPlan)
      throws IOException {
    if (recoverOffline(run, survivors, checkPlan)) {
      Node first = survivors.get(0);
      NewGroup.begin(run, first, run.chance(0.3) ? run.deployment.anyMemberBut(first) : null);
    }
  }

  /**
   * Stops all members and runs the recovery tool. If the tool succeeds, returns true and leaves the
   * members stopped. If it refuses, restarts the members and returns false.
   */
  static boolean recoverOffline(Run run, List<Node> survivors, Consumer<List<String>> checkPlan)
      throws IOException {
    Node first = survivors.get(0);
    List<Group> missing = missingPartitions(run, survivors);
    run.service.disturb();
    Runnable heal = NetworkFaults.isolate(run, first);
    run.story.tell(first + " is isolated");
    run.elapse(run.chance(0.3) ? 0 : run.random.nextInt(2_500));
    run.deployment.stopAllMembers();
    heal.run();
    List<Path> directories = new ArrayList<>();
    for (Node survivor : survivors) {
      directories.add(run.files.export(survivor));
    }
    Path recovered = run.files.newDataDirectory();
    try (LostMajority lost = LostMajority.of(directories, NOWHERE)) {
      List<String> plan = lost.describe();
      checkPlan.accept(plan);
      run.story.tell("recover from " + survivors);
      requireListed(run, missing, plan);
      lost.recoverInto(recovered, run.random::nextLong, run.timeOfDay());
      run.history.beginEra(admitsLoss(plan) ? State.EMPTY : run.history.era().confirmed);
      if (admitsLoss(plan) && run.mix.has(Mix.Feature.PARTITIONS)) {
        run.journal.setPartitionsBack();
      }
      run.journal.beginEra(
          run.journal.inPartitions(
              admitsLoss(plan) ? run.journal.onAllDisks() : run.journal.stored(),
              partition -> !missing.contains(partition)),
          missing.isEmpty() ? Origin.RECENT_PARTS : Origin.UNKNOWN);
      run.idle.beginEra(admitsLoss(plan) ? Map.of() : run.idle.confirmed());
      run.states.beginEra(admitsLoss(plan) ? List.of() : run.states.newest());
    } catch (OperatorException refused) {
      run.story.tell("recover from " + survivors + " is refused: " + refused.getMessage());
      serveWith(run, survivors);
      return false;
    }
    run.story.reached(Situation.RECOVERED);
    if (run.chance(0.25)) {
      run.deployment.move(first);
      run.deployment.select(node -> node.kind == Node.Kind.CLIENT).forEach(run.deployment::restart);
    }
    if (!missing.isEmpty()) {
      giveUp(run, missing, recovered);
    }
    run.files.install(recovered, first);
    // Another survivor's log may begin after this store's last entry. The manual then tells the
    // operator to replace the store.
    first.store.mayBeTooOld = survivors.size() > 1 && run.mix.has(Mix.Feature.DURABLE_STATE);
    return true;
  }

  /**
   * Returns the journal partitions that no survivor has. With placement, a node stores only some of
   * the partitions.
   */
  private static List<Group> missingPartitions(Run run, List<Node> survivors) {
    return run.mix.partitions().stream()
        .filter(partition -> run.mix.hasPlacement())
        .filter(partition -> survivors.stream().noneMatch(node -> node.process().hosts(partition)))
        .toList();
  }

  private static void requireListed(Run run, List<Group> missing, List<String> plan) {
    for (Group partition : missing) {
      run.require(
          plan.stream().anyMatch(line -> line.matches("lost: all .*'" + partition.id + "'.*")),
          Invariant.TRUE_ANSWERS,
          () -> "the plan does not say that " + partition.id + " is lost: " + plan);
    }
  }

  /** Does what {@code recover --empty} does. */
  static void giveUp(Run run, List<Group> partitions, Path directory) throws IOException {
    Set<String> names = partitions.stream().map(one -> one.id).collect(Collectors.toSet());
    run.story.tell(partitions + " begin again, empty");
    try (LostMajority lost = LostMajority.of(List.of(directory), names, true, NOWHERE)) {
      lost.recoverInPlace(run.random::nextLong, run.timeOfDay());
    }
    run.story.reached(Situation.PARTITION_EMPTIED);
  }

  /** Returns whether the printed plan warns the operator of data loss. */
  private static boolean admitsLoss(List<String> plan) {
    return plan.stream().map(String::strip).anyMatch(line -> line.matches("(may be )?lost:.*"));
  }

  /**
   * Checks that the survivors serve requests on their own, and then starts the other members. The
   * tool has refused the recovery, which means that the survivors are a majority.
   */
  private static void serveWith(Run run, List<Node> survivors) {
    run.story.reached(Situation.RECOVERY_REFUSED);
    List<Node> lost =
        run.deployment.members().stream().filter(n -> !survivors.contains(n)).toList();
    lost.forEach(node -> node.isAway = true);
    survivors.forEach(run.deployment::start);
    run.service.await();
    for (Node node : lost) {
      node.isAway = false;
      run.deployment.start(node);
    }
  }
}
