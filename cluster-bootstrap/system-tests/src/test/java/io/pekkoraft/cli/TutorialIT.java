package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/tutorial.md} with three processes of {@code examples/tutorial}, which the
 * profile {@code ci} builds and tests first: {@code mvn -Pci -pl :system-tests -am verify
 * -Dtest=None -Dit.test=TutorialIT}.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "raft.tutorial", matches = ".+")
class TutorialIT {
  private static final String PAGE = "docs/tutorial.md";
  private static final String LEADER = "The leader is ";
  private static final String PID = "Started with pid ";
  private static final String FAILED = "Failed: ";
  private static final Map<String, Integer> PORTS = Map.of("a", 2551, "b", 2552, "c", 2553);

  @TempDir Path directory;
  private final Map<String, RunningProgram> running = new TreeMap<>();

  /** The requests that were typed, and the replies that name the owner of a seat. */
  private final List<String> dialogue = new ArrayList<>();

  @Test
  void reservations_survive_the_loss_of_the_leader_and_fail_without_a_majority() throws Exception {
    try (Manual manual = new Manual(PAGE, directory)) {
      installOnFreePorts(manual);
      for (String id : List.of("a", "b", "c")) {
        running.put(id, manual.begin("Start three processes", command(id)));
      }
      ask("a", "reserve 12 ann");
      ask("b", "reserve 12 bob");
      ask("c", "owner 12");

      await("c", "a leader", () -> !lastSaid("c", LEADER).isEmpty());
      String oldLeader = lastSaid("c", LEADER);
      kill(manual, oldLeader);
      String survivor = running.keySet().iterator().next();
      ask(survivor, "reserve 13 bob");
      await(survivor, "a new leader", () -> running.containsKey(lastSaid(survivor, LEADER)));

      String newLeader = lastSaid(survivor, LEADER);
      kill(manual, newLeader);
      String last = running.keySet().iterator().next();
      dialogue.add("reserve 14 eve");
      assertThat(reply(last, "reserve 14 eve")).startsWith(FAILED + "Reserve to 'seats' ");

      running.put(oldLeader, manual.begin(command(oldLeader)));
      ask(oldLeader, "owner 13");
      ask(oldLeader, "reserve 14 eve");
    }
    assertThat(dialogue).isEqualTo(Page.of(PAGE).find("(?m)^(?:reserve|owner|Seat) \\d+.*"));
  }

  private static String command(String id) {
    return "ID=%s PORT=%d java -cp 'target/classes:target/dependency/*' theater.Main"
        .formatted(id, PORTS.get(id));
  }

  /** Copies what Maven has built, and replaces the ports in its configuration. */
  private void installOnFreePorts(Manual manual) throws IOException, InterruptedException {
    Path built = Path.of(System.getProperty("raft.tutorial"), "target").toAbsolutePath();
    manual.type("cp -R '" + built + "' .");
    Path file = directory.resolve("target/classes/application.conf");
    String configuration = Files.readString(file);
    for (int shown : PORTS.values()) {
      int free = manual.port() + shown - 2551;
      manual.substitute("PORT=" + shown + " ", "PORT=" + free + " ");
      configuration = configuration.replace("= " + shown + " ", "= " + free + " ");
    }
    Files.writeString(file, configuration);
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    manual.substitute("java -cp", "'" + java + "' -Xmx160m -XX:TieredStopAtLevel=1 -cp");
  }

  /**
   * Sends a request, and retries if it times out on a busy machine. All requests are idempotent.
   */
  private void ask(String id, String request) throws IOException {
    String reply = reply(id, request);
    for (int retries = 0; retries < 10 && reply.startsWith(FAILED); retries++) {
      reply = reply(id, request);
    }
    assertThat(reply).as(process(id).output()).startsWith("Seat ");
    dialogue.addAll(List.of(request, reply));
  }

  private String reply(String id, String request) throws IOException {
    await(id, "its start", () -> !lastSaid(id, PID).isEmpty());
    int before = replies(id).size();
    process(id).tell(request);
    await(id, "a reply to " + request, () -> replies(id).size() > before);
    return replies(id).get(before);
  }

  private List<String> replies(String id) {
    return process(id)
        .output()
        .lines()
        .filter(line -> line.startsWith("Seat ") || line.startsWith(FAILED))
        .toList();
  }

  private void kill(Manual manual, String id) throws IOException, InterruptedException {
    manual.type("kill -9 " + lastSaid(id, PID));
    process(id).awaitEnd();
    running.remove(id);
  }

  /** Returns the rest of the last line with the given prefix, or an empty string. */
  private String lastSaid(String id, String prefix) {
    return process(id)
        .output()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .reduce("", (earlier, later) -> later);
  }

  private void await(String id, String what, BooleanSupplier condition) {
    Waiting.until(id + " reports " + what, condition::getAsBoolean, process(id)::output);
  }

  private RunningProgram process(String id) {
    return Objects.requireNonNull(running.get(id), id);
  }
}
