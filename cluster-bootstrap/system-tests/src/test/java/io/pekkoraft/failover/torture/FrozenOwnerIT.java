package io.pekkoraft.failover.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.FencedResourceServer;
import io.pekkoraft.failover.LockOwner;
import io.pekkoraft.failover.Report;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two processes compete for the same locks. The owner is frozen until its locks have expired and
 * moved to the other process. The old owner then resumes writing, and its fencing token must be
 * refused. Each moved lock counts as one round, and {@code -Draft.locks.rounds=N} sets the number
 * of rounds.
 */
@Tag("extended")
@Tag("downing")
class FrozenOwnerIT {
  private static final int ROUNDS = Integer.getInteger("raft.locks.rounds", 8);
  private static final int LOCKS = 4;
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(1500);
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final List<String> OWNERS = List.of("one", "other");

  /** A lock holder, as seen by the resource that the lock protects. */
  private record Holder(String owner, long token) {}

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Board board = new Board();
  private final Map<String, Holder> holders = new TreeMap<>();
  private final Set<Holder> refused = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private long port;

  private void hear(Report report) {
    if (report.kind().equals("port")) {
      port = report.number(0);
    } else if (report.kind().equals("access")) {
      Holder holder = new Holder(report.text(2), report.number(1));
      if (report.text(4).equals("refused")) {
        refused.add(holder);
        return;
      }
      Holder before = holders.put(report.text(5), holder);
      if (before != null && before.token() == holder.token() && !before.equals(holder)) {
        violations.add(report.text(5) + " has two owners with the same token: " + holder.token());
      }
    }
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    assertThat(board.await(condition, PATIENCE))
        .as("%s; holders %s, refused %s; logs in %s", what, holders, refused, directory)
        .isTrue();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // long, because the number of rounds is configurable
  void the_token_of_an_owner_that_was_frozen_is_refused() throws Exception {
    List<ChildProcess> children = new ArrayList<>();
    try (MemberProcesses members = new MemberProcesses(List.of("a", "b", "c"), directory, null)) {
      for (int node = 0; node < 3; node++) {
        members.start(node);
      }
      children.add(start(FencedResourceServer.class, "resource", List.of(members.clientsHost())));
      await("a resource", () -> port > 0);
      for (String owner : OWNERS) {
        List<String> arguments = new ArrayList<>();
        arguments.add(owner);
        arguments.add(members.clientsHost());
        arguments.add(Long.toString(TIME_TO_LIVE.toMillis()));
        arguments.add(members.clientsHost() + ":" + port);
        arguments.add(Integer.toString(LOCKS));
        arguments.addAll(members.processes());
        children.add(start(LockOwner.class, owner, arguments));
      }
      await("owners", () -> holders.size() == LOCKS);
      int rounds = 0;
      while (rounds < ROUNDS) {
        rounds += freezeOwner(children);
      }
      assertThat(violations).isEmpty();
      QualityFigures.of("Frozen owners of locks")
          .add("rounds in which the old token was refused", rounds)
          .write();
    } finally {
      children.forEach(ChildProcess::end);
    }
  }

  private ChildProcess start(Class<?> main, String name, List<String> arguments)
      throws IOException {
    return ChildProcess.start(
        List.of(),
        MemberProcesses.SHORT_LIVED,
        main,
        arguments,
        directory.resolve(name + ".log"),
        report -> board.change(() -> hear(report)));
  }

  /** Freezes an owner until its locks have moved, and returns the number of those locks. */
  private int freezeOwner(List<ChildProcess> children) throws IOException, InterruptedException {
    Map<String, Holder> frozen = new TreeMap<>();
    board.change(() -> frozen.putAll(holders));
    String owner = frozen.values().iterator().next().owner();
    Frozen process = Frozen.of(children.get(1 + OWNERS.indexOf(owner)).pid());
    try {
      board.change(() -> frozen.putAll(holders));
      frozen.values().removeIf(holder -> !holder.owner().equals(owner));
      Waiting.letPass(TIME_TO_LIVE);
      await(
          "other owner of " + frozen,
          () -> holders.values().stream().noneMatch(holder -> frozen.containsValue(holder)));
    } finally {
      process.close();
    }
    await("refusal of " + frozen, () -> refused.containsAll(frozen.values()));
    return frozen.size();
  }
}
