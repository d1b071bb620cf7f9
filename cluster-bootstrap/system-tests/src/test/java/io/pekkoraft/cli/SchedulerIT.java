package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three processes of {@code examples/scheduler}. Run it with {@code mvn -Papplications -pl
 * :system-tests -am verify -Dtest=None -Dit.test=SchedulerIT}.
 */
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
@Tag("extended")
@Tag("applications")
class SchedulerIT {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final String LEADER = "The leader is ";
  private static final String WORKING = "Working on ";

  @TempDir private Path directory;

  private final Map<String, RunningProgram> processes = new TreeMap<>();

  @AfterEach
  void end() {
    processes.values().forEach(RunningProgram::close);
  }

  @Test
  void no_job_is_lost_when_the_leader_is_killed_during_its_work() throws IOException {
    List<Integer> ports = FreePorts.take(IDS.size());
    IDS.forEach(id -> processes.put(id, start(id, ports)));
    Waiting.until("a leader", () -> !said("a", LEADER).isEmpty(), this::output);

    List<String> jobs = new ArrayList<>(List.of("nightly"));
    LocalTime soon = LocalTime.now(ZoneOffset.UTC).plusSeconds(12);
    process("a").tell("daily nightly " + DateTimeFormatter.ofPattern("HH:mm:ss").format(soon));
    for (int i = 0; i < 9; i++) {
      jobs.add("job" + i);
      process("a").tell("submit job" + i);
    }
    Waiting.until("all jobs", () -> said("a", "Accepted ").size() == jobs.size(), this::output);
    String leader = said("a", LEADER).getLast();
    int begun = said(leader, WORKING).size();
    Waiting.until("the next job", () -> said(leader, WORKING).size() > begun, this::output);
    process(leader).kill();
    String interrupted = said(leader, WORKING).getLast();

    Waiting.until("all reports", () -> saidByAll("Finished ").containsAll(jobs), this::output);
    assertThat(saidByAll(WORKING)).filteredOn(interrupted::equals).as(output()).hasSize(2);
  }

  private RunningProgram start(String id, List<Integer> ports) {
    Path built = Path.of(System.getProperty("raft.applications"), "scheduler", "target");
    List<Object> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java"));
    for (int i = 0; i < IDS.size(); i++) {
      String member = "-Dpekko-raft.node.members." + i;
      command.add(member + ".id=" + IDS.get(i));
      command.add(member + ".host=127.0.0.1");
      command.add(member + ".port=" + ports.get(i));
    }
    command.add("-Dpekko-raft.node.data-dir=" + directory.resolve(id));
    command.addAll(List.of("-Xmx256m", "-cp", built + "/classes:" + built + "/dependency/*"));
    command.add("scheduler.Main");
    return Program.of(command)
        .variables(Map.of("ID", id, "PORT", "" + ports.get(IDS.indexOf(id))))
        .start();
  }

  private RunningProgram process(String id) {
    return Objects.requireNonNull(processes.get(id));
  }

  /** Returns the rest of each line of this process that begins so. */
  private List<String> said(String id, String beginning) {
    return process(id)
        .output()
        .lines()
        .filter(line -> line.startsWith(beginning))
        .map(line -> line.substring(beginning.length()))
        .toList();
  }

  private List<String> saidByAll(String beginning) {
    return IDS.stream().flatMap(id -> said(id, beginning).stream()).toList();
  }

  private String output() {
    return String.join("\n", processes.values().stream().map(RunningProgram::output).toList());
  }
}
