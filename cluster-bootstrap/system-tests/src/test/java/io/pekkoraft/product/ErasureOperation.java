package io.pekkoraft.product;

import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.StoredItem;
import io.pekkoraft.journal.entities.InterruptedSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Erases a persistence id during faults, and then takes a snapshot and sometimes wipes a disk. */
final class ErasureOperation implements Operation {
  private static final String ERASED = "Customer|1";
  private static final String KEPT = "Customer|10";
  private static final String MISSPELT = "Costumer|1";
  private static final String SECRET = "a secret of the customer";

  /**
   * How long an erasure may take. This is enough for the files of an abandoned backup to expire,
   * and for many small log segments to be rewritten.
   */
  private static final Duration WAIT = Duration.ofMinutes(2);

  @Override
  public String name() {
    return "erasure";
  }

  @Override
  public void perform(Run run) {
    run.operator.begin();
    run.operator.store(ERASED, List.of(SECRET, SECRET));
    run.operator.store(KEPT, List.of("one", "two"));
    Group partition = run.mix.partitionOf(ERASED);
    AppProcess holder = anyHolder(run, partition);
    holder.ask(() -> InterruptedSnapshot.leave(holder.member(partition), ERASED, SECRET));
    takeSnapshot(run, partition);
    run.require(
        !filesWithSecret(run).isEmpty(),
        Invariant.CONFIRMED_IS_KEPT,
        () -> "no file has " + ERASED);

    if (eraseFully(run)) {
      run.story.reached(Situation.ERASURE_COMPLETE);
      run.checksAtRest.add(() -> requireNoSecret(run));
    }
    run.checksAtRest.add(() -> requireItems(run, ERASED, List.of(), Invariant.ERASED_STAYS_ERASED));
    run.checksAtRest.add(() ->
        requireItems(run, KEPT, List.of("one", "two", "one", "one"), Invariant.CONFIRMED_IS_KEPT));
    takeSnapshot(run, partition);
    if (run.chance(0.3)) {
      new LostDiskOperation().perform(run);
    }
  }

  /**
   * Erases the id, and returns whether the erasure is complete. It stays incomplete if earlier
   * rounds have left copies of the data that only an operator may delete.
   */
  private static boolean eraseFully(Run run) {
    for (int attempt = 0; attempt < 2; attempt++) {
      Erasure erasure =
          run.operator.ask(
              "an erasure",
              attempt == 0,
              WAIT,
              admin ->
                  admin
                      .erase(List.of(ERASED, MISSPELT), WAIT)
                      .thenApply(answer -> checked(run, answer)));
      if (erasure.unfinished().stream()
          .allMatch(text -> text.contains("was set aside") || text.contains("an earlier member"))) {
        return erasure.isComplete();
      }
      run.story.reached(Situation.ERASURE_REPEATED);
    }
    throw new AssertionError("the erasure stays unfinished without any fault");
  }

  private static Erasure checked(Run run, Erasure erasure) {
    run.story.tell("the erasure leaves unfinished: " + erasure.unfinished());
    run.require(
        erasure.unknownIds().equals(List.of(MISSPELT)),
        Invariant.TRUE_ANSWERS,
        () -> "the unknown ids are " + erasure.unknownIds());
    if (erasure.isComplete()) {
      requireNoSecret(run);
    }
    return erasure;
  }

  private static void requireNoSecret(Run run) {
    List<String> files = filesWithSecret(run);
    run.require(files.isEmpty(), Invariant.ERASED_STAYS_ERASED, () -> "the data is in " + files);
  }

  private static List<String> filesWithSecret(Run run) {
    return run.deployment.members().stream()
        .flatMap(node -> run.files.containing(node, SECRET).stream().map(file -> node + ":" + file))
        .toList();
  }

  /**
   * Checks the items stored for the id. {@code expected} lists the events, then the snapshots, and
   * then the durable state.
   */
  private static void requireItems(Run run, String id, List<String> expected, Invariant invariant) {
    List<StoredItem> items = new ArrayList<>();
    items.addAll(run.operator.ask("events", admin -> admin.events(id, 1, 10)).items());
    items.addAll(run.operator.ask("snapshots", admin -> admin.snapshots(id, 10, 10)).items());
    run.operator.ask("a state", admin -> admin.state(id)).ifPresent(items::add);
    List<String> texts = items.stream().map(item -> item.text().orElse("")).toList();
    run.require(texts.equals(expected), invariant, () -> id + " has " + items);
  }

  private static void takeSnapshot(Run run, Group partition) {
    AppProcess holder = anyHolder(run, partition);
    holder.ask(() -> holder.member(partition).snapshot(JournalOperator.TIMEOUT));
  }

  private static AppProcess anyHolder(Run run, Group partition) {
    return run.any(
        run.deployment.full().stream()
            .map(Node::process)
            .filter(process -> process.hosts(partition))
            .toList());
  }
}
