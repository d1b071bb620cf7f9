package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.ProcessSet;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls harmful builds of a replicated state out to three processes. The test then does what the
 * messages and "When a rollout goes wrong" in {@code upgrade.md} say. Afterwards all members must
 * be ready, and must have every confirmed result. Run it with {@code mvn -pl :system-tests -am
 * verify -Dtest=None -Dit.test=ChangedBuildIT}.
 */
@Tag("extended")
class ChangedBuildIT {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final List<String> JVM =
      List.of(
          "-Xmx160m",
          "-XX:TieredStopAtLevel=1",
          "-Dlogback.configurationFile=failover-logback.xml");

  private static final String GO_ON =
      "If this member runs the earlier build, go on with the rollout";
  private static final String GO_BACK_IF_NEW = "Go back only if this member runs the new build";
  private static final String GO_BACK = "stop the rollout, and go back to the earlier build";

  /** The state keeps every reply, so that a rewritten history shows. */
  private static final String TILL =
      """
      import io.pekkoraft.compatibility.TillProcess;
      import io.pekkoraft.replicated.*;
      import java.util.*;

      public class Till extends Replicated<Till.State> implements TillProcess.Payments {
        public enum Way { %s }
        public record Pay(Way way, long amount) implements Command<Long>, TillProcess.Cbor {}
        public record State(List<Way> ways, List<Long> totals) implements TillProcess.Cbor {}

        public Till() { super("till"); }
        public Command<Long> pay(String way, long amount) { return new Pay(Way.valueOf(way), amount); }
        protected State emptyState() { return new State(new ArrayList<>(), new ArrayList<>()); }
        protected Handlers<State> handlers() { return newHandlers().onCommand(Pay.class, Till::add)%s; }

        static Update<State, Long> add(State state, Pay pay) {
          long before = state.totals().isEmpty() ? 0 : state.totals().get(state.totals().size() - 1);
          long total = %s;
          state.ways().add(pay.way());
          state.totals().add(total);
          return Update.of(state, total);
        }
      }
      """;

  private static final String SUM = "before + pay.amount()";

  @TempDir Path temp;
  private final ProcessSet<String, RunningProgram> processes =
      new ProcessSet<>(RunningProgram::close);
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<String> confirmedWays = new ArrayList<>();
  private final List<String> confirmedTotals = new ArrayList<>();

  @AfterEach
  void endProcesses() {
    processes.endAll();
  }

  @Test
  void after_a_changed_enum_the_build_that_reads_every_command_heals_the_group()
      throws IOException {
    Path first = build("CASH", 1, SUM);
    Path second = build("CASH, VOUCHER", 2, SUM);
    Path third = build("CASH, VOUCHER, CARD", 3, SUM);
    Path withoutVoucher = build("CASH, CARD", 3, SUM);
    startGroup(first);

    // A new constant stops the members with the earlier build.
    restart(second, "c");
    pay("c", "VOUCHER");
    awaitAdvice(GO_ON, "a", "b");
    assertThat(raft("why")).contains(GO_ON).doesNotContain("RaftGroup.skip");
    restart(second, "a", "b");
    awaitHealed();

    // The same happens again, but the operator goes back first, and so stops all members.
    restart(third, "c");
    pay("c", "CARD");
    awaitAdvice(GO_ON, "a", "b");
    restart(second, "c");
    awaitAdvice(GO_ON, "a", "b", "c");
    assertThat(raft("health")).contains("Stopped: writes fail", GO_ON);
    restart(third, "a", "b", "c");
    awaitHealed();

    // A removed constant stops the member with the new build.
    restart(withoutVoucher, "c");
    awaitAdvice(GO_BACK_IF_NEW, "c");
    restart(third, "c");
    awaitHealed();
    assertThat(raft("health")).contains("Healthy");
  }

  @Test
  void after_an_edited_handler_going_back_heals_the_group() throws IOException {
    Path first = build("CASH", 1, SUM);
    Path edited = build("CASH", 1, "pay.amount()");
    startGroup(first);

    restart(edited, "c");
    awaitAdvice(GO_BACK, "c");
    assertThat(raft("why")).contains(GO_BACK);
    restart(first, "c");
    awaitHealed();

    // The rollout goes on, and each further member stops by itself.
    restart(edited, "c", "b");
    awaitAdvice(GO_BACK, "b", "c");
    assertThat(raft("health")).contains(GO_BACK);
    assertThat(state("a")).isEqualTo(confirmedState());
    restart(first, "c", "b");
    awaitHealed();

    // All members get the edit at once.
    IDS.forEach(id -> processes.get(id).terminate());
    IDS.forEach(id -> processes.get(id).awaitEnd());
    IDS.forEach(id -> start(edited, id));
    awaitAdvice(GO_BACK, "a", "b", "c");
    restart(first, "a", "b", "c");
    awaitHealed();
    assertThat(raft("health")).contains("Healthy");
  }

