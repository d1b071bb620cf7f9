package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the StatefulSet of the carts as processes, with the command and the variables of its
 * manifest. Each start of a pod gets a new loopback address, which needs Linux. Only the ports, the
 * volume's path, the name server and the size of the JVM differ from Kubernetes.
 */
final class CartsPods implements AutoCloseable {
  private static final String NAMESPACE = "shop";
  private static final Pattern COMMAND = Pattern.compile("command: \\[java, (.*), (\\S+)]");
  private static final Pattern VARIABLE = Pattern.compile("name: (\\w+), .*fieldPath: (\\S+)");

  private final int port = FreePorts.take();
  private final int httpPort = FreePorts.take();
  private final int managementPort = FreePorts.take();
  private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
  private final Map<Integer, RunningProgram> running = new HashMap<>();
  private final List<RunningProgram> all = new ArrayList<>();
  private final CartsClient management = clientOf(managementPort);
  private final Path project;
  private final Path volumes;
  private final String manifest;
  private final HeadlessService service;

  CartsPods(Path project, Path volumes) throws IOException {
    this.project = project;
    this.volumes = volumes;
    manifest = Files.readString(project.resolve("kubernetes.yaml"));
    service = new HeadlessService("carts." + NAMESPACE + ".svc.cluster.local", addresses.values());
  }

  CartsClient client() {
    return clientOf(httpPort);
  }

  private CartsClient clientOf(int port) {
    return new CartsClient(pod -> address(pod) + ":" + port);
  }

  private String address(int pod) {
    return Objects.requireNonNull(addresses.get(pod));
  }

  Path data(int pod) {
    return volumes.resolve("data-carts-" + pod);
  }

  private String classPath() {
    return project.resolve("target/*") + ":" + project.resolve("target/dependency/*");
  }

  private MatchResult command() {
    return COMMAND.matcher(manifest).results().findFirst().orElseThrow();
  }

  void start(int pod) {
    start(pod, command().group(2), List.of());
  }

  /** Starts a pod with another main class than the application's. */
  void start(int pod, String main, List<String> arguments) {
    addresses.put(pod, "127.0.1." + (10 + all.size()));
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            "carts-" + pod,
            "metadata.namespace",
            NAMESPACE,
            "status.podIP",
            address(pod));
    Map<String, String> variables = new HashMap<>();
    VARIABLE
        .matcher(manifest)
        .results()
        .forEach(it -> variables.put(it.group(1), fields.get(it.group(2))));
    List<String> options =
        new ArrayList<>(List.of(command().group(1).replace("\"", "").split(", ", -1)));
    options.addAll(service.javaOptions());
    options.addAll(
        List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-Dpekko-raft.node.data-dir=" + data(pod),
            "-Dpekko.remote.artery.canonical.port=" + port,
            "-Dpekko.management.http.port=" + managementPort,
            "-Dcarts.http.port=" + httpPort));
    RunningProgram process =
        Program.java(classPath(), main, options)
            .with(arguments)
            .variables(variables)
            .logTo(volumes.resolve("carts-%d-at-%s.log".formatted(pod, address(pod))))
            .start();
    running.put(pod, process);
    all.add(process);
  }

  RunningProgram process(int pod) {
    return Objects.requireNonNull(running.get(pod));
  }

  /** Ends the pods at the same time, each with a coordinated shutdown. */
  void stop(List<Integer> pods) {
    pods.forEach(pod -> assertThat(process(pod).isAlive()).as(process(pod).output()).isTrue());
    pods.forEach(pod -> process(pod).terminate());
    pods.forEach(pod -> process(pod).awaitEnd());
    pods.forEach(addresses::remove);
  }

  void kill(int pod) {
    process(pod).kill();
    process(pod).awaitEnd();
    addresses.remove(pod);
  }

  String probe(int pod, String path) {
    return management.get(pod, path);
  }

  void awaitProbe(int pod, String path) {
    Waiting.until(
        Waiting.await(path + " of pod " + pod)
            .pollInterval(Duration.ofMillis(500))
            .failFast(() -> assertThat(process(pod).isAlive()).as(process(pod).output()).isTrue()),
        () -> probe(pod, path).startsWith("200"),
        () -> probe(pod, path) + "\n" + process(pod).output());
  }

  /** Runs the image's script {@code raft}, in the first pod if that runs. It has to succeed. */
  String raft(Object... arguments) {
    return Program.of("sh", project.resolve("raft"))
        .with(arguments)
        .variable(
            "PATH", Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH"))
        .variable("CLASSPATH", classPath())
        .variable("POD_IP", addresses.getOrDefault(0, ""))
        .variable("PORT", port)
        .output();
  }

  /** Returns the logs of all pods, including those that have ended. */
  String logs() {
    return String.join("\n", all.stream().map(RunningProgram::output).toList());
  }

  @Override
  public void close() {
    all.forEach(RunningProgram::close);
    service.close();
  }
}
