package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the packaged jars of the example applications that embed a member. They run first on this
 * JVM, then on each JVM listed in {@code -Dapplications.java=/path/to/java,/another/java}, always
 * with the same data directories.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=ApplicationsIT}.
 */
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
@Tag("extended")
@Tag("applications")
class ApplicationsIT {
  private static final int ENDED_BY_SIGTERM = 143;
  private static final Pattern HTTP_PORT = Pattern.compile("Tomcat started on port (\\d+)");
  private static final Pattern VISITORS = Pattern.compile("visitors: (\\d+)");

  /**
   * Matches warnings, errors and stack traces. It ignores the warning that a group has not formed
   * yet, which is normal on a busy machine.
   */
  private static final Pattern WARNING =
      Pattern.compile("WARN(?!.* is not formed yet)|ERROR|SLF4J|^\\s+at ");

  @TempDir private Path directory;

  private final List<RunningProgram> processes = new ArrayList<>();

  @AfterEach
  void end() {
    processes.forEach(RunningProgram::close);
  }

  @Test
  void a_spring_boot_application_can_use_its_group_from_threads_with_another_class_loader()
      throws Exception {
    int count = 0;
    for (String java : javas()) {
      String port = Integer.toString(FreePorts.take());
      start(
          java,
          "spring-boot",
          Map.of(
              "SHOP_PORT",
              port,
              "SHOP_DATA",
              directory.resolve("data").toString(),
              "SERVER_PORT",
              "0"));
      String http = "http://127.0.0.1:" + await(HTTP_PORT, 1).get(0) + "/visitors";
      count++;
      assertThat(visit(URI.create(http))).as(java).isEqualTo("" + count);
      stop();
    }
  }

  @Test
  void three_processes_of_one_shaded_jar_form_a_group() throws Exception {
    int count = 0;
    for (String java : javas()) {
      List<Integer> ports = FreePorts.take(3);
      Map<String, String> variables = new HashMap<>();
      for (int i = 0; i < 3; i++) {
        variables.put(
            "SHOP_PORT_" + ProcessGroup.IDS.get(i).toUpperCase(Locale.ROOT), "" + ports.get(i));
      }
      for (int i = 0; i < 3; i++) {
        String id = ProcessGroup.IDS.get(i);
        variables.put("SHOP_ID", id);
        variables.put("SHOP_PORT", "" + ports.get(i));
        variables.put("SHOP_DATA", directory.resolve(id).toString());
        start(java, "shaded-jar", variables);
      }
      assertThat(await(VISITORS, 3))
          .as(java)
          .containsExactlyInAnyOrder("" + (count + 1), "" + (count + 2), "" + (count + 3));
      count += 3;
      stop();
    }
  }

  private static List<String> javas() {
    String own = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String others = System.getProperty("raft.applications.java", "");
    return Stream.concat(Stream.of(own), Stream.of(others.split(",", -1)))
        .map(String::strip)
        .filter(java -> !java.isEmpty())
        .toList();
  }

  private void start(String java, String application, Map<String, String> variables) {
    Path jar =
        Path.of(System.getProperty("raft.applications"), application, "target", "application.jar");
    processes.add(
        Program.of(
                java,
                "-Xmx256m",
                "--sun-misc-unsafe-memory-access=allow", // as docs/setup.md recommends
                "-jar",
                jar)
            .variables(variables)
            .start());
  }

  /** Waits for the given number of matches in the output, and returns group 1 of each. */
  private List<String> await(Pattern pattern, int times) {
    List<String> found = new ArrayList<>();
    Waiting.until(
        times + " times " + pattern,
        () -> {
          found.clear();
          pattern.matcher(output()).results().forEach(match -> found.add(match.group(1)));
          return found.size() == times || !processes.stream().allMatch(RunningProgram::isAlive);
        },
        this::output);
    assertThat(found).as("%s", output()).hasSize(times);
    return found;
  }

  private String visit(URI address) {
    List<String> answers = new ArrayList<>();
    HttpClient client = HttpClient.newHttpClient();
    HttpRequest request =
        HttpRequest.newBuilder(address).POST(HttpRequest.BodyPublishers.noBody()).build();
    Waiting.until(
        "an answer",
        () -> {
          HttpResponse<String> answer =
              client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
          answers.add(answer.body());
          return answer.statusCode() == 200; // another status means that there is no leader yet
        },
        () -> answers + "\n" + output());
    return answers.get(answers.size() - 1);
  }

  private void stop() {
    processes.forEach(RunningProgram::terminate);
    for (RunningProgram process : processes) {
      assertThat(process.awaitEnd(Duration.ofMinutes(1)))
          .as("%s", output())
          .isEqualTo(ENDED_BY_SIGTERM);
    }
    assertThat(output().lines()).noneMatch(line -> WARNING.matcher(line).find());
    processes.clear();
  }

  private String output() {
    return String.join("\n", processes.stream().map(RunningProgram::output).toList());
  }
}
