package io.pekkoraft.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces every member under client load and 5% packet loss. Checks that the clients' history is
 * linearizable and that clients never wait long for an answer. Each member is a process in its own
 * network namespace.
 */
@Tag("extended")
class MembersIT {
  private static final List<String> IDS = List.of("a", "b", "c", "d", "e", "f");
  private static final int FOUNDERS = 3;
  private static final int CLIENTS = 6;
  static final int PROGRESS = 500;
  private static final int LOST_PERCENT = 5;
  static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final Duration MEDIAN = Duration.ofSeconds(1);
  private static final Duration WORST = Duration.ofMillis(2_500);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  /**
   * Enables packet loss. Returns an empty string on success, and otherwise the reason why packet
   * loss is unavailable.
   */
  private static String lose(@Nullable Namespaces network) {
    if (network == null) {
      return "not covered: no network namespaces here";
    }
    try {
      network.lose(LOST_PERCENT);
      return "";
    } catch (IOException notAllowed) {
      return "not covered: "
          + String.valueOf(notAllowed.getMessage()).lines().findFirst().orElse("");
    }
  }

  private static String use(List<Integer> nodes) {
    return "use " + nodes.stream().map(Object::toString).collect(Collectors.joining(" "));
  }

  @Test
  void replacing_every_member_under_load_and_packet_loss_loses_no_acknowledged_write()
      throws Exception {
    List<Duration> pauses = new ArrayList<>();
    try (@Nullable Namespaces network = Namespaces.createIfAllowed(IDS);
        MemberProcesses members = new MemberProcesses(IDS, FOUNDERS, directory, network)) {
      List<Integer> present = new ArrayList<>();
      for (int node = 0; node < FOUNDERS; node++) {
        members.start(node);
        present.add(node);
      }
      try (Clients clients = new Clients(members, 1, CLIENTS, directory)) {
        clients.ask(use(present), "noted");
        clients.awaitLeader();
        clients.awaitProgress(PROGRESS);
        String lossless = lose(network);
        for (int old = 0; old < FOUNDERS; old++) {
          int next = FOUNDERS + old;
          clients.ask("pause", "pause");
          members.start(next);
          assertThat(members.raft(next, PATIENCE, "replace", IDS.get(old), IDS.get(next)))
              .as("the member's output: %s", Clients.tail(members.log(next)))
              .contains(IDS.get(old) + " is no member any more");
          present.remove(Integer.valueOf(old));
          present.add(next);
          clients.ask(use(present), "noted");
          members.kill(old);
          clients.awaitProgress(clients.acknowledged() + PROGRESS);
          pauses.add(Duration.ofNanos(clients.ask("pause", "pause").number(0)));
        }
        judge(clients, pauses, lossless);
      }
    }
  }

  private static void judge(Clients clients, List<Duration> pauses, String lossless) {
    Report verdict = clients.verdict();
    Duration median = pauses.stream().sorted().toList().get(pauses.size() / 2);
    Duration worst = pauses.stream().max(Duration::compareTo).orElseThrow();
    QualityFigures.of("Every member replaced, under load")
        .add("packets lost, in percent", lossless.isEmpty() ? "" + LOST_PERCENT : lossless)
        .add("operations checked", verdict.number(1))
        .add("longest time without an answer, ms, median of the replacements", median.toMillis())
        .add("longest time without an answer, ms, at worst", worst.toMillis())
        .write();
    assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
    assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
    assertThat(median).isLessThan(MEDIAN);
    assertThat(worst).isLessThan(WORST);
  }
}