  private Path build(String ways, int version, String total) throws IOException {
    String versions =
        IntStream.rangeClosed(2, version)
            .mapToObj(".fromVersion(%d).onCommand(Pay.class, Till::add)"::formatted)
            .collect(Collectors.joining());
    Path directory = Files.createTempDirectory(temp, "build");
    Path source =
        Files.writeString(directory.resolve("Till.java"), TILL.formatted(ways, versions, total));
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", Program.CLASS_PATH, source.toString());
    assertThat(result).as("compiled").isZero();
    return directory;
  }

  private void startGroup(Path build) {
    IDS.forEach(id -> ports.put(id, FreePorts.take()));
    IDS.forEach(id -> start(build, id));
    awaitHealed();
    IDS.forEach(id -> pay(id, "CASH"));
  }

  private void start(Path build, String id) {
    String members =
        IDS.stream()
            .map(one ->
                "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, ports.get(one)))
            .collect(Collectors.joining(", "));
    String configuration =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor.provider = remote
        pekko.actor.serialization-bindings { "%s" = jackson-cbor }
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { id = %s, data-dir = "%s", members = [%s] }
        """
            .formatted(
                TillProcess.Cbor.class.getName(), ports.get(id), id, temp.resolve(id), members);
    String classPath = build + File.pathSeparator + Program.CLASS_PATH;
    processes.put(
        id, Program.java(classPath, TillProcess.class.getName(), JVM).with(configuration).start());
  }

  /** Restarts one member at a time, and waits only until it has the whole log. */
  private void restart(Path build, String... ids) {
    for (String id : ids) {
      processes.get(id).terminate();
      processes.get(id).awaitEnd();
      start(build, id);
      await(id, "log", "has all"::equals);
    }
  }

  /** The amount makes the request unique, so that it serves as the idempotency key. */
  private void pay(String id, String way) {
    String request = "pay " + way + " " + (confirmedWays.size() + 1);
    confirmedTotals.add(await(id, request, answer -> !answer.startsWith(TillProcess.FAILED)));
    confirmedWays.add(way);
  }

  /**
   * Waits for the advice in the readiness check, the failure of a read, and the log. Only the log
   * is sure to have the advice for a command, because a stopped member soon receives a snapshot and
   * stops at that.
   */
  private void awaitAdvice(String advice, String... ids) {
    for (String id : ids) {
      System.out.println(id + " is " + await(id, "health", answer -> answer.contains(advice)));
      System.out.println(id + " read " + await(id, "state", answer -> answer.contains(advice)));
      assertThat(processes.get(id).output().lines())
          .anyMatch(line -> line.contains("ERROR") && line.contains(advice))
          .noneMatch(line -> line.contains("RaftGroup.skip"));
    }
  }

  private void awaitHealed() {
    IDS.forEach(id -> await(id, "health", "is ready"::equals));
    pay("a", "CASH");
    for (String id : IDS) {
      assertThat(state(id)).as("the state of %s", id).isEqualTo(confirmedState());
    }
    System.out.println("all members are ready, and have " + confirmedState());
  }

  private String state(String id) {
    return await(id, "state", answer -> !answer.startsWith(TillProcess.FAILED));
  }

  private String confirmedState() {
    return "State[ways=%s, totals=%s]".formatted(confirmedWays, confirmedTotals);
  }

  /** Repeats a request until the answer is the expected one. */
  private String await(String id, String request, Predicate<String> isExpected) {
    RunningProgram process = processes.get(id);
    AtomicReference<String> answer = new AtomicReference<>("");
    Waiting.until(
        Waiting.await(request + " at " + id)
            .pollInterval(Duration.ofMillis(250))
            .atMost(Duration.ofMinutes(2)),
        () -> {
          answer.set(ask(process, request));
          return isExpected.test(answer.get());
        },
        process::output);
    return Objects.requireNonNull(answer.get());
  }

  private static String ask(RunningProgram process, String request) {
    process.tell(request);
    String line = "";
    while (!line.startsWith(TillProcess.ANSWER)) {
      line = process.nextLine().orElseThrow(() -> new AssertionError(process.output()));
    }
    return line.substring(TillProcess.ANSWER.length());
  }

  private String raft(String command) {
    String output =
        Program.java(Program.CLASS_PATH, RaftCommand.class.getName(), JVM)
            .with(command, "--member", "shop@127.0.0.1:" + ports.get("a"), "--timeout", "30s")
            .run()
            .output();
    System.out.println("raft " + command + "\n" + output);
    return output;
  }
}
