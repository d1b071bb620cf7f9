package io.pekkoraft.cli;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Runs Kubernetes' real API server, controllers and scheduler on loopback. Each of three zones has
 * one machine and some volumes. The machines and volumes exist only as API objects, so no container
 * runs.
 */
final class KubernetesControlPlane implements AutoCloseable {
  private static final int VOLUMES_PER_ZONE = 13;
  private static final String CONFIG =
      """
      apiVersion: v1
      kind: Config
      clusters: [{ name: test, cluster: { server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true } }]
      users: [{ name: test, user: { token: secret } }]
      contexts: [{ name: test, context: { cluster: test, user: test } }]
      current-context: test
      """;
  private static final String STORAGE_CLASS =
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: { name: zonal, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
      """;
  private static final String MACHINE =
      """
      apiVersion: v1
      kind: Node
      metadata: { name: ZONE, labels: { kubernetes.io/hostname: ZONE, topology.kubernetes.io/zone: ZONE } }
      status: { capacity: { cpu: 64, memory: 256Gi, pods: 100 } }
      """;
  private static final String VOLUME =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: { generateName: ZONE- }
      spec:
        storageClassName: zonal
        accessModes: [MODE]
        capacity: { storage: 50Gi }
        local: { path: /unused }
        nodeAffinity:
          required:
            nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [ZONE] }] }]
      """;

  private final Path programs;
  private final Path home;
  private final List<RunningProgram> servers = new ArrayList<>();

  KubernetesControlPlane(Path programs, Path home) {
    this.programs = programs;
    this.home = home;
  }

  void start() throws IOException, GeneralSecurityException {
    startApiServer();
    List<String> common = List.of("--kubeconfig=config", "--secure-port=0", "--leader-elect=false");
    servers.add(program("kube-scheduler").with(common).start());
    servers.add(
        program(
                "kube-controller-manager",
                "--controllers=statefulset,disruption,job,persistentvolume-binder")
            .with(common)
            .start());
    List<String> objects = new ArrayList<>(List.of(STORAGE_CLASS));
    for (String zone : List.of("east", "north", "west")) {
      objects.add(MACHINE.replace("ZONE", zone));
      for (int i = 0; i < VOLUMES_PER_ZONE; i++) {
        String mode = i < 2 ? "ReadWriteOnce" : "ReadWriteOncePod"; // for backups, or members
        objects.add(VOLUME.replace("ZONE", zone).replace("MODE", mode));
      }
    }
    Files.writeString(home.resolve("zones.yaml"), String.join("---\n", objects));
    type("kubectl create -f zones.yaml");
  }

  private void startApiServer() throws IOException, GeneralSecurityException {
    String etcd = "http://127.0.0.1:" + FreePorts.take();
    String peers = "http://127.0.0.1:" + FreePorts.take();
    servers.add(
        program(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers)
            .start());
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(2048);
    String key =
        Base64.getMimeEncoder(64, new byte[] {'\n'})
            .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
    Files.writeString(
        home.resolve("key"),
        "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n");
    Files.writeString(home.resolve("tokens"), "secret,admin,1,\"system:masters\"\n");
    int port = FreePorts.take();
    servers.add(
        program(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--cert-dir=certificates",
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--service-account-key-file=key",
                "--service-account-signing-key-file=key",
                "--service-account-issuer=https://localhost",
                "--token-auth-file=tokens",
                "--service-cluster-ip-range=10.99.0.0/24",
                "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition")
            .start());
    Files.writeString(home.resolve("config"), CONFIG.formatted(port));
    Waiting.until(
        Waiting.await("the API server is ready").pollInterval(Duration.ofMillis(500)),
        () -> shell("kubectl get namespace default").run().exitCode() == 0,
        () -> servers.stream().map(RunningProgram::output).toList());
  }

  private Program program(String name, Object... arguments) {
    return Program.of(programs.resolve(name)).with(arguments).in(home);
  }

  /** Returns a shell whose {@code kubectl} knows only this API server. */
  Program shell(String commands) {
    return Program.of("sh", "-ec", commands)
        .in(home)
        .variable("PATH", programs + ":" + System.getenv("PATH"))
        .variable("HOME", home)
        .variable("KUBECONFIG", home.resolve("config"));
  }

  /** Runs commands, requires success, and returns the output. */
  String type(String commands) {
    return shell(commands).output();
  }

  @Override
  public void close() {
    servers.forEach(RunningProgram::kill);
    servers.forEach(RunningProgram::awaitEnd);
  }
}
