package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.ProcessSet;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs the StatefulSet of the server's manifest as local processes, with its variables and its
 * ConfigMap. Each pod has a loopback address of its own, which needs Linux. Only the ports, the
 * paths, the bound addresses and the JVM's options differ from Kubernetes.
 */
final class ServerPods implements AutoCloseable {
  static final List<Integer> ALL = List.of(0, 1, 2);
  private static final String TOKEN = "a-token-for-this-test";
  private static final Pattern VARIABLE = Pattern.compile("name: (\\w+), value: \"?([^ }\"]+)");

  private final int port = FreePorts.take();
  private final int httpPort = FreePorts.take();
  private final CartsClient http = new CartsClient(pod -> address(pod) + ":" + httpPort);
  private final ProcessSet<Integer, RunningProgram> running =
      new ProcessSet<>(RunningProgram::close);
  private final Page manifest = Page.of("docs/operations/kubernetes.yaml");
  private final Map<String, String> secret = CartsSecret.create();
  private final Path root;

  ServerPods(Path root) throws IOException {
    this.root = root;
    Files.writeString(directory("/run/secrets/raft").resolve("token"), TOKEN);
    Files.writeString(
        directory("/etc/raft").resolve("raft.conf"),
        local(inManifest("(?s)raft.conf: \\|(.*?)---")));
    directory("/backups");
    Files.write(
        root.resolve("hosts"),
        ALL.stream().map(pod -> address(pod) + " raft-" + pod + ".raft").toList());
  }

  private Path directory(String inPod) throws IOException {
    return Files.createDirectories(Path.of(root + inPod));
  }

  private static String address(int pod) {
    return "127.0.2." + (10 + pod);
  }

  String inManifest(String pattern) {
    return manifest.find(pattern).get(0);
  }

  /** Replaces the ports and the mounted paths of a pod with those of this machine. */
  private String local(String text) {
    return text.replaceAll("\\b2551\\b", "" + port)
        .replaceAll("\\b8080\\b", "" + httpPort)
        .replaceAll("/(run/secrets|etc/raft|backups)", root + "$0");
  }

  Path volume(int pod) {
    return root.resolve("data-raft-" + pod);
  }

  private String local(int pod, String text) {
    return local(text).replace("/data/", volume(pod) + "/").replace("0.0.0.0", address(pod));
  }

  private Map<String, String> variables(int pod) {
    Map<String, String> variables = new HashMap<>(secret);
    variables.put(inManifest("name: (\\w+), .*fieldPath: metadata.name"), "raft-" + pod);
    VARIABLE
        .matcher(manifest.text())
        .results()
        .forEach(it -> variables.put(it.group(1), local(pod, it.group(2))));
    return variables;
  }

  private String[] javaOptions() {
    return new String[] {
      "-Xmx256m", "-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=" + root.resolve("hosts")
    };
  }

  void start(int pod) {
    running.put(pod, server(pod).start());
  }

  /** Starts a pod that has no secret, and the given file in place of the ConfigMap. */
  void startWithoutSecret(int pod, Path configuration) {
    Program server = server(pod).withoutVariables(secret.keySet());
    running.put(pod, server.variable("PEKKO_RAFT_CONFIG", configuration).start());
  }

  private Program server(int pod) {
    return Program.java(Main.class, javaOptions()).variables(variables(pod));
  }

  void stop(List<Integer> pods) {
    pods.forEach(pod -> running.get(pod).terminate());
    pods.forEach(pod -> running.get(pod).awaitEnd());
  }

  /** Sends a request without the token. */
  String get(int pod, String path) {
    return http.get(pod, path);
  }

  /** Sends a request with the token, requires success, and returns the body. */
  String getWithToken(int pod, String path) {
    return Program.of("curl", "-fsS", "--noproxy", "*", "-H", "Authorization: Bearer " + TOKEN)
        .with(address(pod) + ":" + httpPort + path)
        .output();
  }

  /** Sends the request of a probe, such as {@code readinessProbe}. */
  String probe(int pod, String probe) {
    return get(pod, inManifest(probe + ": \\{ httpGet: \\{ path: (\\S+), port: http }"));
  }

  void awaitProbe(List<Integer> pods, String probe) {
    for (int pod : pods) {
      RunningProgram process = running.get(pod);
      Waiting.until(
          Waiting.await(probe + " of pod " + pod)
              .pollInterval(Duration.ofMillis(500))
              .failFast(() -> assertThat(process.isAlive()).as(process.output()).isTrue()),
          () -> probe(pod, probe).startsWith("200"),
          () -> probe(pod, probe) + "\n" + process.output());
    }
  }

  /** Returns a program that runs a command like {@code kubectl exec}, and answers yes to it. */
  Program exec(int pod, String command) {
    return shell("echo yes | " + local(pod, command)).variables(variables(pod));
  }

  /** Runs the script of the CronJob, and requires success. */
  void runBackupJob() {
    shell(local(inManifest("(?s)- \\|(.*?)resources:"))).variables(secret).output();
  }

  private Program shell(String script) {
    return Program.of("sh", "-c", "raft() { \"$JAVA\" \"$MAIN\" \"$@\"; }\n" + script)
        .in(root)
        .variable("JAVA", Path.of(System.getProperty("java.home"), "bin", "java"))
        .variable("MAIN", RaftCommand.class.getName())
        .variable("CLASSPATH", Program.CLASS_PATH)
        .variable("JDK_JAVA_OPTIONS", '"' + String.join("\" \"", javaOptions()) + '"');
  }

  @Override
  public void close() {
    running.endAll();
  }
}
