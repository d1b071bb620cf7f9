package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches the placement of the journal's partitions, which has to settle with three working copies
 * of each partition.
 */
final class PlacementWorkload implements Workload {
  static final List<String> UNSETTLED = List.of("a settled placement");
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Run run;
  private @Nullable JournalPlacement newest;
  private long askedNanos = -1;

  PlacementWorkload(Run run) {
    this.run = run;
  }

  @Override
  public void start(AppProcess process) {
    process.every(500, () -> look(process));
  }

  private void look(AppProcess process) {
    long began = run.now();
    process.request(
        "the placement",
        TIMEOUT,
        RaftJournal.get(process.system)
            .placement(TIMEOUT)
            .handle((placement, timedOut) -> Optional.ofNullable(placement)),
        placement -> {
          if (placement.isPresent() && began > askedNanos) {
            newest = placement.get();
            askedNanos = began;
          }
        });
  }

  /**
   * The placement need not settle while a node is away, because that node's replicas are not moved.
   */
  @Override
  public List<String> missing(long since) {
    List<Node> members = run.deployment.members();
    JournalPlacement placement = newest;
    boolean isDone =
        members.stream().anyMatch(node -> node.isAway)
            || (placement != null
                && askedNanos >= since
                && placement.isSettled()
                && placement.nodes().size() == run.deployment.full().size()
                && run.mix.partitions().stream()
                    .allMatch(partition -> isAsListed(partition, placement)));
    return isDone ? List.of() : UNSETTLED;
  }

  private boolean isAsListed(Group partition, JournalPlacement placement) {
    List<RaftStatus> copies = copies(run, partition);
    List<String> hosts = copies.stream().map(copy -> copy.node().value()).toList();
    return hosts.size() == 3
        && hosts.equals(placement.replicas().get(partition.id))
        && copies.stream()
            .allMatch(copy ->
                RaftHealth.of(copy).ready()
                    && copy.configuration().describe().equals(String.join(", ", hosts)));
  }

  private static List<RaftStatus> copies(Run run, Group partition) {
    List<RaftStatus> copies = new ArrayList<>();
    for (Node node : run.deployment.full()) {
      if (node.process().hosts(partition)) {
        copies.add(node.process().status(partition));
      }
    }
    return copies;
  }

  /** One line for each copy of each placed partition. */
  static String describe(Run run) {
    return run.mix.partitions().stream()
        .filter(partition -> run.mix.hasPlacement())
        .flatMap(partition -> copies(run, partition).stream())
        .map(copy ->
            "\n  %s %s: %s, [%s] %s"
                .formatted(
                    copy.group(),
                    copy.node(),
                    copy.role(),
                    copy.configuration().describe(),
                    copy.reason()))
        .collect(Collectors.joining());
  }
}
