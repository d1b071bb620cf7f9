package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.ProcessSet;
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
 * Runs the StatefulSet of {@code examples/carts} as local processes, with the command and the
 * variables of its manifest. Each start of a pod gets a new loopback address, which needs Linux.
 * Only the ports, the paths, the name server and the size of the JVM differ from Kubernetes.
 */
final class CartsPods implements AutoCloseable {
  private static final String NAMESPACE = "shop";
  private static final Pattern COMMAND = Pattern.compile("command: \\[java, (.*), (\\S+)]");
  private static final Pattern VARIABLE = Pattern.compile("name: (\\w+), .*fieldPath: (\\S+)");

  private final int port = FreePorts.take();
  private final int httpPort = FreePorts.take();
  private final int managementPort = FreePorts.take();
  private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
  private final ProcessSet<Integer, RunningProgram> running =
      new ProcessSet<>(RunningProgram::close);
  private final CartsClient management = clientOf(managementPort);
  private final List<String> libraries = new ArrayList<>();
  private final List<String> settings = new ArrayList<>();
  private final Path volumes;
  private final CartsImage image;
  private final Map<String, String> secret = CartsSecret.create();
  private final String manifest;
  private final HeadlessService service;

  CartsPods(Path volumes) throws IOException {
    this.volumes = volumes;
    image = CartsImage.build(Files.createDirectory(volumes.resolve("app")));
    manifest = Files.readString(CartsSample.file("kubernetes.yaml"));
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

  /** Returns a pod's remoting host and port. */
  String remoting(int pod) {
    return address(pod) + ":" + port;
  }

  /** Gives further jars and JVM options to the pods that start from now on. */
  void addToImage(List<String> jars, List<String> options) {
    libraries.addAll(jars);
    settings.addAll(options);
  }

  private MatchResult command() {
    return COMMAND.matcher(manifest).results().findFirst().orElseThrow();
  }

  void start(int pod) {
    start(pod, "java " + command().group(2));
  }

  /**
   * Starts a pod with the given command instead of the manifest's. The JVM still gets the
   * application's options.
   */
  void start(int pod, String command) {
    addresses.put(pod, "127.0.1." + (10 + running.started().size()));
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            "carts-" + pod,
            "metadata.namespace",
            NAMESPACE,
            "status.podIP",
            address(pod));
    Map<String, String> variables = new HashMap<>(secret);
    VARIABLE
        .matcher(manifest)
        .results()
        .forEach(it -> variables.put(it.group(1), fields.get(it.group(2))));
    List<String> options =
        new ArrayList<>(List.of(command().group(1).replace("\"", "").split(", ", -1)));
    options.replaceAll(option -> option.replace("=/app/", "=" + image.app() + "/"));
    options.addAll(settings);
    options.addAll(service.javaOptions());
    options.addAll(
        List.of(
            "-Xshare:on", // Otherwise a JVM silently ignores an archive that it cannot use.
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-Dpekko-raft.node.data-dir=" + data(pod),
            "-Dpekko.remote.artery.canonical.port=" + port,
            "-Dpekko.management.http.port=" + managementPort,
            "-Dcarts.http.port=" + httpPort));
    RunningProgram process =
        CartsSample.shell("exec " + command)
            .variable("CLASSPATH", image.classPath(libraries))
            .variable("JDK_JAVA_OPTIONS", quoted(options))
            .variables(variables)
            .logTo(volumes.resolve("carts-%d-at-%s.log".formatted(pod, address(pod))))
            .start();
    running.put(pod, process);
  }

  private static String quoted(List<String> options) {
    return '"' + String.join("\" \"", options) + '"';
  }

  void startReady(List<Integer> pods) {
    pods.forEach(this::start);
    pods.forEach(pod -> awaitProbe(pod, "/ready"));
  }

  RunningProgram process(int pod) {
    return running.get(pod);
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

  /** Fetches the metrics from the port and path in the pod's annotations. */
  String scrape(int pod) {
    assertThat(manifest).contains("prometheus.io/port: \"8080\"", "- { ports: [{ port: 8080 }] }");
    return client().get(pod, inManifest("prometheus.io/path: (\\S+)"));
  }

  private String inManifest(String pattern) {
    return Pattern.compile(pattern).matcher(manifest).results().findFirst().orElseThrow().group(1);
  }

  /** Returns a program that runs a command as if in the pod, like {@code kubectl exec}. */
  Program exec(int pod, String command) {
    return CartsSample.typed(command)
        .variables(secret)
        .variable("POD_IP", address(pod))
        .variable("PORT", port);
  }

  /** Runs a command in a pod, requires success, and returns the output. */
  String type(int pod, String command) {
    return exec(pod, command).output();
  }

  /**
   * Runs a pod that mounts the backups and the first member's volume. Its command has to succeed.
   */
  void runJob(String command) throws IOException {
    job(command).output();
  }

  private Program job(String command) throws IOException {
    Files.createDirectories(volumes.resolve("backups"));
    return CartsSample.shell(
            command
                .replace("/backups", "backups")
                .replace("/data/raft", data(0).getFileName().toString()))
        .in(volumes)
        .variable("PORT", port);
  }

  /** Runs the script of the CronJob, with a {@code getent} that knows the running pods. */
  void runBackupJob() throws IOException {
    StringBuilder getent = new StringBuilder("getent() { case \"$*\" in\n");
    addresses.forEach((pod, address) ->
        getent.append("'hosts carts-%d.carts') echo \"%s  $2\" ;;\n".formatted(pod, address)));
    job(getent + "*) return 2 ;; esac; }\n" + inManifest("(?s)- \\|(.*?)resources:"))
        .variables(secret)
        .output();
  }

  /** The default timeout of 2 s can be too short for TLS handshakes on a busy machine. */
  void assertThreeVoters() {
    assertThat(CartsSample.voters(type(0, "raft members --timeout 20s")))
        .containsExactly("carts-0 carts-1 carts-2", "carts-0 carts-1 carts-2");
  }

  /** Returns the logs of all pods, including those that have ended. */
  String logs() {
    return String.join("\n", running.started().stream().map(RunningProgram::output).toList());
  }

  @Override
  public void close() {
    running.endAll();
    service.close();
  }
}
